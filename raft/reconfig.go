package raft

import (
	"schism/raft/quorum"
	"schism/sim"
)

// This file lets a leader change the membership (Raft §6, thesis chapter 4). The servers learn of a change at different
// times, so for a while some count by the old membership and others by the new one. That is safe as long as each
// majority of one shares a server with each majority of the other. A change of one voter ensures that, and so does a
// joint membership, which needs both majorities. The leader's duty is to keep a third membership from being in use.

// Refusal says why a node does not propose a change of the membership.
type Refusal uint8

// The refusals.
const (
	// Accepted means that the change is in the log of the leader.
	Accepted Refusal = iota
	// NotLeader means that the node does not lead.
	NotLeader
	// ConfigPending means that the change before is not in force for good: not committed or, with
	// AtApply, not applied.
	ConfigPending
	// NoCommitInTerm means that the leader has not committed anything in its term.
	NoCommitInTerm
	// BadChange means that [Membership.Next] does not allow the change, that it names no server, or that
	// the [Config] declares the size of a quorum.
	BadChange
	// LearnerBehind means that a learner is to vote that does not have most of the log yet.
	LearnerBehind
	// Unhealthy means that the leader does not hear from a quorum of the membership to be.
	Unhealthy
	// HandingOver means that the leader hands its leadership over, and takes no proposals.
	HandingOver
)

// String returns the refusal in words.
func (r Refusal) String() string {
	return [...]string{"accepted", "not the leader", "a change is pending", "no commit in the term", "bad change",
		"a learner is behind", "unhealthy", "handing over"}[r]
}

// ConfigProposal is what decides whether a leader proposes a change of the membership.
type ConfigProposal struct {
	Change Change
	// Now is the membership in force, Next what the change makes of it, and Err why it makes nothing.
	Now, Next Membership
	Err       error
	// Pending says that the change before is not in force for good.
	Pending bool
	// Term is that of the leader, Committed that of its last committed entry.
	Term, Committed Term
	// Active are the members of which the leader has heard lately, itself among them.
	Active quorum.Members
	// Behind are the learners to be promoted that have not caught up.
	Behind quorum.Members
}

// ProposeConfig appends a change of the membership to the log of a leader, with a context that says whatever the
// application wants to find there. It returns where the entry will be if it is ever committed, or why the change is
// refused.
func (n *Node) ProposeConfig(c Change, context []byte, out *sim.Effects) (Index, Term, Refusal) {
	switch {
	case n.role != Leader:
		return 0, 0, NotLeader
	case !n.rules.ProposalAllowed(n.transfer.to != 0):
		return 0, 0, HandingOver
	case n.Quorums != nil:
		// The quorums before and after a change overlap because they are majorities. Declared ones need not.
		return 0, 0, BadChange
	}

	p := n.configProposal(c)
	if why := n.rules.RefusesConfig(&p); why != Accepted {
		return 0, 0, why
	}

	out.Mark("config-proposed")
	n.appendAsLeader(EntryConfig, append(c.Append(nil), context...), out)
	n.ackOwnLog(out)
	n.disk.flush(n.log.LastIndex(), n.term, out)
	return n.log.LastIndex(), n.term, Accepted
}

// configProposal collects the facts by which refusesConfig decides on c.
func (n *Node) configProposal(c Change) ConfigProposal {
	p := ConfigProposal{Change: c, Now: n.configs.now.Membership, Term: n.term}
	done := n.commit
	if n.ApplyConfigAt == AtApply {
		done = n.applied
	}
	p.Pending = n.configs.last().index > done || n.configs.isForced()
	p.Committed, _ = n.log.Term(n.commit)
	p.Active = (n.recentActive | n.earlierActive).With(n.self)

	p.Next, p.Err = n.rules.Next(p.Now, c)
	if p.Err == nil && !p.Next.valid(len(n.Servers)) {
		p.Err = ErrNoServer
	}

	for slot, match := range n.match {
		promoted := c.Voters & p.Now.Learners
		if promoted.Has(quorum.Slot(slot)) && !n.rules.CaughtUp(match, n.log.LastIndex()) {
			p.Behind = p.Behind.With(quorum.Slot(slot))
		}
	}
	return p
}

// refusesConfig is the default of Rules.RefusesConfig. ConfigPending and NoCommitInTerm protect safety, and
// LearnerBehind and Unhealthy availability.
func refusesConfig(p *ConfigProposal) Refusal {
	switch {
	case p.Pending:
		// Memberships that are two changes apart can have disjoint majorities (TestLeaderChangesTheMembershipOneByOne).
		return ConfigPending
	case p.Committed != p.Term:
		// An earlier leader may have left another uncommitted change on a few servers. One of them could still be
		// elected, and count by that membership. After a commit in this term, its log is too old for that. Ongaro added
		// this rule in 2015, after his thesis.
		return NoCommitInTerm
	case p.Err != nil:
		return BadChange
	case p.Change.Transition == Leave:
		return Accepted // a joint membership must be able to end, however many servers are down
	case p.Behind != 0:
		// If the new voter is needed for a quorum, commits would stop until it has caught up (thesis §4.2.1).
		return LearnerBehind
	case p.Now.Voters.Incoming.Len() == 1 && p.Next.Voters.Incoming.Len() == 2:
		// Two voters need each other for a quorum, and a new server cannot have answered yet. The next case would thus
		// keep a single server from ever growing, so etcd makes this exception too.
		return Accepted
	case p.Next.Voters.VoteResult(p.Active, 0) != quorum.Won:
		// Without a live quorum of the new membership, nothing could be committed any more, not even the reverse
		// change.
		return Unhealthy
	}
	return Accepted
}

// switchToConfig does the work of a leader after a new membership has come into force.
func (n *Node) switchToConfig(out *sim.Effects) {
	n.configChanged = false

	// The quorum may have become smaller, so the answers that are already here may be enough.
	n.advanceCommit(out)
	n.confirmReads()

	c := &n.configs.now
	switch {
	case n.rules.Retires(n.isVoter()):
		// A removed leader continues until its removal is committed, without counting itself. Until then, it may be the
		// only server whose log can win an election, so stepping down would gain nothing (thesis §4.2.2;
		// TestLeaderRemovesItself).
		n.configChanged = c.index > n.commit
		if !n.configChanged {
			out.Mark("removed-leader-stepped-down")
			n.becomeFollower(n.term, 0, out)
		}
	case c.AutoLeave && n.rules.LeavesJoint(n.configTerm() == n.term):
		// Any leader ends a joint membership, since the one that has begun it may be gone
		// (TestNextLeaderLeavesTheJointMembership).
		n.ProposeConfig(Change{Transition: Leave}, nil, out)
		n.configChanged = n.configs.last().index == c.index // refused, so that it has to try again
	}
}

// configTerm returns the term of the entry that made the membership in force, 0 if it is compacted.
func (n *Node) configTerm() Term {
	t, _ := n.log.Term(n.configs.now.index)
	return t
}
