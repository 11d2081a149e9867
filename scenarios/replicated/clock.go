package replicated

import (
	"runtime/metrics"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"schism/scenarios/internal/builtin/application"
	"schism/scenarios/tool/inflight"
)

// CheckClock fails the test if the machine reads the clock, as one does that lets keys expire by time.Now. Its servers
// would then have different states. Hunts and tests in steps make this check by themselves, once for each system,
// unless App.NoClockCheck is set.
//
// CheckClock applies several drawn logs twice. The second time, the machine runs in a bubble of [testing/synctest],
// whose clock begins in the year 2000, and leaps by up to 30 years between two entries. Tickers make a leap expensive,
// so they shorten it: to 400 days with a period of an hour, to 45 days with a minute, and to 25 hours with 2 seconds
// or less. Very busy goroutines of parallel tests can shorten it too, and the result says how long it was.
// CheckClock prints the first difference in a reply or a snapshot. A machine that uses the time only for its
// own logging passes.
//
// A correct machine can hang in a bubble, or end its process: if it takes timers from a pool, waits on a channel from
// outside, has a very frequent ticker, renews a time.AfterFunc, or is stopped by a cleanup of the test. The test then
// fails too, and needs App.NoClockCheck.
//
// CheckClock also fails for a machine that panics, or that is not deterministic under one clock. A hunt only warns of
// these, and leaves them to its runs, which give a shrunk case.
func (a App[I, O]) CheckClock(t *testing.T) {
	t.Helper()
	clocks, err := compareClocks(a.untyped(), t.Name())
	switch {
	case err != nil:
		t.Error(err)
	case clocks.Difference != "":
		t.Error(clocks.Difference)
	case !clocks.ComparesSnapshots:
		t.Log("Snapshot returns different bytes for one state, so only the replies were compared")
	}
	if gap := clocks.Gap(); gap != "" {
		t.Log("not tested:", gap)
	}
}

// bubbleAdvice follows each report on a hang or on the end of the process, from the start of a check on.
const bubbleAdvice = "the check of the clock runs the machine in a bubble of testing/synctest, which can hang a " +
	"correct machine or end its process, as with pooled timers; App.NoClockCheck turns that check off"

// compareClocks makes the check for a scenario or a test with the given name. It returns an error if the check does not
// finish.
func compareClocks(app *application.App, name string) (application.Clocks, error) {
	var clocks application.Clocks
	trial := inflight.Run{Scenario: name, Name: "the check of the clock for " + name}
	err := inflight.Try(trial, bubbleAdvice, func(pulse func()) { clocks = app.CompareClocks(inBubble, pulse) })
	if err != nil { // the check may still be running, and write to clocks
		return application.Clocks{}, err
	}
	return clocks, nil
}

// leftRunning keeps the machines reachable whose goroutines have stayed in a bubble. Some caches stop their goroutine
// in a finalizer, which runs outside the bubble, and so would end the process.
var leftRunning sync.Map

// inBubble is an [application.Bubble]. It may leave goroutines behind, since a Machine has no method that ends them.
func inBubble(apply func(application.Sleep) []application.Machine) (hasGoroutines bool) {
	var machines []application.Machine
	hasApplied := false
	defer func() {
		// Package synctest panics if goroutines remain. It first lets those end that can, so the result does not depend
		// on their speed.
		if hasApplied && recover() != nil {
			hasGoroutines = true
			leftRunning.Store(&machines, nil)
		}
	}()

	// Only a test can start a bubble, but the command has none. Nothing reports to this one.
	synctest.Test(new(testing.T), func(*testing.T) {
		machines = apply(func(d time.Duration) uint64 {
			before := wakeUps()
			time.Sleep(d)
			synctest.Wait() // a ticker of the same instant must not race with the next entry
			return wakeUps() - before
		})
		hasApplied = true
	})
	return false
}

// wakeUps counts the wake-ups of goroutines by timers in bubbles, whatever the speed of the computer. The scheduler
// takes a sample at every eighth start of a goroutine, and each wake-up also starts the one that owns the clock.
func wakeUps() (n uint64) {
	const wakeUpsPerSample = 4
	latencies := []metrics.Sample{{Name: "/sched/latencies:seconds"}}
	metrics.Read(latencies)
	for _, count := range latencies[0].Value.Float64Histogram().Counts {
		n += count * wakeUpsPerSample
	}
	return n
}
