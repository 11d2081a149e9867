package harness

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/fates"
	"schism/sim"
	"schism/sim/printable"
)

// This file follows a write that the timeline shows, after its client has got the answer or has given it up:
//
//	n4 commits "put x 1" after all, although c1 has given it up
//	"put x 1" has been removed from the logs of n1 and n5: it was never committed
//	"put x 2" was committed, but no log has it any more

// closedOp is such a write, with the fate that the timeline has for it so far.
type closedOp struct {
	openOp
	told fates.Fate
	// removals holds the indexes of the moments that call the write never committed.
	removals []int
}

// newTracker returns the tracker of a timeline, which follows only the logs that describe their entries.
func (t *opTale) newTracker() *fates.Tracker {
	return &fates.Tracker{
		LogOf: func(m sim.Machine) fates.Log {
			log, _ := t.replica(m).(checker.Described)
			return log
		},
		TextOf: func(input any) string { return fmt.Sprint(t.deployment.Shown(input)) },
	}
}

// trackWrites shows an event to the tracker, and keeps the closed writes that it has affected for noteFates.
func (c *narrator) trackWrites(v sim.View, s *sim.StepInfo) {
	if c.ops.tracker == nil {
		c.ops.tracker = c.ops.newTracker()
		c.ops.closed = map[*fates.Write]*closedOp{}
	}
	for _, w := range c.ops.tracker.Step(v, s) {
		if o := c.ops.closed[w]; o != nil {
			c.ops.affected = append(c.ops.affected, o)
		}
	}
}

// trackViolation shows the tracker the log after the step that has broken an invariant. The narrator does not get that
// step, although it often decides a fate: a leader commits a write without a quorum, for example. A log cannot be
// trusted after a panic, nor if its view is invalid.
func (c *narrator) trackViolation(v *sim.Violation) {
	if v == nil || c.ops.tracker == nil || v.ID == checker.InvalidView || strings.HasPrefix(v.ID, "panic:") {
		return
	}
	if classify.IsServer(v.Node) && c.world.Up(v.Node) {
		c.trackWrites(c.world, &sim.StepInfo{At: v.At, Seq: v.Seq, Node: v.Node, Event: &sim.Event{},
			Machine: c.world.Machine(v.Node)})
	}
}

// closeWrite records the end of an operation for its client.
func (c *narrator) closeWrite(s *sim.StepInfo, o *openOp, outcome sim.Outcome) {
	switch {
	case o.write == nil:
	case outcome == sim.OK && o.isShown && (o.write.Fate() == fates.Committed || o.write.Fate() == fates.Lost):
		c.ops.closed[o.write] = &closedOp{openOp: *o, told: fates.Committed}
		c.noteFate(s, c.ops.closed[o.write]) // the answer may have been in flight during a power loss
	case outcome == sim.Unknown && (o.isShown || c.ops.showsUnanswered):
		c.ops.closed[o.write] = &closedOp{openOp: *o, told: fates.InNoLog}
		c.noteFate(s, c.ops.closed[o.write])
	}
}

// closeCrashed ends the operations of a client that crashes in the step s.
func (c *narrator) closeCrashed(s *sim.StepInfo) {
	c.ops.open = slices.DeleteFunc(c.ops.open, func(o openOp) bool {
		if o.client != s.Node || !o.isShown {
			return false
		}
		c.noteOp(s, o.number, MomentGiveUp, fmt.Sprintf("%s crashes while it waits for %s", s.Node, quoted(o.text)))
		c.closeWrite(s, &o, sim.Unknown)
		return true
	})
}

// noteFates records the fates that have changed. The event of a crash comes before that of its fault, but a loss
// belongs below the fault.
func (c *narrator) noteFates(s *sim.StepInfo) {
	if s.Event.Kind == sim.Crashed {
		return
	}
	for _, o := range c.ops.affected {
		c.noteFate(s, o)
	}
	c.ops.affected = c.ops.affected[:0]

	for i := range c.ops.open {
		c.reserveLoss(s, &c.ops.open[i])
	}
}

