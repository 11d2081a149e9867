package harness

import (
	"fmt"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/faults/extreme"
	"schism/sim"
)

// This file has the parts of a write that serve faults: the tracking of its value, and large values.

// suspicionPause is the least time between two marks nemesis.MarkFewCopies. A faulty system has too few copies of most
// values, and the faults of one mark need time to show a loss.
const suspicionPause = 3 * time.Second

// beginWrite tells the trackers, if there are any, that the open operation is a write.
func (c *readyClient) beginWrite() {
	if s := c.script.stage; s != nil && s.copies != nil {
		s.copies.Begin(c.id, fmt.Sprint(c.open.Op))
	}
	if s := c.script.stage; s != nil && s.finder != nil {
		s.finder.Tracker.Begin(c.id, fmt.Sprint(c.open.Op))
	}
}

// acknowledgeWrite tells the tracker that a server has answered the open write, and marks a value with too few copies.
func (c *readyClient) acknowledgeWrite(by sim.NodeID, out *sim.Effects) {
	s := c.script.stage
	if s != nil && s.finder != nil {
		s.finder.Tracker.Acknowledge(c.id, by)
	}
	if s == nil || s.copies == nil {
		return
	}
	isSuspect := s.copies.Acknowledge(c.id, by)
	if now := s.view.Now(); isSuspect && s.marksFewCopies && s.nextSuspicion <= now && now < s.healed {
		s.nextSuspicion = now.Add(suspicionPause)
		out.Mark(nemesis.MarkFewCopies)
	}
}

// writesLargeValue reports whether the open operation has a value that a correct server may refuse for its size.
func (c *readyClient) writesLargeValue() bool {
	s := c.script.stage
	return s != nil && s.withLargeValues != nil && extreme.IsLarge(s.withLargeValues, c.open.Op)
}

// acceptRefusalOfSize follows a refusal, an error or a closed connection. If the open operation writes a large value,
// the servers owe it no other answer. The client still tries the other servers, since this one may only be a follower.
func (c *readyClient) acceptRefusalOfSize(out *sim.Effects) {
	if c.writesLargeValue() {
		out.Mark(checker.MarkNoncommittal)
	}
}
