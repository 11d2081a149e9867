package raft

import (
	"schism/raft/quorum"
	"schism/sim"
)

// This file is the leader's half of log replication (Raft §5.3), and ends with the rule for commits (§5.4.2). For each
// follower, the leader keeps two indexes: next is a guess at the next entry to send, and match is the last entry that
// the follower has confirmed. Only match counts towards a commit, so a wrong guess costs time but never safety.

// flow is how a leader sends entries to a follower.
type flow uint8

const (
	// probing sends one message for each heartbeat or rejection, until the follower has answered where its log matches.
	probing flow = iota
	// replicating sends without waiting, up to MaxInflight entries ahead of the answers.
	replicating
	// snapshotting sends a snapshot because the log no longer has the next entry, and only
	// heartbeats besides.
	snapshotting
)

// progress is a leader's view of one follower. The follower's match index is in Node.match.
//
//	match < next ≤ log.LastIndex+1
type progress struct {
	// next is the next entry to send.
	next Index
	// session is the index of the entry that has added the follower in this term, or 0. Answers echo it, so that those
	// from before a removal do not count after the follower has been added again.
	session Index
	flow    flow
	// paused says that a probe is under way; the next heartbeat sends another.
	paused bool
	// inflight is the number of bytes of the entries after match and before next, if flow is replicating, else 0.
	inflight int
	// matchAtHeartbeat is the match index at the last heartbeat.
	matchAtHeartbeat Index
	// sending is the snapshot being sent, offset the number of bytes that have arrived, and moved
	// whether any have since the last heartbeat.
	sending image
	offset  int
	moved   bool
}

// Propose appends data to the log of a leader, which replicates it. It returns the index and the term that the entry
// has if it is ever committed; after a change of the leader, another entry may be committed at that index instead. The
// node keeps data.
//
// It returns false if the node does not lead, has too many uncommitted entries, or is transferring its leadership. With
// ForwardProposals, a follower that knows its leader passes data on, and returns the index 0 and true. It does not
// learn the fate of that proposal.
func (n *Node) Propose(data []byte, out *sim.Effects) (Index, Term, bool) {
	if n.role != Leader || !n.rules.ProposalAllowed(n.transfer.to != 0) || n.exceedsUncommitted(len(data)) {
		return 0, 0, n.forward(data, out)
	}

	n.appendAsLeader(EntryNormal, data, out)
	n.ackOwnLog(out)
	n.disk.flush(n.log.LastIndex(), n.term, out)
	return n.log.LastIndex(), n.term, true
}

// appendAsLeader appends an entry of the current term, and sends it to the followers at once. They may write it while
// the leader does, since the leader counts its own copy only once that is durable (thesis §10.2.1).
func (n *Node) appendAsLeader(t EntryType, data []byte, out *sim.Effects) {
	e := Entry{n.term, n.log.LastIndex() + 1, t, data}
	n.uncommitted += e.size()
	n.appendLog(e, out)

	var shared *AppendEntries
	for slot := range n.peers {
		if n.followers.Has(quorum.Slot(slot)) {
			shared = n.sendAppend(quorum.Slot(slot), shared, out)
		}
	}
}

// heartbeat keeps the followers from starting an election, and repeats the messages that may have been lost.
func (n *Node) heartbeat(out *sim.Effects) {
	if n.role != Leader {
		return
	}

	out.SetTimer(heartbeatTimer, n.Heartbeat, n.Heartbeat)
	n.watchTransfer(out)
	// With leases, each heartbeat is a round, whose answers renew the lease.
	if n.Lease > 0 {
		n.reads.round++
		n.noteRound(n.now)
	}

	var shared *AppendEntries
	for slot := range n.peers {
		if !n.followers.Has(quorum.Slot(slot)) {
			continue
		}

		// Entries are in flight, and none has been acknowledged for a whole interval, so a message is probably lost.
		// The leader goes back to the last confirmed entry. Otherwise the follower would get the lost entries only
		// after the next proposal (TestLostEntriesAreSentAgain).
		p, match := &n.peers[slot], n.match[slot]
		if p.flow == replicating && match+1 < p.next && match == p.matchAtHeartbeat {
			n.setFlow(p, probing)
			p.next = match + 1
		}

		// A probe may have been lost too, so each heartbeat allows another.
		p.matchAtHeartbeat, p.paused = match, n.rules.ProbePaused(p.paused)
		if p.flow == probing && !p.paused {
			shared = n.sendAppend(quorum.Slot(slot), shared, out)
			continue
		}
		shared = n.sendHeartbeat(quorum.Slot(slot), shared, out)
		if p.flow == snapshotting {
			n.resendChunk(quorum.Slot(slot), out)
		}
	}
}

