package expense

import (
	"context"
	"errors"
	"time"

	"schism/sim"
)

// AbortID is the ID of the violation that [Abort] returns. No report has it: the harness removes it, and leaves the run
// without a verdict.
const AbortID = "aborted"

// Abort returns the value with which a machine or an observer ends a run that cannot be completed.
func Abort(reason string) *sim.Violation { return sim.Violatef(AbortID, "%s", reason) }

// grace is the real time for which a run may continue after an interruption. Most runs end within it, and so have a
// verdict.
const grace = 2 * time.Second

// AbortOnInterrupt returns an observer for one run, which aborts the run soon after ctx is cancelled. A deadline of ctx
// has no such effect, since the time limit of a hunt only keeps further runs from starting.
func AbortOnInterrupt(ctx context.Context) sim.Observer { return &interruption{ctx: ctx} }

// AbortAtEnd returns an observer for one run, which aborts the run as soon as ctx is cancelled or reaches its deadline.
// It is for runs that can simply be left out, such as the tries of a search.
func AbortAtEnd(ctx context.Context) sim.Observer { return &interruption{ctx: ctx, isStrict: true} }

type interruption struct {
	ctx context.Context
	// isStrict is set if there is no grace, and a deadline counts as an interruption.
	isStrict bool
	// noticed is the time of the first event after the interruption, or zero.
	noticed time.Time
}

const interrupted = "the run was interrupted"

// Observe implements [sim.Observer].
func (i *interruption) Observe(sim.View, *sim.StepInfo) error {
	if i.isOver() {
		return Abort(interrupted)
	}
	return nil
}

// isOver reports whether the grace after an interruption has passed.
func (i *interruption) isOver() bool {
	if i.isStrict {
		return i.ctx.Err() != nil
	}
	if !errors.Is(i.ctx.Err(), context.Canceled) {
		return false
	}
	if i.noticed.IsZero() {
		i.noticed = time.Now()
	}
	return time.Since(i.noticed) >= grace
}

// Allow returns a function that reports whether an optional run may still begin. That is so for the real time d from
// now on, or for ever if d is 0, but not once ctx is cancelled.
func Allow(ctx context.Context, d time.Duration) (mayRun func() bool) {
	start := time.Now()
	return func() bool { return !errors.Is(ctx.Err(), context.Canceled) && (d == 0 || time.Since(start) < d) }
}
