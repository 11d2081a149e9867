package cluster

import (
	"slices"

	"schism/scenarios/internal/clients/pacing"
	"schism/scenarios/programs/internal/maelstrom/workload"
	"schism/sim"
)

// This file decides when a client calls which operation of the workload; see package pacing.

// nextAfterPause is [client.next] for the workload without a timetable.
func (c *client) nextAfterPause(now sim.Time) (_ *exchange, due sim.Time) {
	switch due := c.dueOf(0); {
	case max(due, now) >= c.deadline: // a commit may have outlasted the pause
		return nil, sim.Never
	case now < due:
		return nil, due
	}
	return c.pop(), now
}

// nextInTimetable is [client.next] for the workload under recorded.Timetable. As in Jepsen, the rate is kept as long as
// a client is free, and the clients do not catch up on the time in which all were busy.
func (c *client) nextInTimetable(now sim.Time) (_ *exchange, due sim.Time) {
	if now >= c.deadline {
		return nil, sim.Never
	}

	var owner *client
	for _, other := range c.run.clients {
		for other.dueOf(1) < now {
			other.pop()
		}
		isEarliest := owner == nil || other.dueOf(0) < owner.dueOf(0)
		if other.dueOf(0) <= now && isEarliest && c.mayCallFor(other) {
			owner = other
		}
	}
	if owner == nil {
		return nil, c.nextChance(now)
	}

	e := owner.pop()
	if owner != c {
		servers := c.run.host.Servers
		e.node = servers[pacing.ServerOf(c.id.Number()-1, len(servers))]
	}
	return e, now
}

// mayCallFor reports whether c may call the next operation of owner.
func (c *client) mayCallFor(owner *client) bool {
	isSuitable := !c.onlyReads || workload.IsRead(owner.calls[0].Op)
	return owner == c || (owner.open != nil && isSuitable)
}

// nextChance returns the earliest time after now at which c may have to call an operation. A client cannot wake up
// another one, so c must expect that a client which is free now will still be busy when its second operation is due.
func (c *client) nextChance(now sim.Time) sim.Time {
	chance := c.deadline
	for _, other := range c.run.clients {
		due := other.dueOf(0)
		callsItself := other != c && other.open == nil
		if callsItself || due <= now {
			due = other.dueOf(1)
		}
		if due > now {
			chance = min(chance, due)
		}
	}
	return chance
}

// dueOf returns the time of c.calls[i], or sim.Never if there is no such call or the client has not begun.
func (c *client) dueOf(i int) sim.Time {
	if i >= len(c.calls) || c.deadline == 0 {
		return sim.Never
	}

	due := c.pauseStart
	for j := range i + 1 {
		due = due.Add(c.calls[j].Pause)
	}
	return due
}

// pop removes the next call of c, and returns its exchange.
func (c *client) pop() *exchange {
	first := c.calls[0]
	c.pauseStart = c.dueOf(0)
	c.calls = c.calls[1:]

	// A case may name no node, or one that the shrinker has removed.
	servers := c.run.host.Servers
	return &exchange{op: first.Op, node: servers[max(0, first.First.Number()-1)%len(servers)]}
}

// areReads reports whether there are calls, and all of them are reads.
func areReads(calls []call) bool {
	return len(calls) > 0 && !slices.ContainsFunc(calls, func(c call) bool { return !workload.IsRead(c.Op) })
}
