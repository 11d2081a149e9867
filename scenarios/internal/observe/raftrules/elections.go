package raftrules

import (
	"fmt"
	"slices"
)

// checkTerm checks [OlderTerm] for a successful reply. The term of a server never falls, and the server had shown the
// higher term before the request arrived. So it was at least in that term when it handled the request.
//
// Some followers accept any heartbeat. That is harmless if the reply names the higher term, which deposes the leader.
func (c *checker) checkTerm(reply *Message) {
	q := reply.Request
	if isHeartbeat := q.Kind == Append && len(q.Entries) == 0; isHeartbeat && reply.Term > q.Term {
		return
	}
	if d := c.dutiesFor(reply); d.term > 0 && q.Term < d.term {
		c.raise(OlderTerm, reply, []*Message{d.termShown},
			"%s accepted %s's %s of term %d after it had been in term %d",
			reply.From, q.From, q.Kind, q.Term, d.term)
	}
}

// checkVote checks [OneVote] for a granted vote, and then the candidate's log. The rule compares only messages of one
// term, so their order does not matter.
//
// A vote for a server that already leads the term decides nothing. Some followers record the leader as their vote, and
// then grant its late request. A candidate may give up and vote for a rival, as long as it never counts its own vote.
func (c *checker) checkVote(reply *Message) {
	q := reply.Request
	if c.part(q.From, q.Term).named != nil {
		return
	}

	p := c.part(reply.From, q.Term)
	hasVoted := c.isBoundBy(p.vote, reply)
	switch {
	case hasVoted && p.vote.To == q.From:
		// The voter's log may have grown since it first granted this vote.
		return
	case hasVoted:
		c.raise(OneVote, reply, []*Message{p.vote}, "%s voted for both %s and %s in term %d",
			reply.From, p.vote.To, q.From, q.Term)
	case p.named != nil:
		c.checkOwnVote(reply, reply)
	}
	if !hasVoted {
		p.vote = reply
	}
	c.checkUpToDate(reply)
}

// checkOwnVote checks [OneVote] for a server that leads a term, and has granted a vote of that term to another server.
// m is the later one of that vote and its first request as the leader.
func (c *checker) checkOwnVote(vote, m *Message) {
	term := vote.Request.Term
	p := c.part(vote.From, term)
	if needsOwnVote := len(p.grants) <= c.size()/2; c.isBoundBy(p.candidacy, vote) && (needsOwnVote || m == vote) {
		c.raise(OneVote, m, []*Message{p.candidacy, vote},
			"%s voted for %s in term %d, in which it was a candidate itself and led", vote.From, vote.To, term)
	}
}

// checkCampaign checks [OneVote] for a request for votes. A candidate votes for itself, in a term above the one on its
// disk. But if the process may have adopted the term from another server, the request proves nothing: a late goroutine
// of an older campaign may read the new term. No campaign is older than term 1.
func (c *checker) checkCampaign(m *Message) {
	p := c.part(m.From, m.Term)
	p.campaign = m
	if m.Term == 1 || c.server(m.From).adoptable < m.Term {
		p.candidacy = m
	}
	if c.isBoundBy(p.vote, m) && p.vote.incarnation < m.incarnation {
		c.raise(OneVote, m, []*Message{p.vote}, "%s voted for %s in term %d, and then became a candidate in that term",
			m.From, p.vote.To, m.Term)
	}
}

// checkUpToDate checks [VoteUpToDate]. The voter held the log before the request arrived, and no leader that has
// reached it before the reply lacks that log. So it held the log when it decided.
func (c *checker) checkUpToDate(reply *Message) {
	q := reply.Request
	held := c.trim(c.dutiesFor(reply).log, c.horizons[reply.number])
	if held.last.isEntry() && q.Log.isBehind(held.last) {
		c.raise(VoteUpToDate, reply, []*Message{held.shown}, "%s had %s, but voted in term %d for %s, whose log %s",
			reply.From, held.last, q.Term, q.From, describeEnd(q.Log))
	}
}

// checkKeepsEntries checks [KeepsEntries] for a request for votes or pre-votes. It must know that the request was
// composed after the acknowledged entries were stored. That is so if the server has restarted in between. It is also so
// if a candidate has met only leaders of earlier terms, since it rejects those once its campaign has begun.
func (c *checker) checkKeepsEntries(m *Message) {
	horizon := c.horizons[m.number]
	held := c.trim(c.server(m.From).durable.log, horizon)
	if !held.last.isEntry() || !m.Log.isBehind(held.last) {
		return
	}
	if held.shown.incarnation < m.incarnation || m.Kind == Vote && horizon < m.Term {
		c.raise(KeepsEntries, m, []*Message{held.shown}, "%s acknowledged %s, but its log as a candidate of term %d %s",
			m.From, held.last, m.Term, describeEnd(m.Log))
	}
}

// describeEnd completes a sentence about the log that ends with last.
func describeEnd(last Position) string {
	if last.Term <= 0 && last.Index <= 0 {
		return "was empty"
	}
	return fmt.Sprint("ended with ", last)
}

// countVote records that a granted vote has arrived.
func (c *checker) countVote(reply *Message) {
	p := c.part(reply.To, reply.Request.Term)
	if !slices.ContainsFunc(p.grants, func(m *Message) bool { return m.From == reply.From }) {
		p.grants = append(p.grants, reply)
	}
}

// checkLeader checks the first append or snapshot of a server in a term.
//
// [Elected] is sound because a server cannot count a vote before it arrives. [OneLeader] holds for any voters, and for
// late messages too, since followers obey a request of their term whoever has sent it.
func (c *checker) checkLeader(m *Message) {
	p := c.part(m.From, m.Term)
	if p.named != nil {
		return
	}
	p.named = map[Index]*Message{}
	p.offered = slices.Repeat([]Index{-1}, len(c.servers))
	p.refused = slices.Clone(p.offered)
	p.acknowledged = make([]*Message, len(c.servers))

	votes := len(p.grants)
	if c.isBoundBy(p.vote, m) {
		c.checkOwnVote(p.vote, m)
	} else {
		votes++
	}
	if c.knowsVoters(m.Term) && votes <= c.size()/2 {
		c.raise(Elected, m, append([]*Message{p.campaign, p.vote}, p.grants...),
			"%s acted as the leader of term %d with the votes of %d of %d servers", m.From, m.Term, votes, c.size())
	}

	if first := c.leaders[m.Term]; first != nil {
		c.raise(OneLeader, m, []*Message{first}, "both %s and %s acted as the leader of term %d",
			first.From, m.From, m.Term)
		return
	}
	c.leaders[m.Term] = m
}
