package raftrules

// duties holds what a server's own messages oblige it to.
type duties struct {
	// term is the lowest term that the server may be in, as the message termShown proves.
	term      Term
	termShown *Message
	log       holding
}

// holding is a log that a server must hold, as the message shown proves. The leaders of terms after asOf are not yet
// taken into account; see [checker.trim].
type holding struct {
	last  Position
	asOf  Term
	shown *Message
}

// trim returns the part of h that no leader up to the given term may have removed. A follower may drop every entry that
// a later leader lacks, since such an entry is not committed. For example, n2 has acknowledged the entries 1 to 5 in
// term 1, and the leader of term 2 has only the first three. Once that leader reaches n2, n2 must hold only those.
func (c *checker) trim(h holding, horizon Term) holding {
	if horizon <= h.asOf {
		return h
	}
	for _, l := range c.logsFrom(h.asOf + 1) {
		if l.term > horizon || !h.last.isEntry() {
			break
		}
		h.last = c.tree.common(h.last, l.last)
	}
	h.asOf = horizon
	return h
}

// bind adds the duties that follow from a message to those of its sender.
func (c *checker) bind(m *Message) {
	s := c.server(m.From)
	added := c.dutiesFrom(m)
	if c.isPromise(m) {
		c.merge(&s.durable, added, c.horizons[m.number])
	}
	if c.isPromise(m) || !s.hasBadDisk {
		c.merge(&s.current, added, c.horizons[m.number])
	}
}

// isPromise reports whether m must survive a restart of its sender; see assumption 5.
func (c *checker) isPromise(m *Message) bool {
	return m.Kind == Reply && m.OK && m.arrives && (m.Request.Kind == Vote || c.acknowledgedEntries(m) > 0)
}

// acknowledgedEntries returns the number of its request's entries that a reply acknowledges.
func (c *checker) acknowledgedEntries(reply *Message) int {
	q := reply.Request
	switch {
	case !reply.OK || c.lost&Acknowledgements != 0:
		return 0
	case reply.HasMatch:
		return int(min(max(reply.Match-q.Log.Index, 0), Index(len(q.Entries))))
	}
	return len(q.Entries)
}

// dutiesFrom returns the duties that follow from m alone.
func (c *checker) dutiesFrom(m *Message) duties {
	d := duties{term: m.Term, termShown: m}
	q := m.Request
	switch {
	case m.Kind == PreVote || m.Kind == Reply && q.Kind == PreVote:
		return duties{}
	case m.Kind == Vote:
		// The candidate may have read its log at any time since it got the last entry.
		d.log = holding{m.Log, m.Log.Term, m}
	case m.Kind == Append && !c.isOutdated(m):
		// A leader may send entries before it stores them, and may drop the uncommitted ones when it steps down.
		d.log = holding{c.tree.at(m.last(), min(m.Commit, m.last().Index)), m.Term, m}
	case m.Kind == Reply && m.OK:
		d.term = q.Term
		if n := c.acknowledgedEntries(m); n > 0 && !c.isOutdated(q) {
			d.log = holding{q.position(n), q.Term, m}
		}
	case m.Kind == Reply && m.Term <= q.Term:
		// A rejection may repeat the term of its request, which the server has not adopted.
		return duties{}
	}
	return d
}

// merge raises d to the added duties. After the same leaders have trimmed both logs, one is a prefix of the other.
func (c *checker) merge(d *duties, added duties, horizon Term) {
	if added.term > d.term {
		d.term = added.term
		d.termShown = added.termShown
	}
	if !added.log.last.isEntry() {
		return
	}
	d.log = c.trim(d.log, horizon)
	if log := c.trim(added.log, horizon); d.log.last.isBehind(log.last) {
		d.log = log
	}
}

// dutiesFor returns the duties under which the request of a reply was handled. A duplicate of the request may have
// reached a later process, or the disk may have failed since the arrival. Then only promises still bind.
func (c *checker) dutiesFor(reply *Message) duties {
	d := c.notes[reply.Request.number].duties
	if !c.isBoundBy(d.termShown, reply) {
		d.term = 0
	}
	if !c.isBoundBy(d.log.shown, reply) {
		d.log = holding{}
	}
	return d
}

// isBoundBy reports whether an earlier message of a server, which may be nil, still binds it when it sends m.
func (c *checker) isBoundBy(earlier, m *Message) bool {
	if earlier == nil {
		return false
	}
	return c.isPromise(earlier) || earlier.incarnation == m.incarnation && !c.server(m.From).hasBadDisk
}
