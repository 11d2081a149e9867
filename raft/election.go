package raft

import (
	"fmt"

	"schism/raft/quorum"
	"schism/sim"
)

// This file elects a leader (Raft §5.2, §5.4.1). Two facts make an election safe. Each server has one vote in a term,
// and any two election quorums share a server, so a term has at most one leader. A server also refuses a candidate
// whose log is behind its own, so the winner has every committed entry.
//
//	follower --timeout--> pre-candidate --quorum of pre-votes--> candidate --quorum of votes--> leader
//
// Each role returns to follower when it adopts a later term.

// electionTimeout handles the end of the election timer. A leader uses that timer to check its quorum, and any other
// node to start an election.
func (n *Node) electionTimeout(out *sim.Effects) {
	switch {
	case n.disk.missesSnapshot:
		n.restartTimeout(out)
	case n.role == Leader:
		n.checkQuorum(out)
	case n.lastContact != n.timerContact:
		// The node has heard from a leader, or granted a vote, since the timer was set, so its timeout is not over
		// (TestFollowerRemainsOneWhileItHearsFromALeader).
		n.setElectionTimer(out)
	default:
		out.Decide("hears from no leader", "campaign")
		n.campaign(out)
	}
}

// MayExpire reports whether the node would act on [Expired]. A node that has granted a lease must not campaign before
// that has run out, since its own vote could complete a quorum.
func (n *Node) MayExpire() bool {
	return n.role != Leader && !n.disk.missesSnapshot && !n.hasGrantedLease()
}

// handleOwn handles a message from the node itself, which only a test sends.
func (n *Node) handleOwn(m sim.Message, out *sim.Effects) {
	if _, isExpired := m.(*Expired); isExpired && n.MayExpire() {
		out.Decide("is made to time out", "campaign")
		n.campaign(out)
	}
}

// setElectionTimer sets the timer to the rest of a timeout that began at lastContact. The world draws the length from
// the given range. With equal timeouts, the same candidates could split the vote in every term (Raft §5.2).
func (n *Node) setElectionTimer(out *sim.Effects) {
	passed := n.now.Sub(n.lastContact)
	n.timerContact = n.lastContact
	out.SetTimer(electionTimer, max(n.ElectionMin-passed, 0), max(n.ElectionMax-passed, 0))
}

// restartTimeout begins a new election timeout now.
func (n *Node) restartTimeout(out *sim.Effects) {
	n.lastContact = n.now
	n.setElectionTimer(out)
}

// campaign begins a pre-vote, or an election if Config.PreVote is off.
func (n *Node) campaign(out *sim.Effects) {
	switch {
	case !n.rules.MayCampaign(n.promotable(), n.hasUnappliedConfig()):
		// A learner must not lead (TestLearnersVoteAndDoNotCampaign). Nor may a node that has not applied a committed
		// membership change, since it would count its votes by an outdated membership (etcd#12133).
		out.Decide("no voter, or a committed change of the membership is not applied", "do not campaign")
		n.becomeFollower(n.term, 0, out) // it forgets its leader, and so may vote for others
		n.restartTimeout(out)
	case n.PreVote:
		n.becomePreCandidate(out)
	default:
		n.becomeCandidate(false, out)
	}
}

// becomeFollower makes the node a follower in the term t. leader is 0 if the leader of that term is unknown.
func (n *Node) becomeFollower(t Term, leader sim.NodeID, out *sim.Effects) {
	was := n.role
	n.role, n.leader = Follower, leader
	n.enterTerm(t, out)

	// A deposed leader can no longer confirm that it leads, so its pending reads must fail. Otherwise they would wait
	// for ever, or be confirmed in a later term with an outdated index (TestReadsAreRejectedOnStepDown).
	if was == Leader {
		out.Mark("leader-stepped-down")
		out.StopTimer(heartbeatTimer)
		n.reads.reject()
		n.dropLease()
		n.transfer, n.uncommitted = transfer{}, 0
		n.restartTimeout(out)
	}
}

