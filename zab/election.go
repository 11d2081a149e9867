package zab

import (
	"time"

	"schism/sim"
)

// This file is Fast Leader Election, which comes before the three phases of the paper. Each server first votes for
// itself, and changes its vote whenever it hears a better one: a later epoch, then a later zxid, then a higher ID. When
// a quorum agrees, the winner tries to lead.
//
// Unlike in Raft, a vote promises nothing and is not written to the disk, so two servers may both believe that they
// have won. Safety comes from discovery, in which each epoch gets at most one leader, and a later epoch shuts out the
// earlier ones. The election serves progress: it finds the server with the best history, so that discovery succeeds,
// and the leader needs to fetch none.

// election is the state of one server in an election (FastLeaderElection.lookForLeader).
type election struct {
	// round numbers this server's elections (logicalclock), and vote is its vote in this one. current is the result of
	// the last election, with which it answers servers that are still looking.
	round         Round
	vote, current Vote
	// received holds the votes of this round (recvset), and outOfElection those of servers that follow or lead. Both
	// are indexed by slot.
	received, outOfElection []lastVote
	// timeout is how long the server waits for notifications before it repeats its own.
	timeout time.Duration
	// finalizing is set while a quorum agrees, and the server waits briefly for a better vote.
	finalizing bool
	// joining holds the voters of the pending ensembles that other servers have named in this election.
	joining Servers
	// refused is the last leader whose epoch was too old for this server, with that epoch. It is set only under
	// Config.Rewinds.
	refused Vote
}

// lastVote is the latest notification of a server, if isSet is true.
type lastVote struct {
	vote  Vote
	round Round
	state ServerState
	isSet bool
}

// startElection begins a new round with a vote for this server itself.
func (p *Peer) startElection(out *sim.Effects) {
	if p.isStandalone() {
		p.serveAlone(out)
		return
	}

	e := &p.election
	p.state, p.phase, p.leader = Looking, Election, 0

	// A new round sets this election apart from earlier ones. Their votes may be for a server that has died since, or
	// describe histories that have grown.
	e.round++
	e.vote, e.joining = p.ownVote(), 0
	clear(e.received)
	clear(e.outOfElection)

	e.timeout = p.NotifyMin
	p.updateProposal(e.vote, out)
	out.SetTimer(electionTimer, e.timeout, e.timeout)
	p.countVotes(out)
}

// ownVote returns the vote for this server, or for no server if it is not a voter (getInitId, getInitLastLoggedZxid,
// getPeerEpoch).
//
// The vote has the current epoch, and not the accepted one. A server can accept an epoch without ever getting its
// history, and must not beat those that have more (the planted bug "a candidate claims its accepted epoch").
func (p *Peer) ownVote() Vote {
	if !p.voters().Has(p.self) {
		return Vote{}
	}
	return p.rules.Candidacy(p.election.round, Vote{p.ID(), p.historyEnd().Zxid, p.currentEpoch})
}

// updateProposal makes v this server's vote, and sends it to the voters (sendNotifications). A changed vote needs a new
// quorum.
func (p *Peer) updateProposal(v Vote, out *sim.Effects) {
	e := &p.election
	e.vote, e.finalizing = v, false
	e.received[p.self] = lastVote{v, e.round, Looking, true}
	n := p.notification()
	for slot := range p.links {
		if s := Slot(slot); p.notifies(s) {
			p.notify(s, n, out)
		}
	}
}

// notifies reports whether s gets this server's votes: it is a voter, or others say that it will be one. A candidate
// that is about to join also needs the votes of servers that have missed its reconfig
// (TestVotesAreToldToThoseWhoAreToJoin). ZooKeeper notifies only the voters that it knows
// (getCurrentAndNextConfigVoters), and can stall there.
func (p *Peer) notifies(s Slot) bool { return s != p.self && (p.voters() | p.election.joining).Has(s) }

// notification returns this server's vote, or the result of its last election if it has a leader.
func (p *Peer) notification() *Notification {
	v := p.election.vote
	if p.state != Looking {
		v = p.election.current
	}
	return &Notification{v, p.election.round, p.state, p.ensemble, p.proposed}
}

