package steps

import (
	"fmt"
	"os"
	"runtime"
	"runtime/debug"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/runname"
	"schism/scenarios/internal/hunt/rapidcheck"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/collector"
	"schism/sim/printable"
)

// Check is rapid.Check for a test that gets a new cluster with a drawn seed each time. With t.Repeat, the test is a
// state machine. Rapid shrinks the steps of a failed assertion, and schism those of a violation.
//
// A run that the test skips, or that rapid discards, gets the final checks too. So does one that reaches the limit of
// 30 minutes, which ends its steps. As [Run] does, Check first replays the regression cases of s.
//
// Rapid's flags, such as -rapid.checks, decide the number of runs, and the search ends shortly before the timeout of go
// test. By default, the seeds differ from run to run. The options and variables are those of [scenarios.Hunt]. If they
// name the seeds or their number, Check runs each of these in turn, even if that takes more runs than -rapid.checks.
// With fewer seeds than checks, it repeats them with other draws. Rapid's file of a failure lacks a named seed, so the
// printed command has SCHISM_SEED.
//
// The function test cannot call rapid.SyncTest, which needs a property that rapid.Check has got with the test itself.
func Check(t *testing.T, s *scenarios.Scenario, test func(*rapid.T, *Cluster), options ...scenarios.Option) {
	t.Helper()
	defer collector.Relax()()
	options = append([]scenarios.Option{scenarios.WithSeeds(drawnSeeds)}, options...)
	pkg := testconfig.CallingPackage()
	if os.Getenv("SCHISM_CASE") != "" {
		// The session replays the case, and skips its test. That must not be t, if the case is of a later Check.
		hasPassed := t.Run(s.Name, func(t *testing.T) {
			t.Helper()
			newSession(t, s, pkg, options)
		})
		if !hasPassed {
			t.FailNow()
		}
		return
	}

	p := &property{session: newSession(t, s, pkg, options), test: test, used: map[uint64]bool{}}
	p.drawsSeeds = p.Seeds.Last == drawnSeeds.Last // a shard has a part of them
	p.flight.Command = p.commandOfDraws()
	p.idle.areDrawn = true
	p.countdown = rapidcheck.NewCountdown(t)
	p.search.Report = p.reportFailure
	if !p.drawsSeeds {
		p.search.LeastChecks = p.Seeds.Count()
	}

	defer func() { // the function of the test may end the goroutine, by a method of the outer t
		t.Helper()
		p.conclude()
		if t.Failed() {
			t.FailNow()
		}
	}()
	p.search.Run(t, p.run)
}

// drawnSeeds are the default seeds of Check.
var drawnSeeds = scenarios.Seeds{First: 1, Last: 1 << 30}

// property is one call of Check. Rapid shrinks a failure once session.failed is set. It does not learn of a violation,
// since it would need thousands of runs to shrink that.
type property struct {
	*session
	test      func(*rapid.T, *Cluster)
	search    rapidcheck.Search
	countdown *rapidcheck.Countdown
	// used has the drawn seeds of the checks that have passed.
	used map[uint64]bool

	// hasJustFailed is set if the latest call has failed, and lacksVerdict if session.failed has no verdict.
	hasJustFailed, lacksVerdict bool
	// hasEndedEarly is set once a call has made no run.
	hasEndedEarly bool
	// cut counts the valid runs that have reached the limit of virtual time.
	cut int
}

// run is the function that rapid checks.
func (p *property) run(t *rapid.T) {
	t.Helper()
	isRepetition := p.hasJustFailed || p.search.Failure != nil
	p.hasJustFailed = false
	if p.isOver() || p.countdown.IsOver() && !isRepetition {
		p.hasEndedEarly = true
		if p.search.IsCheck(t) || p.violation != nil { // otherwise rapid may have a failure to report
			p.search.Stop()
		}
		return
	}

	name := runname.InTest{IsDrawn: true, RapidSeed: rapidcheck.Seed(t), NeedsSeed: !p.drawsSeeds}
	name.Seed = p.seedOf(t)
	w := &walk{run: p.newRun(t, name, nil), t: t}
	w.endsAtLimit = true
	t.Cleanup(func() { // it is the first, so the test's own cleanups can still take steps
		t.Helper()
		defer p.finish(w)
		w.isCleaningUp = true
		if !w.hasEnded() {
			w.take(w.awaitTasks)
		}
	})

	w.take(func() {
		t.Helper()
		w.startUp(p.scenario, p.StartsCold)
		p.test(t, &Cluster{run: w.run})
		w.awaitTasks()
	})
}

