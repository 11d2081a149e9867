package record

import (
	"fmt"

	"schism/checker"
	"schism/scenarios/internal/observe/changes"
	"schism/sim"
)

// Server is the state of a server after its last event.
type Server struct {
	// HasRole is set if the server reports whether it leads. After a crash, Leads stays until the next start.
	HasRole bool
	changes.Role
	// Reign is the current one, whether the server leads it or not.
	Reign sim.Reign
	Log   changes.Log
	// Committed is the highest position that this incarnation knows to be committed.
	Committed checker.Position
	IsDown    bool

	hasStarted bool
}

// Change holds the changes that one step has made to a server.
type Change struct {
	// StartsAgain is set for each start but the first.
	StartsAgain bool
	// Leads is set if the server leads after the step. Began and Ceased are set if it has begun or ceased to.
	Leads, Began, Ceased bool
	// Removed lists the entries that it has lost.
	Removed []changes.Entry
	// Appended holds the entries that it has appended, Committed those that it was the first server to commit, and
	// Learned those that it has learned to be committed after another server.
	Appended, Committed, Learned Span
}

// Span is a range of log positions, including both ends. It is empty if To is 0.
type Span struct{ From, To checker.Position }

// SpanOf returns the positions of consecutive entries.
func SpanOf(entries []changes.Entry) Span {
	if len(entries) == 0 {
		return Span{}
	}
	return Span{entries[0].Position, entries[len(entries)-1].Position}
}

// String returns "3" or "3…5".
func (s Span) String() string {
	if s.From >= s.To {
		return fmt.Sprint(s.To)
	}
	return fmt.Sprintf("%d…%d", s.From, s.To)
}

// traceServer sets e.Change.
func (l *Record) traceServer(e *Event, r *sim.Record) {
	s := l.Servers[e.Node]
	if s == nil {
		s = new(Server)
		l.Servers[e.Node] = s
	}
	switch e.Kind {
	case sim.Crashed:
		s.Committed = 0
		s.IsDown = true
	case sim.Start:
		e.StartsAgain = s.hasStarted
		s.hasStarted = true
		s.IsDown = false
		s.Leads = false
	}

	if e.Kind != sim.Crashed && r.Machine != nil && !r.RefusesStart() {
		l.readMachine(e, s, r.Machine)
	}
	e.Leads = s.Leads
}

// readMachine compares the role and the log of a running server with its state s before the step e.
func (l *Record) readMachine(e *Event, s *Server, m sim.Machine) {
	leader, _ := m.(sim.Leader)
	var replica checker.Replica
	if l.replica != nil {
		replica = l.replica(m)
	}
	if replica != nil {
		leader = replica
	}
	if leader != nil {
		s.HasRole = true
		e.Began, e.Ceased = s.Update(leader)
		s.Reign, _ = leader.Reign()
	}
	if replica == nil {
		return
	}

	removed, appended := s.Log.Update(replica)
	e.Removed = removed
	e.Appended = SpanOf(appended)
	switch c := replica.CommittedPosition(); {
	case c > l.HighestCommit:
		e.Committed = Span{l.HighestCommit + 1, c}
		l.HighestCommit = c
		l.FurthestAt = e.Seq
	case c > s.Committed:
		e.Learned = Span{s.Committed + 1, c}
	}
	s.Committed = replica.CommittedPosition()
}
