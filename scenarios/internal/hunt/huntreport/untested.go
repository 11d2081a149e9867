package huntreport

import (
	"fmt"
	"maps"
	"slices"

	"schism/checker/model"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file finds the checks, the operations and the operator's requests that a test describes, but that a hunt has not
// exercised.

// exercisedBy maps the line that reports each of them as not tested to whether the run has exercised it.
func exercisedBy(r *harness.Report) sometimesTally {
	t := sometimesTally{}
	r.Checklist.Tally(func(line string, isExercised bool) { t[line] = isExercised })
	tallyExtremes(t, r)

	y := &r.Scenario.System
	for _, request := range y.Protocol.Deployment.Operator {
		line := fmt.Sprintf("the operator's request %q: it has not succeeded in any run", request.Name)
		t[line] = slices.ContainsFunc(r.Reached, func(m sim.Reached) bool { return m.Mark == request.Succeeded() })
	}
	w := harness.WorkloadOf(y)
	end, hasFaults := endOfFaults(r)
	if w == nil || !hasFaults {
		return t
	}
	for _, name := range w.Operations {
		line := fmt.Sprintf("the operation %s: none has succeeded before or during a fault", name)
		t[line] = slices.ContainsFunc(r.History, func(op sim.Op) bool {
			return op.Outcome == sim.OK && op.Call < end && isOperation(op.Input, name)
		})
	}
	return t
}

// endOfFaults returns the time of the last entry of the schedule that the run has applied. hasFaults is false if the
// entries only undo faults, or are the operator's requests.
func endOfFaults(r *harness.Report) (end sim.Time, hasFaults bool) {
	for _, applied := range r.Applied {
		fault, expiry := classify.Fault(applied.What)
		_, isRequest := r.Scenario.System.Protocol.Deployment.Operator.Of(applied.What)
		if fault != nil && applied.At < expiry && !isRequest {
			end = applied.At
			hasFaults = hasFaults || fault.Takes() != 0
		}
	}
	return end, hasFaults
}

// isOperation reports whether an input is the named operation of a ready workload, and no final read.
func isOperation(input any, name string) bool {
	in, _ := input.(model.Request)
	if name == "increment" {
		return in.Do == "add" && in.Value == "1"
	}
	return in.Do == name && in.Server == ""
}

// unexercised returns the lines for the checks, operations and requests that no run of their system has exercised.
func (r *HuntReport) unexercised() []string {
	return r.bySystem(func(sum *HuntSummary) []string {
		lines := slices.Sorted(maps.Keys(sum.Exercised))
		return withSmallestSize(slices.DeleteFunc(lines, func(line string) bool { return sum.Exercised[line] }))
	})
}
