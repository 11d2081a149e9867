package checker

import (
	"math/bits"

	"schism/sim"
)

// Conformance returns an observer for one run that checks the rules which prevent split-brain, whether or not their
// breach does harm in that run. It must see each step after s. It applies once a leader has voted for itself according
// to [Replica].Vote, and reports:
//
//	elected-without-quorum  a server leads, and those that have not voted for it in its reign are a quorum
//	leader-incomplete       a server leads without an entry that an earlier reign has committed
//	served-without-quorum   an operation without a lease is answered, and the servers from which no chain of messages
//	                        has reached its server since the call are a quorum
//
// Votes and confirmations only have to intersect every commit quorum, so flexible quorums pass. If the membership is
// [Electing], they must instead be an election quorum and a commit quorum. The first leader may be appointed without an
// election.
func (s *SplitBrain) Conformance() sim.Observer {
	return &quorumRules{split: s, voters: map[vote]ServerSet{}}
}

// The IDs of the violations that [SplitBrain.Conformance] reports.
const (
	electedWithoutQuorum = "elected-without-quorum"
	leaderIncomplete     = "leader-incomplete"
	servedWithoutQuorum  = "served-without-quorum"
)

// quorumRules is the observer that [SplitBrain.Conformance] returns.
type quorumRules struct {
	split *SplitBrain
	// elects is set once a leader has voted for itself.
	elects bool
	// voters maps each vote to the servers that have cast it.
	voters  map[vote]ServerSet
	servers []quorumServer
	calls   []quorumCall
}

// quorumCall is the last operation of a client, with the event of its call and the last membership committed by then.
type quorumCall struct {
	input      any
	seq        uint64
	membership int
	open       bool
}

// quorumServer holds the last vote of a server, whether it leads, and the event of its last message from each server.
type quorumServer struct {
	vote  vote
	leads bool
	heard []uint64
}

// Observe implements [sim.Observer].
func (q *quorumRules) Observe(v sim.View, st *sim.StepInfo) error {
	s := q.split
	if st.Machine == nil || len(s.ghosts) > MaxServers {
		return nil
	}
	if q.servers == nil {
		q.servers, q.calls = make([]quorumServer, len(s.ghosts)), make([]quorumCall, len(s.calls))
		for i := range q.servers {
			q.servers[i].heard = make([]uint64, len(q.servers))
		}
	}
	if st.Node.IsClient() {
		err := q.client(st)
		v.Subscribe(q, q.topics())
		return err
	}
	if isSilent(st) {
		v.Revisit(st.Node) // as SplitBrain does
	}
	i := st.Node.Number() - 1
	g, server := &s.ghosts[i], &q.servers[i]
	if from := st.Event.From; from != 0 && !from.IsClient() {
		server.heard[from.Number()-1] = st.Seq
	}
	cast := g.vote
	if g.waiting {
		cast = g.pending
	}
	if cast != server.vote {
		server.vote = cast
		q.voters[cast] |= 1 << i
	}
	begins := g.leads && !server.leads
	if server.leads = g.leads; begins && cast == (vote{g.reign, st.Node}) {
		return q.elected(g, cast)
	}
	return nil
}

// topics returns the steps that q needs. Messages between servers count only while an operation is open.
func (q *quorumRules) topics() sim.Topics {
	for i := range q.calls {
		if q.calls[i].open {
			return sim.TopicClient | sim.TopicRole | sim.TopicServer
		}
	}
	return sim.TopicClient | sim.TopicRole
}