// walk is a run of Check.
type walk struct {
	*run
	t *rapid.T
	// isAbandoned is set if a violation or the time limit has ended the steps.
	isAbandoned bool
	// isCleaningUp is set after the cleanups of the test.
	isCleaningUp bool
	// panicked is the value with which the steps have panicked, as t.Fatal does, or nil.
	panicked any
	// rapidSeesFailure is set if rapid will count the run as failed. It misses a t.Error that comes in a cleanup or
	// before a skip, and a skip in a cleanup replaces an earlier panic.
	rapidSeesFailure bool
}

// abandoned is the value of the panic that ends the steps of a walk.
type abandoned struct{}

func (w *walk) hasEnded() bool {
	return w.isAbandoned || w.isSkipped || w.panicked != nil || w.t.Failed()
}

// take calls a function that takes steps, and records how it has ended.
func (w *walk) take(steps func()) {
	w.t.Helper()
	w.abandon = func() {
		// A goroutine that the test has started could not recover the panic. The test's next step ends the walk.
		if !strings.Contains(string(debug.Stack()), "testing.tRunner(") {
			runtime.Goexit()
		}
		panic(abandoned{})
	}
	defer func() {
		w.t.Helper()
		w.abandon = w.abandonCleanup
		switch value := recover(); {
		case value == nil || value == abandoned{}:
			w.isAbandoned = value != nil
			w.rapidSeesFailure = w.t.Failed() && !w.isCleaningUp
		case isDiscard(value):
			w.isSkipped = true
			panic(value)
		default:
			w.panicked = value
			w.rapidSeesFailure = true
			panic(value) // the stack, by which rapid tells failures apart, is still that of the first panic
		}
	}()
	steps()
}

// abandonCleanup ends a cleanup of the test. No function of schism is below it to recover a panic, so it uses the one
// that rapid takes for no failure.
func (w *walk) abandonCleanup() {
	w.isAbandoned = true
	w.rapidSeesFailure = false
	w.t.SkipNow()
}

// isDiscard reports whether rapid discards a run that panics with the given value: after t.Skip, or if a generator
// finds no value. Rapid does not export the type.
func isDiscard(value any) bool { return fmt.Sprintf("%T", value) == "rapid.invalidData" }

// finish closes and judges a walk after its cleanups, and makes sure that rapid sees its failure.
func (p *property) finish(w *walk) {
	w.t.Helper()
	w.close()
	failsUnseen := p.search.Failure != nil && p.failed == nil // as by a panic in a cleanup
	w.hasFailed = w.t.Failed() || w.panicked != nil || failsUnseen
	w.isSkipped = w.isSkipped || p.t.Skipped()
	if !w.hasFailed && !w.isSkipped && p.drawsSeeds && p.search.IsCheck(w.t) {
		p.used[w.flight.Seed] = true
	}

	// While rapid shrinks a failed assertion, only the assertions matter.
	isSearching := p.failed == nil
	var err error
	if isSearching || p.lacksVerdict && !w.hasFailed {
		valid := p.valid
		_, err = p.judge(w.run)
		if w.isCut && p.valid > valid {
			p.cut++
		}
	}
	if p.violation != nil || !w.hasFailed && err == nil {
		return
	}

	if isSearching {
		p.lacksVerdict = !w.hasFailed
		p.countdown.Halve()
	}
	p.failed = w.run
	p.hasJustFailed = true
	switch {
	case err != nil && !w.hasFailed:
		w.t.Fatal(printable.Log(err.Error()))
	case w.rapidSeesFailure:
	case w.panicked != nil:
		w.t.Fatal(w.panicked)
	case w.t.Failed():
		w.t.Fatal("the test has failed in a cleanup, or before a skip")
	}
}

// conclude adds the limits of the search to its result, and prints that.
func (p *property) conclude() {
	p.t.Helper()
	if p.violation != nil { // it says more than a failed assertion
		p.failed = nil
	}
	if p.hasEndedEarly && !p.isOver() {
		p.caveats = append(p.caveats, "the timeout of go test has ended the search after "+
			printable.Count(p.valid, "valid run"))
	}

	switch {
	case p.cut == 0 || p.failed != nil || p.violation != nil:
	case p.cut == p.valid: // the assertions after the last step may never have run
		p.t.Errorf("no run has reached the end of the test: %v", experiment.ErrTooLong)
	default:
		p.caveats = append(p.caveats, fmt.Sprintf("the limit of %v of virtual time has ended the steps of %d of %s",
			experiment.MaxLength, p.cut, printable.Count(p.valid, "valid run")))
	}
	p.session.conclude(p.command())
}
