package hunt

import (
	"context"
	"time"
)

// clock is the time limit of a hunt, which a pause moves. The deadline of a context is fixed, so each pause makes a new
// one.
type clock struct {
	// ctx ends with parent, or at the deadline.
	ctx, parent context.Context
	cancels     []context.CancelFunc
	// deadline is zero if there is no limit.
	deadline time.Time
	// paused is the time of all pauses.
	paused time.Duration
}

// start starts the clock with the given limit, or without one if that is 0.
func (c *clock) start(parent context.Context, limit time.Duration) {
	c.ctx = parent
	c.parent = parent
	if limit > 0 {
		c.setDeadline(time.Now().Add(limit))
	}
}

func (c *clock) setDeadline(deadline time.Time) {
	ctx, cancel := context.WithDeadline(c.parent, deadline)
	c.ctx = ctx
	c.cancels = append(c.cancels, cancel)
	c.deadline = deadline
}

// pause does some work, and moves the deadline by its time.
func (c *clock) pause(work func()) {
	start := time.Now()
	work()
	took := time.Since(start)
	c.paused += took
	if !c.deadline.IsZero() {
		c.setDeadline(c.deadline.Add(took))
	}
}

// stop releases the contexts. An earlier cancellation would look like an interrupt to the runs that still use them.
func (c *clock) stop() {
	for _, cancel := range c.cancels {
		cancel()
	}
}
