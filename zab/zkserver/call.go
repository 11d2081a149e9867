package zkserver

import (
	"slices"
	"time"

	"schism/sim"
	"schism/zab/zkapi"
)

// order is a message with which a test makes an idle client begin an operation, before the rest of its list.
type order interface {
	// Call returns the operation, and the server to which the session moves first, which is 0 for any. If isPinned is
	// set, the client asks no other server.
	Call() (op zkapi.Op, server sim.NodeID, isPinned bool)
}

// handleOrder begins the operation of o.
func (c *Client) handleOrder(o order, out *sim.Effects) {
	op, server, isPinned := o.Call()
	c.ordered = &op
	c.cfg.Pipelines = false // a call waits for its answer
	c.phase = thinking

	c.isPinned = isPinned
	if server != 0 {
		c.Prefer(server, out)
	}
	c.call(out)
}

// GiveUpIn replaces the time that is left for the client's open operation.
func (c *Client) GiveUpIn(d time.Duration, out *sim.Effects) { out.SetTimer(timerCall, d, d) }

// Prefer moves the session of a started client to one of its servers. If that fails, the client tries the others.
func (c *Client) Prefer(server sim.NodeID, out *sim.Effects) {
	if server == c.Server() {
		return
	}

	c.hangUp(out)
	c.link.server = slices.Index(c.cfg.Servers, server)
	c.link.failures = 0
	c.dial(out)
}
