package raft

import "schism/sim"

// This file is the follower's half of log replication (Raft §5.3); replication.go has the leader's. A follower takes
// entries only if it has the entry before them, with the same term. By induction, two logs that agree on the term of
// one entry then agree on all earlier entries. The paper calls that the Log Matching Property.

// handleAppendEntries handles the entries or the heartbeat of a leader (Raft figure 2).
func (n *Node) handleAppendEntries(from sim.NodeID, m *AppendEntries, out *sim.Effects) {
	r := n.mail.appendResponse.Take()
	if !n.follow(from, m.Term, out) {
		// The sender leads an earlier term, so its entries must not enter this log. It still gets an answer, from which
		// it learns the later term and steps down. This node may have its term from an election that it lost while it
		// was cut off. Without the answer, it would reject the leader for ever, and the other followers would refuse
		// its pre-votes (TestStrandedNodeBringsTheLeaderDown).
		*r = AppendEntriesResponse{Term: n.term, Session: m.Session, Prev: m.Prev.Index}
		n.tellTerm(from, r, out)
		return
	}

	*r = AppendEntriesResponse{Term: n.term, Session: m.Session, Round: m.Round}
	have, ok := n.log.Term(m.Prev.Index)
	switch {
	case m.Prev.Index < n.log.base.Index:
		// The previous entry is in the snapshot, so its term is unknown. But committed entries are the same in every
		// leader's log, and the leader can continue after them.
		out.Decide("older than the log", "acknowledge what is committed")
		r.Success, r.Match = true, n.commit
	case !n.rules.PrevMatches(have, ok, m.Prev.Term):
		// This log has a gap or another entry there. To append anyway would put the leader's entries on top of a
		// different history (TestFollowerRefusesEntriesThatDoNotFollowItsOwn). The hint lets the leader skip whole
		// terms.
		r.Prev, r.Hint = m.Prev.Index, n.log.hint(m.Prev.Index, m.Prev.Term)
		out.Decide("no match", "reject")
	default:
		// The answer names only the entries that this message has confirmed. Later ones in this log may be left over
		// from another leader, and must not count towards a commit.
		matched := n.accept(m, out)
		n.followLeaderCommit(m.Commit, matched)
		r.Success, r.Match = true, n.rules.AckIndex(matched, n.log.LastIndex())
	}

	// The answer waits for the disk. The leader commits on the strength of it, so a loss of power must not take these
	// entries away (TestAcknowledgementLeavesWhenTheEntriesAreDurable).
	n.reply(from, r, out)
}

// tellTerm answers the leader of an older term with r.
func (n *Node) tellTerm(leader sim.NodeID, r *AppendEntriesResponse, out *sim.Effects) {
	if n.rules.TellsTerm() {
		n.reply(leader, r, out)
	}
}

// follow makes this node a follower of the leader of the term t, and restarts its election timeout. It returns false if
// t is an earlier term. A candidate of the same term has lost, and follows too (Raft §5.2).
func (n *Node) follow(leader sim.NodeID, t Term, out *sim.Effects) bool {
	if t < n.term {
		return false
	}

	if t > n.term || n.role != Follower || n.leader != leader {
		n.becomeFollower(t, leader, out)
	}
	n.lastContact = n.now
	n.grantLease()
	return true
}

// accept stores the entries of m, and returns the last index up to which this log is now known to equal the leader's.
// An entry conflicts if this log has another term at its index. It is then removed together with all later ones, and no
// other AppendEntries removes anything. The example shows the term of each entry:
//
//	index   1 2 3 4 5 6
//	leader  1 1 2 4 4     m has the entries 3 to 5
//	before  1 1 2 3 3 3   3 is already here; 4 conflicts, so 4 to 6 are removed
//	after   1 1 2 4 4
func (n *Node) accept(m *AppendEntries, out *sim.Effects) Index {
	for i := range m.Entries {
		e := &m.Entries[i]
		if e.Index <= n.log.LastIndex() {
			// An entry that is already here stays, and so does everything after it. The message may be an old one, and
			// cutting the log at its end would remove entries that have been acknowledged since
			// (TestLateEntriesRemoveNothing).
			if have, _ := n.log.Term(e.Index); !n.rules.Conflicts(have, e.Term) {
				continue
			}

			// The leader that has committed an entry has it, and so have all later ones (§5.4). An earlier leader is
			// rejected for its term. So only uncommitted entries can conflict, provided that the node never knows of a
			// commit without its term; see commitFromCandidate and storage.go.
			if e.Index <= n.commit {
				panic("raft: a committed entry conflicts with the leader's")
			}
			n.cutLog(e.Index - 1)
			out.Mark("log-truncated")
		}
		n.appendLog(*e, out)
	}
	return m.Prev.Index + Index(len(m.Entries))
}

// followLeaderCommit raises the commit index to the leader's, but not beyond matched. The entries after that may be
// those of an earlier leader, and committing them would apply the wrong commands
// (TestFollowerCommitsWhatItHasAndTheLeaderCommitted).
func (n *Node) followLeaderCommit(commit, matched Index) {
	n.commit = max(n.commit, n.rules.FollowerCommit(commit, matched, n.log.LastIndex()))
}
