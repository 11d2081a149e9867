package harness

import (
	"strings"

	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// Marks about changes of the membership. A change is under way from its proposal until it is in force.
const (
	// MarkChangeCut: while a change was under way, the network was cut between its leader and a member.
	MarkChangeCut = "change-met-cut"
	// MarkChangeCrash: a member crashed while a change was under way.
	MarkChangeCrash = "change-met-crash"
	// MarkPromotedCut: a learner got its vote while the network was cut between it and the leader.
	MarkPromotedCut = "promoted-while-cut"
)

// Changes is an observer that records when faults coincide with a change of the membership. A change that a new leader
// takes over is not counted any more. Changes is exported for schism's own packages only.
type Changes struct {
	Run *Run
	// Proposed is the mark that a leader passes when it proposes a change, Done the mark for a change that is in force.
	Proposed, Done string
	// Promotes is the beginning of the marks for promotions of a learner, which end with the name of the learner; ""
	// means that there are none.
	Promotes string
	// by is the leader that has proposed the change under way, 0 if there is none.
	by sim.NodeID
	// promoted is the learner whose promotion was proposed last.
	promoted sim.NodeID
}

// Reset prepares c for another run.
func (c *Changes) Reset() { c.by, c.promoted = 0, 0 }

// Observe implements [sim.Observer].
func (c *Changes) Observe(v sim.View, s *sim.StepInfo) error {
	switch {
	case s.Event.Kind == sim.Faulted:
		c.meet(v, s)
	case s.Node == 0 || s.Node.IsClient():
	case s.Event.Kind == sim.Crashed:
		if c.by != 0 && c.Run.Members().Members()>>(s.Node.Number()-1)&1 != 0 {
			c.Run.Mark(s, MarkChangeCrash)
		}
	default:
		for i := range s.Effects {
			if f := &s.Effects[i]; f.Kind == sim.EffectMark {
				c.pass(v, s, f.Name)
			}
		}
	}
	return nil
}

// pass handles a mark that a server has passed.
func (c *Changes) pass(v sim.View, s *sim.StepInfo, mark string) {
	switch mark {
	case c.Proposed:
		c.by = s.Node
		c.meet(v, s)
	case "learner-promoted":
		if !sides.IsUncut(v, s.Node, c.promoted) {
			c.Run.Mark(s, MarkPromotedCut)
		}
	case "leader-elected", c.Done:
		c.by = 0
	}
	if c.Promotes == "" {
		return
	}
	if name, ok := strings.CutPrefix(mark, c.Promotes); ok {
		c.promoted, _ = sim.ParseNodeID(name)
	}
}

// meet records MarkChangeCut if the network is cut between a member and the leader of the change under way.
func (c *Changes) meet(v sim.View, s *sim.StepInfo) {
	if c.by == 0 {
		return
	}
	members := c.Run.Members().Members()
	for i, n := range v.Servers() {
		if members>>i&1 != 0 && !sides.IsUncut(v, c.by, n) {
			c.Run.Mark(s, MarkChangeCut)
		}
	}
}
