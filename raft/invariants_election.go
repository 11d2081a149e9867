package raft

import (
	"cmp"
	"time"

	"schism/raft/quorum"
	"schism/sim"
)

// needsTimer checks that the step sets the timer t.
func (m *monitor) needsTimer(t sim.TimerID) {
	for i := range m.step.Effects {
		if f := &m.step.Effects[i]; f.Kind == sim.EffectSetTimer && f.Timer == t {
			return
		}
	}
	m.fail(timerRule, "is a %v, and does not set its %s timer", m.n.role, [...]string{"election", "heartbeat"}[t])
}

// timerSet checks the delay of the election timer or the heartbeat timer (Raft §5.2, §5.6).
func (m *monitor) timerSet(f *sim.Effect) {
	n, least, most := m.n, time.Duration(f.Min), time.Duration(f.Max)
	if f.Timer == heartbeatTimer {
		if most > n.Heartbeat {
			m.fail(timerRule, "waits %v for its next heartbeat, the interval is %v", most, n.Heartbeat)
		}
		return
	}
	passed := time.Duration(0)
	if n.role != Leader {
		passed, m.timerContact = n.now.Sub(n.lastContact), n.lastContact
	}
	fixed := least == most && n.ElectionMin < n.ElectionMax && passed == 0 && n.role != Leader && m.was.role != Leader
	if passed+least < n.ElectionMin || most > max(n.ElectionMax-passed, 0) || fixed {
		m.fail(timerRule, "sets an election timeout of %v to %v, want %v to %v", passed+least, passed+most,
			n.ElectionMin, n.ElectionMax)
	}
}

// restartsTimeout checks that a message restarts the election timeout if and only if it must (Raft figure 2).
func (m *monitor) restartsTimeout(must bool) {
	switch n, ev := m.n, m.step.Event; {
	case must && n.lastContact != n.now:
		m.fail(timerRule, "handles %s from %s, and does not restart its election timeout", ev.Msg.Kind(), ev.From)
	case !must && n.lastContact != m.was.contact && m.was.role != Leader:
		m.fail(timerRule, "restarts its election timeout on %s from %s, which neither leads its term nor gets its vote",
			ev.Msg.Kind(), ev.From)
	}
}

// timedOut checks the expiry of the election timer on a node that does not lead.
func (m *monitor) timedOut() {
	n := m.n
	m.needsTimer(electionTimer)
	campaigns := n.term > m.was.term || n.role == PreCandidate && m.recipients().Len() > 1
	due := m.timerContact == m.was.contact
	switch silence := n.now.Sub(m.was.contact); {
	case campaigns && !due && silence < n.ElectionMin:
		m.fail(timerRule, "campaigns %v after its election timeout began", silence)
	case campaigns && !m.mayCampaign():
		m.fail(campaignRule, "campaigns, although %s", m.reasonNotToCampaign())
	case !campaigns && due && m.mayCampaign():
		m.fail(campaignRule, "does not campaign after its election timeout")
	}
	if campaigns {
		m.votes = 0
		m.checkRequests()
	}
}

// isNewcomer reports whether the node has the name of an earlier server, and no entry yet: it has no vote then.
func (m *monitor) isNewcomer() bool { return m.joins && m.was.last.Index == 0 }

// mayCampaign reports whether the node may start an election.
func (m *monitor) mayCampaign() bool { return m.reasonNotToCampaign() == "" }

// reasonNotToCampaign returns the reason why the node must not start an election, or "" (thesis §4.2.2, etcd#12133).
func (m *monitor) reasonNotToCampaign() string {
	n, g := m.n, m.ghost
	committed := g.committedConfig(n.commit)
	switch {
	case m.was.deaf:
		return "the log on its disk does not reach its snapshot"
	case m.isNewcomer():
		return "its vote belongs to an earlier server with its name"
	case !m.isVoter() && (n.ApplyConfigAt == AtApply || !votersOf(&g.configs[committed].Membership).Has(n.self)):
		return "it is no voter"
	case n.ApplyConfigAt == AtApply && committed != g.committedConfig(n.applied):
		return "it has not applied a committed membership change"
	}
	return ""
}

// isHandedOver reports whether the event is a TimeoutNow from the node's current leader.
func (m *monitor) isHandedOver() bool {
	msg, ok := m.step.Event.Msg.(*TimeoutNow)
	return ok && msg.Term == m.was.term && m.step.Event.From == m.was.leader
}

// changedRole checks a step that changes the role or the term.
func (m *monitor) changedRole() {
	switch n := m.n; {
	case n.role == Leader:
		disk := &m.ghost.shadow(m.step.Node).durable
		if m.was.role != Candidate || disk.term != n.term || !m.hasVotes() {
			m.fail(campaignRule, "leads term %d with the votes of %s of %v, and term %d on its disk", n.term,
				slots(m.votes.With(n.self)), m.was.members, disk.term)
		}
		m.elected()
	case n.role == Candidate:
		m.becameCandidate()
	case m.was.role == Leader:
		m.needsTimer(electionTimer)
		switch {
		case n.transfer.to != 0:
			m.fail(stepDownRule, "steps down, and keeps its transfer to %s", n.transfer.to)
		case n.lease.until != 0:
			m.fail(stepDownRule, "steps down, and keeps its lease")
		case n.leader == m.step.Node:
			m.fail(stepDownRule, "steps down, and still takes itself for the leader")
		}
	}
	if n := m.n; n.leader != 0 && (!m.ghost.led(n.leader, n.term) || n.role == PreCandidate) {
		m.fail(termRule, "is a %v in term %d, and takes %s for its leader", n.role, n.term, n.leader)
	}
}

