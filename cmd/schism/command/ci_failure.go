package command

import (
	"context"
	"fmt"
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/sim/printable"
)

const (
	// maxShrunk is the number of failures that ci makes smaller.
	maxShrunk = 10
	// defaultShrinkTime is the default of --shrink-time. The flag bounds the search for a smaller case, and once more
	// each of the two groups of optional runs after it: for the explanation, and for the page and the grouping.
	defaultShrinkTime = 10 * time.Second
	// leastOptionalTime is the bound on those optional runs if --shrink-time is shorter.
	leastOptionalTime = 2 * time.Second
	// allShrinking is the multiple of --shrink-time after which no further failure is shrunk.
	allShrinking = 2 * maxShrunk
	// maxExamples is the number of findings whose examples become cases, if they were not shrunk. maxCases is the
	// number of the first failures of each scenario that do so, too.
	maxExamples, maxCases = 20, 3
	// otherCasesTime bounds the real time for the latter, unless allShrinking does so sooner. The report on a long run
	// of a whole program takes many seconds, and these reports only repeat the findings.
	otherCasesTime = time.Minute
)

// saveFailures shrinks the failures that are most likely to be different bugs, and saves others as they are. It does
// the most useful work first, since a slow system's user may not wait for the rest.
func (g *guard) saveFailures(ctx context.Context) {
	start := time.Now()
	done := make(map[*failure]bool)
	g.examined = make(map[*failure]example)
	if g.shrink > 0 {
		g.examineFirsts(ctx)
		g.shrinkFailures(ctx, done)
	}
	examples := slices.DeleteFunc(describable(&g.Result), func(e example) bool { return done[e.failure] })
	progress, end := g.reportSaving(g.stderr, "save", "finding")
	for i, e := range examples {
		progress.set(i, len(examples)-i, "")
		if _, isExamined := g.examined[e.failure]; !isExamined {
			g.describe(e.check, e.failure)
		}
		g.keep(ctx, e.check, e.failure, false)
		g.checkpoint()
		done[e.failure] = true
	}
	end()
	g.saveOthers(ctx, done)
	g.saving = time.Since(start)
}

// examineFirsts describes the first failure of each kind that will be shrunk, so that every finding has a report before
// the first search begins. If that is slow, the user gets these reports at once.
func (g *guard) examineFirsts(ctx context.Context) {
	firsts := describable(&g.Result)
	order := g.NewOrder(func(*checked, *failure) bool { return false })
	for i := range firsts {
		next, found := order.Next() // it serves each kind once before any is served twice
		if !found || ctx.Err() != nil {
			return
		}
		progress, end := g.reportSaving(g.stderr, "describe", "finding")
		progress.set(i, len(firsts)-i, "")
		e := g.describe(next.Check, next.Failure)
		end()
		if g.logEvery > 0 && e.took > g.logEvery && e.err == nil {
			report := e.failure.Account
			report.Command = e.failure.Command
			g.announce(g.stderr, report.String())
		}
		if e.failure.Status != failed { // the order may now serve the same kind again
			return
		}
	}
}

// describe examines a failure that may stand for a finding, and records the result.
func (g *guard) describe(c *checked, f *failure) example {
	g.examined[f] = g.examine(c, f, g.regressedOf(c))
	g.checkpoint()
	return g.examined[f]
}

// regressedOf returns the run of a saved case that has an unexpected violation, or nil.
func (g *guard) regressedOf(c *checked) *scenarios.Case {
	if i := slices.Index(g.Checks[:g.cases], c); i >= 0 {
		return g.regressed[i]
	}
	return nil
}

// shrinkFailures shrinks and saves failures while there is time, and adds them to done.
func (g *guard) shrinkFailures(ctx context.Context, done map[*failure]bool) {
	start := time.Now()
	order := g.NewOrder(g.newStillFails(ctx))
	isSlow := false
	for g.shrunk < maxShrunk && ctx.Err() == nil {
		if g.shrunk > 0 && time.Since(start)/allShrinking > g.shrink {
			g.Figures = append(g.Figures, fmt.Sprintf("shrinking ended after %s, having used over %d times "+
				"--shrink-time", printable.Count(g.shrunk, "failure"), allShrinking))
			return
		}
		next, found := order.Next()
		if !found {
			return
		}
		e, isFirst := g.examined[next.Failure]
		switch {
		case isFirst && g.isTooSlow(e):
			isSlow = true
			continue
		case isFirst && next.Without.IsZero():
		case isSlow: // further failures would only repeat a finding that was not shrunk
			return
		default:
			progress, end := g.reportSaving(g.stderr, "describe", "further failure")
			progress.set(0, 1, "")
			g.describe(next.Check, next.Failure)
			end()
		}
		g.shrunk++
		g.keep(ctx, next.Check, next.Failure, true)
		g.checkpoint()
		done[next.Failure] = true
	}
}