// beginReadRound sends a heartbeat with a new round to every follower; see ReadIndex.
func (n *Node) beginReadRound(out *sim.Effects) {
	n.reads.round++
	var shared *AppendEntries
	for slot := range n.peers {
		if n.followers.Has(quorum.Slot(slot)) {
			shared = n.sendHeartbeat(quorum.Slot(slot), shared, out)
		}
	}
}

// sendAppend sends the entries from next on to a follower, as far as its flow allows. A probe may be empty. Followers
// at the same index share one message: shared is the last one sent, and so is the result.
func (n *Node) sendAppend(slot quorum.Slot, shared *AppendEntries, out *sim.Effects) *AppendEntries {
	p := &n.peers[slot]
	if p.flow == snapshotting || p.flow == probing && p.paused {
		return shared
	}

	// The follower checks the term of the previous entry. If that is compacted, only a snapshot can help (Raft §7;
	// TestSnapshotIsSentWhenTheNextEntryIsCompacted).
	prev := p.next - 1
	prevTerm, ok := n.log.Term(prev)
	if n.rules.NeedsSnapshot(ok) {
		n.startSnapshot(slot, out)
		return shared
	}

	last := n.lastOfBatch(slot)
	if p.flow == replicating && last == prev {
		return shared
	}
	shared = n.appendMessage(shared, Position{prevTerm, prev}, last, p.session)
	out.Send(n.Servers[slot], shared)

	// A probe waits for its answer. Otherwise next moves on at once, so that the next proposal need not wait.
	if p.flow == probing {
		p.paused = true
	} else {
		p.next = last + 1
		p.inflight += sizeOf(shared.Entries)
	}
	return shared
}

// lastOfBatch returns the last entry that the limits allow to send to a follower now, or next-1 for none. Without them,
// a slow follower would make the leader queue its whole log.
func (n *Node) lastOfBatch(slot quorum.Slot) Index {
	p := &n.peers[slot]
	last := min(n.log.LastIndex(), p.next-1+Index(min(n.MaxBatchEntries, n.MaxInflight)))
	if p.flow == replicating {
		last = min(last, max(n.match[slot]+Index(n.MaxInflight), p.next-1))
	}
	if last < p.next {
		return last
	}

	// An entry that exceeds the limit of bytes goes alone, or else it could never be sent.
	es, room := n.log.Entries(p.next-1, last), n.MaxInflightBytes-p.inflight
	switch {
	case p.inflight > 0 && es[0].size() > room:
		return p.next - 1
	case len(es) == 1:
		return last
	}
	return p.next - 1 + Index(fitting(es, min(n.MaxBatchBytes, room)))
}

// sendHeartbeat sends a message without entries. It names the follower's match index as the previous entry, so the
// follower accepts it, and commits no further than that.
func (n *Node) sendHeartbeat(slot quorum.Slot, shared *AppendEntries, out *sim.Effects) *AppendEntries {
	prev := n.match[slot]
	t, ok := n.log.Term(prev)
	if !ok { // that entry is compacted, but all logs match at the index 0
		prev, t = 0, 0
	}
	shared = n.appendMessage(shared, Position{t, prev}, prev, n.peers[slot].session)
	out.Send(n.Servers[slot], shared)
	return shared
}

// appendMessage returns a message with the entries after prev up to last. It reuses m if that has the same content.
func (n *Node) appendMessage(m *AppendEntries, prev Position, last, session Index) *AppendEntries {
	if m != nil && m.Prev == prev && Index(len(m.Entries)) == last-prev.Index && m.Session == session {
		return m
	}
	m = n.mail.append.Take()
	m.Term, m.Prev, m.Commit, m.Round = n.term, prev, n.commit, n.reads.round
	m.Session = session
	if last > prev.Index {
		m.Entries = n.log.Entries(prev.Index, last)
	}
	return m
}

// handleAppendEntriesResponse updates the progress of a follower, and sends it more entries.
func (n *Node) handleAppendEntriesResponse(slot quorum.Slot, m *AppendEntriesResponse,
	out *sim.Effects) {
	p := &n.peers[slot]

	// Even a rejection shows that the follower was in this term when it got the message, which is all that a read
	// needs.
	if m.Round > n.answered[slot] {
		n.answered[slot] = m.Round
		n.confirmReads()
		n.renewLease()
	}

	if m.Success {
		isOwedCommit := n.AnnounceCommits && n.match[slot] < min(m.Match, n.commit)
		n.acknowledged(slot, m.Match, out)
		if isOwedCommit {
			n.sendHeartbeat(slot, nil, out)
		}
	} else {
		n.rejected(slot, m, out)
	}

	if p.flow == probing || p.next <= n.log.LastIndex() {
		n.sendMore(slot, out)
	}
}