// elected checks a server that has begun to lead by the vote own.
func (q *quorumRules) elected(g *ghost, own vote) error {
	s := q.split
	q.elects = true
	others := upTo(len(s.ghosts)) &^ q.voters[own] &^ q.unseenVoters(own.reign)
	flaw := q.flawOfVotes(s.settled().is, others)
	if len(s.leaderOf) > 1 && flaw != "" &&
		(g.changes == nil || q.flawOfVotes(s.asOf(g, q.governing(g)).is, others) != "") {
		return sim.Violatef(electedWithoutQuorum, "%s leads reign %d with the votes of %v; %s",
			own.node, own.reign, q.voters[own], flaw)
	}
	p := s.highest()
	for p > 0 && s.chain[p].reign >= own.reign {
		p--
	}
	if p > 0 && !g.log.holds(p, s.chain[p].hash) {
		for p > 1 && !g.log.holds(p-1, s.chain[p-1].hash) {
			p--
		}
		return sim.Violatef(leaderIncomplete, "%s leads reign %d without entry %d, which reign %d has committed",
			own.node, own.reign, p, s.chain[p].reign)
	}
	return nil
}

// othersAreQuorum is the flaw of too few servers under a membership that has only one kind of quorum.
const othersAreQuorum = "the others are a quorum"

// flawOfVotes returns the reason why a leader cannot do without the votes of the others under m, or "".
func (q *quorumRules) flawOfVotes(m Membership, others ServerSet) string {
	declared, isDeclared := m.(Electing)
	switch {
	case isDeclared && !declared.Elects(upTo(len(q.servers))&^others):
		return "that is no election quorum"
	case !isDeclared && m.Quorum(others):
		return othersAreQuorum
	}
	return ""
}

// flawOfAnswer returns the reason why an answer must depend on more servers than those reached under m, or "".
func (q *quorumRules) flawOfAnswer(m Membership, reached ServerSet) string {
	_, isDeclared := m.(Electing)
	switch {
	case isDeclared && !m.Quorum(reached):
		return "that is no commit quorum"
	case !isDeclared && m.Quorum(upTo(len(q.servers))&^reached):
		return othersAreQuorum
	}
	return ""
}

// unseenVoters returns the servers that have left a reign without showing a vote in it. They may still have cast one: a
// server can handle several messages before its view changes.
func (q *quorumRules) unseenVoters(reign sim.Reign) (set ServerSet) {
	for i := range q.servers {
		if q.servers[i].vote.reign > reign {
			set |= 1 << i
		}
	}
	for i := range q.servers {
		set &^= q.voters[vote{reign, sim.Server(i + 1)}]
	}
	return set
}

// governing returns the position whose membership g uses.
func (q *quorumRules) governing(g *ghost) Position {
	if g.governed != nil {
		return g.heeds
	}
	return g.committed
}

// client checks the operations that a step of a client completes.
func (q *quorumRules) client(st *sim.StepInfo) error {
	s, c := q.split, &q.calls[st.Node.Number()-1]
	for i := range st.Effects {
		switch f := &st.Effects[i]; {
		case f.Kind == sim.EffectInvoke:
			*c = quorumCall{f.Value, st.Seq, len(s.members) - 1, true}
		case f.Kind == sim.EffectReturn:
			if c.open = false; f.Outcome != sim.OK || !q.elects || s.replies == nil {
				continue
			}
			if r, ok := s.replies(c.input, f.Value); ok && !r.Leased && r.Position > 0 {
				if err := q.served(c, r.Server); err != nil {
					return err
				}
			}
		}
	}
	return nil
}

// served checks that the answer of the server to c can depend on a member of every quorum.
func (q *quorumRules) served(c *quorumCall, server sim.NodeID) error {
	if server == 0 || server.Number() > len(q.servers) {
		return nil
	}
	reached := ServerSet(1) << (server.Number() - 1)
	for done := ServerSet(0); done != reached; {
		next := bits.TrailingZeros64(uint64(reached &^ done))
		done |= 1 << next
		for from, seq := range q.servers[next].heard {
			if seq > c.seq {
				reached |= 1 << from
			}
		}
	}
	var flaw string
	for _, m := range q.split.members[c.membership:] {
		if flaw = q.flawOfAnswer(m.is, reached); flaw == "" {
			return nil
		}
	}
	return sim.Violatef(servedWithoutQuorum, "%s answers an operation called at event %d, and since then only %v "+
		"can have influenced it; %s", server, c.seq, reached, flaw)
}
