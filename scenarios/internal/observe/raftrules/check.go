package raftrules

import (
	"slices"

	"schism/sim"
)

// Check applies the rules to the events so far. It does not change the transcript.
func (t *Transcript) Check() Result {
	c := &checker{
		transcript: t,
		outline:    outlineOf(t),
		servers:    make([]server, len(t.restarts)),
		notes:      make([]note, t.messages+1),
		parts:      map[serverTerm]*part{},
		leaders:    map[Term]*Message{},
		entries:    map[Position]*entryRecord{},
		committed:  map[Index]commitment{},
		raised:     map[fact]bool{},
		result:     Result{Gaps: slices.Concat(t.gaps, t.refuted)},
	}
	for _, gap := range t.refuted {
		c.lost |= gap.Premise
	}
	// A program that counts its entries from 0 may still begin with the commit index 0.
	c.committable = max(c.founding, 0)

	for _, e := range t.events {
		switch e.kind {
		case sent:
			c.send(e.message)
		case arrived:
			c.arrive(e.message)
		case restarted:
			s := c.server(e.server)
			s.current = s.durable
		case diskFailed:
			s := c.server(e.server)
			s.current = s.durable
			s.hasBadDisk = true
		case premiseLost:
			c.lost |= e.premise
		}
	}
	return c.result
}

// checker holds the state of one pass over a transcript.
type checker struct {
	transcript *Transcript
	outline
	lost   Premise
	result Result
	// raised holds the facts that already have an alarm.
	raised map[fact]bool

	// servers is indexed by the number of a server, and notes by that of a message.
	servers []server
	notes   []note
	parts   map[serverTerm]*part
	// leaders holds the first append or snapshot of each term.
	leaders map[Term]*Message
	entries map[Position]*entryRecord

	// committable is the highest index that any leader has had a reason to commit.
	committable Index
	committed   map[Index]commitment
}

// server holds the facts that the messages have shown about one server.
type server struct {
	// durable binds the server even after a restart. current binds its present process, and includes durable.
	durable, current duties
	hasBadDisk       bool
	// heard is the highest term in any message that has arrived, and snapshot the highest index of such a snapshot.
	heard    Term
	snapshot Index
	// adoptable is like heard, but leaves out the terms that pre-votes only propose.
	adoptable Term
}

// note holds the state that belongs to one message.
type note struct {
	// For a request, duties holds the duties of the receiver at the arrival; see assumption 1.
	duties duties
	// For a reply to a leader, match is the highest index that the reply may report.
	match Index
}

// serverTerm identifies a [part].
type serverTerm struct {
	server sim.NodeID
	term   Term
}

// part describes the role of one server in one term.
type part struct {
	// campaign is its latest request for a vote, and vote its first vote for another server.
	campaign, vote *Message
	// candidacy is its latest request for a vote that proves a vote for itself.
	candidacy *Message
	// grants lists the first granted vote that has arrived from each server.
	grants []*Message

	// named is not nil once it leads. It holds the first request that has named each index.
	named map[Index]*Message
	// offered holds the highest index that each follower may have stored, and acknowledged the reply with the highest
	// such index that has arrived. refused holds the highest index in a request that the follower has rejected. All
	// three are indexed by the follower's number.
	offered, refused []Index
	acknowledged     []*Message
}

func (c *checker) server(id sim.NodeID) *server { return &c.servers[id.Number()] }

func (c *checker) part(id sim.NodeID, term Term) *part {
	p := c.parts[serverTerm{id, term}]
	if p == nil {
		p = &part{}
		c.parts[serverTerm{id, term}] = p
	}
	return p
}

// size returns the number of servers.
func (c *checker) size() int { return len(c.servers) - 1 }

// send checks a message, and then records the duties that follow from it.
func (c *checker) send(m *Message) {
	if m.isVoid() {
		return
	}
	c.result.Judged++

	switch {
	case m.Kind == Vote:
		c.checkCampaign(m)
		c.checkKeepsEntries(m)
	case m.Kind == PreVote && m.Log.isEntry(): // a pre-vote need not name its log
		c.checkKeepsEntries(m)
	case m.isFromLeader():
		c.checkLeader(m)
		if !c.isOutdated(m) {
			c.checkAppendsOnly(m)
			c.checkLogMatching(m)
			c.checkCommitIndex(m)
			c.checkCommittedStays(m)
		}
	case m.Kind == Reply && m.Request.Kind == Vote && m.OK:
		c.checkTerm(m)
		c.checkVote(m)
	case m.Kind == Reply && m.Request.isFromLeader():
		if m.OK {
			c.checkTerm(m)
			c.checkPreviousEntry(m)
		}
		c.noteMatch(m)
	}
	c.bind(m)
}

// arrive records what a message may excuse from now on.
func (c *checker) arrive(m *Message) {
	s := c.server(m.To)
	s.heard = max(s.heard, m.Term)
	if isGrantedPreVote := m.OK && m.Request.Kind == PreVote; m.Kind != PreVote && !isGrantedPreVote {
		s.adoptable = max(s.adoptable, m.Term)
	}

	switch {
	case m.Kind == Vote:
		c.notes[m.number].duties = s.current
	case m.isFromLeader():
		c.notes[m.number].duties = s.current
		c.deliverEntries(m)
		c.noteOffer(m)
	case m.Kind == Reply && m.Request.Kind == Vote && m.OK:
		c.countVote(m)
	case m.Kind == Reply && m.Request.isFromLeader():
		c.countMatch(m)
	}
}

// knowsVoters reports whether all servers are known to vote in a term. If the messages leave that open, it records the
// gap.
func (c *checker) knowsVoters(term Term) bool {
	if c.lost&(AllVote|AllMessages) != 0 {
		return false
	}
	gap := Gap{AllVote, "the elections do not show that all servers vote"}
	if term < c.allVoteFrom && !slices.Contains(c.result.Gaps, gap) {
		c.result.Gaps = append(c.result.Gaps, gap)
	}
	return term >= c.allVoteFrom
}

// serverSet has one bit for each server.
type serverSet uint64

func (s *serverSet) add(id sim.NodeID) { *s |= 1 << (id.Number() - 1) }

func (s *serverSet) has(id sim.NodeID) bool { return *s>>(id.Number()-1)&1 != 0 }
