package huntreport

import (
	"fmt"
	"slices"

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
	line := func(c extreme.Condition, reason string) string { return fmt.Sprintf("%s: %s", c, reason) }

	t[line(extreme.SlowStart, "no run had one")] = slices.ContainsFunc(r.Stalls, func(s sim.Stalled) bool {
		return s.IsOfSlowStart
	})
	t[line(extreme.SlowDisk, "no run had one")] = slices.ContainsFunc(r.Applied, func(f sim.AppliedFault) bool {
		_, expiry := classify.Fault(f.What)
		return extreme.Of(f.What) == extreme.SlowDisk && f.At < expiry
	})

	switch ready := harness.ReadyRunOf(r); {
	case r.Scenario.Clients == 0:
	case ready == nil || !ready.DrawsOperations:
		t[line(extreme.LargeValue, "schism draws one only among the operations of a services.Workload")] = false
	case extreme.Limit(ready.Workload) == 0: // a counter, for example, has no values
	case extreme.Limit(ready.Workload) < extreme.LeastSize:
		reason := fmt.Sprintf("Workload.MaxValueSize allows only %d bytes", extreme.Limit(ready.Workload))
		t[line(extreme.LargeValue, reason)] = false
	default:
		reason := fmt.Sprintf("no write of %d KiB or more has succeeded", extreme.LeastSize>>10)
		t[line(extreme.LargeValue, reason)] = slices.ContainsFunc(r.History, func(op sim.Op) bool {
			return op.Outcome == sim.OK && extreme.SizeOf(op.Input) >= extreme.LeastSize
		})
	}
}
