package explain

import (
	"cmp"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/raftrules"
)

// This file explains a broken rule of Raft. The rule names its own evidence, and the run has continued after it, so
// neither the operations nor the end of the run are clues.

// followRule completes the inquiry into a broken rule.
func (q *inquiry) followRule(a *raftrules.Alarm) {
	for _, step := range slices.Backward(harness.EvidenceOf(a)) {
		q.add(step.Seq, "")
	}
	q.addFaults()
	if q.programs.any {
		q.describePrograms()
	}

	var losses []*event
	losses, q.needsLoss = q.neededLosses()
	q.required = withoutNil(losses)
}

// causeOfRule returns the numbered steps for a broken rule: all its evidence, and as many of the earlier faults and
// lost messages as there is room for.
func (q *inquiry) causeOfRule(a *raftrules.Alarm) []harness.CauseStep {
	others := slices.Clone(q.required)
	for _, c := range q.clues {
		others = append(others, c.event)
	}
	if q.isShrunk() {
		others = append(others, q.faultsByWeight(nil)...)
	}

	c := &choice{inquiry: q, steps: harness.EvidenceOf(a)}
	c.lines = len(c.steps)
	c.addEvents(slices.DeleteFunc(others, func(e *event) bool { return e.seq > q.violation.Seq }))
	slices.SortFunc(c.steps, func(a, b harness.CauseStep) int { return cmp.Compare(a.Seq, b.Seq) })
	return q.withCircumstances(c.steps)
}