// sendMore sends as much as the flow to the follower allows.
func (n *Node) sendMore(slot quorum.Slot, out *sim.Effects) {
	for p := &n.peers[slot]; ; {
		before := p.next
		n.sendAppend(slot, nil, out)
		if p.flow != replicating || p.next == before {
			return
		}
	}
}

// acknowledged records that the follower's durable log equals this one up to match. Answers can overtake each other, so
// a lower index than the known one changes nothing.
func (n *Node) acknowledged(slot quorum.Slot, match Index, out *sim.Effects) {
	p, news := &n.peers[slot], match > n.match[slot]
	if news {
		n.match[slot] = match
		p.next = max(p.next, match+1)
		n.freeInflight(slot)
		if n.transfer.to != 0 {
			n.handOver(slot, out)
		}
	}

	// Once the leader knows where the logs match, it sends without waiting again.
	switch {
	case p.flow == probing && (news || match+1 == p.next):
		n.setFlow(p, replicating)
		p.next = n.match[slot] + 1
	case p.flow == snapshotting && match >= max(p.sending.last.Index, n.log.base.Index):
		n.stopSnapshot(slot)
	}

	if news && match > n.commit {
		n.advanceCommit(out)
	}
}

// rejected handles the answer that the follower's log does not match at m.Prev. The leader steps back until it finds
// the last common entry, and the follower then replaces the rest of its log (TestFigure7LeaderBringsEveryLogInLine). A
// rejection of an older message is ignored, since it would undo later progress.
func (n *Node) rejected(slot quorum.Slot, m *AppendEntriesResponse, out *sim.Effects) {
	p, match := &n.peers[slot], n.match[slot]
	switch {
	case p.flow == replicating && m.Prev > match:
		n.setFlow(p, probing)
		p.next = match + 1
	case m.Prev <= match:
		// The answer is late, or the follower has lost its disk. Another probe now would only be rejected again,
		// and the two would repeat that exchange without a pause. So the leader waits for its next heartbeat.
	case p.flow == probing && m.Prev == p.next-1:
		// The hint is the follower's last entry that can match. The leader also skips its own entries whose terms are
		// later than that of the hint. To step back by one entry would cost a round trip for each
		// (TestProbesSkipWholeTerms).
		try := m.Hint.Index
		if try > n.log.base.Index {
			try = n.log.hint(try, m.Hint.Term).Index
		}
		p.next = max(min(try+1, m.Prev), match+1)
		p.paused = false
		out.Decide("no match at the probe", "try further down")
	}
}

// ackOwnLog counts the leader as one more replica, but only for the entries on its disk. Otherwise an entry could be
// committed with one durable copy less than a majority (TestLeaderCountsItsOwnDisk).
func (n *Node) ackOwnLog(out *sim.Effects) {
	own := n.rules.LeaderAck(n.disk.durable, n.log.LastIndex())
	if own > n.match[n.self] {
		n.match[n.self] = own
		n.advanceCommit(out)
	}
}

// advanceCommit commits the highest entry that a quorum has on its disks, and with it all earlier ones (Raft §5.3). The
// small side of a partition has no quorum, so its leader commits nothing.
func (n *Node) advanceCommit(out *sim.Effects) {
	// This is the commit quorum. It must overlap each election quorum, but no other commit quorum: the leader of a term
	// alone decides what is committed in it.
	i := n.rules.Committed(n.members, n.match)
	if i <= n.commit {
		return
	}

	// A quorum is not enough for an entry of an earlier term (§5.4.2, figure 8). A server whose last entry has a term
	// between that one and this could still win an election, and overwrite it on every server
	// (TestFigure8EntryOfAnOldTermCanBeOverwritten). Once an entry of this term is on a quorum, every winner must have
	// that entry, and so all before it.
	if t, _ := n.log.Term(i); !n.rules.CommitAllowed(t, n.term) {
		return
	}

	n.uncommitted -= sizeOf(n.log.Entries(n.commit, i))
	before := n.commit
	n.commit = i
	if n.AnnounceCommits {
		n.announceCommit(before, out)
	}
	n.registerWaiting(out)
}

// announceCommit sends the commit index to the followers that have acknowledged entries after the index before. A
// slower follower could not use it yet, and gets it in reply to its acknowledgement.
func (n *Node) announceCommit(before Index, out *sim.Effects) {
	var shared *AppendEntries
	for slot, match := range n.match {
		if n.followers.Has(quorum.Slot(slot)) && match > before {
			shared = n.sendHeartbeat(quorum.Slot(slot), shared, out)
		}
	}
}
