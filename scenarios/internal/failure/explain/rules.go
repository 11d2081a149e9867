package explain

import (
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
	for _, step := range q.mishaps(a) {
		q.add(step.Seq, "")
	}
	if q.programs.any {
		q.describePrograms()
	}

	var losses []*event
	losses, q.needsLoss = q.neededLosses()
	q.required = append(withoutNil(losses), q.failedCalls()...)
}

// causeOfRule returns the numbered steps for a broken rule: all its evidence, and as many of the server's mishaps, the
// earlier faults and the lost messages as there is room for.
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
	for _, step := range q.mishaps(a) {
		c.add(step)
	}
	c.addEvents(slices.DeleteFunc(others, func(e *event) bool { return e.Seq > q.violation.Seq }))
	return c.finish()
}

// mishaps returns the events through which the server that has broken a rule may have lost its state, the last first:
// the last disk error of its current process, and its restarts between the messages, or else the one before them.
func (q *inquiry) mishaps(a *raftrules.Alarm) (steps []harness.CauseStep) {
	const maxRestarts = 3
	last := q.Happening(a.Messages[len(a.Messages)-1].Sent.Seq)
	if e := q.lastDiskError(last); e != nil {
		text := e.Node.String() + " " + describeDiskError(e.diskError)
		steps = append(steps, harness.CauseStep{Seq: e.Seq, At: e.At, Text: text})
	}

	restarts := min(max(1, len(a.Restarts)), maxRestarts)
	for e := last; e != nil && restarts > 0; e = q.Happening(e.Before) {
		if e.isRestart() {
			steps = append(steps, harness.CauseStep{Seq: e.Seq, At: e.At, Text: e.Node.String() + " restarts"})
			restarts--
		}
	}
	return steps
}
