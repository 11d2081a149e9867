package replicated

import (
	"testing"
	"testing/synctest"
	"time"

	"schism/scenarios/internal/builtin/application"
	"schism/scenarios/tool/inflight"
)

// CheckClock fails the test if the machine reads the clock, as one does that lets keys expire by time.Now. Its servers
// would then have different states. A hunt makes this check by itself, unless it lists the check as off.
//
// CheckClock applies several drawn logs twice. The second time, the machine runs in a bubble of [testing/synctest],
// whose clock begins in the year 2000, and advances by up to two months between entries. CheckClock prints the first
// difference in a reply or a snapshot. A machine that uses the time only for its own logging passes.
//
// Do not call CheckClock for a machine that has a frequent ticker, waits on a channel from outside, or takes timers
// from a pool. In a bubble, these can hang the test or end its process. A hunt is safe from that, since it uses a
// second process, but its check then has no result. Nor has it for a machine that panics, or that is not deterministic
// under one clock, or if the second process fails before the hunt, for example because the first one has its port.
func (a App[I, O]) CheckClock(t *testing.T) {
	t.Helper()
	hasComparedSnapshots, err := a.untyped().CompareClocks(bubbleOf(t))
	if err != nil {
		t.Error(err)
	} else if !hasComparedSnapshots {
		t.Log("Snapshot returns different bytes for one state, so only the replies were compared")
	}
}

// bubbleOf returns a bubble that may leave goroutines behind, since a Machine has no method that would end them.
func bubbleOf(t *testing.T) application.Bubble {
	return func(apply func(sleep func(time.Duration))) {
		hasApplied := false
		defer func() {
			if hasApplied {
				_ = recover()
			}
		}()
		synctest.Test(t, func(*testing.T) {
			apply(time.Sleep)
			hasApplied = true
		})
	}
}

// clockCheck returns the check that a hunt of app makes.
func clockCheck(app *application.App) *inflight.Errand {
	// Only a test can start a bubble, but the command has none. Nothing reports to this one.
	return &inflight.Errand{Do: func() (string, bool) { return app.FindClock(bubbleOf(new(testing.T))) }}
}