// handleNotification handles the vote of another server.
func (p *Peer) handleNotification(slot Slot, n *Notification, out *sim.Effects) {
	// A server that has missed a reconfig would wait for the votes of servers that may be gone. An ensemble that is in
	// force anywhere is committed, so it is safe to adopt (TestServersThatLookAdoptANewerEnsemble).
	if p.state == Looking && p.rules.Adopts(p.ensemble, n.Ensemble) && p.learnEnsemble(n.Ensemble) {
		out.Decide("a newer ensemble", "adopt it and begin anew")
		out.Mark("ensemble-adopted")
		p.logActive(out)
		p.startElection(out)
	}
	if n.Next != nil && p.state == Looking {
		p.election.joining |= n.Next.Voters
	}

	switch {
	case !p.voters().Has(slot):
		if p.answersOutsider(n) {
			p.notify(slot, p.notification(), out) // its vote does not count, but it needs to find the leader
		}
	case p.state != Looking:
		// A server with a leader keeps it, however good the vote is. It only names that leader to the sender.
		if n.State == Looking {
			p.notify(slot, p.notification(), out)
		}
	case n.State == Looking:
		p.handleLookingVote(slot, n, out)
	case n.State != Observing:
		p.handleDecidedVote(slot, n, out)
	}
}

// answersOutsider reports whether this server answers n, whose sender is none of its voters. If an operator has edited
// a member list by hand (isForced; see forced.go), two servers can remain outsiders for each other. They then answer
// only a server that is looking, or their answers would never stop.
func (p *Peer) answersOutsider(n *Notification) bool {
	isOfUse := p.state != Looking || n.counts(p.self)
	if isForced(p.ensemble.Version) || isForced(n.Ensemble.Version) {
		return isOfUse && n.State == Looking
	}
	return isOfUse || p.voters().Has(p.self)
}

// counts reports whether the sender of n takes s for a voter. If it does not, the sender takes each message of s for a
// question, and answers it. So s must not answer that answer, or the two would never stop.
func (n *Notification) counts(s Slot) bool {
	return n.Ensemble.Voters.Has(s) || n.Next != nil && n.Next.Voters.Has(s)
}

// candidate returns the slot of the server for which n votes, or false if that is no voter and not about to become one.
// The sender's pending ensemble counts too, since this server may have missed that reconfig.
func (p *Peer) candidate(n *Notification) (Slot, bool) {
	slot, ok := p.slot(n.Leader)
	return slot, ok && (p.voters().Has(slot) || n.Next != nil && n.Next.Voters.Has(slot))
}

// isBetter reports whether the vote in n beats b. A server without weight can never lead.
//
// The current epoch is compared before the zxid, here and in discovery. An inherited transaction keeps its old zxid, so
// the zxid does not identify the leader from which a server has its history. Suppose that only zxids counted, that n1
// alone has logged 1:5, and that n2 alone has logged 2:1. n1 wins the vote of n3, and commits 1:5 in the epoch 3.
// Later, n2 beats n3 by its higher zxid, and removes the committed 1:5. By its current epoch, n3 would have won.
func (p *Peer) isBetter(n *Notification, b Vote) bool {
	slot, ok := p.candidate(n)
	if !ok {
		return false
	}
	weight := max(p.ensemble.Weight(slot), p.lastSeen().Weight(slot))
	if n.Next != nil {
		weight = max(weight, n.Next.Weight(slot))
	}
	return p.rules.Supersedes(n.Vote, b, weight)
}

// handleLookingVote handles the vote of a server that is looking for a leader too.
//
// The sender's round counts even if it votes for no server. In this example, n5 has missed the reconfig that adds it:
//
//	n4: round 7, votes for n4, pending {n4 n5}   needs the vote of n5
//	n5: round 8, votes for no server             takes no vote of round 7
//
// n4 must move to round 8 (TestRoundsCountWithoutAVote). ZooKeeper ignores n5 (validVoter), so both wait until one of
// them restarts.
func (p *Peer) handleLookingVote(slot Slot, n *Notification, out *sim.Effects) {
	e := &p.election
	// A server of the refused leader's epoch is looking again, so the next election may have begun.
	if e.refused.Leader != 0 && n.PeerEpoch <= e.refused.PeerEpoch {
		e.refused = Vote{}
		p.startElection(out)
	}

	switch {
	case n.Round < e.round:
		out.Decide("an old round", "tell it the new one")
		if n.counts(p.self) {
			p.notify(slot, p.notification(), out)
		}
		return
	case n.Round > e.round:
		// The votes of the old round no longer count. This server begins again with the better of the two votes.
		e.round = n.Round
		clear(e.received)
		v := p.ownVote()
		if p.isBetter(n, v) {
			v = n.Vote
		}
		out.Decide("a new round", "vote for "+v.Leader.String())
		p.updateProposal(v, out)
	case p.isBetter(n, e.vote):
		out.Decide("a better vote", "vote for "+n.Leader.String())
		p.updateProposal(n.Vote, out)
	case e.finalizing:
		// Votes are still arriving, so a better one may follow.
		out.SetTimer(electionTimer, p.FinalizeWait, p.FinalizeWait)
		return
	}

	e.received[slot] = lastVote{n.Vote, n.Round, Looking, true}
	p.countVotes(out)
}

