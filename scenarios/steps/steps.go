package steps

import (
	"fmt"
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/runname"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/collector"
	"schism/sim/printable"
)

// WithColdStart lets the first step come at the instant after the servers have started, before any message has
// arrived. By default, [Start], [Run] and [Check] first wait for System.Startup and for a leader.
func WithColdStart() scenarios.Option { return func(c *testconfig.Config) { c.StartsCold = true } }

// Start starts the servers of s, and gives them up to 5 s, times the time scale, to elect a leader; see
// [WithColdStart]. The final checks follow the end of the test and its cleanups.
//
// Like [Run], it first replays the regression cases of s.
//
// The options and variables are those of [scenarios.Hunt]. Start runs only the first of their seeds, by default 1.
func Start(t testing.TB, s *scenarios.Scenario, options ...scenarios.Option) *Cluster {
	t.Helper()
	t.Cleanup(collector.Relax())
	e := newSession(t, s, testconfig.CallingPackage(), options)
	t.Cleanup(func() {
		t.Helper()
		e.conclude(e.commandOfSeed())
	})
	return &Cluster{run: e.start(t, e.Seeds.First, nil)}
}

// Run calls test with a new cluster for each seed. It ends at the first failure. A subtest with the name of s has a
// subtest such as "seed=7" for each seed, so t.Skip, t.Cleanup and t.Parallel act on one run. A skipped run gets the
// final checks too.
//
// Run first replays the regression cases of s in testdata/cases, as [scenarios.Hunt] does.
//
// The options and variables are those of [scenarios.Hunt]. So the default seeds are 1 to 100, or fewer for whole
// programs. If there are 2 to 19 seeds, and a call of [Cluster.Fault] has had no effect in any of them, Run continues
// with the next seeds, up to 20 in all, to find out whether that call is a mistake. In place of WithAllCores, call
// t.Parallel in the function test.
//
// Like a hunt, Run fails if too many of its runs miss a deadline.
func Run(t *testing.T, s *scenarios.Scenario, test func(*testing.T, *Cluster), options ...scenarios.Option) {
	t.Helper()
	pkg := testconfig.CallingPackage()
	seeds := scenarios.Seeds{First: 1, Last: uint64(pool.ScaledRuns(s, defaultSeeds, leastSeeds))}
	options = append([]scenarios.Option{func(c *testconfig.Config) { c.Seeds = seeds }}, options...)

	t.Run(s.Name, func(t *testing.T) {
		t.Helper()
		t.Cleanup(collector.Relax())
		e := newSession(t, s, pkg, options)
		t.Cleanup(func() { // it also follows the seeds that run in parallel
			t.Helper()
			e.requireSweep()
			e.conclude(e.commandOfSeed())
		})
		for i := 0; e.needsSeed(i) && !e.isOver(); i++ {
			seed := e.Seeds.At(i)
			hasPassed := t.Run(fmt.Sprint("seed=", seed), func(t *testing.T) {
				t.Helper()
				t.Cleanup(collector.Relax()) // the seeds may run in parallel
				e.runSeed(t, seed, test)
			})
			if !hasPassed {
				return
			}
		}
	})
}

// needsSeed reports whether Run needs another seed after the given number of them. Whole programs have as few as 5
// seeds, in which an idle fault could never fail the test. A single seed is a request for just that run.
func (e *session) needsSeed(done int) bool {
	e.mutex.Lock()
	defer e.mutex.Unlock()
	if e.swept.hasSweep && !e.AreNamed { // further seeds would lack the fault of During
		return false
	}
	return done < e.Seeds.Count() || 1 < done && done < experiment.EnoughMisses && e.idle.isUndecided()
}

// These are the default numbers of seeds of Run.
const defaultSeeds, leastSeeds = 100, 5

// runSeed is the subtest of Run for one seed.
func (e *session) runSeed(t *testing.T, seed uint64, test func(*testing.T, *Cluster)) {
	t.Helper()
	base := &sweep{isBase: e.sweeps(seed)}
	isSwept, isWhole := false, false
	t.Cleanup(func() { // it follows the final checks of all runs
		t.Helper()
		if isSwept {
			concludeSweep(t, base, isWhole)
		}
	})

	if !base.isBase {
		base.isNeedless = func() bool { return e.noteOther(seed, base) }
	}
	e.noteSeed(base)
	e.runTest(t, seed, base, test)
	e.noteSeed(base)
	isSwept = base.plan != nil && !t.Failed()
	if isSwept {
		isWhole = e.runSweep(t, base, test)
	}

	if first := e.Undivided.First; base.findsShare && !t.Failed() {
		t.Run(fmt.Sprint("seed=", first), func(t *testing.T) {
			t.Helper()
			t.Cleanup(func() { e.recordRun(nil, base, t.Failed()) })
			e.runSeed(t, first, test)
		})
	}
}

// runTest calls test with a new cluster.
func (e *session) runTest(t *testing.T, seed uint64, s *sweep, test func(*testing.T, *Cluster)) {
	t.Helper()
	hasReturned := false
	defer func() {
		if !hasReturned && !t.Skipped() { // package testing records a panic only after the cleanups
			t.Fail()
		}
	}()

	r := e.start(t, seed, s)
	test(t, &Cluster{run: r})
	r.awaitTasks()
	hasReturned = true
}

// start starts a run that ends with the test t. Its cleanup is registered before the test's own, so these can still
// take steps.
func (e *session) start(t testing.TB, seed uint64, s *sweep) *run {
	t.Helper()
	r := e.newRun(t, runname.InTest{Seed: seed}, s)
	isAbandoned := false
	r.abandon = func() {
		t.Helper()
		if !isAbandoned {
			t.Log("a violation has ended the run at this step")
		}
		isAbandoned = true
		t.SkipNow() // the cleanup fails the test, unless the violation is a known finding
	}

	t.Cleanup(func() {
		t.Helper()
		defer func() {
			t.Helper()
			r.close()
			r.hasFailed = testconfig.HasFailed(t) && (s == nil || !s.hasFailedRun) // the runs are its subtests
			r.isSkipped = t.Skipped() && !isAbandoned
			hasViolation, err := e.judge(r)
			if err != nil {
				t.Error(printable.Log(err.Error()))
			}
			if hasViolation && t != e.t { // the report follows in the test of the session
				t.Fail()
			}
		}()
		switch {
		case testconfig.HasFailed(t) || t.Skipped():
		case t.Failed(): // by a case, whose report must not be lost; see [testconfig.FailCase]
			r.awaitTasksApart()
		default:
			r.awaitTasks()
		}
	})

	r.startUp(e.scenario, e.StartsCold)
	return r
}

// commandOfSeed returns the command that repeats the failed run of Start or Run, or "" if there is none.
func (e *session) commandOfSeed() string {
	if e.failed == nil {
		return ""
	}
	return fmt.Sprintf("SCHISM_SEED=%d %s", e.failed.flight.Seed, e.flight.Command)
}
