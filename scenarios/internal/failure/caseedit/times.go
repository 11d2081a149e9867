package caseedit

import (
	"slices"
	"time"

	"schism/scenarios/harness"
)

// Instants returns the times that [WithInstants] changes, sorted and without repetitions.
func Instants(c *harness.Case) (all []time.Duration) {
	WithInstants(c, func(at time.Duration) time.Duration {
		all = append(all, at)
		return at
	})
	slices.Sort(all)
	return slices.Compact(all)
}

// WithInstants returns the Inputs of c after applying move to each time that counts from the start of the run: those of
// the faults, the waits and the pins, and the earliest time of each operation. move must keep their order.
//
// A fault or a pin that holds from the start stays there, and so does the delay of a fault that waits for an event.
func WithInstants(c *harness.Case, move func(time.Duration) time.Duration) *harness.Case {
	c = Inputs(c)
	harness.MoveTimes(c, func(at time.Duration) time.Duration {
		if at <= 0 {
			return at
		}
		return move(at)
	})

	for _, lines := range c.Workload {
		at := c.Scenario.System.Startup
		previous := at
		for i, line := range lines {
			pause, _ := harness.CutPause(line)
			at += max(0, pause)
			moved := max(previous, move(at))
			lines[i] = harness.WithPause(line, moved-previous-pause)
			previous = moved
		}
	}
	return c
}
