//go:build expensive

package systemtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// eagerRegister is a register on one server, which always leads. If eager is set, it replies before its sync has ended.
type eagerRegister struct {
	eager bool
	value string
}

func (*eagerRegister) Reign() (sim.Reign, bool) { return 1, true }

func (r *eagerRegister) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	switch ev.Kind {
	case sim.Start:
		data, _ := ev.Disk.ReadFile("value") // a missing file is the empty value
		r.value = string(data)
	case sim.Receive:
		request := ev.Msg.(*scenarios.Request[scenarios.KVOp])
		if request.Op.Put {
			r.value = request.Op.Value
			out.Replace("value", []byte(r.value))
		}
		if out.Sync(0); r.eager {
			out.Send(request.Client, request.Answer(r.value))
		} else {
			out.SendSafe(request.Client, request.Answer(r.value))
		}
	}
}

// eagerScenario returns the scenario aimed for a register that is eager in half of the runs.
func eagerScenario(known ...scenarios.KnownFinding) *scenarios.Scenario {
	return scenarios.Table(scenarios.Usual("eager", scenarios.System{
		Service: scenarios.KV(1), Sizes: []int{1},
		Setup: func(r *scenarios.Run) scenarios.System {
			eager := scenarios.Pick(r, "eager", false, true)
			scenarios.Pick(r, "fixed", 3)
			return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine {
				return &eagerRegister{eager: eager}
			}}
		},
	})).WithKnown(known...).Must("eager/aimed")
}

var twentySeeds = scenarios.Seeds{First: 1, Last: 20}

func huntTwenty(t *testing.T, s *scenarios.Scenario) *scenarios.HuntReport {
	return scenarios.HuntAll(t.Context(), scenarios.Table{s}, scenarios.HuntOptions{Seeds: twentySeeds})
}

var knownEager = scenarios.KnownFinding{ID: "linearizability", Detail: "read", Servers: 1,
	Settings: []string{"eager true", "fixed 3"}, Marks: []string{sim.MarkLeaderElected}, Within: time.Hour,
	Reason: "issue 12"}

func TestKnownFindingsAreCountedAndDoNotFail(t *testing.T) {
	r := huntTwenty(t, eagerScenario(knownEager))
	if r.Verdict() != checker.Valid || r.Runs != 20 || r.Violations > 0 || r.First() != nil || r.Known < 3 ||
		r.Known != len(r.Findings) || r.Known != r.Tallies[0].Known {
		t.Fatalf("%v after %d runs, %d known: %v", r.Verdict(), r.Runs, r.Known, r.Findings)
	}
	log := &loggedTest{T: t}
	scenarios.Hunt(log, eagerScenario(knownEager), scenarios.WithSeeds(twentySeeds))
	want := fmt.Sprintf("known: eager/aimed seed %d: linearizability: issue 12 (%d runs)", r.Groups()[0].Best.Seed,
		r.Known)
	if !strings.Contains(log.text, want) {
		t.Errorf("the log lacks %q:\n%s", want, log.text)
	}
}

// loggedTest is a test that keeps its log.
type loggedTest struct {
	*testing.T
	text string
}

func (l *loggedTest) Logf(format string, args ...any) { l.text += fmt.Sprintf(format+"\n", args...) }

func TestKnownFindingMustMatchInEveryPart(t *testing.T) {
	for _, change := range []func(*scenarios.KnownFinding){
		func(k *scenarios.KnownFinding) { k.ID = "lost-ack" },
		func(k *scenarios.KnownFinding) { k.Detail = "panic" },
		func(k *scenarios.KnownFinding) { k.Servers = 3 },
		func(k *scenarios.KnownFinding) { k.Settings = []string{"fixed 3", "eager false"} },
		func(k *scenarios.KnownFinding) { k.Settings = []string{"other true"} },
		func(k *scenarios.KnownFinding) { k.Marks = []string{sim.MarkLeaderSteppedDown} },
		func(k *scenarios.KnownFinding) { k.Within = time.Second },
		func(k *scenarios.KnownFinding) { k.Subkind = checker.Stuck },
		func(k *scenarios.KnownFinding) { k.NodeMarks = []string{sim.MarkLeaderElected} }, // it involves only clients
		func(k *scenarios.KnownFinding) {
			k.If = func(*scenarios.Report, *sim.Violation) bool { return false }
		},
	} {
		k := knownEager
		change(&k)
		if r := huntTwenty(t, eagerScenario(k)); r.Verdict() != checker.Invalid || r.Known > 0 {
			t.Errorf("%+v: %v", k, r.Findings)
		}
	}
}

