package checker

import (
	"fmt"
	"slices"
	"strconv"

	"schism/sim"
)

// Agreement is an observer that checks the [Decisions] of all servers, across their crashes. These violations end a
// run at the step that causes them:
//
//	agreement         two values are decided at one position
//	apply-order       a server applies a position twice or out of order, or skips one that another server applies
//	state-divergence  two servers have different states at one position
//	ack-undecided     the reply to a client has a position that no server has decided
//
// [Agreement.Converged] reports the others, which apply only to a system that has had time to recover:
//
//	decision-lost     no server has a decision any more
//	convergence       a server lacks a decision that another one has
//
// A server may decide on the strength of a write that is not durable yet, if it holds its messages back until then.
// So a crash withdraws a decision whose preceding writes were not durable, unless another server has reported it or a
// reply had its position.
type Agreement struct {
	view     Decisions
	replies  Replies
	learners []learner
	// inputs holds the input of each client's open operation.
	inputs map[sim.NodeID]any
	// slots holds the decided positions, and ordered the same in the order of their first reports.
	slots   map[Position]*slot
	ordered []*slot
	// applied lists the positions that any server has applied, ascending.
	applied []Position
	// withdrawn holds the positions of withdrawn decisions, for which replies may still be in flight.
	withdrawn map[Position]bool
}

// learner is the progress of a server since it last started.
type learner struct {
	// checked is the length of its list of decisions after its last step.
	checked int
	decided map[Position]bool
	// next is the position after the last one that it has applied or restored.
	next    Position
	durable sim.WriteSeq
}

// slot is the first report of a decided position.
type slot struct {
	position Position
	value    string
	by       sim.NodeID
	at       sim.Time
	// needs is the write of the server by that makes the decision final; 0 if it is final regardless.
	needs sim.WriteSeq
	// appliedBy is the first server that applied the position, and stateBy the first that reported a state there.
	appliedBy, stateBy sim.NodeID
	state              sim.Digest
	// redecided is set if a crash has withdrawn an earlier decision here. Later positions may be applied already.
	redecided bool
}

// NewAgreement returns an observer for one run. replies may be nil.
func NewAgreement(view Decisions, replies Replies) *Agreement {
	return &Agreement{view: view, replies: replies,
		inputs: map[sim.NodeID]any{}, slots: map[Position]*slot{}, withdrawn: map[Position]bool{}}
}

// Observe implements [sim.Observer].
func (a *Agreement) Observe(v sim.View, st *sim.StepInfo) error {
	for len(a.learners) < len(v.Servers()) {
		a.learners = append(a.learners, learner{decided: map[Position]bool{}})
	}
	switch {
	case st.Event.Kind == sim.Faulted:
	case st.Node.IsClient():
		return a.client(st)
	case st.Event.Kind == sim.Crashed:
		a.crashed(st.Node)
	case !st.RefusesStart():
		return a.server(v, st)
	}
	return nil
}

// server checks the decisions that a step has added.
func (a *Agreement) server(v sim.View, st *sim.StepInfo) error {
	l := &a.learners[st.Node.Number()-1]
	l.durable = v.Durable(st.Node)
	list := a.view.Of(st.Machine)
	if len(list) < l.checked {
		return sim.Violatef(InvalidView, "the list of decisions of %s shrinks from %d to %d: it must only grow "+
			"until the server restarts", st.Node, l.checked, len(list))
	}
	for ; l.checked < len(list); l.checked++ {
		if err := a.check(v, st, list[l.checked]); err != nil {
			return err
		}
	}
	return nil
}

// check checks and records one decision of the step st.
func (a *Agreement) check(v sim.View, st *sim.StepInfo, d Decision) error {
	switch d.Kind {
	case Decided:
		return a.decide(v, st, d)
	case Applied:
		if err := a.decide(v, st, d); err != nil {
			return err
		}
		if err := a.apply(st.Node, d.Position); err != nil {
			return err
		}
	case Restored:
	case Hashed:
		return a.compareState(st.Node, d)
	default:
		return sim.Violatef(InvalidView, "%s reports a decision of the unknown kind %d", st.Node, d.Kind)
	}
	a.learners[st.Node.Number()-1].next = d.Position + 1
	return a.compareState(st.Node, d)
}

// decide checks that d has the value of all earlier decisions at its position.
func (a *Agreement) decide(v sim.View, st *sim.StepInfo, d Decision) error {
	a.learners[st.Node.Number()-1].decided[d.Position] = true
	switch s := a.slots[d.Position]; {
	case s == nil:
		s = &slot{position: d.Position, value: d.Value, by: st.Node, at: st.At, needs: deedsOf(v, st).safe}
		if s.needs == unwritten {
			s.needs = v.Written(st.Node)
		}
		a.slots[d.Position], a.ordered = s, append(a.ordered, s)
		s.redecided = a.withdrawn[d.Position]
		delete(a.withdrawn, d.Position)
	case s.value != d.Value:
		return sim.Violatef("agreement", "%s decides %s at position %d, where %s decided %s at %s",
			st.Node, quotedOnce(d.Value), d.Position, s.by, quotedOnce(s.value), s.at)
	case s.by != st.Node:
		s.needs = 0
	}
	return nil
}

