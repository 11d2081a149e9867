//go:build expensive

package systemtest

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/sim"
)

// writesIn returns the number of successful puts between two seconds of a run.
func writesIn(r *scenarios.Report, from, to time.Duration) (n int) {
	for _, op := range r.History {
		input, _ := op.Input.(interface{ String() string })
		isWithin := op.Call.Sub(0) > from*time.Second && op.Return.Sub(0) < to*time.Second
		if isWithin && op.Outcome == sim.OK && strings.HasPrefix(input.String(), "put ") {
			n++
		}
	}
	return n
}

func TestScriptsMeanWhatTheySay(t *testing.T) {
	for _, tt := range []struct {
		servers   int
		script    string
		hasWrites bool
	}{
		{4, "1s isolate n1; 4s heal; 4s split {n1 n2} | {n3 n4}; 14s heal", false},
		{3, "4s crash all; +0s restart all; 14s heal", true},
		{3, "2s crash leader; 4s restart leader; 5s crash n2; 14s heal", true},
		{5, "2s split {leader c1} | rest; 8s heal", true},
	} {
		s := scenarios.Must("raft/kv/calm").WithServers(tt.servers).WithFaults(tt.script)
		for seed := range uint64(12) {
			r := s.Run(seed+1, scenarios.Options{})
			if n := writesIn(r, 6, 14); r.ID() != scenarios.Clean || (n > 0) != tt.hasWrites {
				t.Errorf("%s, seed %d: %s with %d writes", tt.script, r.Seed, r.ID(), n)
			}
		}
	}
}

const oneInstant = "1s crash n1\n1s restart n1\n1s isolate n2\n1s heal\n1s pause n3\n1s resume n3\n2s recover"

func isInOrder(r *scenarios.Report) bool {
	return slices.EqualFunc(r.Applied, r.Schedule, func(a sim.AppliedFault, e nemesis.Entry) bool {
		return a.What.String() == e.Do.String()
	})
}

func TestOnlyWrittenSchedulesKeepTheirOrder(t *testing.T) {
	calm := scenarios.Must("raft/kv/calm")
	scripted := *calm
	scripted.Plan = scenarios.Scripted(oneInstant)
	drawn := *calm
	drawn.Plan = nemesis.Script(must(nemesis.ParseSchedule(oneInstant)))
	replay := func(text string) *scenarios.Report {
		return must(must(scenarios.ParseCase([]byte(text))).Run(scenarios.Options{}))
	}

	for i, s := range []*scenarios.Scenario{calm.WithFaults(oneInstant), &scripted, &drawn} {
		r := s.Run(1, scenarios.Options{})
		if isInOrder(r) != (s != &drawn) {
			t.Errorf("scenario %d has the order %v", i, r.Applied)
		}

		unsettled := string(scenarios.DrawCase(s, 1, sim.NewSeeded(1)).Text())
		saved := string(must(scenarios.CaseOf(s, 1)).Text())
		if replay(unsettled).Digest != r.Digest || replay(saved).Digest != r.Digest {
			t.Errorf("scenario %d: its cases have other runs", i)
		}

		older := strings.NewReplacer("setting faults.as-written false\n", "", todaysHead, olderHead)
		if !isInOrder(replay(older.Replace(unsettled))) || isInOrder(replay(older.Replace(saved))) {
			t.Errorf("scenario %d: without the setting, only the case without a digest should keep its order", i)
		}
	}
}

func TestStoriesOfScriptsNameServersAndIdleLines(t *testing.T) {
	for script, want := range map[string]string{
		"2s crash leader; 4s restart leader":                "  restart leader (n1)\n",
		"2s hold leader -> follower":                        "(leader n1, follower n2)\n",
		"2s drift n2 10%":                                   "with the faults 2s drift n2 10%;",
		"2s drift n2 -500ppm":                               "  drift n2 -0.05%\n",
		"2s restart leader":                                 `"2s restart leader" had no effect in a run: n1`,
		"2s resume follower":                                "n2 was not paused",
		"2s mend leader":                                    "none of its links was cut",
		"2s crash all; 3s thaw leader":                      "no server had the role leader",
		"1s links all latency 9ms; 2s links all loss 1%":    `loss 1%" replaces "1s links all latency 9ms"`,
		"1s stall disk n1; 2s disk n1 read 1ms":             `replaces "1s stall disk n1"`,
		"1s links all loss 2%; 2s links all loss 1%":        "",
		"1s links n1 loss 2%; 2s reset links all; 3s heal":  "",
		"1s disk n1 read 1ms for 1s; 1500ms crash n2":       "",
		"1s disk n1 read 1ms; 2s crash n1":                  "",
		"1s cut n1 -> n2; 2s mend all; 3s recover":          "",
		"1s disk n2 read 1ms; 2s recover; 3s stall disk n2": "",
		"1s disk n2 blocking; 2s disk n2 sync 9ms":          `replaces "1s disk n2 blocking"`,
	} {
		r := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults(script).Run(1, scenarios.Options{Story: true})
		text := r.Story() + strings.Join(r.Notices, "\n")
		if !strings.Contains(text, want) || want == "" && len(r.Notices) > 0 {
			t.Errorf("%s: want %q in\n%s", script, want, text)
		}
	}
}

// followers records the servers that the role follower has meant, in order.
type followers []string

func (f *followers) Observe(v sim.View, s *sim.StepInfo) error {
	if s.Action != nil && slices.Contains(strings.Fields(s.Action.String()), "follower") {
		_, rest, hasSeveralRoles := strings.Cut(v.Aimed(), "follower ")
		if !hasSeveralRoles {
			rest = v.Aimed()
		}
		*f = append(*f, rest[:len("n1")])
	}
	return nil
}

func TestFollowerMovesOnOnlyIfAFaultIsRepeated(t *testing.T) {
	for _, tt := range []struct{ script, want string }{
		{"2s isolate follower; 3s isolate follower", "n2 n3"},
		{"2s pause follower; 3s pause follower; 4s resume follower", "n2 n3 n3"},
		{"2s pause n2; 3s pause follower", "n3"},
		{"2s isolate n2; 3s isolate follower", "n3"},
		{"2s isolate follower; 3s crash follower", "n2 n2"},
		{"2s pause follower; 3s isolate follower; 4s crash follower", "n2 n2 n2"},
		{"2s links follower loss 100%; 3s links follower loss 100%", "n2 n3"},
		{"2s drift follower 1%; 3s drift follower 1%", "n2 n3"},
		{"2s pause follower; 3s resume all; 4s pause follower", "n2 n2"},
		{"2s disk follower read 1ms; 3s crash follower", "n2 n2"},
		{"2s cut leader -> follower; 2s cut follower -> leader", "n2 n2"},
		{"2s pause followers; 2s pause follower", "n2"},
	} {
		t.Run(tt.script, func(t *testing.T) {
			s := scenarios.Must("raft/kv/calm").WithFaults("1s provoke n1 timeout-now; " + tt.script)
			var hit followers
			s.Run(1, scenarios.Options{Watch: &hit})
			if got := strings.Join(hit, " "); got != tt.want {
				t.Errorf("the faults hit %s, want %s", got, tt.want)
			}
		})
	}
}
