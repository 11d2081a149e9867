//go:build expensive

package systemtest

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/sim"
)

// parrot is a server that gives the same answer to every request.
type parrot struct{ answer string }

func (e parrot) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		out.Send(r.Client, r.Answer(e.answer))
	}
}

// leadingParrot is a parrot that shows its role.
type leadingParrot struct{ parrot }

func (leadingParrot) Reign() (sim.Reign, bool) { return 0, false }

// parrots returns a scenario of two servers whose judge accepts every answer.
func parrots(name string, server sim.Machine, setUp func(*scenarios.Run)) *scenarios.Scenario {
	clients := scenarios.KV(1)
	clients.PerClient = 8
	clients.Judge = func([]sim.Op, checker.Budget) []checker.Report { return nil }
	return scenarios.Hosting(scenarios.Scenario{Name: name, Servers: 2, Clients: 1}, scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return server }, Service: clients, SafetyOnly: true,
		Setup: func(r *scenarios.Run) scenarios.System {
			if setUp != nil {
				setUp(r)
			}
			return scenarios.System{}
		}})
}

// huntAndMerge hunts eight seeds. It requires the same conclusions from summaries that were stored as JSON.
func huntAndMerge(t *testing.T, table ...*scenarios.Scenario) *scenarios.HuntReport {
	t.Helper()
	r := scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 8}})
	var stored []scenarios.HuntSummary
	data, _ := json.Marshal(r.Summaries)
	if err := json.Unmarshal(data, &stored); err != nil {
		t.Fatal(err)
	}
	merged := huntreport.MergeHunts(table, stored, huntreport.MergeOptions{})
	whole, sum := r.Result(huntreport.ResultOptions{}), merged.Result(huntreport.ResultOptions{})
	diff := cmp.Diff(whole.Work()+whole.Gaps(), sum.Work()+sum.Gaps()) + cmp.Diff(r.ChecksOff, merged.ChecksOff)
	if diff != "" || merged.Verdict() != r.Verdict() {
		t.Errorf("the verdict %v becomes %v\n%s", r.Verdict(), merged.Verdict(), diff)
	}
	return r
}

func TestSummaryListsTheChecksThatWereOffInAllRunsOfASystem(t *testing.T) {
	own := func(r *scenarios.Run) {
		r.CheckOff("always")
		r.CheckOff("sometimes")
		if scenarios.Pick(r, "on", false, true) {
			r.CheckOn("sometimes")
		}
	}
	oneMore := func(r *scenarios.Run) {
		own(r)
		r.CheckOff("in one scenario")
	}
	r := huntAndMerge(t, parrots("a/one", parrot{"1"}, oneMore), parrots("a/two", parrot{"1"}, own),
		parrots("b/one", leadingParrot{parrot{"1"}}, nil))
	want := []string{
		"a: always",
		"recovery after the last fault: unset System.SafetyOnly",
		"service during faults: set System.Availability",
		"a: one leader at a time, and faults aimed at it: implement sim.Leader",
		"equal replicas: set System.Replica, Decisions or Eventual",
	}
	if diff := cmp.Diff(want, r.ChecksOff); diff != "" {
		t.Error(diff)
	}
	if text := r.Result(huntreport.ResultOptions{}).Text(); !strings.Contains(text, "checks off: a: always; ") {
		t.Error(text)
	}
}

func TestSystemWhoseReadsReturnNoDataHasNoVerdict(t *testing.T) {
	empty := parrots("a/empty", parrot{""}, nil)
	r := huntAndMerge(t, empty, parrots("b/full", parrot{"1"}, nil))
	if r.Verdict() != checker.Unknown || !strings.Contains(r.Tallies[0].NoVerdict, "reads returned written data") ||
		r.Tallies[1].Vacuous() {
		t.Errorf("%v: %+v", r.Verdict(), r.Tallies)
	}
	if r := huntAndMerge(t, empty, parrots("a/full", parrot{"1"}, nil)); r.Verdict() != checker.Valid {
		t.Errorf("with data in another scenario of the system: %v", r.Verdict())
	}
	test := &transcript{T: t}
	scenarios.Hunt(test, empty)
	if text := strings.Join(test.lines, "\n"); !strings.Contains(text, "fatal: a/empty has no verdict: none of") {
		t.Error(text)
	}
}

// panicking is a server that panics when it starts.
type panicking struct{}

func (panicking) Step(sim.Time, sim.Event, *sim.Effects) { panic("at once") }

func TestScenarioWhoseRunsAllEndAtAKnownFindingHasNoVerdict(t *testing.T) {
	s := parrots("a/panics", panicking{}, nil)
	known := scenarios.KnownFinding{ID: s.Run(1, scenarios.Options{}).ID(), Reason: "not fixed"}
	r := huntAndMerge(t, scenarios.Table{s}.WithKnown(known)...)
	if r.Verdict() != checker.Unknown || r.Known != 8 || !strings.Contains(r.Tallies[0].NoVerdict, "ended every run") {
		t.Errorf("%v: %+v", r.Verdict(), r.Tallies)
	}
}

func TestOperationsCountUpdatesApartFromReads(t *testing.T) {
	s := parrots("a/full", parrot{"1"}, nil)
	r := s.Run(1, scenarios.Options{})
	puts := 0
	for _, op := range r.History {
		if op.Input.(scenarios.KVOp).Put {
			puts++
		}
	}
	if puts == 0 || r.Updates != puts || r.UpdatesSucceeded != puts {
		t.Errorf("%d of %d updates, want %d", r.UpdatesSucceeded, r.Updates, puts)
	}
	o := scenarios.Operations{Called: 68, Succeeded: 36, Updates: 32, Reads: 36, ReadsSucceeded: 36}
	if got, want := o.String(), "36 of 68 operations succeeded (52.9 %): 0 of 32 updates, 36 of 36 reads"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestFindingThatHidesTheAnswersOfAllRunsLeavesNoVerdict(t *testing.T) {
	s := scenarios.Hosting(scenarios.Scenario{Name: "a/wrong", Servers: 1, Clients: 1}, scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return parrot{"1"} }, Service: scenarios.KV(1)})
	known := scenarios.KnownFinding{ID: checker.Linearizability, Reason: "not fixed"}
	r := huntAndMerge(t, scenarios.Table{s}.WithKnown(known)...)
	if r.Verdict() != checker.Unknown || !strings.Contains(r.Tallies[0].NoVerdict, "hides any other wrong answer") {
		t.Errorf("%v: %+v", r.Verdict(), r.Tallies)
	}
	known.Servers = 1
	if r := huntAndMerge(t, scenarios.Table{s}.WithKnown(known)...); r.Verdict() != checker.Valid || r.Known != 8 {
		t.Errorf("with a condition: %v: %+v", r.Verdict(), r.Tallies)
	}
}