// apply checks that p is the next position that the server n must apply.
func (a *Agreement) apply(n sim.NodeID, p Position) error {
	if a.view.Partial {
		return nil
	}
	next := a.learners[n.Number()-1].next
	switch i, _ := slices.BinarySearch(a.applied, next); {
	case p < next:
		return sim.Violatef("apply-order", "%s applies position %d after position %d", n, p, next-1)
	case i == len(a.applied), a.applied[i] > p && a.slots[p].redecided:
		a.applied, a.slots[p].appliedBy = slices.Insert(a.applied, i, p), n
	case a.applied[i] < p:
		return sim.Violatef("apply-order", "%s applies position %d, but has neither applied nor restored position %d, "+
			"which %s applied", n, p, a.applied[i], a.slots[a.applied[i]].appliedBy)
	case a.applied[i] > p:
		return sim.Violatef("apply-order", "%s applies position %d, which %s skipped",
			n, p, a.slots[a.applied[i]].appliedBy)
	}
	return nil
}

// compareState checks that d has the state of all earlier decisions at its position.
func (a *Agreement) compareState(n sim.NodeID, d Decision) error {
	switch s := a.slots[d.Position]; {
	case s == nil || d.State == 0:
	case s.stateBy == 0:
		s.state, s.stateBy = d.State, n
	case s.state != d.State:
		return sim.Violatef("state-divergence", "the state of %s at position %d differs from the one that %s had there",
			n, d.Position, s.stateBy)
	}
	return nil
}

// crashed forgets the progress of the server n, and withdraws its decisions that were not final.
func (a *Agreement) crashed(n sim.NodeID) {
	l := &a.learners[n.Number()-1]
	for _, s := range a.ordered {
		if s.by != n {
			continue
		}
		if s.needs > l.durable {
			a.withdraw(s)
		}
		s.needs = 0
	}
	a.ordered = slices.DeleteFunc(a.ordered, func(s *slot) bool { return a.slots[s.position] == nil })
	a.applied = slices.DeleteFunc(a.applied, func(p Position) bool { return a.slots[p] == nil })
	clear(l.decided)
	*l = learner{decided: l.decided}
}

// withdraw forgets the decision s, and the states that its server has built on it.
func (a *Agreement) withdraw(s *slot) {
	delete(a.slots, s.position)
	a.withdrawn[s.position] = true
	for _, later := range a.ordered {
		if later.position > s.position && later.stateBy == s.by {
			later.stateBy = 0
		}
	}
}

// client checks the positions of the replies that a client has received.
func (a *Agreement) client(st *sim.StepInfo) error {
	for i := range st.Effects {
		f := &st.Effects[i]
		if f.Kind == sim.EffectInvoke {
			a.inputs[st.Node] = f.Value
		}
		if f.Kind != sim.EffectReturn || f.Outcome != sim.OK || a.replies == nil {
			continue
		}
		reply, ok := a.replies(a.inputs[st.Node], f.Value)
		if !ok || reply.Position == 0 {
			continue
		}
		if s := a.slots[reply.Position]; s != nil {
			s.needs = 0
		} else if !a.view.Partial && !a.withdrawn[reply.Position] {
			return sim.Violatef("ack-undecided", "%s acknowledges %v at position %d, which no server has decided",
				reply.Server, a.inputs[st.Node], reply.Position)
		}
	}
	return nil
}

// Report returns the result of a run that no violation has ended.
func (a *Agreement) Report() Report {
	r := Passed("agreement", 0)
	r.Examined(len(a.slots)+len(a.withdrawn), "positions have one value each")
	return r
}

// Converged reports whether each of the given servers has all decisions that were made up to the time before, and has
// applied those that any server has applied. Later decisions are left out, since a system may never stop deciding.
func (a *Agreement) Converged(servers []sim.NodeID, before sim.Time) Report {
	r, checked := Passed(ConvergenceCheck, 0), 0
	for _, s := range a.ordered {
		if a.view.Partial || s.at > before {
			break
		}
		if id, reason := a.missing(servers, s); id != "" {
			r.Check, r.Verdict, r.Reason = id, Invalid, reason
			break
		}
		checked++
	}
	r.Examined(checked, "decisions have reached every server")
	return r
}

// missing returns the ID and the text of a violation if one of the servers lacks the decision s.
func (a *Agreement) missing(servers []sim.NodeID, s *slot) (id, reason string) {
	has := func(n sim.NodeID) bool {
		l := &a.learners[n.Number()-1]
		return s.position < l.next || l.decided[s.position]
	}
	for _, n := range servers {
		switch {
		case !slices.ContainsFunc(servers, has):
			return "decision-lost", "no server has " + s.String()
		case !has(n):
			return ConvergenceCheck, fmt.Sprintf("%s lacks %s", n, s)
		case s.appliedBy != 0 && a.learners[n.Number()-1].next <= s.position:
			return ConvergenceCheck, fmt.Sprintf("%s has not applied %s", n, s)
		}
	}
	return "", ""
}

// String describes the decision for a violation.
func (s *slot) String() string {
	return fmt.Sprintf("position %d, where %s decided %s at %s", s.position, s.by, quotedOnce(s.value), s.at)
}

// quotedOnce returns a value in quotation marks, unless it is already a quoted string, as in many logs.
func quotedOnce(value string) string {
	if text, err := strconv.Unquote(value); err == nil && strconv.Quote(text) == value {
		return value
	}
	return strconv.Quote(value)
}
