package explain

import (
	"slices"

	"schism/sim"
)

// lostCommit returns the restart at which a server has lost a committed entry whose position a later leader has then
// used again, and the fault that has damaged its disk. An invariant usually ends such a run at that restart. If the run
// continues, the violation is a wrong answer, whose own steps show only an election between a write and a read. A
// shrunk run needs no such steps, since it shows all its faults.
func (q *inquiry) lostCommit() []*event {
	if q.report.Violation != nil || q.isShrunk() {
		return nil
	}

	// A follower may lose a committed entry without any harm, so only the log of a leader counts.
	reuse := slices.IndexFunc(q.changes, func(c change) bool {
		return c.kind == entryAppended && c.seq < q.violation.Seq && q.isOfCommitted(c) &&
			q.lastChange(reignLed, c.seq, 0).node == c.node
	})
	for _, c := range slices.Backward(q.changes[:max(0, reuse)]) {
		if start := q.Happening(c.seq); c.kind == entryRemoved && start.Kind == sim.Start && q.isOfCommitted(c) {
			return append([]*event{start}, q.faultsBefore(start)...)
		}
	}
	return nil
}

// isOfCommitted reports whether c affects a position that an earlier step has committed.
func (t *causalTrace) isOfCommitted(c change) bool {
	return c.from <= t.lastChange(entryCommitted, c.seq-1, 0).to
}
