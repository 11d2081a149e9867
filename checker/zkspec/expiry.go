package zkspec

import (
	"slices"
	"time"

	"schism/checker"
	"schism/sim"
	"schism/zab/zkapi"
)

// What Expiry checks, and the IDs of the violations.
const (
	// SessionEarly: a leader closes a session of its own accord only if the client was silent for the whole timeout.
	SessionEarly = "session-early"
	// SessionLate: a leader closes a session whose client is silent.
	SessionLate = "session-late"
)

// Proposer is a server as Expiry sees it: whether it leads, and what it has proposed.
type Proposer interface {
	sim.Leader
	Log
	// LastPosition is the place of the last transaction of the log, committed or not.
	LastPosition() checker.Position
}

// Queueing is a [Proposer] that makes requests wait while too much is outstanding. When it proposes them, it may have
// heard of the client long before.
type Queueing interface {
	// Queues reports whether requests wait.
	Queues() bool
}

// Expiry is a [sim.Observer] of the sessions that leaders close because their clients are silent. It belongs to one run
// at a time; Reset makes it ready for the next.
//
// A leader has heard of a client whenever it proposes what the client has asked for, and gives all sessions a whole
// timeout when it begins to lead. From then on, at least four fifths of the timeout must pass before it proposes to
// close the session, for its clock may run fast. What else it hears is not seen here; so a session may be closed too
// early and that not be found, but not the other way round.
//
// A session is late if its leader works well, and no server has heard the client for longer than [lateAfter].
type Expiry struct {
	proposerOf func(m sim.Machine) Proposer
	// leader leads the highest reign seen so far, since the time since, and its log was read up to place.
	leader sim.NodeID
	reign  sim.Reign
	since  sim.Time
	place  checker.Position
	// sessions are those that were opened, in that order.
	sessions []session
	// queues says that requests have waited at the leader at its last step.
	queues bool
	// contact is when a server last heard each client, and which, by the number of the client.
	contact []contact
	// fault is the time of the last fault, crash or start.
	fault sim.Time
	// look is the time of the next search for late sessions.
	look sim.Time
	view sim.View
	// closing counts the obligations to close a silent session.
	closing checker.Obligations
}

// contact is the last sign of life of a client: its time, and the server that received it.
type contact struct {
	at sim.Time
	by sim.NodeID
	// since is the start of the series of signs that this server has received, less than reportDelay apart. before is
	// its last sign before that series, 0 if another server received that.
	since, before sim.Time
}

// reportDelay is the time in which a timely server passes a sign of life on: it waits for the leader's next ping, and
// both the ping and the answer may be retransmitted once.
const reportDelay = 100*time.Millisecond + 2*sim.RetransmitDelay

// add records a sign of life.
func (c *contact) add(at sim.Time, by sim.NodeID) {
	switch {
	case by != c.by:
		c.since, c.before = at, 0
	case at.Sub(c.at) >= reportDelay:
		c.since, c.before = at, c.at
	}
	c.at, c.by = at, by
}

// reported returns a time at or after which the server received a sign that it must have passed on by now.
func (c *contact) reported(now sim.Time) sim.Time {
	switch due := now.Add(-reportDelay); {
	case c.at <= due:
		return c.at
	case c.since <= due:
		return max(c.since, due.Add(-reportDelay))
	}
	return c.before
}

// session is what the transactions of leaders say of a session.
type session struct {
	id      zkapi.SessionID
	timeout zkapi.Millis
	// opened and closings are the transactions that did that, in the eyes of some leader: what one leader lacks a later
	// one may have. isClosed reports whether the log of the current leader has one of closings.
	opened   proposed
	closings []proposed
	isClosed bool
	// heard is when the current leader last proposed something for it, 0 for never. queued says that this may have
	// waited.
	heard  sim.Time
	queued bool
	// client has the session, as far as it knows; 0 if none does.
	client sim.NodeID
	// left is the last sign of life of a client that has given the session up, as after a wrong password.
	left sim.Time
	// waived is set once the session has outlived its deadline because its leader was not healthy.
	waived bool
}

// proposed is a transaction with its place in the log of the leader that has proposed it.
type proposed struct {
	place checker.Position
	zxid  zkapi.Zxid
}

