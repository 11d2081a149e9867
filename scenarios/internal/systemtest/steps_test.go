package systemtest

import (
	"encoding/json"
	"errors"
	"fmt"
	"reflect"
	"slices"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/replicated"
	"schism/sim"
)

// hasShortWait reports whether the run of c may end its wait after the recovery early.
func hasShortWait(c *scenarios.Case) bool {
	return slices.ContainsFunc(c.Settings, func(s scenarios.Setting) bool { return s.Name == recorded.ShortWait })
}

// stepLine is a step after a pause.
type stepLine struct {
	pause time.Duration
	text  string
}

// judgeSteps does what package steps does for a test that takes the given steps.
func judgeSteps(s *scenarios.Scenario, seed uint64, isBrief bool, steps []stepLine) (
	*scenarios.Case, *scenarios.Report, error) {
	live, err := new(harness.Runner).Host.LiveStarter(s)(seed, isBrief, nil)
	if err != nil {
		return nil, nil, err
	}
	take := func(l stepLine) error {
		if err := live.Advance(live.Now().Add(l.pause), nil); err != nil {
			return err
		}
		entry, err := live.Parse(l.text)
		if err != nil {
			return err
		}
		return live.Add(entry)
	}

	for _, l := range steps {
		if err = take(l); err != nil {
			break
		}
	}
	live.Close()
	if _, isViolation := errors.AsType[*sim.Violation](err); err != nil && !isViolation {
		return nil, nil, err
	}
	return live.Judge(harness.Options{Audit: true, Coverage: true})
}

// compareWithCase returns an error if an exported field of r differs from that in a new run of c.
func compareWithCase(c *scenarios.Case, r *scenarios.Report) error {
	again, err := c.Run(harness.Options{Audit: true, Coverage: true})
	if err != nil {
		return err
	}

	text := func(of *scenarios.Report, field reflect.StructField) string {
		switch field.Name {
		case "Result": // its fields are among the visible ones
			return ""
		case "Scenario":
			return fmt.Sprint(of.Scenario.Name, of.Scenario.Length(), harness.ChangesOf(of.Scenario).Script)
		case "History": // the digest covers the inputs and outputs
			return fmt.Sprint(len(of.History))
		case "Hits":
			var hits []any
			for _, h := range of.Hits {
				hits = append(hits, h.Fault, h.Missed, h.States())
			}
			return fmt.Sprint(hits...)
		}
		return fmt.Sprintf("%+v", reflect.ValueOf(of).Elem().FieldByIndex(field.Index))
	}
	for _, field := range reflect.VisibleFields(reflect.TypeFor[scenarios.Report]()) {
		if !field.IsExported() {
			continue
		}
		if got, want := text(r, field), text(again, field); got != want {
			return fmt.Errorf("%s: the steps give\n%s\nand their case\n%s", field.Name, got, want)
		}
	}
	return nil
}

// lastValue is a replicated machine that returns its previous value. A write that it repeats gets the same answer.
type lastValue struct {
	Value   int
	Answers [8]struct{ Number, Value int }
}

func (m *lastValue) Apply(r replicated.Request, value int) int {
	answer := &m.Answers[r.Client%len(m.Answers)]
	if int(r.Number) > answer.Number {
		answer.Number = int(r.Number)
		answer.Value = m.Value
		m.Value = value
	}
	return answer.Value
}

func (m *lastValue) Snapshot() []byte    { data, _ := json.Marshal(m); return data }
func (m *lastValue) Restore(data []byte) { _ = json.Unmarshal(data, m) }

// steppedSystem is a scenario, with the calls that it takes.
type steppedSystem struct {
	scenario *scenarios.Scenario
	calls    []string
}

func steppedSystems() []steppedSystem {
	app := replicated.App[int, int]{
		New: func() replicated.Machine[int, int] { return new(lastValue) },
		Op:  func(pick func(int) int, _ string) int { return pick(100) },
	}
	app.Model.Init = func() any { return 0 }
	app.Model.Step = func(value, in, out any) (bool, any) { return out == value, in }

	kv := []string{"call put x 1", "call put y 2 at n2", "call get x", "call delete x by c2"}
	numbers := []string{"call 1", "call 2 at n2"}
	return []steppedSystem{
		{scenarios.Must("raft/kv/calm"), kv},
		{scenarios.Must("raft/kv/swarm").WithServers(3, 4), kv},
		{scenarios.Must("etcd/defaults"), kv},
		{scenarios.Must("etcd/lease-reads"), kv},
		{scenarios.Must("zab/zk/calm"), append(kv, "call create /lock me ephemeral")},
		{scenarios.Must("zab/zk/swarm").WithServers(3, 4), kv},
		{scenarios.Must("zookeeper/defaults"), kv},
		{scenarios.Usual("last/raft", app.OnRaft(nil))[0], numbers},
		{scenarios.Usual("last/zab", app.OnZAB(nil))[0], numbers},
	}
}

