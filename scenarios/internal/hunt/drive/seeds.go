package drive

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/sim/printable"
)

// runSeeds runs the scenarios with new seeds, and adds these runs to the result.
func (d *driver) runSeeds(ctx context.Context, chosen []*harness.Scenario) {
	o := *d.Hunt
	o.runTimes = make(map[triage.RunKey]time.Duration)
	d.triage.RunTimes = o.runTimes
	o.netTimes = make(map[string]time.Duration)
	d.netTimes = o.netTimes
	if d.ChoosesSeeds {
		o.ofCommit = d.Shard
	}
	if d.Result.IsCI && o.ShareTime && !d.OwesSeeds {
		o.steering = newSteering(chosen)
		d.Command = o.steering.commands(d.Command)
	}
	// Without KeepGoing, the triage follows the first failure at once.
	if d.awaitsFirst || o.KeepGoing && d.Triage.Dir != "" {
		o.onFailure = func(s *harness.Scenario, found huntreport.Sample) {
			defer d.Watcher.Pausing()()
			f := huntreport.FailureWithRun(found, s, d.Command)
			l := result.Located{Check: &result.Check{Scenario: harness.KeyOf(s)}, Failure: &f}
			if !d.awaitsFirst {
				d.draft(ctx, l)
				return
			}
			d.First = l
			d.reportFirst(ctx, l)
			o.steering.addShrunk(&found.Finding, f.Shrunk)
		}
	}

	title := "hunt"
	if d.Result.IsCI {
		title = "fresh seeds"
	}
	d.addReport(ctx, d.hunt(ctx, title, chosen, o))
	o.steering.describe(d.Result)
	if d.OnReport != nil {
		d.OnReport()
	}
	d.Watcher.Changed()
}

// hunt calls [HuntAll] as a phase with the given title.
func (d *driver) hunt(ctx context.Context, title string, chosen []*harness.Scenario,
	o HuntOptions) *huntreport.HuntReport {
	end := d.Watcher.Hunting(title, &o)
	report := HuntAll(ctx, chosen, o)
	end()
	d.Result.Wall += report.Wall
	return report
}

// addReport adds the runs with new seeds to the result. ci owes each scenario a verdict, so it first hunts further for
// the planted bugs that these runs have not found.
func (d *driver) addReport(ctx context.Context, report *huntreport.HuntReport) {
	isCI := d.Result.IsCI
	if isCI {
		report = d.huntMutants(ctx, report)
	}
	fresh := report.Result(huntreport.ResultOptions{Command: d.Command, ListMarks: isCI, ForShrinking: isCI,
		OwesSeeds: d.OwesSeeds && ctx.Err() == nil})
	d.Report = report
	d.Result.End = fresh.End
	d.Result.OwesRuns = fresh.OwesRuns
	d.Result.HasNoShare = fresh.HasNoShare

	switch err := report.TrialError; {
	case isCI && err != nil:
		c := fresh.Checks[slices.IndexFunc(report.Tallies,
			func(t huntreport.Tally) bool { return t.NoVerdict == err.Error() })]
		c.Seeds = "trial run"
		c.Runs++
		if report.Runs == 0 { // the other scenarios and their gaps would only distract from the cause
			fresh = &result.Result{Checks: []*result.Check{c}}
		}
	case isCI:
		for i, c := range fresh.Checks {
			if c.Runs > 0 && c.Runs < report.Tallies[i].Seeds.Count() { // the seeds of every-line have a gap
				c.Seeds = fmt.Sprintf("%d of %s", c.Runs, c.Seeds)
			}
			d.checkOwedRuns(ctx, c, report, i)
		}
	}

	if d.First.Failure != nil {
		d.First.Adopt(fresh.Checks)
	}
	d.Result.Include(fresh)
}

// huntMutants hunts each pending mutant of the report in the seeds that follow, and returns the report with these runs.
func (d *driver) huntMutants(ctx context.Context, report *huntreport.HuntReport) *huntreport.HuntReport {
	if report.TrialError != nil || len(report.Pending) == 0 {
		return report
	}
	var further []*huntreport.HuntReport
	for _, t := range report.Tallies {
		name := harness.KeyOf(t.Scenario)
		if slices.Contains(report.Pending, name) && t.Runs < huntreport.MutantRuns {
			o := HuntOptions{Seeds: d.Hunt.Seeds.After(t.Runs, huntreport.MutantRuns-t.Runs), Workers: d.Hunt.Workers,
				KeepGoing: true, ExpectMutants: true, test: d.Test}
			further = append(further, d.hunt(ctx, name, []*harness.Scenario{t.Scenario}, o))
		}
	}
	return report.With(further)
}

// checkOwedRuns records in c whether the scenario with an index has had all the runs that ci owes it. A mutant that was
// not found is owed enough runs to count as missed.
func (d *driver) checkOwedRuns(ctx context.Context, c *result.Check, report *huntreport.HuntReport, index int) {
	s := report.Tallies[index].Scenario
	isPending := slices.Contains(report.Pending, c.Scenario)
	isShort := d.OwesSeeds && !s.Mutant() && report.Summaries[index].Unrun > 0
	c.IsUnfinished = c.Runs == 0 || (isShort || isPending) && ctx.Err() != nil
	if isPending && !c.IsUnfinished {
		headline := fmt.Sprintf("%s did not find the known bug of the scenario: %s", printable.Count(c.Runs, "run"),
			strings.Join(s.Finds, " or "))
		seeds := d.Hunt.Seeds.After(0, huntreport.MutantRuns)
		c.Fail(huntreport.NewProblem(result.Unknown, "mutant not found", headline,
			d.Command("hunt", c.Scenario, "--seeds", seeds.String())))
	}
}
