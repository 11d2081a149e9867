package triage

import (
	"context"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/shrink"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/tool/inflight"
)

const (
	// allSearches is the multiple of Budget.ShrinkTime after which no further failure is shrunk.
	allSearches = 20
	// leastTries is the number of tries that a search gets with Budget.PoolsTime. The first steps of the shrinker
	// halve the faults and the operations, so this many leave a few dozen of a thousand.
	leastTries = 25
	// fixedRuns is about the number of runs that check, explain and picture a failure, however short its search is.
	fixedRuns = 7
	// leastSlowRun is the time up to which a run is never too slow for a search.
	leastSlowRun = 2 * time.Second
)

// search shrinks and saves a failure. It returns false, and saves nothing, if the runs are too slow for that. kinds is
// the number of findings that share the pooled time, or 0 if the failure gets none of it.
func (t *Triage) search(ctx context.Context, l result.Located, kinds int) bool {
	if t.examples[l.Failure] == nil && t.wasTooSlow(l.Check, l.Failure) {
		l.IsTooSlow = true
		return false
	}

	start := time.Now()
	defer func() { t.searchTime += time.Since(start) }()

	set, end := t.Watcher.Counting("repeat", "failure")
	set(0, 1)
	e := t.repeat(l)
	if e.err != nil {
		l.IsUnrepeatable = true
		t.finish(l)
	}
	end()
	if e.err != nil {
		return true
	}

	// A search begins with one run of the whole case, and would then have no time for any try.
	o := t.searchOptions(e, kinds)
	e.isTooSlow = e.runTime > max(o.Time, leastSlowRun)
	if e.isTooSlow {
		l.IsTooSlow = true
		return false
	}

	t.searches++
	defer t.Watcher.Shrinking(ctx, &o)()
	t.save(ctx, l, e, &o)
	return true
}

// wasTooSlow reports whether the time of a run in its hunt already rules out a search without pooled time. The time of
// a run with a broken rule does not, since that run will be cut.
func (t *Triage) wasTooSlow(c *result.Check, f *result.Failure) bool {
	spent := t.RunTimes[RunKey{c.Scenario, f.Seed}]
	return c.File == "" && spent > max(t.ShrinkTime, leastSlowRun) && !raftrules.IsRule(f.ID)
}

// searchOptions returns the options for the search of an example; see [Triage.search] for kinds.
//
// With runs of three seconds, ten seconds allow three tries, which remove almost nothing. One longer search for the
// reported failure is then worth more than several short ones.
func (t *Triage) searchOptions(e *example, kinds int) shrink.ShrinkOptions {
	o := shrink.Budget(e.run.Scenario)
	o.Time = t.ShrinkTime
	o.Workers = t.Workers
	if !t.PoolsTime || kinds == 0 {
		return o
	}

	share := (allSearches*t.ShrinkTime-t.searchTime)/time.Duration(kinds) - fixedRuns*e.runTime
	// A try that passes may take longer than the failing run, which has ended at its violation.
	if longest := min(2*leastTries*e.runTime, share); longest > o.Time {
		return shrink.Extend(o, leastTries, longest)
	}
	return o
}

// newStillFails returns a function that runs the example of a failure without some of its faults, and reports whether
// it fails as before. All its calls together get a fifth of the runs of one search, and the time of one.
func (t *Triage) newStillFails(ctx context.Context) func(*result.Check, *result.Failure) bool {
	var runs int
	var spent time.Duration
	return func(c *result.Check, f *result.Failure) (fails bool) {
		if runs >= shrink.Budget(t.Scenario(c.Scenario)).Runs/5 || spent >= t.ShrinkTime || ctx.Err() != nil {
			return false
		}
		if t.wasTooSlow(c, f) { // no search would follow
			return false
		}
		set, end := t.Watcher.Counting("look for another cause", "failure")
		defer end()
		set(runs, -1)

		start := time.Now()
		l := result.Located{Check: c, Failure: f}
		inflight.Do(flightOf(l), func() {
			r, err := t.caseOf(l).Run(harness.Options{Budget: harness.QuickBudget})
			if err == nil && harness.AnswerOf(r) == harness.NewViolation {
				v := r.Violations[0]
				fails = f.Kind == result.Kind{ID: v.ID, Subkind: v.Subkind, Place: v.Place}
			}
		})
		runs++
		spent += time.Since(start)
		t.searchTime += time.Since(start)
		return fails
	}
}