func TestKnownFindingDoesNotHideAnotherInItsRun(t *testing.T) {
	s := eagerScenario(knownEager)
	seed := huntTwenty(t, s).Findings[0].Seed
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		return []checker.Report{{Check: "other", Verdict: checker.Invalid}}
	}
	if r := s.Run(seed, scenarios.Options{}); r.Known != nil || r.ID() != "other" || len(r.Violations) != 2 {
		t.Errorf("known %v: %v", r.Known, r.Violations)
	}
}

// TestShrinkingKeepsANewFindingNew: the shrinker would prefer the usual value of a setting, with which the violation is
// known.
func TestShrinkingKeepsANewFindingNew(t *testing.T) {
	s := eagerScenario(scenarios.KnownFinding{ID: "other", Settings: []string{"eager false"}, Reason: "issue 13"})
	s.Plan = scenarios.Scripted("")
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		return []checker.Report{{Check: "other", Verdict: checker.Invalid}}
	}
	c, err := scenarios.CaseOf(s, huntTwenty(t, s).First().Seed)
	if err != nil {
		t.Fatal(err)
	}
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 200})
	if err != nil {
		t.Fatal(err)
	}
	if r, err := small.Case.Run(scenarios.Options{}); err != nil || r.Known != nil {
		t.Errorf("the small case has the settings %v: %v", small.Case.Settings, err)
	}
}

func TestInvalidKnownFindingsAreRefused(t *testing.T) {
	for _, k := range []scenarios.KnownFinding{
		{ID: "lost-ack"},
		{Reason: "r"},
		{ID: "unknown", Reason: "r"},
		{ID: "lost-ack", Reason: "r", Settings: []string{"eager"}},
		{ID: "lost-ack", Reason: "r", Servers: -1},
		{ID: "lost-ack", Reason: "r", Within: time.Second},
	} {
		func() {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.HasPrefix(got, "known finding 1 of the scenario eager/") {
					t.Errorf("%+v: %s", k, got)
				}
			}()
			eagerScenario(k)
		}()
	}
}

func TestHuntReportsFaultsThatNeverFired(t *testing.T) {
	s := eagerScenario()
	s.Plan = scenarios.Scripted(`
		1s after leader-elected pause n1
		1s after leader-elected#2 crash n1
		2s after leader-elected before 1s crash n1
		0s after compacted crash n1
		1s after vanished restart n1
		0s when reign-raised crash n1
		3s recover`)
	want := []string{
		"eager/aimed: 1s after leader-elected#2 crash n1",
		"eager/aimed: 2s after leader-elected before 1s crash n1",
		"eager/aimed: faults that wait for the mark compacted",
		"eager/aimed: faults that wait for the state reign-raised",
	}
	if d := cmp.Diff(want, huntTwenty(t, s).NeverFired); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
	if story := s.Run(1, scenarios.Options{Story: true}).Story(); strings.Contains(story, "leader-elected: crash") {
		t.Errorf("the timeline has a fault that came after its limit:\n%s", story)
	}
}

func TestHuntDoesNotExpectLeadersOfALeaderlessSystem(t *testing.T) {
	s := eagerScenario()
	s.System.Setup = nil
	s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return struct{ sim.Machine }{&eagerRegister{}} }
	s.Plan = scenarios.Scripted(`
		1s after leader-elected pause n1
		1s after leader-stepped-down crash n1
		0s when reign-raised crash n1
		0s after compacted crash n1
		3s recover`)
	want := []string{"eager/aimed: faults that wait for the mark compacted"}
	if d := cmp.Diff(want, huntTwenty(t, s).NeverFired); d != "" {
		t.Errorf("(-want +got):\n%s", d)
	}
}
