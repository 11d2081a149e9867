package explain

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/padding"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/extreme"
	"schism/sim"
	"schism/sim/printable"
)

// maxFaultsOfEarlyEnd is the number of faults up to which a case counts as small, although its shrinking was aborted.
const maxFaultsOfEarlyEnd = 3

// neededConditions returns the extreme conditions that the violation is known to need: the shrinker has left them in a
// small case, and that case passes without them. In a large case a pass would show little, since any edit changes the
// timing of all later faults.
func (q *inquiry) neededConditions() map[extreme.Condition]bool {
	if !q.isShrunk() {
		return nil
	}
	faults := q.faultsUpTo(q.violation.Seq)
	if q.of.Guard.Aborted && len(faults) > maxFaultsOfEarlyEnd {
		return nil
	}

	needed := map[extreme.Condition]bool{}
	if harness.LargeWriteOf(q.report) > 0 {
		needed[extreme.LargeValue] = q.passesWithout(extreme.LargeValue)
	}
	for _, e := range faults {
		condition := q.conditionOf(q.scheduled(e))
		if _, isTried := needed[condition]; !isTried && condition != extreme.None {
			needed[condition] = q.passesWithout(condition)
		}
	}
	return needed
}

// conditionOf returns the condition that a fault of a shrunk run stands for. In a scenario that draws no conditions,
// all faults are ordinary ones.
func (q *inquiry) conditionOf(a sim.Action) extreme.Condition {
	if !harness.DrawsExtremes(q.report.Scenario) {
		return extreme.None
	}
	fault, _ := classify.Fault(a)
	if f, ok := fault.(nemesis.StallGoroutine); ok && q.isLeftOfSlowStart(f.Stall) {
		return extreme.SlowStart
	}
	return extreme.Of(a)
}

// passesWithout reports whether the case is valid without a condition. It returns false if there is no time for a run.
func (q *inquiry) passesWithout(condition extreme.Condition) bool {
	if !mayRun(q.of) {
		return false
	}

	c := caseedit.Inputs(q.of)
	c.Schedule = slices.DeleteFunc(c.Schedule, func(e nemesis.Entry) bool { return q.conditionOf(e.Do) == condition })
	if condition == extreme.LargeValue {
		size := padding.Short("", harness.LargeWriteOf(q.report))
		for _, lines := range c.Workload {
			for i, line := range lines {
				lines[i] = strings.ReplaceAll(line, size, "")
			}
		}
	}

	r, err := c.Run(harness.Options{Repeats: true, NoDigest: true, Budget: harness.QuickBudget})
	return err == nil && r.Verdict == checker.Valid
}

// extremeCondition returns a clause for a headline that names no other circumstances: ", in a run with a slow disk on
// n2". It returns "" unless the violation is known to need a condition. The name of the scenario does not suggest that
// condition, and the steps need not show it.
func (q *inquiry) extremeCondition(needed map[extreme.Condition]bool) string {
	const with = ", in a run with "
	if len(needed) == 0 || !harness.DrawsExtremes(q.report.Scenario) {
		return ""
	}
	if needed[extreme.LargeValue] {
		return with + nameLargeValue(harness.LargeWriteOf(q.report))
	}

	for _, e := range q.faultsUpTo(q.violation.Seq) {
		if !needed[q.conditionOf(q.scheduled(e))] {
			continue
		}
		switch f := q.scheduled(e).(type) {
		case nemesis.SetDisk:
			return fmt.Sprintf("%s%s on %v", with, extreme.SlowDisk, f.Target)
		case nemesis.StallGoroutine:
			if q.isLeftOfSlowStart(f.Stall) {
				return with + nameStallOfStart(f.Stall)
			}
			if q.stalledBy(e) != nil {
				return fmt.Sprintf("%s%s of %v", with, extreme.SlowStart, f.Target)
			}
		}
	}
	return ""
}

// largeWrite returns the call that writes the large value of a stalled run. It returns nil if there is none, or if the
// progress has continued after it. The headline names that value only once the run is shrunk.
func (q *inquiry) largeWrite() *event {
	size := harness.LargeWriteOf(q.report)
	if size == 0 || !q.endsInWaiting() {
		return nil
	}

	since := q.progressUntil()
	for _, op := range q.report.History {
		isRecent := op.ReturnSeq == sim.StillOpen || op.Return >= since
		if call := q.Happening(op.CallSeq); call != nil && isRecent && extreme.SizeOf(op.Input) == size {
			call.details = append(call.details, detail{text: "this writes " + nameLargeValue(size)})
			return call
		}
	}
	return nil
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
			if step.Seq <= q.violation.Seq && q.isStallOf(fault, s) && !slices.Contains(lines, s.At) {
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
