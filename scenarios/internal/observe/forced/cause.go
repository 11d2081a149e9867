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
func (m *Monitor) causeOfSplit(first, second *commit) string {
	return cmp.Or(m.causeOfCommit(second), m.causeOfCommit(first), unknownCause)
}

// causeOfLoss blames the list by which too few servers have committed w, or else one by which a leader has needed none
// of them.
func (m *Monitor) causeOfLoss(w write) string {
	cause := m.causeOfCommit(w.commit)
	for _, e := range slices.Backward(m.elections) {
		x := e.then.of(e.leader)
		if others := x.list.Members() &^ w.group; cause == "" && !x.has(w.commit) && x.list.Quorum(others) {
			cause = m.blame(e.leader, others, e.then.seq)
		}
	}
	return cmp.Or(cause, unknownCause)
}

// causeOfCommit returns "" if the group of c has needed no forced list.
func (m *Monitor) causeOfCommit(c *commit) string {
	if m.agreed.Quorum(c.group) {
		return ""
	}
	return m.blame(c.leader, c.group, c.then.seq)
}

// blame names the last list that was forced on a leader before the event seq, or else on its group. It returns "" if
// there is none.
func (m *Monitor) blame(leader sim.NodeID, group checker.ServerSet, seq uint64) string {
	for _, suspects := range []checker.ServerSet{setOf(leader), group} {
		for _, s := range slices.Backward(m.starts) {
			if s.seq < seq && suspects&setOf(s.server) != 0 {
				return fmt.Sprintf("the cause is the list members=%s that was forced on %v at %v, and no bug of the "+
					"protocol", s.list, s.server, s.at)
			}
		}
	}
	return ""
}
