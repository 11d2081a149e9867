package raft

import (
	"slices"

	"schism/raft/quorum"
	"schism/sim"
)

// reign holds the evidence that a leader has received in its term.
type reign struct {
	// first is the index of the first entry of the term.
	first     Index
	followers []evidence // by slot
	// heard holds the followers that have answered since the last quorum check, heardBefore those of the period before.
	heard, heardBefore quorum.Members
	// round is the highest round sent. reads holds its value at the arrival of each pending read.
	round Round
	reads []Round
	// begun holds, by round, a time at which the round had begun. leaseEnd is the end of the lease as last checked.
	begun    []sim.Time
	leaseEnd sim.Time
	// handedOver is set once the leader has sent a TimeoutNow.
	handedOver bool
}

// evidence is the highest index and round that a follower has acknowledged in its membership session.
type evidence struct {
	session, match Index
	round          Round
}

// those returns the followers whose evidence meets the condition.
func (r *reign) those(meets func(*evidence) bool) (set quorum.Members) {
	for slot := range r.followers {
		if meets(&r.followers[slot]) {
			set = set.With(quorum.Slot(slot))
		}
	}
	return set
}

// membersOf returns the voters and the learners of m.
func membersOf(m *Membership) quorum.Members { return votersOf(m) | m.Learners }

// payload returns the number of bytes in the entries.
func payload(entries []Entry) (size int) {
	for i := range entries {
		size += len(entries[i].Data)
	}
	return size
}

// elected checks the first step of a leader (Raft §5.2, §8).
func (m *monitor) elected() {
	n := m.n
	m.reign = reign{first: m.was.last.Index + 1, followers: make([]evidence, len(n.Servers))}
	if n.log.Last().Term != n.term {
		m.fail(replicationRule, "begins to lead term %d without an entry of that term", n.term)
	}
	m.needsTimer(electionTimer)
	m.checkHeartbeat()
	for slot := range n.Servers {
		m.checkEvidence(quorum.Slot(slot))
	}
}

// led checks a step of a node that leads before or after it.
func (m *monitor) led() {
	n, ev := m.n, m.step.Event
	if n.reads.finished != m.was.finishedReads || len(n.reads.pending) != len(m.reign.reads) {
		m.checkConfirmations()
	}
	if ev.Kind == sim.Timeout && ev.Timer == electionTimer {
		m.checkQuorumCheck()
	}
	if n.role != Leader {
		return
	}
	if n.log.LastIndex() != m.was.last.Index || n.commit != m.was.commit {
		m.checkProposals()
	}
	if n.configs.now.Membership != m.was.members {
		m.admitted(membersOf(&n.configs.now.Membership) &^ membersOf(&m.was.members))
	}
	if ev.Kind == sim.Timeout && ev.Timer == heartbeatTimer {
		m.checkHeartbeat()
	}
	if n.Lease > 0 {
		m.checkLeaseEnd()
	}
	if n.transfer.to != 0 {
		m.checkTransfer()
	}
}

// checkTransfer checks that the successor is a voter, and that it gets a TimeoutNow with each heartbeat once it has the
// whole log.
func (m *monitor) checkTransfer() {
	to, ev := m.n.transfer.to, m.step.Event
	slot, _ := m.n.slot(to)
	if to != m.was.transferee && !m.was.members.Voters.Incoming.Has(slot) {
		m.fail(transferRule, "hands its leadership to %s, which is no voter or is about to lose its vote", to)
	}
	due := !m.reign.handedOver || ev.Kind == sim.Timeout && ev.Timer == heartbeatTimer
	sends := slices.ContainsFunc(m.step.Effects, func(f sim.Effect) bool { _, ok := f.Msg.(*TimeoutNow); return ok })
	if due && !sends && m.holders(m.n.log.LastIndex()).Has(slot) {
		m.fail(transferRule, "sends no TimeoutNow to its successor %s, which has the whole log", to)
	}
}