// steppedFaults has faults with which a run continues into its recovery, and some with which it must not.
var steppedFaults = []string{
	"split leader+1 | rest", "isolate leader", "heal", "crash leader", "crash n2", "crash n1 for 2s", "restart all",
	"pause n3", "pause leader for 1s", "resume all", "jump n1 by 3s", "crash all for 1s",
	"crash n3 forever", "links all loss 20%", "drift n1 20%", "freeze n2 for 1s", "disk n1 sync 2s",
}

// continuedRuns is the size of the sample of TestAContinuedRunIsThatOfItsCase for each system.
var continuedRuns = 12

func TestAContinuedRunIsThatOfItsCase(t *testing.T) {
	for _, system := range steppedSystems() {
		t.Run(system.scenario.Name, func(t *testing.T) {
			t.Parallel()
			step := rapid.Custom(func(t *rapid.T) stepLine {
				pause := time.Duration(rapid.IntRange(1, 2e9).Draw(t, "pause"))
				return stepLine{pause, rapid.SampledFrom(slices.Concat(system.calls, steppedFaults)).Draw(t, "step")}
			})

			continued := 0
			for seed := 1; seed <= continuedRuns; seed++ {
				steps := rapid.SliceOfN(step, 1, 10).Example(seed)
				steps[0].pause += system.scenario.System.Startup + time.Second
				c, r, err := judgeSteps(system.scenario, uint64(seed), true, steps)
				if err == nil && hasShortWait(c) {
					continued++
					err = compareWithCase(c, r)
				}
				if err != nil {
					t.Fatalf("seed %d, %v: %v", seed, steps, err)
				}
			}
			t.Logf("%d of %d runs have continued", continued, continuedRuns)
			if continued < continuedRuns/4 {
				t.Error("these are too few")
			}
		})
	}
}

var splitAndHeal = []stepLine{
	{time.Second, "call put x 1"}, {time.Second, "split leader+1 | rest"}, {time.Second, "heal"},
}

func TestACaseRecordsItsWait(t *testing.T) {
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm"} {
		waits := map[bool]time.Duration{}
		for _, isBrief := range []bool{false, true} {
			c, r, err := judgeSteps(scenarios.Must(name), 2, isBrief, splitAndHeal)
			if err == nil {
				err = c.Settle()
			}
			if err == nil {
				c, err = scenarios.ParseCase(c.Text())
			}
			if err != nil {
				t.Fatal(err)
			}
			if err := compareWithCase(c, r); err != nil || hasShortWait(c) != isBrief || r.Verdict != checker.Valid {
				t.Errorf("%s, brief %t: %s with the settings %v: %v", name, isBrief, r.ID(), c.Settings, err)
			}
			waits[isBrief] = r.End.Sub(harness.LastInstant(c.Schedule))
		}

		// The full wait is ten election timeouts, and the short one at least one.
		if waits[true] > waits[false]/2 || waits[true] < waits[false]/11 {
			t.Errorf("%s: the short wait is %v, and the full one %v", name, waits[true], waits[false])
		}
	}
}

// A user's Setup may keep the time of the heal, which a live run does not know.
func TestScriptsAndUsersSetupsKeepTheFullWait(t *testing.T) {
	wrapped := *scenarios.Must("raft/kv/calm")
	setUp := wrapped.System.Setup
	wrapped.System.Setup = func(r *scenarios.Run) scenarios.System { return setUp(r) }
	for _, s := range []*scenarios.Scenario{&wrapped, scenarios.Must("raft/kv/calm").WithFaults("1s crash n1")} {
		if c, _, err := judgeSteps(s, 2, true, splitAndHeal); err != nil || hasShortWait(c) {
			t.Errorf("%s: got the short wait, or the error %v", s.Doc, err)
		}
	}
}

func TestAViolationCountsUnderEitherWait(t *testing.T) {
	for _, tt := range []struct {
		name      string
		fails     func(wait time.Duration) bool
		wantShort bool
	}{
		{"both", func(time.Duration) bool { return true }, false}, // then the seed alone repeats it
		{"short", func(wait time.Duration) bool { return wait < 5*time.Second }, true},
	} {
		s := scenarios.Must("raft/kv/calm").WithProperty("wait", func(r *scenarios.Report) error {
			if tt.fails(r.End.Sub(harness.LastInstant(r.Schedule))) {
				return errors.New("the wait is wrong")
			}
			return nil
		})
		c, r, err := judgeSteps(s, 2, true, splitAndHeal)
		if err != nil {
			t.Fatal(err)
		}
		if r.ID() != "wait" || hasShortWait(c) != tt.wantShort {
			t.Errorf("%s: got %s with the settings %v", tt.name, r.ID(), c.Settings)
		}
	}
}