// enterTerm makes t the current term. The vote is cleared only if the term is new: a candidate that steps down within
// its term has already voted for itself, and must not vote again.
func (n *Node) enterTerm(t Term, out *sim.Effects) {
	vote := n.rules.VoteKept(n.term, t, n.vote)
	if t == n.term && vote == n.vote {
		return
	}
	n.term, n.vote = t, vote
	n.saveState(out)
}

// becomePreCandidate asks the voters whether they would elect this node, without raising any term (thesis §9.6).
// Without this round, a node that is cut off would raise its term at each timeout, and depose the leader when it
// returns (TestPreVoteDoesNotRaiseTerms).
func (n *Node) becomePreCandidate(out *sim.Effects) {
	n.role, n.leader = PreCandidate, 0
	n.restartTimeout(out)
	n.requestVotes(RequestVote{Term: n.term + 1, PreVote: true}, out)
	n.countVote(n.self, true, out)
}

// becomeCandidate votes for this node in a new term, and asks for the other votes (Raft §5.2). byTransfer is set if the
// leader has asked for this election.
//
// The requests leave, and the node's own vote counts, only once that vote is on the disk; see synced. Otherwise it
// could win, lose power, and give the same term's vote to another candidate
// (TestCandidateCountsItsOwnVoteWhenItIsDurable).
func (n *Node) becomeCandidate(byTransfer bool, out *sim.Effects) {
	n.role, n.leader = Candidate, 0
	n.term, n.vote = n.term+1, n.ID()
	n.saveState(out)
	n.restartTimeout(out)
	n.requestVotes(RequestVote{Term: n.term, Transfer: byTransfer}, out)
}

// requestVotes sends r to all other voters, together with the term and the index of this node's last entry.
func (n *Node) requestVotes(r RequestVote, out *sim.Effects) {
	n.granted, n.refused = 0, 0
	voters := n.members.Members().Without(n.self)
	if voters == 0 {
		return
	}

	m := n.mail.requestVote.Take()
	r.Last, r.Commit = n.log.Last(), n.commitForVotes()
	*m = r
	for slot, to := range n.Servers {
		switch {
		case !voters.Has(quorum.Slot(slot)):
		case r.PreVote:
			out.Send(to, m) // a pre-candidate has written nothing, so it need not wait for the disk
		default:
			n.reply(to, m, out)
		}
	}
}

// countVote counts one answer in this campaign. The votes are a set of servers, so an answer that the network has
// duplicated counts once.
func (n *Node) countVote(slot quorum.Slot, yes bool, out *sim.Effects) {
	if yes {
		n.granted = n.rules.VoteAdded(n.granted, slot)
	} else {
		n.refused = n.refused.With(slot)
	}

	// A majority of all voters is needed, and not of those that answer. Otherwise each side of a partition would elect
	// a leader (TestCandidateWinsWithAMajority). A joint membership needs a majority of each half.
	//
	// If the two quorums differ, this is the election quorum. A pre-vote needs the same, since it predicts the
	// election. With fewer, a side that cannot win would raise its term, and with more, one that can would not try.
	switch n.rules.VoteResult(n.members, n.granted, n.refused&^n.granted) {
	case quorum.Won:
		n.noteCount(n.granted, "yes", "win", out)
		if n.role == PreCandidate {
			n.becomeCandidate(false, out)
		} else {
			n.becomeLeader(out)
		}
	case quorum.Lost:
		n.noteCount(n.refused&^n.granted, "no", "lose", out)
		n.becomeFollower(n.term, 0, out)
	}
}

// noteCount notes in the trace the answers that have decided a campaign.
func (n *Node) noteCount(voters quorum.Members, answer, result string, out *sim.Effects) {
	if !out.Tracing() {
		return
	}
	campaign := " the election"
	if n.role == PreCandidate {
		campaign = " the pre-vote"
	}
	all := n.members.Members()
	out.Decide(fmt.Sprintf("counts %s from %s, %d of %d", answer, slots(voters), (voters&all).Len(), all.Len()),
		result+campaign)
}

