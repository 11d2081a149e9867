package drive

import (
	"context"
	"encoding/json"
	"os"
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/internal/systemtest/toys"
)

// These tests cover the decisions of the driver with a scenario of two operations, whose result the test dictates.

// PlanFor returns the plan of a run of ci with three seeds, which shrinks nothing.
func PlanFor(t *testing.T, table ...*harness.Scenario) *Plan {
	plan := NewPlan(TableOf(table))
	plan.Result.IsCI = true
	plan.Hunt = &HuntOptions{Seeds: harness.Seeds{First: 1, Last: 3}, Workers: 1, KeepGoing: true}
	plan.OwesSeeds = true
	plan.Triage.Dir = t.TempDir()
	plan.Replay = func(file string) string { return "replay " + file }
	return plan
}

func driverFor(t *testing.T, table ...*harness.Scenario) *driver {
	return newDriver(PlanFor(t, table...))
}

// cancelled returns a context that has ended.
func cancelled() context.Context {
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	return ctx
}

func TestStatusOfASavedCase(t *testing.T) {
	for _, test := range []struct {
		saved, now, finds string
		hasChanged        bool
		want              result.Status
		text              string
	}{
		{saved: "valid", now: "valid", want: result.Passed},
		{saved: "valid", now: "valid", hasChanged: true, want: result.Stale, text: "its run has changed"},
		{saved: "valid", now: "bug", want: result.Failed, text: "the case expects"},
		{saved: "valid", now: "unknown", want: result.Unknown},
		{saved: "bug", now: "bug", want: result.Open, text: "still fails"},
		{saved: "bug", now: "bug", finds: "bug", want: result.Passed},
		{saved: "bug", now: "bug", hasChanged: true, want: result.Stale, text: "its run has changed"},
		{saved: "bug", now: "other", want: result.Failed},
		{saved: "bug", now: "valid", want: result.Stale, text: "to see whether the bug is fixed"},
		{saved: "bug", now: "valid", finds: "bug", want: result.Stale, text: "its run has changed"},
		{saved: "bug valid", now: "valid", want: result.Passed},
		{saved: "bug valid", now: "bug", want: result.Failed, text: "regression"},
		{saved: "bug valid", now: "valid", hasChanged: true, want: result.Stale, text: "its digest is"},
	} {
		var outcome string
		s := toys.Dictated("a", &outcome)
		s.Finds = strings.Fields(test.finds)
		kept := toys.SavedAs(t, s, &outcome, test.saved)
		if test.hasChanged {
			kept.Digest++
		}
		outcome = test.now
		d := driverFor(t, s)
		d.Strict = true
		d.Command = func(subcommand string, _ ...string) string { return subcommand }
		c := &result.Check{File: "a.txtar", Scenario: s.Name}
		d.Result.Checks = append(d.Result.Checks, c)
		d.compare(t.Context(), c, kept, nil)
		if text := d.Result.Text(); c.Status() != test.want || !strings.Contains(text, test.text) {
			t.Errorf("%+v: got %v:\n%s", test, c.Status(), text)
		}
	}
}

func TestInterruptLeavesOnlyUncheckedCasesUnfinished(t *testing.T) {
	var outcome string
	s := toys.Dictated("a", &outcome)
	unplayable := toys.SavedAs(t, s, &outcome, "valid")
	unplayable.Schedule = usual.Scripted("1s crash n9")(nil, nil, nil)
	for _, test := range []struct {
		ctx  context.Context
		kept *harness.Case
		want result.Status
	}{
		{cancelled(), toys.SavedAs(t, s, &outcome, "bug valid"), result.Unfinished},
		{cancelled(), toys.SavedAs(t, s, &outcome, "valid"), result.Passed},
		{t.Context(), unplayable, result.Unknown},
	} {
		c := new(result.Check)
		driverFor(t, s).compare(test.ctx, c, test.kept, nil)
		if c.Status() != test.want {
			t.Errorf("got %v, want %v", c.Status(), test.want)
		}
	}
	statuses := map[context.Context]result.Status{t.Context(): result.Unknown, cancelled(): result.Unfinished}
	for ctx, want := range statuses {
		d := driverFor(t, s)
		d.Result.Checks = []*result.Check{{File: os.DevNull, IsUnfinished: true}}
		d.replayCases(ctx)
		if d.Result.Checks[0].Status() != want {
			t.Errorf("an unreadable case is %v, want %v", d.Result.Checks[0].Status(), want)
		}
	}
}