// in reports whether a later leader has the transaction, too.
func (x proposed) in(p Proposer) bool {
	if x.place == 0 || x.place > p.LastPosition() {
		return false
	}
	z, _, ok := p.TxnAt(x.place)
	return !ok || z == x.zxid // what was compacted away was committed
}

// NewExpiry returns an observer for one run. proposerOf returns nil for what is no server.
func NewExpiry(proposerOf func(m sim.Machine) Proposer) *Expiry {
	return &Expiry{proposerOf: proposerOf}
}

// Reset forgets everything.
func (e *Expiry) Reset() {
	*e = Expiry{proposerOf: e.proposerOf, sessions: e.sessions[:0], contact: e.contact[:0]}
}

// Observe implements sim.Observer.
func (e *Expiry) Observe(v sim.View, s *sim.StepInfo) error {
	if s.Node == 0 || s.Event.Kind >= sim.Crashed || s.Event.Kind == sim.Start {
		e.fault = s.At
	}
	switch {
	case s.Node == 0:
		return nil
	case s.Node.IsClient():
		if m, ok := s.Event.Msg.(*zkapi.ConnectResponse); ok && s.Event.Kind == sim.Receive {
			e.own(s.Node, m.Session)
		}
		return nil
	case s.Event.Kind == sim.Receive && s.Event.From.IsClient():
		for len(e.contact) <= s.Event.From.Number() {
			e.contact = append(e.contact, contact{})
		}
		e.contact[s.Event.From.Number()].add(s.At, s.Node)
	}
	p := e.proposerOf(v.Machine(s.Node))
	if p == nil {
		return nil
	}
	e.view = v
	found := e.follow(s.Node, p, s.At)
	if q, ok := p.(Queueing); ok && s.Node == e.leader {
		e.queues = q.Queues()
	}
	if _, leads := p.Reign(); leads && found == nil && s.Node == e.leader && s.At >= e.look {
		found = e.late(e.readySince(v), s.At)
	}
	if found != nil { // a nil *Violation must not become a non-nil error
		return found
	}
	return nil
}

// readySince returns the time since which nothing has kept the leader from closing a session. If its requests wait, so
// does the closing, and the queue is only as fast as the links to the followers.
func (e *Expiry) readySince(v sim.View) sim.Time {
	since := max(v.Timeliness(e.leader).Healthy, v.DelayedUntil(e.leader))
	if e.queues {
		return max(since, v.Timeliness(v.Servers()...).Timely)
	}
	return since
}

// own notes that the client has the session, and no other one.
func (e *Expiry) own(client sim.NodeID, id zkapi.SessionID) {
	for i := range e.sessions {
		switch s := &e.sessions[i]; {
		case s.id == id:
			s.client = client
		case s.client == client:
			s.left = e.lastContact(s).at
			s.client = 0
		}
	}
}

// follow reads what a server has proposed by the time now, if it is the leader.
func (e *Expiry) follow(n sim.NodeID, p Proposer, now sim.Time) *sim.Violation {
	reign, leads := p.Reign()
	if !leads || reign < e.reign {
		return nil
	}
	if reign > e.reign {
		e.leader, e.reign, e.since, e.place = n, reign, now, p.LastPosition()
		e.inherit(p)
	}
	for n == e.leader && e.place < p.LastPosition() {
		e.place++
		z, data, ok := p.TxnAt(e.place)
		if !ok {
			continue
		}
		if txn, err := zkapi.DecodeTxn(data); err == nil {
			if found := e.read(&txn, proposed{e.place, z}, now); found != nil {
				return found
			}
		}
	}
	return nil
}

// inherit forgets what the new leader p does not have, and when the one before has heard of clients.
func (e *Expiry) inherit(p Proposer) {
	e.sessions = slices.DeleteFunc(e.sessions, func(s session) bool { return !s.opened.in(p) })
	for i := range e.sessions {
		s := &e.sessions[i]
		s.isClosed = slices.ContainsFunc(s.closings, func(x proposed) bool { return x.in(p) })
		e.sessions[i].heard, e.sessions[i].queued = 0, false
	}
}