// becameCandidate checks the start of an election (Raft §5.2, thesis §3.10, §9.6).
func (m *monitor) becameCandidate() {
	n := m.n
	switch _, told := m.step.Event.Msg.(*TimeoutNow); {
	case told && !m.isHandedOver():
		m.fail(transferRule, "obeys a TimeoutNow that is not from its current leader")
	case told && !m.mayCampaign():
		m.fail(transferRule, "obeys a TimeoutNow, although %s", m.reasonNotToCampaign())
	case !told && n.PreVote && !m.hasVotes():
		m.fail(campaignRule, "enters term %d with the pre-votes of %s of %v", n.term, slots(m.votes.With(n.self)),
			m.was.members)
	}
	m.votes = 0
	m.needsTimer(electionTimer)
	m.checkRequests()
}

// checkRequests checks that a campaign asks every voter, and describes the candidate correctly.
func (m *monitor) checkRequests() {
	n := m.n
	if missing := votersOf(&m.was.members) &^ m.recipients(); missing != 0 {
		m.fail(campaignRule, "does not ask %s for a vote", slots(missing))
	}
	want := RequestVote{Term: m.was.term + 1, Last: n.log.Last(), PreVote: n.role == PreCandidate,
		Transfer: m.isHandedOver()}
	for i := range m.step.Effects {
		if r, ok := m.step.Effects[i].Msg.(*RequestVote); ok && r.PreVote == want.PreVote {
			if want.Commit = r.Commit; *r != want {
				m.fail(campaignRule, "sends %s %v, want %v", kind(r), r, new(want))
			}
		}
	}
}

// voteReceived counts a vote or a pre-vote for the current campaign.
func (m *monitor) voteReceived(slot quorum.Slot, r *RequestVoteResponse) {
	switch was := &m.was; {
	case !r.Granted:
		m.adopts(r.Term)
	case r.PreVote && was.role == PreCandidate && r.Term == was.term+1,
		!r.PreVote && was.role == Candidate && r.Term == was.term:
		m.votes = m.votes.With(slot)
	}
	if n := m.n; n.role == m.was.role && (n.role == Candidate || n.role == PreCandidate) {
		if counted := n.granted.With(n.self); counted != m.votes.With(n.self) {
			m.fail(campaignRule, "counts the votes of %s, and has those of %s", slots(counted),
				slots(m.votes.With(n.self)))
		}
	}
}

// voteRequested checks the decision on a request for a vote or a pre-vote.
func (m *monitor) voteRequested(r *RequestVote) {
	n, from := m.n, m.step.Event.From
	reply := answer[*RequestVoteResponse](m.step)
	granted := reply != nil && reply.Granted
	objection := m.reasonToDisregard(r)
	m.learnedCommit(r, objection == "")
	if r.PreVote || objection != "" {
		if n.term != m.was.term || n.vote != m.was.vote {
			m.fail(voteRule, "was in term %d, and after %s %v it is in term %d and %s, although %s", m.was.term,
				kind(r), r, n.term, describeVote(n.vote), cmp.Or(objection, "that is only a pre-vote"))
		}
	} else {
		m.adopts(r.Term)
	}
	if objection == "" {
		objection = m.objection(r)
	}
	term := n.term
	if granted {
		term = r.Term
	}
	switch {
	case granted && objection != "":
		m.fail(voteRule, "grants %s %v of %s, although %s", kind(r), r, from, objection)
	case !granted && objection == "":
		m.fail(voteRule, "does not grant %s %v of %s, and has no reason", kind(r), r, from)
	case reply != nil && (reply.Term != term || reply.PreVote != r.PreVote):
		m.fail(voteRule, "is in term %d, and answers %s %v with %s %v", n.term, kind(r), r, kind(reply), reply)
	}
	m.restartsTimeout(granted && !r.PreVote)
}

// learnedCommit checks the term of a follower that has taken over the commit index of r. If the node may adopt the
// candidate's term, it does so before it decides on r, so the later checks begin from that term. A leader is left out,
// since it can commit in any step that makes its quorum smaller.
func (m *monitor) learnedCommit(r *RequestVote, mayAdopt bool) {
	n, was := m.n, &m.was
	if was.role != Follower || n.commit == was.commit || r.Term <= was.term+1 {
		return
	}

	switch term := r.Term - 1; {
	case n.term < term:
		m.fail(termRule, "learns of a commit from %s, which was in term %d, and stays in term %d", m.step.Event.From,
			term, n.term)
	case mayAdopt:
		was.term = term
		was.vote = 0
		was.leader = 0
		m.changedRole()
	}
}

// reasonToDisregard returns the reason why the node must disregard r in favour of a leader, or "" (thesis §4.2.3,
// §6.4.1).
func (m *monitor) reasonToDisregard(r *RequestVote) string {
	switch n, was := m.n, &m.was; {
	case !n.CheckQuorum || r.Transfer:
	case m.grantedUntil != 0 && n.now < m.grantedUntil:
		return "the lease of a leader may rely on it"
	case r.Term <= was.term:
	case was.role == Leader:
		return "it leads"
	case was.leader != 0 && n.now.Sub(was.contact) < n.ElectionMin:
		return "it hears from a leader"
	}
	return ""
}

// objection returns the reason why the node must refuse r, or "" (Raft §5.2, §5.4.1).
func (m *monitor) objection(r *RequestVote) string {
	switch was := &m.was; {
	case r.Term < was.term || r.Term == was.term && r.PreVote:
		return "the term is not new"
	case r.Term == was.term && was.vote != 0 && was.vote != m.step.Event.From:
		return "it has voted for another server"
	case m.isNewcomer() && !m.n.NewcomersVote:
		return "the vote belongs to an earlier server with its name"
	case isBehind(r.Last, was.last):
		return "its own log is more up to date"
	}
	return ""
}
