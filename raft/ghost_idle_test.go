package raft_test

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/raft"
	"schism/sim"
)

// idleSteps records the events at which the ghost sees an idle heartbeat of a follower with entries.
type idleSteps struct {
	ghost *raft.Ghost
	seqs  []uint64
}

func (o *idleSteps) Observe(_ sim.View, st *sim.StepInfo) error {
	if o.ghost.IsIdle() && st.Event.Kind == sim.Receive && st.Machine.(raft.Host).Raft().AppliedIndex() > 1 {
		o.seqs = append(o.seqs, st.Seq)
	}
	return nil
}

// A follower that misbehaves in an otherwise idle heartbeat is reported at that step, as if there were no shortcut.
func TestIdleHeartbeatsHideNothing(t *testing.T) {
	// run calls bug after the server's step at the event seq.
	run := func(seq uint64, bug func(*server, *sim.Effects), full bool) (*sim.Violation, []uint64) {
		var w *sim.World
		c := cluster(3, 1, nil)
		inner, ghost := c.NewServer, raft.NewGhost()
		c.NewServer = func(id sim.NodeID) sim.Machine {
			return &breaker{server: inner(id).(*server), after: func(s *server, _ *sim.Event, out *sim.Effects) {
				if w.View().Seq() == seq {
					bug(s, out)
				}
			}}
		}
		idle := &idleSteps{ghost: ghost}
		c.Observers, c.MaxEvents = []sim.Observer{ghost, raft.NewConformance(ghost), idle}, seq
		if full {
			c.Observers = append([]sim.Observer{raft.FullChecks{Ghost: ghost}}, c.Observers...)
		}
		w = sim.NewWorld(c)
		return w.Run().Violation, idle.seqs
	}
	found, idle := run(0, nil, false)
	if found != nil || len(idle) == 0 {
		t.Fatalf("the healthy run has %d idle heartbeats and the violation %v", len(idle), found)
	}

	answer := func(change func(*raft.AppendEntriesResponse)) func(*server, *sim.Effects) {
		return func(_ *server, out *sim.Effects) { change(out.List()[0].Msg.(*raft.AppendEntriesResponse)) }
	}
	bugs := map[string]func(*server, *sim.Effects){
		"rejects":         answer(func(r *raft.AppendEntriesResponse) { r.Success = false }),
		"another term":    answer(func(r *raft.AppendEntriesResponse) { r.Term++ }),
		"another session": answer(func(r *raft.AppendEntriesResponse) { r.Session++ }),
		"another round":   answer(func(r *raft.AppendEntriesResponse) { r.Round++ }),
		"another match":   answer(func(r *raft.AppendEntriesResponse) { r.Match++ }),
		"wrong recipient": func(s *server, out *sim.Effects) { out.List()[0].To = s.ID() },
		"second message":  func(s *server, out *sim.Effects) { out.Send(s.Leader(), &raft.TimeoutNow{Term: s.Term()}) },
	}
	for field, corrupt := range raft.Corruptions {
		bugs[field] = func(s *server, _ *sim.Effects) { corrupt(s.Node) }
	}
	for name, bug := range bugs {
		want, _ := run(idle[0], bug, true)
		got, _ := run(idle[0], bug, false)
		if diff := cmp.Diff(want, got); want == nil || diff != "" {
			t.Errorf("%s: the full checks report %v; with the shortcut:\n%s", name, want, diff)
		}
	}
}
