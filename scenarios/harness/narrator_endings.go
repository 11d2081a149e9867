package harness

import (
	"fmt"

	"schism/scenarios/internal/clients/attempts"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// This file words the operations that get no answer. A refusal, a timeout and an open operation must read differently:
//
//	c1 gives up "put x 1" after "ErrNotLeader": the only server that was asked has refused it
//	c1 gives up "put x 1" after a timeout: it may or may not take effect
//	"put x 1" of c1 is still open when the run ends

// momentOpen is the kind of the moment about an operation that is still open at the end of the run.
const momentOpen MomentKind = "open"

// watchGiveUps records the operations that a client gives up in the step s. Unless the timeline shows an operation
// anyway, it has only the first ones with an unknown outcome during a partition.
func (c *narrator) watchGiveUps(s *sim.StepInfo) {
	open := c.openOf(s.Node)
	isShown := open != nil && (open.isShown || c.ops.showsUnanswered)
	for i := range s.Effects {
		f := &s.Effects[i]
		if f.Kind != sim.EffectReturn || f.Outcome == sim.OK {
			continue
		}
		if open != nil && open.failures > 0 && !c.ops.every {
			c.noteFutileRead(s, f, open)
			continue
		}
		if f.Outcome == sim.Failed && isShown || f.Outcome == sim.Unknown && c.admitsUnknown(f, isShown) {
			c.noteOp(s, c.tell(s.Node), MomentGiveUp, giveUpText(s, f, open))
		}
	}
}

// noteFutileRead records that a final read has failed again. Without a quorum it fails until its deadline, so one
// moment stands for all attempts after the first.
func (c *narrator) noteFutileRead(s *sim.StepInfo, f *sim.Effect, o *openOp) {
	if c.ops.futile == nil {
		c.ops.futile = map[string]int{}
	}
	read := o.client.String() + " " + o.text
	if earlier, ok := c.ops.futile[read]; ok {
		c.moments[earlier].Text = ""
	}

	c.ops.futile[read] = len(c.moments)
	delete(c.ops.told, o.number)
	c.note(s, MomentGiveUp, "%s, in attempt %d of this final read", giveUpText(s, f, o), o.failures+1)
}

// admitsUnknown counts the return f, whose outcome is unknown, and reports whether the timeline shows it.
func (c *narrator) admitsUnknown(f *sim.Effect, isShown bool) bool {
	isShown = isShown || c.ops.every
	// A follower answers most updates with an error, which is no event of the partition.
	u, _ := f.Value.(*attempts.Unknown)
	isRoutine := u != nil && u.IsSuperseded && u.IsUsual
	if !isShown && (!c.cuts || isRoutine) {
		return false
	}
	c.gaveUp++
	return isShown || c.gaveUp <= toldPerCut
}

// giveUpText returns the sentence about the return f, which has no answer. o is nil if its operation is not known.
func giveUpText(s *sim.StepInfo, f *sim.Effect, o *openOp) string {
	what := "an operation"
	if o != nil {
		what = quoted(o.text)
	}
	text := fmt.Sprintf("%s gives up %s", s.Node, what)
	if cause := giveUpCause(s, f); cause != "" {
		text += " after " + cause
	}

	switch {
	case f.Outcome == sim.Failed && (o == nil || o.writes):
		return text + ": no server has accepted it"
	case o != nil && o.writes && !o.isRetried && isRefusedCall(s):
		return text + ": the only server that was asked has refused it"
	case o == nil || o.writes:
		return text + ": it may or may not take effect"
	}
	return text // a read has no effect in either case
}

// isRefusedCall reports whether a client ends a call in the step s because its server has done nothing with it. The
// outcome in the history is still unknown, since the network may deliver a duplicate of the request later.
func isRefusedCall(s *sim.StepInfo) bool {
	desk, ok := s.Machine.(*calls.Desk)
	return ok && desk.IsUntaken(s.Event.Msg)
}

// watchRetries records whether a client repeats its open operation in the step s.
func (c *narrator) watchRetries(v sim.View, s *sim.StepInfo) {
	if o := c.openOf(s.Node); o != nil && s.Event.Kind == sim.Timeout && askedIn(v, s, 0) != 0 {
		o.isRetried = true
	}
}

// giveUpCause returns the event that has made a client end an operation with the return f, or "" if it is not known.
func giveUpCause(s *sim.StepInfo, f *sim.Effect) string {
	if u, ok := f.Value.(*attempts.Unknown); ok && u != nil {
		return printable.Excerpt(u.Reply)
	}
	if desk, ok := s.Machine.(*calls.Desk); ok && desk.FailureIn(f.Value) != "" {
		return printable.Excerpt(desk.FailureIn(f.Value))
	}
	// The events of a program's client are packets and the timers of its host, which do not show the reply.
	if client, ok := s.Machine.(classify.FailureReporter); ok && client.Failure() != "" {
		return printable.Excerpt(client.Failure())
	}

	switch s.Event.Kind {
	case sim.Timeout:
		return "a timeout"
	case sim.Closed:
		return "the loss of its connection"
	case sim.Receive:
		return replyCause(s)
	}
	return ""
}

// replyCause returns the message that has made a client give up in the step s.
func replyCause(s *sim.StepInfo) string {
	if r, ok := s.Event.Msg.(*Reply); ok && r.Refused {
		return "a refusal"
	}
	// The error of a step has the same words.
	if desk, ok := s.Machine.(*calls.Desk); ok {
		if refusal := desk.RefusalIn(s.Event.Msg); refusal != "" {
			return printable.Excerpt(refusal)
		}
	}
	return "the reply " + printable.Excerpt(s.Event.Msg.String())
}

// noteOpen ends the timeline with those of its operations that are still open. A recording shows them by itself.
func (c *narrator) noteOpen(result *sim.Result) {
	if c.ops.every {
		return
	}
	for _, o := range c.ops.open {
		if o.isShown || c.ops.showsUnanswered {
			c.ops.told[o.number] = true
			c.moments = append(c.moments, TimelineEvent{At: result.End, Seq: result.Events, Node: o.client,
				Kind: momentOpen, Op: o.number,
				Text: fmt.Sprintf("%s of %s is still open when the run ends", quoted(o.text), o.client)})
		}
	}
	c.noteUndecided(result)
	c.ops.open = c.ops.open[:0]
}