// hearsFromLeader reports whether this node leads, or has heard from its leader within the shortest election timeout.
// It then disregards candidates (thesis §4.2.3), so that a removed server, or one with a bad link, cannot depose a
// leader that works (TestFollowerOfALiveLeaderDisregardsCandidates).
//
// Without CheckQuorum, the result is always false. A leader that cannot hear its followers would otherwise keep them
// from electing another one.
func (n *Node) hearsFromLeader() bool {
	recent := n.role == Leader || n.now.Sub(n.lastContact) < n.ElectionMin
	return n.CheckQuorum && n.rules.Sticky(n.leader != 0, recent)
}

// handlePreVote answers whether this node would vote for the sender in the term m.Term. It neither enters that term nor
// casts a vote, so it may say yes to several pre-candidates.
//
// A comparison of the logs is not enough. If no client has written during a partition, the server that returns has an
// up-to-date log. It would get the pre-votes, raise the term, and depose a healthy leader. So a node also refuses while
// it hears from a leader (thesis §9.6).
func (n *Node) handlePreVote(from sim.NodeID, m *RequestVote, out *sim.Effects) {
	n.commitFromCandidate(m, out)
	r := n.mail.requestVoteResponse.Take()
	*r = RequestVoteResponse{Term: n.term, PreVote: true, Commit: n.commitForVotes()}

	switch {
	case n.hearsFromLeader():
		out.Decide("hears from "+n.leader.String(), "refuse the pre-vote")
	case n.hasGrantedLease():
		out.Decide("a leader may rely on it", "refuse the pre-vote")
	case !n.grantsVotes():
		out.Decide("has no vote", "refuse the pre-vote")
	case m.Term <= n.term:
		out.Decide("the term is not new", "refuse the pre-vote")
	case !n.rules.UpToDate(m.Last, n.log.Last()):
		out.Decide("its log is behind", "refuse the pre-vote")
	default:
		// A granted pre-vote echoes the term that was asked about. With this node's own term, which may be lower, the
		// pre-candidate would take it for a late answer and drop it.
		r.Granted, r.Term = true, n.rules.PreVoteTerm(m.Term, n.term)
	}

	if !r.Granted {
		out.Mark("pre-vote-refused")
	}
	out.Send(from, r) // it promises nothing, so it need not wait for the disk
}

// handleRequestVote grants or refuses this node's vote (Raft §5.2, §5.4.1).
func (n *Node) handleRequestVote(from sim.NodeID, m *RequestVote, out *sim.Effects) {
	n.commitFromCandidate(m, out)

	// First decide whether to listen at all. A disregarded candidate must not even raise this node's term, since that
	// alone would depose the leader.
	switch {
	case m.Transfer: // the leader itself wants this election
	case n.hasGrantedLease():
		// A leader may be answering reads by its lease. A new leader could commit writes that those reads miss
		// (TestLoyaltyOutlivesTheTerm).
		out.Decide("a leader may rely on it", "disregard the candidate")
		return
	case m.Term > n.term && n.hearsFromLeader():
		out.Decide("hears from "+n.leader.String(), "disregard the candidate")
		return
	}

	// A later term is adopted even if the vote is then refused (Raft §5.1).
	if m.Term > n.term {
		n.becomeFollower(m.Term, 0, out)
	}

	r := n.mail.requestVoteResponse.Take()
	*r = RequestVoteResponse{Term: n.term, Commit: n.commitForVotes()}
	switch {
	case m.Term < n.term:
		out.Decide("the term is old", "refuse")
	case !n.grantsVotes():
		out.Decide("has no vote", "refuse")
	case !n.rules.VoteFree(n.vote, from):
		// With two votes in one term, this node could be part of two majorities, and the term could have two leaders
		// (TestFirstCandidateGetsTheOnlyVote).
		out.Decide("voted for "+n.vote.String(), "refuse")
	case !n.rules.VoteStands(n.vote, from) && !n.rules.UpToDate(m.Last, n.log.Last()):
		// This is the election restriction of §5.4.1. A log is behind if its last entry has an earlier term, or the
		// same term and a lower index. The term comes first, since a leader that is cut off can append any number of
		// entries, and still miss those that its successor commits.
		//
		// A leader commits by getting an entry of its own term to a majority; see advanceCommit. Each majority of
		// voters then has a server that refuses a candidate without that entry. Otherwise the new leader would
		// overwrite it (TestElectionRejectsStaleLog).
		out.Decide("its log is behind", "refuse")
	default:
		// Only a granted vote restarts the election timeout. If a refusal did too, a candidate that can never win could
		// keep the others from campaigning.
		out.Decide("its log is up to date", "grant")
		r.Granted = true
		n.lastContact = n.now
		if n.vote != from {
			n.vote = from
			n.saveState(out)
		}
	}

	// The answer waits until the vote is on the disk. Otherwise the node could restart, forget its vote, and vote again
	// in the same term (TestVoteLeavesWhenItIsDurable).
	n.reply(from, r, out)
}