// read judges what the leader has proposed as x.
func (e *Expiry) read(txn *zkapi.Txn, x proposed, now sim.Time) *sim.Violation {
	if txn.Kind == zkapi.CreateSessionTxn {
		e.sessions = append(e.sessions, session{id: txn.Session, timeout: txn.Timeout, opened: x, heard: now,
			queued: e.queues})
		return nil
	}
	i := slices.IndexFunc(e.sessions, func(s session) bool { return s.id == txn.Session })
	if i < 0 {
		return nil
	}
	s := &e.sessions[i]
	switch {
	case txn.Kind == zkapi.CloseSessionTxn && txn.Xid == 0:
		if !s.waived {
			e.closing.Met++
		}
		if silence := now.Sub(max(e.since, s.heard)); !s.queued && silence < s.lasts()*4/5 {
			return sim.Violatef(SessionEarly, "%s closes the session %v, silent for %v at most, with the timeout %v",
				e.leader, s.id, silence, s.timeout)
		}
		if c := e.lastContact(s); c.by != 0 && e.learns(c, s.lasts(), now) {
			return sim.Violatef(SessionEarly, "%s closes the session %v, whose client %s has heard %v before",
				e.leader, s.id, c.by, now.Sub(c.at))
		}
		s.close(x)
	case txn.Kind == zkapi.CloseSessionTxn:
		s.close(x)
	case txn.Xid != 0 && txn.Code != zkapi.SessionMoved:
		s.heard, s.queued = now, e.queues
	}
	return nil
}

// close notes that x closes the session.
func (s *session) close(x proposed) { s.closings, s.isClosed = append(s.closings, x), true }

// lasts returns the timeout.
func (s *session) lasts() time.Duration { return time.Duration(s.timeout) * time.Millisecond }

// lookEvery is how often Expiry looks for late sessions.
const lookEvery = 500 * time.Millisecond

// lateAfter returns how long a leader may keep a session with the given timeout from the last sign of life on: that may
// reach it late, and it closes sessions at the end of a tick.
func lateAfter(timeout time.Duration) time.Duration { return 2*timeout + time.Second }

// late looks for sessions that should be closed by now. The leader has been healthy since the given time.
func (e *Expiry) late(healthy, now sim.Time) *sim.Violation {
	e.look = now.Add(lookEvery)
	for i := range e.sessions {
		s := &e.sessions[i]
		sign := max(e.since, s.heard, s.left, e.lastContact(s).at)
		switch silence := now.Sub(max(sign, healthy)); {
		case s.isClosed || now.Sub(sign) <= lateAfter(s.lasts()):
		case silence > lateAfter(s.lasts()):
			e.closing.Missed++
			return sim.Violatef(SessionLate, "%s keeps the session %v, silent for %v, with the timeout %v",
				e.leader, s.id, silence, s.timeout)
		case !s.waived:
			s.waived = true
			e.closing.Add(checker.Obligations{Waivers: []checker.Waiver{{Reason: "fault", Count: 1}}})
		}
	}
	return nil
}

// Obligations returns the counts of the obligations to close a silent session, nil if there was none.
func (e *Expiry) Obligations() []checker.Obligations {
	c := e.closing
	if c.Met+c.Waived+c.Missed == 0 {
		return nil
	}
	c.ID = SessionLate
	return []checker.Obligations{c}
}

// lastContact returns the last sign of life of the client that has the session.
func (e *Expiry) lastContact(s *session) contact {
	if n := s.client.Number(); s.client != 0 && n < len(e.contact) {
		return e.contact[n]
	}
	return contact{}
}

// learns reports whether the leader must know at the time now that the client of a session with the given timeout is
// alive: the server that has heard it tells the leader with each ping, and nothing has disturbed that.
func (e *Expiry) learns(c contact, timeout time.Duration, now sim.Time) bool {
	quiet := now.Add(-timeout - time.Second)
	if c.by != e.leader {
		c.at = c.reported(now)
	}
	if e.fault > quiet || e.since > quiet || now.Sub(c.at) > timeout/2 {
		return false
	}
	return e.view.Timeliness(c.by, e.leader).Timely <= quiet
}
