package sim

import "time"

// retryDelay is the time after which a connection repeats an item that met no host.
const retryDelay = time.Second

// connection holds the additional state of a channel that [Host.Connect] has opened.
type connection struct {
	tcp bool
	// ports and reset are indexed by the ends of the channel.
	ports [2]uint16
	reset [2]bool
}

// Connect is [Effects.Dial] with the rules of TCP. The other node refuses unless it listens on the port. There is no
// timeout: the attempt lasts until it is answered or the channel is closed. Items for a node without power are
// repeated until it is back. Connect returns 0 if there is no such other node.
func (h Host) Connect(to NodeID, fromPort, toPort uint16) ChanID {
	w, place := h.w, h.w.at(to)
	if place < 0 || to == h.n.id {
		return 0
	}
	id := w.newChannel(h.n, place, 0)
	w.channels[id-1].connection = connection{tcp: true, ports: [2]uint16{fromPort, toPort}}
	w.enqueue(&w.channels[id-1], 0, item{kind: itemDial, by: uint32(w.result.Events)})
	return id
}

// Ports returns the ports with which a channel was opened.
func (h Host) Ports(id ChanID) (from, to uint16) {
	c := &h.w.channels[id-1]
	return c.ports[0], c.ports[1]
}

// WasReset reports whether a channel was closed by a reset, and not in order by the other node.
func (h Host) WasReset(id ChanID) bool {
	c := &h.w.channels[id-1]
	if c.ends[0] == h.n.id {
		return c.reset[0]
	}
	return c.reset[1]
}

// repeats reports whether the head of a stream of c, which arrives at n over l, is lost and sent again.
func (c *channel) repeats(head *item, l *link, n *process) bool {
	if head.kind == itemDial {
		return c.dialing && (n.dark || l.undialable || l.blackhole)
	}
	return n.dark
}

// refuses reports whether n, which runs, refuses the connection c.
func (c *channel) refuses(n *process) bool {
	return c.tcp && (n.external == nil || !n.external.Listens(c.ports[1]))
}