// commitForVotes returns the committed position that requests for votes and their answers carry, as in raft-rs. It is
// needed only with AtApply, where a change takes effect after its commit, and only a leader would spread that news. In
// this example, the leader n2 has committed its own removal, and has stepped down before telling n1:
//
//	server  voters in force  log
//	n1      {n1 n2}          … 39      39 removes n2, but n1 does not know that it is committed
//	n2      {n1}             … 39 40   n2 has applied 39, and no longer campaigns
//
// n1 asks for the vote of n2, which refuses because its own log is longer, so no server could ever win. From the
// refusal, n1 learns that 39 is committed, applies it, and elects itself (TestCandidateLearnsWhatIsCommitted).
//
// The news must also travel with the requests. The server with the longest log may hold a change that makes it a voter,
// and campaigns only once it knows that this change is committed (TestLearnerLearnsFromACandidateThatItVotes).
func (n *Node) commitForVotes() Position {
	if n.ApplyConfigAt != AtApply || n.commit == 0 {
		return Position{}
	}
	t, _ := n.log.Term(n.commit)
	return Position{t, n.commit}
}

// commitIfMatches raises the commit index to p, which another server knows to be committed, and reports whether it did.
// The log must have that very entry, with the same term. Another entry at that index comes from another leader, and
// will be overwritten.
func (n *Node) commitIfMatches(p Position) bool {
	if p.Index <= n.commit || !n.log.matches(p) {
		return false
	}
	n.commit = p.Index
	return true
}

// commitFromCandidate takes over the commit index of a candidate; see commitForVotes.
//
// If an entry is committed in one term, the leader of an earlier term may lack it (§5.4). So a node whose commit index
// covers that entry must reject that leader. In figure 8, S2 could otherwise mark its entry as committed by the term 4,
// and then get a late message of the term 3 that overwrites it (TestCommitFromACandidateBringsItsTerm). So the node
// also adopts the term that the candidate had before its campaign. That is m.Term-1, so a pre-vote still begins no new
// term.
func (n *Node) commitFromCandidate(m *RequestVote, out *sim.Effects) {
	if n.role != Follower {
		return
	}

	// A follower of a live leader must keep its term, and gets the commit index from that leader.
	needsTerm := n.rules.CommitNeedsTerm(m.Term-1, n.term)
	if needsTerm && (n.hearsFromLeader() || n.hasGrantedLease()) {
		return
	}

	if n.commitIfMatches(m.Commit) && needsTerm {
		n.becomeFollower(m.Term-1, 0, out)
	}
}

