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
	if !m.isRefused {
		offered := &c.part(m.From, m.Term).offered[m.To.Number()]
		*offered = max(*offered, m.last().Index)
	}
}

// noteMatch records the highest index that a reply to a leader may report. Any reply may stand for earlier ones that
// were lost, through a field that the rules do not read.
func (c *checker) noteMatch(reply *Message) {
	offered := &c.part(reply.To, reply.Request.Term).offered[reply.From.Number()]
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

	var matches []Index
	for number, m := range p.acknowledged {
		if number != 0 && number != reply.To.Number() {
			matches = append(matches, c.matchOf(m))
		}
	}
	slices.Sort(matches)
	ofAll := matches[0]
	ofMajority := matches[len(matches)-c.size()/2]

	// An entry of an older term is safe if it is stored on every server (Raft §5.4.2).
	c.committable = max(c.committable, ofAll)
	if entry := c.tree.at(c.logsFrom(term)[0].last, ofMajority); !entry.isEntry() || entry.Term >= term {
		c.committable = max(c.committable, ofMajority)
	}
}

// checkCommitIndex checks [CommitMajority] and [CommitOwnTerm]. A leader may have learned its commit index in any way,
// but some leader has been the first to commit that index. The replies on which that leader relied had reached it.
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
