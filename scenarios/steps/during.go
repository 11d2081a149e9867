package steps

import (
	"fmt"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/ranges"
	"schism/scenarios/internal/process/collector"
	"schism/sim"
	"schism/sim/printable"
)

// During calls f, and has [Run] repeat the test with the given fault at every instant of that call:
//
//	var err error
//	c.During("split any", func() { err = c.At(c.Leader()).Put("color", "green") })
//	c.Sleep(2 * time.Second) // the other side can elect a leader
//	c.Fault("heal")
//	if err == nil {
//		c.Want("color", "green")
//	}
//
// The test first runs without the fault. Then a subtest such as "run=17" repeats it for each run of the sweep, and the
// log has the table and the claim; see docs/reference/experiments.md. A duration counts from the time at which f has
// returned in the first run. Without options or variables that name the seeds, only the first seed is run, and
// shards divide its sweep. If the test skips that seed, it fails.
//
// A test can call During once. [Start] and [Check] refuse it.
func (c *Cluster) During(fault string, f func()) {
	r := c.run
	r.t.Helper()
	r.checkOpen()
	switch {
	case r.sweep == nil:
		r.t.Fatal("During needs Run, which can repeat the test")
	case r.sweep.hasBegun:
		r.t.Fatal("a test can call During only once")
	}

	r.sweep.hasBegun = true
	if r.sweep.isNeedless != nil && r.sweep.isNeedless() {
		r.t.Skip("this seed is not swept")
	}
	line, err := r.live.BeginRange(fault, r.sweep.isBase)
	if err != nil {
		r.t.Fatalf("During %s: %v", printable.Excerpt(fault), err)
	}
	if !r.sweep.isBase {
		f()
		return
	}

	r.sweep.isListing = true
	f()
	r.sweep.isListing = false
	if r.sweep.plan, err = r.live.EndRange(line, r.sweep.turns); err != nil {
		r.t.Fatalf("During %s: %v", printable.Excerpt(fault), err)
	}
}

// sweep is the part that one run of [Run] has in a sweep.
type sweep struct {
	// isBase is set in the first run of a seed that is swept.
	isBase bool
	// plan is nil until During has returned in the base run. In any other run, index is that of its element of Runs.
	plan  *ranges.Plan
	index int
	// hasBegun is set by During. turns lists the times at which the test has had the control while isListing was set.
	hasBegun, isListing bool
	turns               []sim.Time
	// isNeedless is nil unless the run is the first of a seed that is not swept. It reports whether the test can end at
	// During. If not, it sets findsShare.
	isNeedless func() bool
	findsShare bool
	// hasFailedRun is set in the base run once another run below its subtest has failed.
	hasFailedRun bool
	// report is nil unless the run has been judged.
	report *harness.Report
}

// noteTurn records that the test has the control. s may be nil.
func (s *sweep) noteTurn(now sim.Time) {
	if s != nil && s.isListing {
		s.turns = append(s.turns, now)
	}
}

// sweeps reports whether Run sweeps a seed whose test calls During.
func (e *session) sweeps(seed uint64) bool { return e.AreNamed || seed == e.Undivided.First }

// sweptSeeds records which seeds of Run have reached the end of a test with During.
type sweptSeeds struct {
	// hasBase is set once a seed that is to be swept has begun, and hasSweep once the sweep of one has.
	hasBase, hasSweep bool
	// hasFoundShare is set once a run of another seed has gone on past During; see noteOther.
	hasFoundShare bool
	// other is the lowest of the other seeds, if hasOther is set.
	other    uint64
	hasOther bool
}

// noteSeed records the first run of a swept seed, at the beginning of its test and after its return.
func (e *session) noteSeed(s *sweep) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	w := &e.swept
	w.hasBase = w.hasBase || s.isBase
	w.hasSweep = w.hasSweep || s.plan != nil
}

// noteOther records that a seed which is not swept has reached During, and reports whether its run is needless. In a
// shard that lacks the first seed, one such run is not: it shows that the test has a sweep, of which the shard owes a
// share.
func (e *session) noteOther(seed uint64, s *sweep) (isNeedless bool) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	w := &e.swept
	if !w.hasOther || seed < w.other {
		w.other, w.hasOther = seed, true
	}
	isFirst := !w.hasBase && !w.hasFoundShare
	w.hasFoundShare = true
	s.findsShare = isFirst && e.Shard.Of > 1 // otherwise -run has chosen this seed alone
	return !isFirst
}

// requireSweep fails a test with During that would otherwise pass without any run that has the fault.
func (e *session) requireSweep() {
	e.t.Helper()
	if w := e.swept; w.hasBase && w.hasOther && !w.hasSweep && !e.t.Failed() {
		e.t.Errorf("nothing was swept, since seed %d was skipped, had a known finding or did not call During; "+
			"use WithSeeds to name another one, such as %d", e.Undivided.First, w.other)
	}
}

// runSweep repeats the test for each run of the plan of a base run, until one fails. It returns false if the shard or
// the flag -run has left some out. The time limit does not end a sweep.
func (e *session) runSweep(t *testing.T, base *sweep, test func(*testing.T, *Cluster)) (isWhole bool) {
	t.Helper()
	plan := base.plan
	first, step := 0, 1
	if e.Shard.Of > 1 && !e.AreNamed { // otherwise the shards have divided the seeds
		first, step = e.Shard.Index-1, e.Shard.Of
	}
	begun := 0
	for i := first; i < len(plan.Runs) && !t.Failed(); i += step {
		t.Run(fmt.Sprint("run=", i+1), func(t *testing.T) {
			t.Helper()
			begun++
			t.Cleanup(collector.Relax())
			t.Log(plan.Runs[i].Line)
			own := &sweep{plan: plan, index: i}
			var r *run
			t.Cleanup(func() { e.recordRun(r, base, t.Failed()) }) // it follows the final checks
			e.runTest(t, plan.Table.Seed, own, func(t *testing.T, c *Cluster) {
				r = c.run
				test(t, c)
			})
		})
	}
	return begun == len(plan.Runs) || t.Failed()
}

// recordRun adds the result of a run to the table of its sweep. r is nil if its servers have not started.
func (e *session) recordRun(r *run, base *sweep, hasFailed bool) {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	base.hasFailedRun = base.hasFailedRun || hasFailed
	if r == nil {
		return
	}
	s := r.sweep
	result := ranges.Result{Outcome: ranges.NoVerdict}
	switch {
	case r.hasFailed:
		result.Outcome = ranges.Violation
	case s.report != nil && !r.isSkipped:
		result = harness.ResultOfSweep(s.report, s.plan, s.index, r.live.Moments())
	}
	s.plan.Record(s.index, result)
}

// concludeSweep logs the table and the claim of the sweep of a base run. A sweep that is incomplete fails its test,
// unless the user or a shard has selected some of its runs.
func concludeSweep(t *testing.T, base *sweep, isWhole bool) {
	t.Helper()
	table := &base.plan.Table
	isBaseValid := base.report != nil && base.report.Verdict == checker.Valid
	switch {
	case t.Failed(), !isWhole && isBaseValid && table.Counts().Strayed+table.Counts().Unjudged == 0:
		t.Log(printable.Log(table.Text() + table.Shortfall()))
	case !table.Counts().IsComplete:
		t.Error(printable.Log(table.Text() + table.Shortfall()))
	case !isBaseValid:
		t.Error("the sweep has no verdict, since its run without the fault is not valid")
	default:
		t.Log(printable.Log(table.Text() + strings.Join(table.Claim(), "\n")))
	}
}
