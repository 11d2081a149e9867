package huntreport

import (
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/extreme"
	"schism/sim"
)

// tallyExtremes adds the extreme conditions to the result of exercisedBy, if the scenario of r draws them.
func tallyExtremes(t sometimesTally, r *harness.Report) {
	if !harness.DrawsExtremes(r.Scenario) {
		return
	}

	line := func(c extreme.Condition, takes nemesis.Takes) string {
		switch y := &r.Scenario.System; {
		case y.Assumes&takes != 0:
			return gapOf(c, "the promises or the assumptions of the test rule it out")
		case c == extreme.SlowDisk && y.Protocol.Lease > 0:
			return gapOf(c, "each slow sync would excuse two holders for a whole lease")
		}
		return gapOf(c, "no run had one")
	}
	isOfSlowStart := func(s sim.Stalled) bool { return s.IsOfSlowStart }
	slowsDisk := func(f sim.AppliedFault) bool {
		_, expiry := classify.Fault(f.What)
		return extreme.Of(f.What) == extreme.SlowDisk && f.At < expiry
	}
	t[line(extreme.SlowStart, nemesis.TakesSpeed)] = slices.ContainsFunc(r.Stalls, isOfSlowStart)
	t[line(extreme.SlowDisk, nemesis.TakesDiskSpeed)] = slices.ContainsFunc(r.Applied, slowsDisk)

	if r.Scenario.Clients > 0 {
		tallyLargeValues(t, r)
	}
}

// tallyLargeValues is the part of tallyExtremes for the large value. Each size has a line of its own, since a server
// may store the smallest, and never answer a write of the others.
func tallyLargeValues(t sometimesTally, r *harness.Report) {
	ready := harness.ReadyRunOf(r)
	if ready == nil || !ready.DrawsOperations {
		t[gapOf(extreme.LargeValue, "schism draws one only among the operations of a services.Workload")] = false
		return
	}

	limit := extreme.Limit(ready.Workload) // it is 0 for a model without values, such as a counter
	if 0 < limit && limit < extreme.LeastSize {
		t[gapOf(extreme.LargeValue, fmt.Sprintf("Workload.MaxValueSize allows only %d bytes", limit))] = false
	}
	if stated := ready.Workload.StatedValueSize; 0 < limit && limit < stated {
		t[gapOf(extreme.LargeValue, fmt.Sprintf("Workload.MaxValueSize allows %d bytes, but the large value has at "+
			"most %d KiB", stated, limit>>10))] = false
	}

	largest := 0
	for _, op := range r.History {
		if op.Outcome == sim.OK {
			largest = max(largest, extreme.SizeOf(op.Input))
		}
	}
	for _, size := range extreme.Sizes {
		if size <= limit {
			t[gapOfSize(size)] = largest >= size
		}
	}
}

func gapOf(c extreme.Condition, reason string) string { return string(c) + ": " + reason }

func gapOfSize(size int) string {
	return gapOf(extreme.LargeValue, fmt.Sprintf("no write of %d KiB or more is known to have succeeded", size>>10))
}

// withSmallestSize removes the lines on large values that follow from the line on a smaller one.
func withSmallestSize(lines []string) []string {
	isImplied := false
	for _, size := range extreme.Sizes {
		i := slices.Index(lines, gapOfSize(size))
		if i >= 0 && isImplied {
			lines = slices.Delete(lines, i, i+1)
		}
		isImplied = isImplied || i >= 0
	}
	return lines
}
