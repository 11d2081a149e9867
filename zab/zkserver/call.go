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
	// IsScripted reports whether a user has written the operation, unlike a final read or a steady write.
	IsScripted() bool
}

// handleOrder begins the operation of o.
func (c *Client) handleOrder(o order, out *sim.Effects) {
	op, server, isPinned := o.Call()
	c.ordered = &op
	c.cfg.Pipelines = false // a call waits for its answer
	c.phase = thinking

	c.isPinned = isPinned
	c.isScripted = o.IsScripted()
	if server != 0 && !c.reportsExpiry() {
		c.Prefer(server, out)
	}
	c.call(out)
}

// reportsExpiry reports whether the open operation must fail with SessionExpired. The Java client fails all queued and
// later requests in that way (ClientCnxn.conLossPacket), until the application replaces it. Here the first failure
// stands for that.
func (c *Client) reportsExpiry() bool { return c.isScripted && c.owesExpiry }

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
