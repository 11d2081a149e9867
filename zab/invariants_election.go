package zab

import (
	"cmp"
	"slices"
)

// ballot is a notification with its sender.
type ballot struct {
	from  Slot
	vote  Vote
	round Round
	state ServerState
}

// beats reports whether the vote a is better than b: by epoch, then by zxid, then by server.
func beats(a, b Vote) bool {
	return cmp.Or(cmp.Compare(a.PeerEpoch, b.PeerEpoch), cmp.Compare(a.Zxid, b.Zxid),
		cmp.Compare(a.Leader, b.Leader)) > 0
}

// checkElection checks a step against Fast Leader Election (FastLeaderElection.lookForLeader).
func (m *monitor) checkElection() {
	p := m.p
	n, _ := m.step.Event.Msg.(*Notification)
	if n != nil && !m.was.deaf {
		m.notified(n)
	}
	switch e := &p.election; {
	case p.state == Looking && m.was.state != Looking && e.round <= m.was.round:
		m.fail(electionRule, "begins another election in round %d, after round %d", e.round, m.was.round)
	case p.state == Looking && (e.round != m.was.round || e.vote != m.was.vote):
		m.checkVote(n)
	case p.state != Looking && m.was.state == Looking:
		m.checkResult(n)
		m.ballots = m.ballots[:0]
	}
}

// isCandidate reports whether the vote in n is for a server that may lead an ensemble which the peer knows.
func (m *monitor) isCandidate(n *Notification) bool {
	slot, ok := m.p.slot(n.Leader)
	return ok && slices.ContainsFunc([]*Ensemble{m.p.ensemble, m.p.proposed, n.Next}, func(e *Ensemble) bool {
		return e != nil && mayLead(e, slot)
	})
}

// notified records the notification n, and checks the reaction to it.
func (m *monitor) notified(n *Notification) {
	p, e := m.p, &m.p.election
	from, _ := p.slot(m.step.Event.From)
	if b := (ballot{from, n.Vote, n.Round, n.State}); m.was.state == Looking && !slices.Contains(m.ballots, b) {
		m.ballots = append(m.ballots, b)
	}
	switch {
	case m.was.state == Looking && n.Ensemble.Version > p.ensemble.Version:
		m.fail(electionRule, "keeps the ensemble %v, and hears of %v", p.ensemble.Version, n.Ensemble.Version)
	case n.State != Looking:
	case m.was.state != Looking || n.Round < e.round && votersOf(p).Has(from) && n.Ensemble.Voters.Has(p.self):
		if r := p.links[from].queued; r == nil || r.State != p.state || p.state != Looking && r.Leader != p.leader {
			m.fail(electionRule, "is %v in round %d, and does not report that in answer to %v", p.state, e.round, n)
		}
	case !votersOf(p).Has(from):
	case n.Round > e.round || n.Round == e.round && m.isCandidate(n) && beats(n.Vote, e.vote):
		m.fail(electionRule, "votes for %v in round %d after hearing %v", e.vote, e.round, n)
	}
}

// checkVote checks a new vote or round. n is the notification that has caused it, or nil.
func (m *monitor) checkVote(n *Notification) {
	p, e := m.p, &m.p.election
	want := m.was.vote
	if e.round != m.was.round {
		if want = (Vote{}); votersOf(p).Has(p.self) {
			want = Vote{m.step.Node, p.history.Last().Zxid, p.currentEpoch}
		}
	}
	if from, _ := p.slot(m.step.Event.From); n != nil && votersOf(p).Has(from) && n.State == Looking &&
		n.Round == e.round && m.isCandidate(n) && beats(n.Vote, want) {
		want = n.Vote
	}
	if e.vote != want {
		m.fail(electionRule, "votes for %v in round %d, want %v", e.vote, e.round, want)
	}
	for i := range p.links {
		l := &p.links[i]
		sends := l.queued != nil && l.queued.Vote == e.vote && (l.channel != 0 || l.dialing)
		if Slot(i) != p.self && votersOf(p).Has(Slot(i)) && !sends {
			m.fail(electionRule, "does not send its new vote to %s", p.Servers[i])
		}
	}
}

// checkResult checks the end of an election: a quorum has cast the peer's vote in its round or, if the notification n
// ends it, a quorum names a leader that confirms it.
func (m *monitor) checkResult(n *Notification) {
	p := m.p
	agree, confirmed, proposed := Servers(0), n == nil || p.state == Leading, p.proposed
	if p.election.vote.Leader == p.leader {
		agree = agree.With(p.self)
	}
	if n != nil {
		proposed = nil // the leader may not have that reconfig
	}
	for _, b := range m.ballots {
		if n != nil && b.vote.Leader == p.leader || b.vote == m.was.vote && b.round == m.was.round && n == nil {
			agree = agree.With(b.from)
			confirmed = confirmed || b.state == Leading && p.Servers[b.from] == p.leader
		}
	}
	switch {
	case !isJointQuorum(p.ensemble, proposed, agree):
		m.fail(electionRule, "takes %s for elected by the votes of %v, which are no quorum", p.leader, m.names(agree))
	case !confirmed:
		m.fail(electionRule, "joins %s, which has not claimed to lead", p.leader)
	}
}
