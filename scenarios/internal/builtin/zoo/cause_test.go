package zoo

import (
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/sim"
)

// quitter is a server that exits if it has no leader after quitsAfter, unless it has started since.
type quitter struct {
	*kvserver.Server
	started sim.Time
}

const quitsAfter = sim.Time(5 * time.Second)

func newQuitter(s *kvserver.Server) raftkv.RaftDecorator { return &quitter{Server: s} }

func (q *quitter) Decorated() *kvserver.Server { return q.Server }

func (q *quitter) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		q.started = now
	}
	q.Server.Step(now, ev, out)
	if q.started < quitsAfter && now > quitsAfter && q.Raft().Leader() == 0 {
		out.Exit("there is no leader")
	}
}

// quittingCase returns a case of quitters with the given faults. If those leave no quorum and have no recovery, the
// survivors stop by themselves and stay down, which is a violation.
func quittingCase(t *testing.T, faults string) *harness.Case {
	schedule, err := nemesis.ParseSchedule(faults)
	if err != nil {
		t.Fatal(err)
	}

	m := raftMutant{scenario: "raft/kv/calm", plant: around(newQuitter)}
	c := harness.DrawCase(m.mutated(), 1, sim.NewSeeded(1))
	c.Schedule = schedule
	return c
}

func TestSliceTellsWhoWasSilenced(t *testing.T) {
	c := quittingCase(t, "2s crash n1\n3s crash n2\n4s crash n3\n")
	text := told(c, t).String()
	for _, e := range c.Schedule {
		if !strings.Contains(text, "  "+e.Do.String()+"\n") && !strings.Contains(text, "  "+e.Do.String()+";") {
			t.Errorf("the slice does not tell of %q:\n%s", e.Do, text)
		}
	}
}

func TestLossesCountForTheFaultThatBeganTheOutage(t *testing.T) {
	c := quittingCase(t, "1s cut n5 -> n2\n1.5s drift n2 100ppm\n2s crash n2\n2.5s heal\n"+
		"3s jump n2 by 1s\n4s restart n2\n5s crash {n1 n2 n3}\n")
	c.Workload = make(harness.Workload, len(c.Workload))
	var losing []string
	for _, l := range told(c, t).Lines {
		if l.Nodes == nil && strings.Contains(l.Text, " lost (") {
			losing = append(losing, strings.Fields(l.Text)[0])
		}
	}
	if got := strings.Join(losing, " "); got != "cut crash crash" {
		t.Errorf("these faults lose messages: %s", got)
	}
}

func TestReportsOpenWithTheirCause(t *testing.T) {
	for _, test := range []struct {
		scenario string
		seed     uint64
		want     string
	}{
		{"raft/kv/canary", 1, `rule: A leader must .*n5 commits entry 12 .*3 of 5 .*n4 leads term 2 .*n3 n4, 2 of 5`},
		{"zab/zk/canary", 1, `commits entry .*leads epoch 2.* 2 of 5`},
		{"zab/zk/pipe-sync", 1, `get /x -> 2.4 .* misses .set /x 2.10 -> ok .*sync /x .*only n5, 1 of 5`},
		{"etcd/unsafe-lock", 3,
			`c2 takes the lock.*lease 20002 has reached its deadline.*c2 is paused.*c4 takes the lock`},
	} {
		r := scenarios.Must(test.scenario).Run(test.seed, harness.Options{})
		unbroken := strings.ReplaceAll(r.Failure(), "\n     ", " ")
		opening := strings.Join(strings.Split(unbroken, "\n")[:6], "\n")
		if !regexp.MustCompile("(?s)" + test.want).MatchString(opening) {
			t.Errorf("%s does not open with %s:\n%s", test.scenario, test.want, opening)
		}
	}
}

func TestAStuckServerIsShownWithItsPhaseAndItsUnansweredMessages(t *testing.T) {
	const unanswered = `has got \d+ messages? from n\d, and n\d none from`
	for _, test := range []struct {
		bug, want     string
		hasUnanswered bool
	}{
		{"B4", `n4 ends with the role "leading" in the phase "broadcast"`, true},
		{"R5", `n2 ends with the role "looking" in the phase "election", and knows no leader`, false},
		{"F01", `n1 ends with the role "follower", and takes n4 for the leader`, false},
	} {
		t.Run(test.bug, func(t *testing.T) {
			all := failingMutants()
			isMeant := func(m failingMutant) bool { return strings.HasPrefix(m.name(), test.bug+" ") }
			m := all[slices.IndexFunc(all, isMeant)]
			r := m.scenario.Run(m.seed, harness.Options{})
			report := strings.Join(strings.Fields(r.Opening(r.Causes())), " ")
			hasUnanswered := regexp.MustCompile(unanswered).MatchString(report)
			if !strings.Contains(report, test.want) || hasUnanswered != test.hasUnanswered {
				t.Errorf("want %q, with unanswered messages: %v; got\n%s", test.want, test.hasUnanswered, report)
			}
		})
	}
}