// countVotes checks whether a quorum votes as this server does. It then waits for FinalizeWait, since a server with a
// better history may be just a little slower. Otherwise discovery would turn that server away, or later cut its history
// back.
func (p *Peer) countVotes(out *sim.Effects) {
	e := &p.election
	var agree Servers
	for i := range e.received {
		if h := &e.received[i]; h.isSet && h.state == Looking && h.vote == e.vote {
			agree = agree.With(Slot(i))
		}
	}

	if !e.finalizing && e.vote.Leader != 0 && p.rules.Agreed(agree, p.quorum(agree)) {
		e.finalizing = true
		out.SetTimer(electionTimer, p.FinalizeWait, p.FinalizeWait)
	}
}

// handleDecidedVote handles the notification of a server that follows or leads. That lets a late or restarted server
// join the existing leader, without disturbing it by an election (TestLateServerJoinsALeaderThatAQuorumFollows).
func (p *Peer) handleDecidedVote(slot Slot, n *Notification, out *sim.Effects) {
	if _, ok := p.candidate(n); !ok {
		return
	}
	e := &p.election
	if n.Leader == e.refused.Leader && n.PeerEpoch == e.refused.PeerEpoch {
		// This server has refused that leader for its old epoch. ZooKeeper keeps trying it in ever new rounds, and so
		// is heard in the next election. This server waits instead, and begins a new round when that election comes.
		return
	}

	h := lastVote{n.Vote, n.Round, n.State, true}
	if n.Round == e.round {
		e.received[slot] = h
		if p.hasElected(e.received, n) {
			p.endElection(n.Vote, out)
			return
		}
	}

	// The others may have elected their leader in any earlier or later round.
	e.outOfElection[slot] = h
	if p.hasElected(e.outOfElection, n) {
		e.round = n.Round
		p.endElection(n.Vote, out)
	}
}

// hasElected reports whether a quorum of the servers in set names the same leader and epoch as n, and that leader
// confirms it. Zxids and rounds are not compared, since they differ among servers that joined at different times
// (ZK-1805, ZK-1818).
//
// Only the ensemble in force must have a quorum. This server may hold a pending reconfig that no quorum has received,
// and that the present leader has never seen. Only by joining that leader does it get rid of the reconfig
// (TestEstablishedLeaderNeedsNoQuorumOfAPendingEnsemble). ZooKeeper asks for both quorums (getVoteTracker), and can
// stall there.
func (p *Peer) hasElected(set []lastVote, n *Notification) bool {
	var agree Servers
	for i := range set {
		h := &set[i]
		if h.isSet && h.vote.Leader == n.Leader && h.vote.PeerEpoch == n.PeerEpoch {
			agree = agree.With(Slot(i))
		}
	}
	return p.rules.Agreed(agree, p.rules.Quorum(p.ensemble, agree)) && p.checkLeader(set, n)
}

// checkLeader reports whether the leader that n names has itself claimed to lead (FastLeaderElection.checkLeader,
// ZK-1514). Its followers may not have noticed yet that it has crashed. If they name this server, they must mean this
// round, and not its life before a restart (TestRestartedLeaderDoesNotLeadByOldVotes).
func (p *Peer) checkLeader(set []lastVote, n *Notification) bool {
	if n.Leader == p.ID() {
		return n.Round == p.election.round
	}
	slot, _ := p.slot(n.Leader)
	return set[slot].isSet && set[slot].state == Leading
}

// electionTimeout ends the wait for a better vote, or repeats this server's vote.
func (p *Peer) electionTimeout(out *sim.Effects) {
	e := &p.election
	if e.finalizing {
		p.endElection(e.vote, out)
		return
	}

	// A receiver may have ignored the vote, or its channel may be gone, and no server asks for it again
	// (TestLostVotesAreRepeated).
	n := p.notification()
	for slot := range p.links {
		s := Slot(slot)
		if !p.notifies(s) {
			continue
		}
		if l := &p.links[slot]; l.channel != 0 && l.queued == nil {
			p.notify(s, n, out)
		} else {
			p.connect(s, out)
		}
	}

	e.timeout = min(2*e.timeout, p.NotifyMax)
	out.SetTimer(electionTimer, e.timeout, e.timeout)
}

// endElection begins discovery, as the leader or as a learner of the server in v.
func (p *Peer) endElection(v Vote, out *sim.Effects) {
	e := &p.election
	e.current, e.finalizing = v, false
	clear(e.received)
	clear(e.outOfElection)
	out.StopTimer(electionTimer)

	p.leader = v.Leader
	switch {
	case v.Leader == p.ID():
		p.startLeading(out)
	default:
		p.startLearning(p.role(), out)
	}
}