func TestScenarioThatHasHadTooFewRuns(t *testing.T) {
	plain := &harness.Scenario{}
	mutant := &harness.Scenario{Finds: []string{"bug"}}
	for _, test := range []struct {
		s                                    *harness.Scenario
		runs                                 int
		isSeedless, isPending, isInterrupted bool
		want                                 result.Status
	}{
		{s: plain, runs: 3, want: result.Passed},
		{s: plain, runs: 3, isInterrupted: true, want: result.Passed},
		{s: plain, runs: 0, want: result.Unfinished},
		{s: plain, runs: 2, want: result.Unknown},
		{s: plain, runs: 2, isInterrupted: true, want: result.Unfinished},
		{s: plain, runs: 2, isSeedless: true, want: result.Passed},
		{s: mutant, runs: 2, want: result.Passed},
		{s: mutant, runs: 2, isPending: true, want: result.Unknown},
		{s: mutant, runs: 2, isPending: true, isInterrupted: true, want: result.Unfinished},
	} {
		d := driverFor(t)
		d.OwesSeeds = !test.isSeedless
		ctx := t.Context()
		if test.isInterrupted {
			ctx = cancelled()
		}
		const planned = 3
		report := huntreport.ReportOf([]*harness.Scenario{test.s},
			[]huntreport.HuntSummary{{Runs: test.runs, Unrun: planned - test.runs}},
			huntreport.MergeOptions{ExpectMutants: test.isPending, Interrupted: test.runs < planned})
		c := report.Result(huntreport.ResultOptions{OwesSeeds: d.OwesSeeds && !test.isInterrupted}).Checks[0]
		d.checkOwedRuns(ctx, c, report, 0)
		if c.Status() != test.want {
			t.Errorf("%+v: got %v", test, c.Status())
		}
	}
}

func TestOnlyPendingMutantsWithFewRunsAreHuntedFurther(t *testing.T) {
	outcome := "valid"
	a, b, c := toys.Dictated("a", &outcome), toys.Dictated("b", &outcome), toys.Dictated("c", &outcome)
	report := &huntreport.HuntReport{Pending: []string{"b", "c"}, Tallies: []huntreport.Tally{{Scenario: a},
		{Scenario: b, Runs: huntreport.MutantRuns}, {Scenario: c, Runs: huntreport.MutantRuns - 2}}}
	further := driverFor(t, a, b, c).huntMutants(t.Context(), report)
	if further.Runs != 2 || further.Tallies[2].Runs != 2 {
		t.Errorf("got %+v", further)
	}
}

// TestCIFoundMutantsAreFinished: a mutant needs no further seeds once it is found, even if ci is interrupted then.
func TestCIFoundMutantsAreFinished(t *testing.T) {
	mutant := BuiltIn.Must("raft/kv/canary")
	d := driverFor(t, mutant)
	d.Hunt.Seeds.Last = 100
	report := d.hunt(t.Context(), "", []*harness.Scenario{mutant},
		HuntOptions{Seeds: d.Hunt.Seeds, ExpectMutants: true})
	interrupted, cancel := context.WithCancel(t.Context())
	cancel()
	d.addReport(interrupted, report)
	if c := d.Result.Checks[0]; c.Status() != result.Passed || c.Runs >= 100 {
		t.Errorf("%v after %d runs, want %v after fewer than 100", c.Status(), c.Runs, result.Passed)
	}
}

// TestCIKeepsCasesOfBugsOpen: a case that expects a violation passes only if its scenario is a mutant that must have
// this violation. Otherwise ci reports the bug as open.
func TestCIKeepsCasesOfBugsOpen(t *testing.T) {
	mutant := BuiltIn.Must("raft/kv/canary")
	broken := *mutant
	broken.Finds = nil
	for _, test := range []struct {
		scenario *harness.Scenario
		result   result.Status
		exit     int
	}{{mutant, result.Passed, 0}, {&broken, result.Open, 1}} {
		kept, err := harness.CaseOf(test.scenario, 1)
		if err != nil {
			t.Fatal(err)
		}
		c := &result.Check{File: "canary.txtar", Scenario: test.scenario.Name}
		d := driverFor(t, test.scenario)
		d.Result.Checks = []*result.Check{c}
		d.compare(t.Context(), c, kept, nil)
		d.triage.Run(t.Context())
		if c.Status() != test.result || d.Result.ExitCode() != test.exit {
			t.Errorf("%v with exit code %d, want %v with %d", c.Status(), d.Result.ExitCode(), test.result, test.exit)
		}
		if test.result == result.Open && !strings.Contains(d.Result.Text(), ", exactly as saved\n") {
			t.Errorf("got\n%s", d.Result.Text())
		}
	}
}

// The progress lines and the summaries name a run by this copy of its finding.
func TestSummaryOfARestrictedRunNamesItsRestriction(t *testing.T) {
	outcome := "bug"
	r := harness.Without(toys.Dictated("a", &outcome), classify.Crash).Run(1, harness.Options{})
	summary, err := json.Marshal(newScenarioRun(r, FindingOf(r, false)).sum)
	if err != nil || !strings.Contains(string(summary), `"without":"crashes"`) {
		t.Errorf("the summary is %s, with the error %v", summary, err)
	}
}
