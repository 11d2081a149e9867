package scenarios

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// These tests cover the decisions of the driver with a scenario of two operations, whose result the test dictates.

// answering is a server that gives each request the same answer.
type answering struct{}

func (answering) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*Request[KVOp]); ok {
		out.Send(r.Client, r.Answer("42"))
	}
}

// planFor returns the plan of a run of ci with three seeds, which shrinks nothing.
func planFor(t *testing.T, table ...*Scenario) *huntPlan {
	plan := Table(table).NewPlan()
	plan.Result.IsCI = true
	plan.Hunt = &HuntOptions{Seeds: Seeds{First: 1, Last: 3}, Workers: 1, KeepGoing: true}
	plan.OwesSeeds = true
	plan.Triage.Dir = t.TempDir()
	plan.Replay = func(file string) string { return "replay " + file }
	return plan
}

func driverFor(t *testing.T, table ...*Scenario) *driver { return newDriver(planFor(t, table...)) }

// cancelled returns a context that has ended.
func cancelled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

// savedAs returns a case of s that was saved with each of the outcomes in turn. So "bug valid" is a regression case.
func savedAs(t *testing.T, s *Scenario, outcome *string, outcomes string) *Case {
	t.Helper()
	c := DrawCase(s, 1, sim.NewSeeded(1))
	for _, *outcome = range strings.Fields(outcomes) {
		if err := c.Settle(); err != nil {
			t.Fatal(err)
		}
	}
	return c
}

// dictated returns the scenario of that name. *outcome is the result of its runs: "valid", "unknown", or the ID of a
// violation, which a subkind may follow.
func dictated(name string, outcome *string) *Scenario {
	clients := KV(1)
	clients.PerClient = 2
	clients.Judge = nil
	s := &Scenario{Name: name, Servers: 1, Clients: 1, System: System{Service: clients, SafetyOnly: true,
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return answering{} }}}
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		id, subkind, _ := strings.Cut(*outcome, " ")
		r := checker.Passed(id, 1)
		switch id {
		case "valid":
		case "unknown":
			r.Verdict = checker.Unknown
		default:
			r.Verdict = checker.Invalid
			r.Subkind = subkind
		}
		return []checker.Report{r}
	}
	s.System.Cost = 100 // so a regression case has few variants
	return Hosting(*s, s.System)
}

func TestStatusOfASavedCase(t *testing.T) {
	for _, test := range []struct {
		saved, now, finds string
		hasChanged        bool
		want              ResultStatus
		text              string
	}{
		{saved: "valid", now: "valid", want: ResultPassed},
		{saved: "valid", now: "valid", hasChanged: true, want: ResultStale, text: "its run has changed"},
		{saved: "valid", now: "bug", want: ResultFailed, text: "the case expects"},
		{saved: "valid", now: "unknown", want: ResultUnknown},
		{saved: "bug", now: "bug", want: ResultOpen, text: "not fixed"},
		{saved: "bug", now: "bug", finds: "bug", want: ResultPassed},
		{saved: "bug", now: "bug", hasChanged: true, want: ResultStale, text: "its run has changed"},
		{saved: "bug", now: "other", want: ResultFailed},
		{saved: "bug", now: "valid", want: ResultStale, text: "its saved run now passes"},
		{saved: "bug", now: "valid", finds: "bug", want: ResultStale, text: "its run has changed"},
		{saved: "bug valid", now: "valid", want: ResultPassed},
		{saved: "bug valid", now: "bug", want: ResultFailed, text: "regression"},
		{saved: "bug valid", now: "valid", hasChanged: true, want: ResultStale, text: "mismatch"},
	} {
		var outcome string
		s := dictated("a", &outcome)
		s.Finds = strings.Fields(test.finds)
		kept := savedAs(t, s, &outcome, test.saved)
		if test.hasChanged {
			kept.Digest++
		}
		outcome = test.now
		d := driverFor(t, s)
		d.Strict = true
		c := &ResultCheck{File: "a.txtar", Scenario: s.Name}
		d.Result.Checks = append(d.Result.Checks, c)
		d.compare(t.Context(), c, (&CorpusCase{File: c.File, Case: kept}).Review(), "again")
		if text := d.Result.Text(); c.Status() != test.want || !strings.Contains(text, test.text) {
			t.Errorf("%+v: got %v:\n%s", test, c.Status(), text)
		}
	}
}

func TestInterruptLeavesOnlyUncheckedCasesUnfinished(t *testing.T) {
	var outcome string
	s := dictated("a", &outcome)
	unplayable := savedAs(t, s, &outcome, "valid")
	unplayable.Schedule = Scripted("1s crash n9")(nil, nil, nil)
	for _, test := range []struct {
		ctx  context.Context
		kept *Case
		want ResultStatus
	}{
		{cancelled(), savedAs(t, s, &outcome, "bug valid"), ResultUnfinished},
		{cancelled(), savedAs(t, s, &outcome, "valid"), ResultPassed},
		{t.Context(), unplayable, ResultStale},
	} {
		c := new(ResultCheck)
		driverFor(t, s).compare(test.ctx, c, (&CorpusCase{Case: test.kept}).Review(), "")
		if c.Status() != test.want {
			t.Errorf("got %v, want %v", c.Status(), test.want)
		}
	}
	for ctx, want := range map[context.Context]ResultStatus{t.Context(): ResultStale, cancelled(): ResultUnfinished} {
		d := driverFor(t, s)
		d.Result.Checks = []*ResultCheck{{File: os.DevNull, IsUnfinished: true}}
		d.replayCases(ctx)
		if d.Result.Checks[0].Status() != want {
			t.Errorf("an unreadable case is %v, want %v", d.Result.Checks[0].Status(), want)
		}
	}
}