// handleVoteResponse counts a vote or a pre-vote, if it belongs to the present campaign.
func (n *Node) handleVoteResponse(slot quorum.Slot, m *RequestVoteResponse, out *sim.Effects) {
	term := n.term
	if m.PreVote && m.Granted && n.role != Candidate {
		term++ // a granted pre-vote echoes the next term, which only a candidate has entered
	}

	switch {
	case m.Term > term:
		n.becomeFollower(m.Term, 0, out)
	case (n.role == PreCandidate || n.role == Candidate) && !m.Granted && n.commitIfMatches(m.Commit):
		// The newly committed entries may change the voters, so this campaign may be asking the wrong servers.
		out.Decide("it knows what is committed", "campaign when that is applied")
		n.becomeFollower(n.term, 0, out)
	case m.Term == term && n.rules.VoteCounts(n.role, m.PreVote):
		// Only an answer for this term and this kind of campaign counts. A late vote of an earlier term, or a pre-vote,
		// does not keep its sender from voting for a rival now (TestVotesOfAnEarlierTermDoNotCount).
		n.countVote(slot, m.Granted, out)
	case m.Term < term && m.Granted && (n.role == PreCandidate || n.role == Candidate):
		out.Decide("given in an older term", "do not count the vote")
	}
}

// becomeLeader begins to lead the term (Raft §5.2).
func (n *Node) becomeLeader(out *sim.Effects) {
	n.role, n.leader = Leader, n.ID()
	out.Mark("leader-elected")

	// The leader knows nothing of the other logs yet. It guesses that they equal its own, and probes backwards from
	// there. It forgets the answers from any term that it led earlier. Another leader may have overwritten the entries
	// that they confirmed, and since rounds begin at 0 again, they would confirm new reads (the planted bug "a leader
	// keeps the rounds of its earlier term").
	next := n.log.LastIndex() + 1
	for i := range n.peers {
		n.peers[i] = progress{next: next}
		n.match[i], n.answered[i] = 0, 0
	}
	n.recentActive, n.earlierActive = 0, 0
	n.reads.round = 0

	// It inherits the uncommitted entries of its predecessors, and perhaps a membership change that it must finish.
	n.uncommitted = sizeOf(n.log.Entries(n.commit, n.log.LastIndex()))
	n.dropLease()
	n.configChanged = true

	out.SetTimer(heartbeatTimer, n.Heartbeat, n.Heartbeat)
	n.awaitQuorumCheck(out)

	if n.configs.isForced() {
		n.appendAsLeader(EntryConfig, forcedData(n.configs.forced), out)
	}

	// A leader may commit only entries of its own term by counting (§5.4.2). Without this empty entry, the inherited
	// ones would stay uncommitted until a client writes, and no read could be answered either (§8;
	// TestCommitCoversWhatPreviousLeadersLeft).
	n.appendAsLeader(EntryNoop, nil, out)
	n.ackOwnLog(out)
}

// checkQuorum makes a leader step down if it has not heard from a quorum since the last check (thesis §6.2). Safety
// does not need this, since such a leader cannot commit. But on the small side of a partition it would hold its clients
// for ever, while they could be served by the other side (TestLeaderWithoutAQuorumStepsDown).
func (n *Node) checkQuorum(out *sim.Effects) {
	heard := n.recentActive.With(n.self)
	n.recentActive, n.earlierActive = 0, n.recentActive

	// A leader is of use exactly while it can commit, so this is the commit quorum, whatever its election has needed.
	if n.CheckQuorum && !n.members.CanCommit(heard) {
		out.Mark("check-quorum-failed")
		n.becomeFollower(n.term, 0, out)
		return
	}
	n.awaitQuorumCheck(out)
}

// awaitQuorumCheck sets the timer after which a leader checks that it has heard from a quorum.
func (n *Node) awaitQuorumCheck(out *sim.Effects) {
	every := n.ElectionMax
	if n.EarlyQuorumCheck {
		every = n.ElectionMin
	}
	out.SetTimer(electionTimer, every, every)
}
