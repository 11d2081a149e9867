package raftrules

import "slices"

// commitment describes a committed index.
type commitment struct {
	// term is the term of the entry. The leaders of the term since and of later terms must hold it.
	term, since Term
	declared    *Message
}

// noteOffer records that a follower may have stored a leader's request; see assumption 3.
func (c *checker) noteOffer(m *Message) {
	p := c.part(m.From, m.Term)
	highest := &p.offered[m.To.Number()]
	if m.isRefused {
		highest = &p.refused[m.To.Number()]
	}
	*highest = max(*highest, m.last().Index)
}

// noteMatch records the highest index that a reply to a leader may report. Any reply may stand for earlier ones that
// were lost, through a field that the rules do not read.
func (c *checker) noteMatch(reply *Message) {
	p := c.part(reply.To, reply.Request.Term)
	offered := &p.offered[reply.From.Number()]
	if reply.OK && c.lost&Acknowledgements != 0 {
		// The unread number may also report rejected entries, which the follower has kept until they fit.
		*offered = max(*offered, p.refused[reply.From.Number()])
	}
	if reply.OK && reply.HasMatch {
		*offered = max(*offered, reply.Match)
	}
	c.notes[reply.number].match = *offered
}

// matchOf returns the index that a reply may report, or -1 for nil.
func (c *checker) matchOf(reply *Message) Index {
	if reply == nil {
		return -1
	}
	return c.notes[reply.number].match
}

// countMatch records that a reply has reached a leader, and what the leader may commit now.
func (c *checker) countMatch(reply *Message) {
	term := reply.Request.Term
	p := c.part(reply.To, term)
	match := c.matchOf(reply)
	if match <= c.matchOf(p.acknowledged[reply.From.Number()]) {
		return
	}
	p.acknowledged[reply.From.Number()] = reply

	acknowledged := func(follower int) Index { return c.matchOf(p.acknowledged[follower]) }
	c.committable = max(c.committable, c.safeIndex(serverTerm{reply.To, term}, acknowledged))
}

// safeIndex returns the highest index of a leader's log that is committed if each follower, given by its number, has
// stored that log up to the index that stored returns.
func (c *checker) safeIndex(leader serverTerm, stored func(follower int) Index) Index {
	var matches []Index
	for number := 1; number <= c.size(); number++ {
		if number != leader.server.Number() {
			matches = append(matches, stored(number))
		}
	}
	slices.Sort(matches)

	ofMajority := matches[len(matches)-c.size()/2]
	if entry := c.tree.at(c.logsFrom(leader.term)[0].last, ofMajority); !entry.isEntry() || entry.Term >= leader.term {
		return ofMajority
	}
	// An entry of an older term is safe if it is stored on every server (Raft §5.4.2).
	return matches[0]
}

// committedBefore returns the highest index that may be committed in the terms before the given one, even if no reply
// has reached their leaders. For example, one of three servers can commit an entry of its leader's term as soon as it
// has stored it, and can announce that when it leads itself.
func (c *checker) committedBefore(term Term) Index {
	index := Index(-1)
	for _, l := range c.logs {
		if first := c.leaders[l.term]; first != nil && l.term < term {
			offered := c.part(first.From, l.term).offered
			stored := func(follower int) Index { return offered[follower] }
			index = max(index, c.safeIndex(serverTerm{first.From, l.term}, stored))
		}
	}
	return index
}

// checkCommitIndex checks [CommitMajority] and [CommitOwnTerm]. A leader may have learned the commits of earlier terms
// in any way. Those of its own term rest on the replies that have reached it; see assumption 9.
func (c *checker) checkCommitIndex(m *Message) {
	if !c.knowsVoters(m.Term) {
		// With fewer voters, this leader may commit any of its entries, and announce that only in a later term.
		c.committable = max(c.committable, m.commitIndex(), m.last().Index)
		return
	}
	index := m.commitIndex()
	if index <= c.committable {
		return
	}
	c.committable = index
	if index <= c.committedBefore(m.Term) {
		return
	}

	replies := c.part(m.From, m.Term).acknowledged
	holders := 1
	for _, reply := range replies {
		if c.matchOf(reply) >= index {
			holders++
		}
	}
	if holders <= c.size()/2 {
		c.raise(CommitMajority, m, replies,
			"%s declared entry %d committed in term %d, when the replies showed it on %d of %d servers",
			m.From, index, m.Term, holders, c.size())
		return
	}
	c.raise(CommitOwnTerm, m, replies, "%s declared entry %d committed before a majority had acknowledged an entry of "+
		"its term %d", m.From, index, m.Term)
}

// checkCommittedStays checks [CommittedStays], and records the entries that m declares committed. By the Leader
// Completeness Property, every later leader has a committed entry. An earlier leader may still offer another entry for
// that index, but it cannot commit that one.
func (c *checker) checkCommittedStays(m *Message) {
	for i := range len(m.Entries) + 1 {
		c.checkAgainstCommitted(m, m.position(i))
	}
	p := c.tree.at(m.last(), min(m.commitIndex(), m.last().Index))
	c.checkAgainstCommitted(m, p)

	// The leader may have learned the commit index from a server of a later term.
	since := max(m.Term, c.server(m.From).heard)
	for c.isFromElection(p) && c.committed[p.Index].declared == nil {
		c.committed[p.Index] = commitment{p.Term, since, m}
		if c.entries[p] == nil {
			// No append has carried this entry. Stopping here bounds the work, whatever index a message names.
			return
		}
		p = c.tree.at(p, p.Index-1)
	}
}

// checkAgainstCommitted compares the entry p in the log of the leader that has sent m with the committed one.
func (c *checker) checkAgainstCommitted(m *Message, p Position) {
	committed, isCommitted := c.committed[p.Index]
	if !isCommitted || !p.isEntry() || committed.term == p.Term {
		return
	}
	if m.Term >= committed.since || p.Index <= m.commitIndex() {
		c.raise(CommittedStays, m, []*Message{committed.declared}, "%s had declared %s committed, but %s led term %d "+
			"with an entry of term %d in its place", committed.declared.From, Position{committed.term, p.Index}, m.From,
			m.Term, p.Term)
	}
}
