// Package stall detects a run that is stuck in one event, such as an endless loop in the Step of a machine. No bound in
// virtual time or in events can end such a run, so the bound is in real time. It never changes a result: the handler
// can only abort the work.
package stall

import (
	"sync/atomic"
	"time"
)

// Events is the number of events that a run may handle between two calls of [Watch.Pulse].
const Events = 16

// checks is the number of consecutive checks without a pulse after which a run has stalled. Counting checks, in place
// of reading the clock, ignores the time for which the process was suspended or stood at a breakpoint.
const checks = 30

// policy holds the arguments of Detect.
type policy struct {
	limit  time.Duration
	handle func(scenario string, limit time.Duration)
}

var current atomic.Pointer[policy]

// Detect makes all later runs call handle, on another goroutine, if they have no pulse for the duration limit. A limit
// of 0, the default, turns the detection off.
func Detect(limit time.Duration, handle func(scenario string, limit time.Duration)) {
	current.Store(&policy{limit, handle})
}

// Watch watches one run. The nil Watch does nothing.
type Watch struct {
	pulses atomic.Uint64
	timer  atomic.Pointer[time.Timer]
}

// Start starts to watch a run of a scenario. It returns nil if the detection is off.
func Start(scenario string) *Watch {
	p := current.Load()
	if p == nil {
		return nil
	}
	return StartWith(p.limit, func() { p.handle(scenario, p.limit) })
}

// StartWith is like [Start], but has its own limit and handler in place of those of [Detect].
func StartWith(limit time.Duration, handle func()) *Watch {
	if limit == 0 {
		return nil
	}
	w, seen, missed := new(Watch), uint64(0), 0
	timer := time.AfterFunc(time.Hour, func() {
		timer := w.timer.Load()
		if pulses := w.pulses.Load(); pulses != seen {
			seen, missed = pulses, 0
		} else {
			missed++
		}
		switch {
		case timer == nil:
		case missed == checks:
			handle()
		default:
			timer.Reset(limit / checks)
		}
	})
	w.timer.Store(timer)
	timer.Reset(limit / checks)
	return w
}

// Pulse records that the run makes progress.
func (w *Watch) Pulse() {
	if w != nil {
		w.pulses.Add(1)
	}
}

// Stop ends the watch.
func (w *Watch) Stop() {
	if w != nil {
		w.timer.Swap(nil).Stop()
	}
}
