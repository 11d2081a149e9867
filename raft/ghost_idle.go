package raft

import "schism/sim"

// followerState holds the fields of a follower that a [Ghost] and a [Conformance] read at a heartbeat. A check that
// reads another field must add it here.
type followerState struct {
	// valid is set if the node was at rest after the last step that was checked in full.
	valid                    bool
	vote, leader, transferee sim.NodeID
	members                  Membership
	term                     Term
	last                     Position
	base, saved, durable     Index
	commit, handed, applied  Index
	uncommitted              int
	finishedReads            uint64
}

// isAtRest reports whether n is a follower without unsynced writes or pending reads.
func (n *Node) isAtRest() bool {
	return n.role == Follower && !n.disk.dirty && !n.disk.missesSnapshot && len(n.reads.pending) == 0
}

// recordRest records the state of n after a step that was checked in full.
func (s *shadow) recordRest(n *Node) {
	f := &s.rest
	if f.valid = n.isAtRest() && s.head == len(s.pending) && len(s.sure) == 0; !f.valid {
		return
	}
	f.vote, f.leader, f.transferee, f.members = n.vote, n.leader, n.transfer.to, n.configs.now.Membership
	f.term, f.last, f.base, f.saved = n.term, s.last, n.log.base.Index, n.snapshots.last.last.Index
	f.durable, f.commit, f.handed, f.applied = n.disk.durable, n.commit, n.applying, n.applied
	f.uncommitted, f.finishedReads = n.uncommitted, n.reads.finished
}

// matches reports whether n is still at rest in the state f.
func (f *followerState) matches(n *Node) bool {
	return n.isAtRest() &&
		f.vote == n.vote && f.leader == n.leader && f.transferee == n.transfer.to &&
		f.members == n.configs.now.Membership && f.term == n.term && f.last == n.log.Last() &&
		f.base == n.log.base.Index && f.saved == n.snapshots.last.last.Index && f.durable == n.disk.durable &&
		f.commit == n.commit && f.handed == n.applying && f.applied == n.applied &&
		f.uncommitted == n.uncommitted && f.finishedReads == n.reads.finished
}

// isIdle reports whether a step is an idle heartbeat: a follower at rest hears from its leader that there is nothing
// new, restarts its election timeout, acknowledges its whole log, and changes nothing else. Such a step cannot fail a
// check that the step before it passed. Any other step is checked in full.
func (s *shadow) isIdle(st *sim.StepInfo) bool {
	f, ev := &s.rest, st.Event
	if !f.valid || len(st.Effects) != 1 || ev.From != f.leader {
		return false
	}
	a, ok := ev.Msg.(*AppendEntries)
	if !ok || len(a.Entries) > 0 || a.Term != f.term || a.Prev != f.last || a.Commit > f.commit {
		return false
	}
	sent := &st.Effects[0]
	r, ok := sent.Msg.(*AppendEntriesResponse)
	return ok && sent.Kind == sim.EffectSendSafe && sent.To == ev.From &&
		r.Success && r.Term == a.Term && r.Session == a.Session && r.Round == a.Round && r.Match == a.Prev.Index &&
		s.node.lastContact == s.node.now && f.matches(s.node)
}
