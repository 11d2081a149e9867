package explain

import (
	"cmp"
	"slices"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/record"
	"schism/sim"
)

// This file explains a violation that comes with a blocked goroutine. All that follows the blockage is waiting, so the
// numbered steps end there.

// blockedStep returns the step in which the goroutine began to wait, with a remark, or nil if none is blocked.
func (q *inquiry) blockedStep() *event {
	b := q.blocked
	if b == nil {
		return nil
	}

	e := q.lastStepOf(b.Server, func(e *event) bool { return e.At <= b.Since })
	if e == nil {
		return nil
	}
	e.input = cmp.Or(e.input, silentInputs[e.Kind])
	if e.isRestart() {
		e.input = "" // its outcomes say that it starts again
	}
	e.remark("from %s on, %s has the hang at %s", b.Since, b.Server, b.Place)
	return e
}

// causeOfBlockage returns the numbered steps that lead up to last, the result of blockedStep.
func (q *inquiry) causeOfBlockage(last *event) []harness.CauseStep {
	var needed []*event
	if q.isShrunk() {
		needed = q.faultsByWeight(nil)
	}
	turn := q.lastStepOf(last.Node, func(e *event) bool { return e.Seq < last.Seq && e.outcomes&didTurn != 0 })
	isOtherStart := func(e *event) bool { return e.Kind == sim.Start && e.Node != last.Node }
	required := slices.DeleteFunc(slices.Clone(q.required), isOtherStart)

	events := slices.Concat([]*event{last}, q.activeFaults(last), q.leadUp(last), []*event{turn}, required, needed,
		q.strikes)
	c := &choice{inquiry: q}
	c.addEvents(slices.DeleteFunc(events, func(e *event) bool { return e == nil || e.Seq > last.Seq }))
	return c.finish()
}

// activeFaults returns the latest faults that keep a peer from the server of the step e. A call to that peer may be the
// one that does not return.
func (q *inquiry) activeFaults(e *event) (faults []*event) {
	isInTheWay := func(o *record.Outage) bool {
		isActive := o.Ended == 0 || o.Ended > e.Seq
		return isActive && (o.Place.To == 0 || o.Place.To == e.Node || o.Place.From == e.Node)
	}
	now := q.SituationAt(e.Seq)
	for _, f := range slices.Backward(q.faultsUpTo(e.Seq)) {
		isPausedBy := func(n sim.NodeID) bool { return now.Since[sim.Touch{From: n}] == f.Seq }
		if slices.ContainsFunc(q.Outages[f.Seq], isInTheWay) || slices.ContainsFunc(now.Paused, isPausedBy) {
			faults = append(faults, f)
		}
	}
	return faults[:min(len(faults), firstFaults)]
}

// leadUp returns the steps of a server just before its step last: the beginning of that task, and the latest ones with
// a message or an outcome. The other goroutine of a deadlock has usually begun in one of them.
func (q *inquiry) leadUp(last *event) (steps []*event) {
	if last.program != nil && last.program.head != last.Seq {
		steps = append(steps, q.Happening(last.program.head))
	}
	for e := last; e.Kind != sim.Start && e.Before != 0 && len(steps) < maxCause; {
		e = q.Happening(e.Before)
		isTelling := e.outcomeText() != "" || q.receivesMessage(e) && !e.isHeartbeat()
		if isTelling && !slices.Contains(steps, e) {
			steps = append(steps, e)
		}
	}
	return steps
}
