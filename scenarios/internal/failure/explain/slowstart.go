package explain

import (
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/faults/extreme"
	"schism/sim"
	"schism/sim/printable"
)

// isLeftOfSlowStart reports whether the shrinker has put a stall in the place of a slow start. The run must be shrunk.
func (q *inquiry) isLeftOfSlowStart(s sim.Stall) bool {
	isSlowStart := func(e nemesis.Entry) bool { return extreme.Of(e.Do) == extreme.SlowStart }
	return s.AcrossRestarts && s.At != "" && !s.Crash && slices.ContainsFunc(q.of.Guard.Original.Schedule, isSlowStart)
}

// describeSlowStart names the last lines at which a slow start has stalled goroutines before the violation, or returns
// "" if there are none. steps is the result of stalledBy for its fault.
func (q *inquiry) describeSlowStart(fault *event, steps []*event) string {
	const mostLines = 3
	var lines []string
	for _, step := range slices.Backward(steps) {
		for _, s := range step.program.condition.Stalls {
			if step.seq <= q.violation.Seq && q.isStallOf(fault, s) && !slices.Contains(lines, s.At) {
				lines = append(lines, s.At)
			}
		}
	}

	switch {
	case len(lines) == 0:
		return ""
	case len(lines) <= mostLines:
		return "this slow start stalls goroutines at " + printable.List(lines)
	}
	return fmt.Sprintf("this slow start stalls goroutines at %d lines, last at %s", len(lines),
		printable.List(lines[:mostLines]))
}
