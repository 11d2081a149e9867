package explain

import (
	"cmp"

	"schism/scenarios/harness"
)

// causeOfForcedHarm returns the steps of a violation for which a forced list is to blame. Its check has named the
// fault and the returns of the harmed writes, so no step needs to be guessed.
func (q *inquiry) causeOfForcedHarm(fault uint64, returns []uint64) []harness.CauseStep {
	steps := []*event{q.Happening(fault)}
	for _, seq := range returns {
		steps = append(steps, q.Happening(seq))
	}

	// A loss is seen when a server without the write is elected, or else at the end of the run, which explains nothing.
	if seen := q.violation.Seq; q.lastChange(reignLed, seen, 0).seq == seen {
		election := q.Happening(seen)
		steps = append(steps, election)
		if start := q.Happening(q.startBefore(election)); start.isRestart() { // it shows how far the log reaches
			steps = append(steps, start)
		}
	}

	// A partition shows why a write has not reached the other servers.
	for _, seq := range returns {
		answer := cmp.Or(q.answerOf(q.Happening(seq)), q.Happening(seq))
		now := q.SituationAt(answer.Seq)
		for _, link := range now.Unheard(answer.Node) {
			steps = append(steps, q.Happening(now.Since[link]))
		}
	}

	if q.isShrunk() { // the failure needs each fault that is left
		steps = append(steps, q.faultsByWeight(nil)...)
	}

	c := &choice{inquiry: q}
	c.addEvents(withoutNil(steps))
	return c.finish()
}