// admitted begins a membership session for each server that has joined: its earlier answers do not count.
func (m *monitor) admitted(joined quorum.Members) {
	m.reign.heard |= joined
	for slot := range m.reign.followers {
		if joined.Has(quorum.Slot(slot)) {
			m.reign.followers[slot] = evidence{session: m.n.configs.now.index}
			m.checkEvidence(quorum.Slot(slot))
		}
	}
}

// checkHeartbeat checks that the step sends a message to every member, and schedules the next heartbeat.
func (m *monitor) checkHeartbeat() {
	m.needsTimer(heartbeatTimer)
	if missing := membersOf(&m.was.members) &^ m.recipients(); missing != 0 {
		m.fail(replicationRule, "sends no heartbeat to %s", slots(missing))
	}
}

// checkQuorumCheck checks that a leader steps down if and only if no quorum has answered it (thesis §6.2).
func (m *monitor) checkQuorumCheck() {
	n, r := m.n, &m.reign
	m.needsTimer(electionTimer)
	heard := r.heard.With(n.self)
	stays := !n.CheckQuorum || isQuorum(&m.was.members, heard)
	if stays != (n.role == Leader) && (!stays || m.isVoter()) {
		m.fail(stepDownRule, "has heard from %s of %v in an election timeout, and is a %v", slots(heard),
			m.was.members, n.role)
	}
	r.heard, r.heardBefore = 0, r.heard
}

// followerAnswered counts the answer of the follower at slot, and checks that the leader acts on it.
func (m *monitor) followerAnswered(slot quorum.Slot, a *AppendEntriesResponse) {
	n, r := m.n, &m.reign
	m.adopts(a.Term)
	if m.was.role != Leader {
		return
	}
	e := &r.followers[slot]
	if a.Term == m.was.term && a.Session == e.session && membersOf(&m.was.members).Has(slot) {
		r.heard, e.round = r.heard.With(slot), max(e.round, a.Round)
		if a.Success {
			e.match = max(e.match, a.Match)
		}
	}
	if n.role != Leader {
		return
	}
	m.checkEvidence(slot)
	if e.match > n.commit && e.match >= r.first && isQuorum(&m.was.members, m.holders(e.match)) {
		m.fail(replicationRule, "does not commit %d, which %s have acknowledged", e.match, slots(m.holders(e.match)))
	}
	p := &n.peers[slot]
	if p.flow == replicating && p.next == e.match+1 && p.next <= m.was.last.Index && n.followers.Has(slot) {
		m.fail(replicationRule, "has nothing in flight to %s, and does not send entry %d", n.Servers[slot], p.next)
	}
	if len(n.reads.pending) > 0 {
		m.checkPendingRead()
	}
}

// holders returns the servers that the leader may count for the entry i.
func (m *monitor) holders(i Index) quorum.Members {
	have := m.reign.those(func(e *evidence) bool { return e.match >= i })
	if m.n.disk.durable >= i {
		have = have.With(m.n.self)
	}
	return have
}

// checkEvidence compares the leader's record of the member at slot with the answers of that member.
func (m *monitor) checkEvidence(slot quorum.Slot) {
	n, e := m.n, &m.reign.followers[slot]
	if (n.match[slot] != e.match || n.answered[slot] > e.round) && slot != n.self &&
		membersOf(&n.configs.now.Membership).Has(slot) {
		m.fail(replicationRule, "counts index %d and round %d for %s, which has acknowledged %d and %d in this term "+
			"and session", n.match[slot], n.answered[slot], n.Servers[slot], e.match, e.round)
	}
}

