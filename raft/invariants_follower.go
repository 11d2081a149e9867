package raft

import "schism/sim"

// follows checks the reaction to a message from the leader of the term t, and reports whether that term is current
// (Raft §5.1, §5.2).
func (m *monitor) follows(t Term) bool {
	n, from := m.n, m.step.Event.From
	if m.ignores(t) {
		m.fail(followerRule, "ignores %s from %s, the leader of its term %d; it is a %v, and %s",
			m.step.Event.Msg.Kind(), from, t, n.role, describeVote(n.vote))
	}
	m.adopts(t)
	m.restartsTimeout(t >= m.was.term)
	if t < m.was.term {
		if r := answer[*AppendEntriesResponse](m.step); r == nil || r.Success || r.Round != 0 {
			m.fail(termRule, "is in term %d, and does not reject %s, the leader of term %d", n.term, from, t)
		}
		return false
	}
	if n.role != Follower || n.leader != from {
		m.fail(followerRule, "hears from %s, the leader of its term, and is a %v under %s", from, n.role, n.leader)
	}
	m.noteGrant()
	return true
}

// ignores reports whether the node has not reacted at all to a message of t, which is its own term.
func (m *monitor) ignores(t Term) bool {
	n, was := m.n, &m.was
	isUnchanged := n.term == was.term && n.role == was.role && n.leader == was.leader && n.lastContact == was.contact
	return t == was.term && isUnchanged && len(m.step.Effects) == 0 && n.lastContact != n.now
}

// describeVote returns the words for a node's vote in its term.
func describeVote(vote sim.NodeID) string {
	if vote == 0 {
		return "has not voted"
	}
	return "has voted for " + vote.String()
}

// noteGrant records that the leader may derive a lease from the answer of this step.
func (m *monitor) noteGrant() {
	if n := m.n; n.Lease > 0 {
		m.grantedUntil = n.now.Add(n.Lease)
	}
}

// appended checks the log, the commit index and the answer after an AppendEntries of the current term (Raft figure 2).
func (m *monitor) appended(a *AppendEntries) {
	n, r := m.n, answer[*AppendEntriesResponse](m.step)
	end := a.Prev
	if k := len(a.Entries); k > 0 {
		end = at(&a.Entries[k-1])
	}
	commit := m.was.commit
	switch {
	case r == nil || r.Round != a.Round || r.Session != a.Session:
		m.fail(followerRule, "does not answer %v in its round and session", a)
	case a.Prev.Index < n.log.base.Index:
		if !r.Success {
			m.fail(followerRule, "rejects %v, although its snapshot covers the previous entry", a)
		}
	case !m.holds(a.Prev):
		if r.Success || r.Prev != a.Prev.Index || r.Hint.Index > r.Prev || !m.holds(r.Hint) {
			m.fail(followerRule, "lacks the entry %v, and answers %v", a.Prev, r)
		}
	case !r.Success || r.Match < end.Index || !m.holds(end):
		m.fail(followerRule, "has a log up to %v after %v, and answers %v", n.log.Last(), a, r)
	default:
		commit = max(commit, min(a.Commit, end.Index))
	}
	if n.commit != commit {
		m.fail(followerRule, "has the commit index %d after %v, want %d", n.commit, a, commit)
	}
}

// acknowledged checks that r, which the effect f sends, covers only entries that are known to match the leader's and
// that are durable when it leaves. later holds the effects after f.
func (m *monitor) acknowledged(f *sim.Effect, r *AppendEntriesResponse, later []sim.Effect) {
	n := m.n
	matched := n.commit
	if a, ok := m.step.Event.Msg.(*AppendEntries); ok && a.Prev.Index >= n.log.base.Index {
		matched = max(matched, a.Prev.Index+Index(len(a.Entries)))
	}
	waits := f.Kind == sim.EffectSendSafe
	for i := range later {
		waits = waits && later[i].Kind != sim.EffectAppend
	}
	switch {
	case r.Term != n.term:
		m.fail(termRule, "is in term %d, and answers %v", n.term, r)
	case !r.Success:
	case r.Match > matched:
		m.fail(followerRule, "acknowledges %d, and its log is known to match only up to %d", r.Match, matched)
	case !waits && (r.Match > n.disk.durable || m.ghost.shadow(m.step.Node).durable.term != n.term):
		m.fail(followerRule, "acknowledges %d in term %d before both are durable", r.Match, n.term)
	}
}

// chunkReceived checks the answer to a chunk of the current leader's snapshot (Raft figure 13).
func (m *monitor) chunkReceived(c *InstallSnapshot) {
	if c.ID.Last.Index <= m.was.commit {
		r := answer[*AppendEntriesResponse](m.step)
		if r == nil || r.Match < c.ID.Last.Index || r.Session != c.Session {
			m.fail(snapshotRule, "does not acknowledge a snapshot up to %v, which it has committed", c.ID.Last)
		}
		return
	}
	r := answer[*InstallSnapshotResponse](m.step)
	if m.n.snapshots.saving.file == nil && (r == nil || r.ID != c.ID || r.Session != c.Session) {
		m.fail(snapshotRule, "does not answer the chunk %v", c)
	}
}

// checkCompaction checks the end of a sync, at which a snapshot may have become durable: the log on the disk is cut
// like the one in memory, and an installed snapshot is acknowledged.
func (m *monitor) checkCompaction() {
	n := m.n
	if base := m.ghost.shadow(m.step.Node).written.log.base; base != n.log.base.Index {
		m.fail(snapshotRule, "has compacted its log up to %d, and on its disk up to %d", n.log.base.Index, base)
	}
	if slot, ok := n.slot(n.leader); ok && n.commit > m.was.commit && !m.recipients().Has(slot) {
		m.fail(snapshotRule, "does not acknowledge the snapshot up to %d that it has installed", n.commit)
	}
}
