package etcdraft

import (
	"slices"

	"go.etcd.io/raft/v3"

	"schism/scenarios"
	"schism/sim"
)

// A client reaches one of these marks with an answer if, at some time since its call, a leader was in a state in which
// the library confirms reads wrongly.
const (
	// markEarlyRead: the only voter leads with a commit index that lags the one before its crash.
	markEarlyRead = "answered-before-commit"
	// markRemovedRead: the leader is no voter any more, and one voter is left, so it asks no other server.
	markRemovedRead = "answered-by-removed-leader"
	// markDeposedRead: another server has begun to lead a later term, while the leader still trusts its lease.
	markDeposedRead = "answered-on-old-lease"
)

// markLeadsTwice means that a server leads a term that it has led before a crash. With asynchronous writes it can win
// an election before its own term and vote are durable.
const markLeadsTwice = "leads-term-twice"

// causes is an observer that records these marks.
type causes struct {
	run *scenarios.Run
	// risks holds the marks that the present state of each server would give an answer, and calls those that each
	// client's operation has met so far.
	risks, calls [][]string
	// leaders holds the incarnation in which each server has last led, with its term.
	leaders []leadership
	// term is the highest term that has had a leader, and commit the highest commit index.
	term, commit uint64
}

type leadership struct {
	term        uint64
	incarnation int
}

func newCauses(r *scenarios.Run) *causes {
	return &causes{run: r, risks: make([][]string, len(r.Servers)), calls: make([][]string, len(r.Clients)),
		leaders: make([]leadership, len(r.Servers))}
}

// Observe implements [sim.Observer].
func (c *causes) Observe(v sim.View, step *sim.StepInfo) error {
	switch i := step.Node.Number() - 1; {
	case step.Node == 0:
	case step.Node.IsClient():
		c.client(step)
	default:
		c.risks[i] = c.risks[i][:0]
		if m, ok := v.Machine(step.Node).(hosted); ok {
			c.server(v, step, m.Hosted())
		}
	}
	return nil
}

func (c *causes) client(step *sim.StepInfo) {
	met := &c.calls[step.Node.Number()-1]
	for i := range step.Effects {
		switch f := &step.Effects[i]; {
		case f.Kind == sim.EffectInvoke:
			*met = slices.Concat(c.risks...)
		case f.Kind == sim.EffectReturn && f.Outcome == sim.OK:
			for _, mark := range *met {
				c.run.Mark(step, mark)
			}
		}
	}
}

func (c *causes) server(v sim.View, step *sim.StepInfo, s *Server) {
	state := &s.storage.state
	c.commit = max(c.commit, state.commit)
	if _, leads := s.Reign(); !leads {
		return
	}
	now, before := leadership{state.term, v.Incarnation(s.ID())}, &c.leaders[s.ID().Number()-1]
	if now.term == before.term && now != *before {
		c.run.Mark(step, markLeadsTwice)
	}
	if *before = now; now.term > c.term {
		c.term = now.term
		for _, id := range v.Leaders() {
			if m, ok := v.Machine(id).(hosted); ok {
				c.assess(m.Hosted())
			}
		}
	}
	c.assess(s)
}

// assess records the risks of the leader s, also for the operations in flight.
func (c *causes) assess(s *Server) {
	state, voters := &s.storage.state, s.members.Voters
	single := len(voters) == 1 && len(s.members.VotersOutgoing) == 0
	switch {
	case single && voters[0] != uint64(s.ID().Number()):
		c.risk(s, markRemovedRead)
	case single && state.commit < c.commit:
		c.risk(s, markEarlyRead)
	case state.term < c.term && s.cfg.Options.ReadOnlyOption == raft.ReadOnlyLeaseBased:
		c.risk(s, markDeposedRead)
	}
}

func (c *causes) risk(s *Server, mark string) {
	add := func(marks *[]string) {
		if !slices.Contains(*marks, mark) {
			*marks = append(*marks, mark)
		}
	}
	add(&c.risks[s.ID().Number()-1])
	for i := range c.calls {
		add(&c.calls[i])
	}
}
