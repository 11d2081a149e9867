package raftrules

// entryRecord describes one entry.
type entryRecord struct {
	// first is the first append that has carried it, or nil if only outdated appends have.
	first *Message
	// reached holds the servers at which it has arrived.
	reached serverSet
}

func (c *checker) entry(p Position) *entryRecord {
	e := c.entries[p]
	if e == nil {
		e = &entryRecord{}
		c.entries[p] = e
	}
	return e
}

// isFromElection reports whether p names an entry that a leader has created; see assumption 8.
func (c *checker) isFromElection(p Position) bool { return p.isEntry() && p.Index > c.founding }

// deliverEntries records that the entries of a leader's request have arrived. They count even if the follower rejects
// them, since it may keep them for later.
func (c *checker) deliverEntries(m *Message) {
	if m.Kind == Snapshot {
		s := c.server(m.To)
		s.snapshot = max(s.snapshot, m.Log.Index)
	}
	for i := range m.Entries {
		c.entry(m.position(i + 1)).reached.add(m.To)
	}
}

// checkPreviousEntry checks [PreviousEntry] for a successful reply. A server gets an entry from an append or in a
// snapshot, or it has created the entry as a leader. It may have been the leader of any term for which the messages
// show no other.
func (c *checker) checkPreviousEntry(reply *Message) {
	previous := reply.Request.Log
	if c.acknowledgedEntries(reply) == 0 || !c.isFromElection(previous) {
		return
	}

	mayHaveCreated := c.leaders[previous.Term] == nil || c.part(reply.From, previous.Term).named != nil
	hasArrived := previous.Index <= c.server(reply.From).snapshot || c.entry(previous).reached.has(reply.From)
	if !mayHaveCreated && !hasArrived {
		c.raise(PreviousEntry, reply, []*Message{reply.Request}, "%s accepted entries after %s, which never reached it",
			reply.From, previous)
	}
}

// checkLogMatching checks [LogMatching]. The one leader of a term creates one entry for an index, and a follower stores
// it only behind the same parent. A leader may send 0 for the term of a parent that it has compacted.
func (c *checker) checkLogMatching(m *Message) {
	for i, e := range m.Entries {
		p := m.position(i + 1)
		if !c.isFromElection(p) {
			continue
		}
		record := c.entry(p)
		if record.first == nil {
			record.first = m
			continue
		}

		first := record.first
		at := int(p.Index-first.Log.Index) - 1
		parent := m.position(i)
		firstParent := first.position(at)
		switch {
		case e.Content != first.Entries[at].Content && c.lost&Contents == 0:
			c.raise(LogMatching, m, []*Message{first}, "%s sent %s with other content than %s had sent before",
				m.From, p, first.From)
		case parent != firstParent && c.isFromElection(parent) && c.isFromElection(firstParent):
			c.raise(LogMatching, m, []*Message{first},
				"%s sent %s after an entry of term %d, but %s had sent it after one of term %d",
				m.From, p, parent.Term, first.From, firstParent.Term)
		}
	}
}

// checkAppendsOnly checks [LeaderAppendsOnly]. Only a later leader can make a leader replace an entry, and none has
// reached this one.
func (c *checker) checkAppendsOnly(m *Message) {
	named := c.part(m.From, m.Term).named
	for i := range len(m.Entries) + 1 {
		p := m.position(i)
		if !c.isFromElection(p) {
			continue
		}
		first := named[p.Index]
		if first == nil {
			named[p.Index] = m
			continue
		}
		if before := first.position(int(p.Index - first.Log.Index)); before != p {
			c.raise(LeaderAppendsOnly, m, []*Message{first},
				"as the leader of term %d, %s gave entry %d first the term %d, and then the term %d",
				m.Term, m.From, p.Index, before.Term, p.Term)
		}
	}
}
