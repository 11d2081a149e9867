package explain

import (
	"slices"
	"time"

	"schism/sim"
)

// haltedAt returns the time at which a goroutine was blocked, or else that of the halt, or else 0.
func (q *inquiry) haltedAt() sim.Time {
	switch {
	case q.blocked != nil:
		return q.blocked.Since
	case q.halt != nil:
		return q.halt.At
	}
	return 0
}

// endsInWaiting reports whether the cause of the violation lies around haltedAt, and not at the end of the run.
func (q *inquiry) endsInWaiting() bool { return q.blocked != nil || q.isWaitingInVain() }

// lastProgress returns the step of a program at the halt, with a remark that says so. It returns nil if there is none.
func (q *inquiry) lastProgress() *event {
	if q.halt == nil || q.halt.At == 0 {
		return nil
	}
	if q.halt.Server == 0 {
		return q.lastAcknowledgement()
	}
	for _, w := range slices.Backward(q.writes) {
		if w.node == q.halt.Server && q.Events[w.seq].At == q.halt.At {
			e := q.Happening(w.head)
			e.remark("after this, %s is not seen to keep up with the new values", e.Node)
			return e
		}
	}
	return nil
}

// lastAcknowledgement is lastProgress for a halt of all writes.
func (q *inquiry) lastAcknowledgement() *event {
	for _, op := range q.report.History {
		if op.Outcome != sim.OK || op.Return != q.halt.At || q.returns[op.ReturnSeq].isRead {
			continue
		}
		returned := q.Happening(op.ReturnSeq)
		if answer := q.answerOf(returned); answer != nil {
			answer.remark("no later write is seen to succeed")
			return returned
		}
	}
	return nil
}

// focus returns the index of the line near which the cause is most likely: the first one after the halt, or else the
// last one.
func (q *inquiry) focus(lines []sliceLine) int {
	for i, l := range lines {
		if q.halt != nil && l.At >= q.halt.At {
			return i
		}
	}
	return len(lines) - 1
}

// haltLookBack is the time by which the cause of a stall may precede the last progress, since the operations in flight
// can still succeed.
const haltLookBack = time.Second

// healthyUntil returns the time up to which a stalled cluster had no fault and still made progress, or 0 if that is not
// known. Many servers log harmless errors while their cluster forms.
func (q *inquiry) healthyUntil() sim.Time {
	if !q.endsInWaiting() {
		return 0
	}

	until := q.progressUntil()
	if i := slices.IndexFunc(q.Events, func(e event) bool { return e.breaks }); i >= 0 {
		return min(until, q.Events[i].At)
	}
	return until
}

// progressUntil returns a time shortly before the last progress in a stall, or 0 if that is not known.
func (q *inquiry) progressUntil() sim.Time { return max(0, q.lastProgressAt().Add(-haltLookBack)) }

// lastProgressAt returns the time of the last progress in a stall, or 0 if there was none, or if it is not known.
func (q *inquiry) lastProgressAt() sim.Time {
	last := q.haltedAt()

	// The checks of service report no halt. The successes of the cluster show nothing about one stuck server.
	if q.blocked == nil && q.halt == nil && q.violation.ID != "service-lag" && q.violation.ID != "liveness-converge" {
		for _, op := range q.report.History {
			if op.Outcome == sim.OK && op.ReturnSeq <= q.violation.Seq && !q.returns[op.ReturnSeq].isRead {
				last = max(last, op.Call)
			}
		}
	}
	return last
}