func TestScenarioThatHasHadTooFewRuns(t *testing.T) {
	plain := &Scenario{}
	mutant := &Scenario{Finds: []string{"bug"}}
	for _, test := range []struct {
		s                                    *Scenario
		runs                                 int
		isSeedless, isPending, isInterrupted bool
		want                                 ResultStatus
	}{
		{s: plain, runs: 3, want: ResultPassed},
		{s: plain, runs: 3, isInterrupted: true, want: ResultPassed},
		{s: plain, runs: 0, want: ResultUnfinished},
		{s: plain, runs: 2, want: ResultUnknown},
		{s: plain, runs: 2, isInterrupted: true, want: ResultUnfinished},
		{s: plain, runs: 2, isSeedless: true, want: ResultPassed},
		{s: mutant, runs: 2, want: ResultPassed},
		{s: mutant, runs: 2, isPending: true, want: ResultUnknown},
		{s: mutant, runs: 2, isPending: true, isInterrupted: true, want: ResultUnfinished},
	} {
		d := driverFor(t)
		d.OwesSeeds = !test.isSeedless
		ctx := t.Context()
		if test.isInterrupted {
			ctx = cancelled()
		}
		c := &ResultCheck{Runs: test.runs}
		d.checkOwedRuns(ctx, c, test.s, test.isPending)
		if c.Status() != test.want {
			t.Errorf("%+v: got %v", test, c.Status())
		}
	}
}

func TestOnlyPendingMutantsWithFewRunsAreHuntedFurther(t *testing.T) {
	outcome := "valid"
	a, b, c := dictated("a", &outcome), dictated("b", &outcome), dictated("c", &outcome)
	report := &HuntReport{Pending: []string{"b", "c"}, Tallies: []Tally{{Scenario: a},
		{Scenario: b, Runs: MutantRuns}, {Scenario: c, Runs: MutantRuns - 2}}}
	if further := driverFor(t, a, b, c).huntMutants(t.Context(), report); len(further) != 1 || further[0].Runs != 2 {
		t.Errorf("got %+v", further)
	}
}

// TestCIFoundMutantsAreFinished: a mutant needs no further seeds once it is found, even if ci is interrupted then.
func TestCIFoundMutantsAreFinished(t *testing.T) {
	d := driverFor(t, Must("raft/kv/canary"))
	d.Hunt.Seeds.Last = 100
	report := d.hunt(t.Context(), "", d.table.(Table), HuntOptions{Seeds: d.Hunt.Seeds, ExpectMutants: true})
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	d.addReport(interrupted, report)
	if c := d.Result.Checks[0]; c.Status() != ResultPassed || c.Runs >= 100 {
		t.Errorf("%v after %d runs, want %v after fewer than 100", c.Status(), c.Runs, ResultPassed)
	}
}

// TestCIKeepsCasesOfBugsOpen: a case that expects a violation passes only if its scenario is a mutant that must have
// this violation. Otherwise ci reports the bug as open.
func TestCIKeepsCasesOfBugsOpen(t *testing.T) {
	mutant := Must("raft/kv/canary")
	broken := *mutant
	broken.Finds = nil
	for _, test := range []struct {
		scenario *Scenario
		result   ResultStatus
		exit     int
	}{{mutant, ResultPassed, 0}, {&broken, ResultOpen, 1}} {
		kept, err := CaseOf(test.scenario, 1)
		if err != nil {
			t.Fatal(err)
		}
		c := &ResultCheck{File: "canary.txtar", Scenario: test.scenario.Name}
		d := driverFor(t, test.scenario)
		d.Result.Checks = []*ResultCheck{c}
		d.compare(t.Context(), c, (&Kept{File: c.File, Case: kept}).Review(), "again")
		d.triage.Run(t.Context())
		if c.Status() != test.result || d.Result.ExitCode() != test.exit {
			t.Errorf("%v with exit code %d, want %v with %d", c.Status(), d.Result.ExitCode(), test.result, test.exit)
		}
		if test.result == ResultOpen && !strings.Contains(d.Result.Text(), "\n    still fails as saved: not fixed\n") {
			t.Errorf("got\n%s", d.Result.Text())
		}
	}
}

// The progress lines and the summaries name a run by this copy of its finding.
func TestSummaryOfARestrictedRunNamesItsRestriction(t *testing.T) {
	outcome := "bug"
	r := harness.Without(dictated("a", &outcome), classify.Crash).Run(1, Options{})
	summary, err := json.Marshal(newScenarioRun(r, findingOf(r, false)).sum)
	if err != nil || !strings.Contains(string(summary), `"without":"crashes"`) {
		t.Errorf("the summary is %s, with the error %v", summary, err)
	}
}
