package forced

import (
	"cmp"
	"fmt"
	"slices"

	"schism/checker"
	"schism/sim"
)

// This file finds the list that is to blame. That need not be the latest one, which may well be harmless.

// unknownCause is for harm that no single list explains. For example, the disks of a quorum may have been wiped too.
const unknownCause = "the run has a forced list, but that need not be the cause"

// causeOfSplit blames the list of a group that is no quorum of the agreed membership.
func (m *Monitor) causeOfSplit(first, second *commit) *start {
	return cmp.Or(m.causeOfCommit(second), m.causeOfCommit(first))
}

// causeOfLoss blames the list by which too few servers have committed w, or else one by which a leader has needed none
// of them.
func (m *Monitor) causeOfLoss(w write) *start {
	cause := m.causeOfCommit(w.commit)
	for _, e := range slices.Backward(m.elections) {
		x := e.then.of(e.leader)
		if others := x.list.Members() &^ w.group; cause == nil && !x.has(w.commit) && x.list.Quorum(others) {
			cause = m.blame(e.leader, others, e.then.seq)
		}
	}
	return cause
}

// causeOfCommit returns nil if the group of c has needed no forced list.
func (m *Monitor) causeOfCommit(c *commit) *start {
	if m.agreed.Quorum(c.group) {
		return nil
	}
	return m.blame(c.leader, c.group, c.then.seq)
}

// blame names the last list that was forced on a leader before the event seq, or else on its group. It returns nil if
// there is none.
func (m *Monitor) blame(leader sim.NodeID, group checker.ServerSet, seq uint64) *start {
	for _, suspects := range []checker.ServerSet{setOf(leader), group} {
		for _, s := range slices.Backward(m.starts) {
			if s.seq < seq && suspects&setOf(s.server) != 0 {
				return &s
			}
		}
	}
	return nil
}

// withCause adds the forced start that is to blame to a finding, and cites it together with the harmed writes. If cause
// is nil, the finding cites nothing.
func withCause(r *checker.Report, cause *start, harmed ...write) *checker.Report {
	if cause == nil {
		r.Reason += "; " + unknownCause
		return r
	}

	r.Reason += fmt.Sprintf("; the cause is the list members=%s that was forced on %v at %v, and no bug of the "+
		"protocol", cause.list, cause.server, cause.at)
	fault := cause.seq + 1 // the world counts the event of a fault only after it has applied that fault
	r.Evidence = []sim.Fact{{Kind: sim.FactStep, Number: fault}}
	for _, w := range harmed {
		r.Evidence = append(r.Evidence, sim.Fact{Kind: sim.FactStep, Number: w.op.ReturnSeq})
	}
	return r
}

// KnownCause returns the events behind a violation for which a forced list is to blame: first the fault, and then the
// return of each harmed write. It returns nil for any other violation.
func KnownCause(v *sim.Violation) (events []uint64) {
	if v.ID != SplitBrain && v.ID != LostWrite {
		return nil
	}
	for _, f := range v.Evidence {
		if f.Number != 0 {
			events = append(events, f.Number)
		}
	}
	return events
}
