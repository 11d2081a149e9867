package kvserver

import (
	"time"

	"schism/raft/kvapi"
	"schism/sim"
)

// order is a message with which a test makes an idle client begin an operation, before the rest of its list. An
// operation on watches ends with its server's answer. The sender must therefore have checked that the ID of a new watch
// is free, and that any other such operation has a watch to act on.
type order interface {
	// Call returns the operation, and the server to ask first, which is 0 for any. If isPinned is set, the client asks
	// no other server, and gives up at a refusal.
	Call() (op kvapi.Op, server sim.NodeID, isPinned bool)
	// SkipsSession reports whether a write is sent without a session, and so is not repeated after a timeout.
	SkipsSession() bool
}

// handleOrder begins the operation of o.
func (c *Client) handleOrder(o order, out *sim.Effects) {
	op, server, isPinned := o.Call()
	c.ordered = &op
	c.isPinned = isPinned
	if server != 0 {
		c.Prefer(server)
	}

	c.skipsSession = o.SkipsSession()
	if subscribes(op.Kind) {
		c.await(out)
		return
	}
	if c.cfg.RoundRobin && server != 0 && !isPinned {
		c.server = (c.server + len(c.cfg.Servers) - 1) % len(c.cfg.Servers) // call turns to the next one
	}
	c.call(out)
}

// Prefer makes the client send its next request to one of its servers.
func (c *Client) Prefer(server sim.NodeID) { c.server = c.place(server) }

// GiveUpIn replaces the time that is left for the client's open operation.
func (c *Client) GiveUpIn(d time.Duration, out *sim.Effects) { out.SetTimer(timerTimeout, d, d) }

// waitsForLeader reports whether the client stays with a server that has refused a call for want of a leader. That
// stands for etcd, whose server holds the request. The next server might be down, and swallow the only attempt.
func (c *Client) waitsForLeader(r *kvapi.Response) bool {
	hasNoLeader := r.Out.Code == kvapi.ErrNotLeader && r.Leader == 0
	return c.skipsSession && hasNoLeader && r.Op != kvapi.MoveLeader && (c.isPinned || !c.repeats())
}