// checkProposals checks a step in which a leader has appended or committed entries.
func (m *monitor) checkProposals() {
	n, last := m.n, m.n.log.LastIndex()
	if n.commit > m.was.commit {
		have := m.holders(n.commit)
		if !isQuorum(&m.was.members, have) && !isQuorum(&n.configs.now.Membership, have) {
			m.fail(replicationRule, "commits %d, which only %s of %v have acknowledged", n.commit, slots(have),
				m.was.members)
		}
	}
	for i := m.was.last.Index + 1; i <= last; i++ {
		switch e, _ := n.log.Entry(i); {
		case m.was.transferee != 0 && n.transfer.to != 0:
			m.fail(transferRule, "appends entry %d while it hands its leadership over", i)
		case e.Type == EntryConfig:
			m.checkChange(&e)
		case e.Type == EntryNormal && i == last && (i > n.commit+Index(n.MaxUncommitted) ||
			n.uncommitted > max(n.MaxUncommittedBytes, len(e.Data))):
			m.fail(limitRule, "has accepted %d uncommitted entries of %d bytes; the limits are %d and %d",
				i-n.commit, n.uncommitted, n.MaxUncommitted, n.MaxUncommittedBytes)
		}
	}
}

// checkChange checks that the membership change in e does not put availability at risk (thesis §4.2.1, and etcd's
// strict reconfiguration check).
func (m *monitor) checkChange(e *Entry) {
	r, before := &m.reign, &m.was.members
	c, _ := ReadChange(e.Data)
	next, _ := changed(*before, &c)
	behind := c.Voters & before.Learners & r.those(func(f *evidence) bool { return 10*f.match < 9*(e.Index-1) })
	active := (r.heard | r.heardBefore).With(m.n.self)
	switch {
	case behind != 0 && !behind.Has(m.n.self):
		m.fail(membershipRule, "promotes %s with less than nine tenths of the log", slots(behind))
	case c.Transition != Leave && before.Voters.Incoming.Len() > 1 && !isQuorum(&next, active):
		m.fail(membershipRule, "proposes %v, and hears only from %s", next, slots(active))
	}
}

// replicated checks an AppendEntries to the server to.
func (m *monitor) replicated(to sim.NodeID, a *AppendEntries) {
	n := m.n
	m.reign.round = max(m.reign.round, a.Round)
	if a.Commit < min(m.was.commit, a.Prev.Index) || a.Commit > n.commit {
		m.fail(replicationRule, "has the commit index %d, and sends %v", n.commit, a)
	}
	if len(a.Entries) == 0 {
		return
	}
	slot, _ := n.slot(to)
	switch p, size := &n.peers[slot], payload(a.Entries); {
	case !(membersOf(&m.was.members) | membersOf(&n.configs.now.Membership)).Has(slot):
		m.fail(membershipRule, "sends entries to %s, which is no member", to)
	case len(a.Entries) > n.MaxBatchEntries || len(a.Entries) > 1 && size > n.MaxBatchBytes:
		m.fail(limitRule, "sends %d entries of %d bytes at once; the limits are %d and %d", len(a.Entries), size,
			n.MaxBatchEntries, n.MaxBatchBytes)
	case p.flow == replicating && (p.next-1 > n.match[slot]+Index(n.MaxInflight) ||
		size > 0 && p.inflight > max(n.MaxInflightBytes, size)):
		m.fail(limitRule, "has %d entries of %d bytes in flight to %s; the limits are %d and %d",
			p.next-1-n.match[slot], p.inflight, to, n.MaxInflight, n.MaxInflightBytes)
	}
}

// handedOver checks a TimeoutNow to the server to (thesis §3.10).
func (m *monitor) handedOver(to sim.NodeID) {
	m.reign.handedOver = true
	slot, _ := m.n.slot(to)
	switch {
	case to != m.was.transferee && to != m.n.transfer.to:
		m.fail(transferRule, "sends TimeoutNow to %s, which is not its successor", to)
	case !m.holders(m.was.last.Index).Has(slot):
		m.fail(transferRule, "sends TimeoutNow to %s, which has not acknowledged entry %d", to, m.was.last.Index)
	}
}
