package kvserver

import (
	"slices"

	"schism/raft/kvapi"
	"schism/sim"
)

// order is a message with which a test makes an idle client begin an operation, before the rest of its list.
type order interface {
	// Call returns the operation, and the server to ask first, which is 0 for any. If isPinned is set, the client asks
	// no other server, and gives up at a refusal.
	Call() (op kvapi.Op, server sim.NodeID, isPinned bool)
}

// handleOrder begins the operation of o.
func (c *Client) handleOrder(o order, out *sim.Effects) {
	op, server, isPinned := o.Call()
	cfg := *c.cfg // clones share the configuration, and the history points into its list
	cfg.Ops = slices.Concat([]Operation{{In: op}}, cfg.Ops[c.next:])
	c.cfg = &cfg
	c.next = 0

	c.isPinned = isPinned
	if server != 0 {
		c.server = c.place(server)
	}
	c.call(out)
}
