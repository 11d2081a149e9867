package fates

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
)

// Fate is the state of a write in the servers' logs.
type Fate uint8

// The fates. A message that was in flight, or a backup, can bring a removed or a lost entry back.
const (
	InNoLog Fate = iota
	Uncommitted
	Committed
	// Removed and Lost are the fates of a write that no log has any more. A lost one had been committed.
	Removed
	Lost
	// Ambiguous is the fate of a write that cannot be told from another one with the same text. That happens only in a
	// system whose entries name no request.
	Ambiguous
)

// Write is an operation that a client has called. A read has no entries, unless the system logs it.
type Write struct {
	// Entries has several elements if the client has sent the write again.
	Entries []*Entry
	// Former is the set of servers that have had one of them.
	Former checker.ServerSet

	input any
	// text caches the result of Tracker.TextOf.
	text                string
	isOpen, isAmbiguous bool
}

// Fate returns the present state of w.
func (w *Write) Fate() Fate {
	isHeld := w.Holders() != 0
	switch e := w.Entry(); {
	case w.isAmbiguous:
		return Ambiguous
	case e == nil:
		return InNoLog
	case e.Committer != 0 && isHeld:
		return Committed
	case e.Committer != 0:
		return Lost
	case isHeld:
		return Uncommitted
	}
	return Removed
}

// Entry returns the first entry of w that has been committed, or else the last one, or nil.
func (w *Write) Entry() (found *Entry) {
	for _, found = range w.Entries {
		if found.Committer != 0 {
			break
		}
	}
	return found
}

// Holders returns the servers that have an entry of w.
func (w *Write) Holders() (set checker.ServerSet) {
	for _, e := range w.Entries {
		set |= e.Holders
	}
	return set
}

// ReignAt returns the reign of the last entry of w that a server has.
func (w *Write) ReignAt(server sim.NodeID) (_ sim.Reign, has bool) {
	for _, e := range slices.Backward(w.Entries) {
		if e.Holders&bitOf(server) != 0 {
			return e.Reign, true
		}
	}
	return 0, false
}

// request is a message of a built-in client. Carries returns its name if it asks for the operation with that input, and
// not for a new session, say.
type request interface {
	Carries(input any) (session, number uint64, ok bool)
}

// greeting is a message that gives a connection its session. The requests on that connection do not name it again.
type greeting interface{ Opens() (session uint64) }

// requestID names a request, in its message and in its entry. Texts would not do: two requests may have the same, and a
// sequential znode gets another path than its request has.
type requestID struct {
	client          sim.NodeID
	session, number uint64
}

type connection struct {
	client  sim.NodeID
	channel sim.ChanID
}

// writes is the part of a [Tracker] that follows the clients.
type writes struct {
	// calls maps the event of each call to its operation, and open a client to its open operation.
	calls    map[uint64]*Write
	open     map[sim.NodeID]*Write
	sessions map[connection]uint64
	requests map[requestID]*Write
	// unnamed lists the operations that have sent no named request, and may yet become an entry.
	unnamed []*Write
	// changed is the result of the latest step.
	changed []*Write
}

// CalledIn returns the operation that a client has called in an event, or nil.
func (w *writes) CalledIn(event uint64) *Write { return w.calls[event] }

// stepClient records the calls, the requests and the returns in the step of a client.
func (w *writes) stepClient(s *sim.StepInfo) {
	if w.calls == nil {
		*w = writes{calls: map[uint64]*Write{}, open: map[sim.NodeID]*Write{}, sessions: map[connection]uint64{},
			requests: map[requestID]*Write{}}
	}
	if g, ok := s.Event.Msg.(greeting); ok {
		w.sessions[connection{s.Node, s.Event.Chan}] = g.Opens()
	}
	if s.Event.Kind == sim.Crashed {
		w.close(s.Node, sim.Unknown)
	}

	for i := range s.Effects {
		switch f := &s.Effects[i]; f.Kind {
		case sim.EffectInvoke:
			write := &Write{input: f.Value, isOpen: true}
			w.calls[s.Seq] = write
			w.open[s.Node] = write
			w.unnamed = append(w.unnamed, write)
		case sim.EffectReturn:
			w.close(s.Node, f.Outcome)
		default:
			w.send(s.Node, f)
		}
	}
}

// close ends the open operation of a client, if it has one.
func (w *writes) close(client sim.NodeID, outcome sim.Outcome) {
	write := w.open[client]
	if write == nil {
		return
	}

	write.isOpen = false
	delete(w.open, client)
	if outcome != sim.Unknown {
		w.dropUnnamed(write)
	}
}

// send records the effect f of a client if it sends the request of the open operation.
func (w *writes) send(client sim.NodeID, f *sim.Effect) {
	write := w.open[client]
	r, isRequest := f.Msg.(request)
	if write == nil || !isRequest {
		return
	}
	session, number, ok := r.Carries(write.input)
	if !ok {
		return
	}

	id := requestID{client, session, number}
	if session, has := w.sessions[connection{client, f.Chan}]; has {
		id = requestID{0, session, number}
	}
	w.requests[id] = write
	w.dropUnnamed(write)
}

func (w *writes) dropUnnamed(write *Write) {
	w.unnamed = slices.DeleteFunc(w.unnamed, func(other *Write) bool { return other == write })
}

// writerOf returns the write that has become the new entry e of a log, or nil.
func (t *Tracker) writerOf(e *Entry, log Log) *Write {
	if server, ok := log.(builtIn); ok {
		client, session, number, isNamed := server.RequestAt(uint64(e.Position))
		if w := t.requests[requestID{client, session, number}]; isNamed && w != nil {
			return w
		}
	}
	if e.Text == "" || t.TextOf == nil {
		return nil
	}
	return t.writerOfText(e.Text)
}

// writerOfText is writerOf for an entry that names no request. Its text may lack the conditions of the operation, which
// come last. A write that has an entry and was given up gets another one only from a duplicate of its request, so any
// other write comes first.
func (t *Tracker) writerOfText(text string) *Write {
	var likely, unlikely []*Write
	for _, w := range t.unnamed {
		if w.text == "" {
			w.text = t.TextOf(w.input)
		}
		switch {
		case w.text != text && !strings.HasPrefix(w.text, text+" "):
		case w.isOpen || w.Entries == nil:
			likely = append(likely, w)
		default:
			unlikely = append(unlikely, w)
		}
	}
	if likely == nil {
		likely = unlikely
	}
	if len(likely) == 1 {
		return likely[0]
	}

	for _, w := range likely {
		w.isAmbiguous = true
		t.changed = append(t.changed, w)
	}
	return nil
}
