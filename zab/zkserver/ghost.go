package zkserver

import (
	"slices"
	"time"

	"schism/sim"
	"schism/sim/printable"
	"schism/zab"
	"schism/zab/zkapi"
)

// Upkeep is the ID of the violation that a leader keeps changes as outstanding which are in no open transaction, does
// not count it as a sign of life that a client takes up its session, or that a server makes snapshots far too often
// or keeps a connection that is closed.
const Upkeep = "tree-upkeep"

// Ghost is an observer that checks [Upkeep].
type Ghost struct {
	// Server returns the server that a machine is or wraps, nil if there is none.
	Server func(sim.Machine) *Server
}

// Observe implements [sim.Observer].
func (g *Ghost) Observe(v sim.View, st *sim.StepInfo) error {
	v.Subscribe(g, sim.TopicTask|sim.TopicMessage)
	applies := st.Event.Kind == sim.TaskRun && st.Event.Task == taskApply
	forward, _ := st.Event.Msg.(*zab.Forward)
	if !applies && forward == nil && st.Event.Kind != sim.Closed {
		return nil
	}
	s := g.Server(st.Machine)
	switch {
	case s == nil:
		return nil
	case s.applied == s.peer.History().LastIndex() && s.lead.prep.Outstanding() > 0:
		return sim.Violatef(Upkeep, "%s has applied all transactions, and has %s outstanding", st.Node,
			printable.Count(s.lead.prep.Outstanding(), "change"))
	case s.policy.snapshotEvery > 0 && s.applied >= s.saved+s.policy.snapshotEvery:
		return sim.Violatef(Upkeep, "%s has applied %d, and takes %d for its last snapshot", st.Node, s.applied,
			s.saved)
	case keepsClosed(s, st):
		return sim.Violatef(Upkeep, "%s keeps a connection that is closed", st.Node)
	case forward != nil:
		if m, ok := forward.Body.(*Revalidate); ok && expiresEarly(s, m.Session) {
			return sim.Violatef(Upkeep, "%s does not renew session %v, which its client takes up", st.Node, m.Session)
		}
	}
	return nil
}

// expiresEarly reports whether s leads, and lets an open session expire sooner than a whole timeout from now.
func expiresEarly(s *Server, id zkapi.SessionID) bool {
	for _, t := range s.lead.sessions {
		if t.id == id && !t.closing {
			return t.deadline < s.now.Add(time.Duration(t.timeout)*time.Millisecond)
		}
	}
	return false
}

// keepsClosed reports whether s has a connection whose channel the step st, or the other end, has closed.
func keepsClosed(s *Server, st *sim.StepInfo) bool {
	has := func(channel sim.ChanID) bool {
		return slices.ContainsFunc(s.connections, func(c connection) bool { return c.channel == channel })
	}
	for i := range st.Effects {
		if f := &st.Effects[i]; f.Kind == sim.EffectCloseChan && has(f.Chan) {
			return true
		}
	}
	return st.Event.Kind == sim.Closed && has(st.Event.Chan)
}