// saveOthers saves the first failures of each check that are not done, while there is time.
func (g *guard) saveOthers(ctx context.Context, done map[*failure]bool) {
	var others []example
	for _, c := range g.Checks {
		for _, f := range c.Failures[:min(len(c.Failures), maxCases)] {
			if !done[f] && f.HasSeed && f.Status == failed {
				others = append(others, example{check: c, failure: f})
			}
		}
	}
	limit := otherCasesTime
	if g.shrink > 0 && g.shrink < limit/allShrinking {
		limit = allShrinking * g.shrink
	}
	start := time.Now()
	progress, end := g.reportSaving(g.stderr, "save", "further case")
	defer end()
	for i, e := range others {
		if time.Since(start) > limit {
			g.Figures = append(g.Figures, fmt.Sprintf("saving cases was stopped after %s, with %s left", plain(limit),
				printable.Count(len(others)-i, "failure")))
			return
		}
		progress.set(i, len(others)-i, "")
		g.keep(ctx, e.check, e.failure, false)
	}
}

// newStillFails returns a function that runs the example of a failure without some of its faults, and reports whether
// it fails as before. All its calls together get a fifth of the runs of one search of the shrinker, and the time of
// one.
func (g *guard) newStillFails(ctx context.Context) func(*checked, *failure) bool {
	var runs int
	var spent time.Duration
	return func(c *checked, f *failure) (fails bool) {
		s := g.table.Must(c.Scenario)
		if runs >= scenarios.ShrinkBudget(s).Runs/5 || spent >= g.shrink || ctx.Err() != nil {
			return false
		}
		start := time.Now()
		inflight.Do(inflight.Run{Scenario: s.Name, Seed: f.Seed, Violation: f.ID}, func() {
			r, err := exampleOf(s, f).Run(scenarios.Options{Budget: harness.QuickBudget})
			fails = err == nil && r.Verdict == checker.Invalid && r.Known == nil && r.ID() == f.ID &&
				r.Violations[0].Subkind == f.Subkind && r.Violations[0].Place == f.Place
		})
		runs++
		spent += time.Since(start)
		return fails
	}
}

// isTooSlow reports whether a run of the example seems to take longer than --shrink-time. The search begins with such
// a run, and would then have no time for any try.
func (g *guard) isTooSlow(e example) bool {
	return e.took/examineRuns > max(g.shrink, leastOptionalTime)
}

// keep writes the case of a failure into the directory of the artifacts, if it has a violation. A fresh run without a
// case gets its report alone.
func (g *guard) keep(ctx context.Context, c *checked, f *failure, shrinks bool) {
	if f.Status != failed {
		return
	}
	o := scenarios.SaveOptions{Dir: g.artifacts, OptionalTime: max(g.shrink, leastOptionalTime)}
	e, isRecorded := g.examined[f]
	if isRecorded {
		o.Written = g.checkpoint
	} else { // the further cases are too many to record the whole result for each
		e = g.examine(c, f, g.regressedOf(c))
	}
	if g.isTooSlow(e) {
		o.OptionalTime = time.Nanosecond
	}
	if shrinks {
		budget := scenarios.ShrinkBudget(g.table.Must(c.Scenario))
		budget.Time = g.shrink
		budget.Workers = g.workers
		defer g.reportShrinking(ctx, g.stderr, &budget)()
		o.Shrink = &budget
	}
	g.saveExample(ctx, e, o)
	if isRecorded && !shrinks && g.shrink > 0 && g.isTooSlow(e) && f.Case != "" {
		f.Text += fmt.Sprintf("not shrunk: it took %v to repeat and explain the run, over %d times --shrink-time\n",
			e.took.Round(time.Second), examineRuns)
	}
	if f.Report == "" && c.File == "" {
		g.describeSeed(c, f)
	}
}