// reserveLoss updates o.loss after the step s.
func (c *narrator) reserveLoss(s *sim.StepInfo, o *openOp) {
	if o.write == nil {
		return
	}
	switch fate := o.write.Fate(); {
	case fate != fates.Removed && fate != fates.Lost:
		o.loss = 0
	case o.loss == 0:
		o.loss = len(c.moments)
		c.noteOp(s, o.number, MomentCopies, "")
	}
}

// noteFate records the fate of o, unless the timeline has it.
func (c *narrator) noteFate(s *sim.StepInfo, o *closedOp) {
	if fate := o.write.Fate(); fate != o.told {
		moment := len(c.moments)
		switch text := o.describe(s); {
		case o.loss != 0 && (fate == fates.Removed || fate == fates.Lost): // while its client was still waiting
			moment = o.loss
			c.moments[moment].Text = text
		case text != "":
			c.noteOp(s, o.number, MomentCopies, text)
		}

		if fate == fates.Removed {
			o.removals = append(o.removals, moment)
		} else {
			c.reviseRemovals(o)
		}
		o.told = fate
	}
	o.loss = 0
}

const neverCommitted = "it was never committed"

// reviseRemovals takes the word "never" back, since o has returned. A copy may still be in flight, or in a backup, when
// the last log loses its entry.
func (c *narrator) reviseRemovals(o *closedOp) {
	for _, i := range o.removals {
		m := &c.moments[i]
		m.Text = strings.TrimSuffix(m.Text, neverCommitted) + "it was not committed by then"
	}
	o.removals = nil
}

// describe returns the sentence on the new fate of o in the step s, or "".
func (o *closedOp) describe(s *sim.StepInfo) string {
	w, text := o.write, quoted(o.text)
	switch fate := w.Fate(); {
	case fate == fates.Ambiguous:
		return fmt.Sprintf("%s of %s is not followed further, since another call has the same text", text, o.client)
	case fate == fates.Removed:
		return fmt.Sprintf("%s has been removed from %s: %s", text, logsOf(w.Former), neverCommitted)
	case fate == fates.Lost:
		return text + " was committed, but no log has it any more"
	case fate == fates.Committed && w.Entry().Committed == s.Seq && s.Node != 0:
		return fmt.Sprintf("%s commits %s after all, although %s has given it up", s.Node, text, o.client)
	case fate == fates.Committed && o.told != fates.Lost:
		return fmt.Sprintf("%s has committed %s, but %s has not learned that", w.Entry().Committer, text, o.client)
	case o.told != fates.Removed && o.told != fates.Lost:
		return ""
	case s.Event.Kind == sim.Receive:
		return fmt.Sprintf("%s gets %s again, from a message that was in flight", s.Node, text)
	}
	return fmt.Sprintf("%s is in %s again", text, logsOf(w.Holders()))
}

// logsOf returns a text such as "the logs of n1 and n5".
func logsOf(servers checker.ServerSet) string {
	return fmt.Sprintf("the %s of %s", printable.Plural(servers.Len(), "log", "logs"), listServers(servers))
}

// noteUndecided ends the timeline with the fates that it lacks: those of the closed writes that are not decided, and
// those of the writes whose clients still wait.
func (c *narrator) noteUndecided(result *sim.Result) {
	end := &sim.StepInfo{At: result.End, Seq: result.Events, Event: &sim.Event{}}
	c.trackViolation(result.Violation)
	c.noteFates(end)
	for _, o := range slices.Clone(c.ops.open) {
		c.closeWrite(end, &o, sim.Unknown)
	}

	byNumber := func(a, b *closedOp) int { return a.number - b.number }
	for _, o := range slices.SortedFunc(maps.Values(c.ops.closed), byNumber) {
		if o.told != fates.Uncommitted {
			continue
		}
		text := quoted(o.text) + " has not been committed when the run ends"
		if holders := o.write.Holders(); holders&^c.ops.tracker.Unread == 0 {
			text += "; only a restart would show whether it is still in " + logsOf(holders)
		}
		c.noteOp(end, o.number, MomentCopies, text)
	}
	clear(c.ops.closed)
}
