package explain

import (
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/extreme"
	"schism/sim"
	"schism/sim/printable"
)

// extremeCondition returns a clause for a headline that names no other circumstances: ", in a run with a slow disk on
// n2". It returns "" if no condition precedes the violation. The name of the scenario does not suggest that condition,
// and the steps need not show it.
func (q *inquiry) extremeCondition() string {
	const with = ", in a run with "
	if !harness.DrawsExtremes(q.report.Scenario) {
		return ""
	}
	if size := harness.LargeWriteOf(q.report); size > 0 {
		return with + nameLargeValue(size)
	}

	for _, e := range q.faultsUpTo(q.violation.Seq) {
		switch f := q.scheduled(e).(type) {
		case nemesis.SetDisk:
			if extreme.Of(f) == extreme.SlowDisk {
				return fmt.Sprintf("%s%s on %v", with, extreme.SlowDisk, f.Target)
			}
		case nemesis.StallGoroutine:
			if extreme.Of(f) == extreme.SlowStart && q.stalledBy(e) != nil {
				return fmt.Sprintf("%s%s of %v", with, extreme.SlowStart, f.Target)
			}
			if q.isShrunk() && q.isLeftOfSlowStart(f.Stall) {
				return with + nameStallOfStart(f.Stall)
			}
		}
	}
	return ""
}

// nameLargeValue names the large value of a run. Workload.MaxValueSize or the shrinker may have made it small.
func nameLargeValue(size int) string {
	const leastLarge = 4 << 10
	if size < leastLarge {
		return fmt.Sprintf("a longer value (%d bytes)", size)
	}
	return fmt.Sprintf("%s (%d bytes)", extreme.LargeValue, size)
}

func nameStallOfStart(s sim.Stall) string {
	return fmt.Sprintf("%s (a stall at %s)", extreme.SlowStart, s.At)
}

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
