package command

import (
	"context"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/scenarios/ending"
	"schism/sim/printable"
)

// runFresh runs the scenarios with the seeds of the commit. A mutant that these do not find is hunted further, in the
// seeds that follow.
func (g *guard) runFresh(ctx context.Context) {
	o := scenarios.HuntOptions{Seeds: g.seeds, Workers: g.workers, KeepGoing: true, ExpectMutants: true,
		CodeCoverage: g.profile != "", Warnings: g.stderr}
	if g.bounded {
		o.Time = g.time
	}
	g.addFresh(ctx, g.hunt(ctx, "fresh seeds", withoutRepeats(g.chosen, g.patterns), o))
}

// addFresh adds the report of the runs with fresh seeds to the result.
func (g *guard) addFresh(ctx context.Context, report *scenarios.HuntReport) {
	options := scenarios.ResultOptions{Command: g.again, RequireMarks: g.requireMarks, ListMarks: true,
		ForShrinking: true}
	if err := report.TrialError; err != nil {
		i := slices.IndexFunc(report.Tallies, func(t scenarios.Tally) bool { return t.NoVerdict == err.Error() })
		c := report.Result(options).Checks[i]
		c.Seeds = "trial run"
		c.Runs = 1
		g.Checks = append(g.Checks, c)
		g.End = ending.Failure
		return
	}
	if report.End == ending.TimeLimit { // the caller knows better why the context has ended
		g.End = report.End
	}
	if len(report.Pending) > 0 {
		report = report.With(g.huntMutants(ctx, report))
	}
	fresh := report.Result(options)
	for i, c := range fresh.Checks {
		g.finish(ctx, c, report.Tallies[i].Scenario, slices.Contains(report.Pending, c.Scenario))
	}
	g.code = report.Code
	g.Include(fresh)
}

// hunt hunts, reports under the given title how far it is, and adds up the runs.
func (g *guard) hunt(ctx context.Context, title string, all []*scenarios.Scenario,
	o scenarios.HuntOptions) *scenarios.HuntReport {
	end := g.reportHunt(g.stderr, title, &o)
	report := scenarios.HuntAll(ctx, all, o)
	end()
	g.Wall += report.Wall
	for _, t := range report.Tallies {
		g.most = max(g.most, t.Runs)
	}
	return report
}

// huntMutants hunts each pending mutant of the report in further seeds, and returns the reports of these hunts.
func (g *guard) huntMutants(ctx context.Context, report *scenarios.HuntReport) (further []*scenarios.HuntReport) {
	for _, t := range report.Tallies {
		name := t.Scenario.Name
		if slices.Contains(report.Pending, name) && t.Runs < scenarios.MutantRuns {
			o := scenarios.HuntOptions{Seeds: g.seeds.After(t.Runs, scenarios.MutantRuns-t.Runs), Workers: g.workers,
				KeepGoing: true, ExpectMutants: true}
			further = append(further, g.hunt(ctx, name, []*scenarios.Scenario{t.Scenario}, o))
		}
	}
	return further
}

// finish records in c whether its scenario has had all the runs that ci owes it. isPending is set for a mutant that was
// not found, and has had too few runs to count as missed.
func (g *guard) finish(ctx context.Context, c *checked, s *scenarios.Scenario, isPending bool) {
	isShort := !s.Mutant() && !g.seedless && c.Runs < g.seeds.Count()
	c.IsUnfinished = c.Runs == 0 || (isShort || isPending) && ctx.Err() != nil
	hunt := func(seeds scenarios.Seeds) string { return g.again("hunt", s.Name, "--seeds", seeds.String()) }
	switch {
	case c.IsUnfinished:
	case isPending:
		headline := fmt.Sprintf("%s did not find the known bug of the scenario: %s", printable.Count(c.Runs, "run"),
			strings.Join(s.Finds, " or "))
		c.Fail(newFailure(unknown, "mutant not found", headline, hunt(g.seeds.After(0, scenarios.MutantRuns))))
	case isShort:
		headline := fmt.Sprintf("%d of %s were run", c.Runs, printable.Count(g.seeds.Count(), "seed"))
		c.Fail(newFailure(unknown, "out of time", headline, hunt(g.seeds)))
	}
}
