package sim

import "time"

// retryDelay is the time after which a connection repeats an item that met no host.
const retryDelay = time.Second

// connection holds the additional state of a channel that [Host.Connect] has opened.
type connection struct {
	tcp bool
	// port is the one that was dialed.
	port uint16
	// reset is indexed by the ends of the channel.
	reset [2]bool
}

// Connect is [Effects.Dial] with the rules of TCP. The other node refuses unless it listens on the port. There is no
// timeout: the attempt lasts until it is answered or the channel is closed. Items for a node without power are
// repeated until it is back. Connect returns 0 if there is no such other node.
func (h Host) Connect(to NodeID, port uint16) ChanID {
	w, place := h.w, h.w.at(to)
	if place < 0 || to == h.n.id {
		return 0
	}
	id := w.newChannel(h.n, place, 0)
	w.channels[id-1].connection = connection{tcp: true, port: port}
	w.enqueue(&w.channels[id-1], 0, item{kind: itemDial, by: uint32(w.result.Events)})
	return id
}

// WasReset reports whether a channel was closed by a reset, and not in order by the other node.
func (h Host) WasReset(id ChanID) bool {
	c := &h.w.channels[id-1]
	if c.ends[0] == h.n.id {
		return c.reset[0]
	}
	return c.reset[1]
}

// Reaches reports whether a packet would now get to the other node, and the answer of its operating system back: that
// node has power, and neither link is cut, held, clogged or a blackhole. Its process may be paused or down.
func (h Host) Reaches(other NodeID) bool {
	w := h.w
	passes := func(from, to NodeID) bool {
		l := w.link(from, to)
		return !w.readsCut(l, from, to, nil) && !l.held && !l.blackhole && l.clogged <= w.now
	}
	n := w.node(other)
	return n != nil && !n.dark && passes(h.n.id, other) && passes(other, h.n.id)
}

// Pending reports whether the next item of an open channel has reached this node too, and waits for its own step.
func (h Host) Pending(id ChanID) bool {
	c, end := h.w.endOf(h.n, id)
	if end < 0 {
		return false
	}
	items := c.streams[1-end].items
	return len(items) > 0 && items[0].due <= h.w.now
}

// Abandon closes this node's end of a channel, and discards the items that it has in flight. The other node learns of
// it by a reset, once it sends something.
func (h Host) Abandon(id ChanID) {
	if c, end := h.w.endOf(h.n, id); end >= 0 {
		c.open[end] = false
		clear(c.streams[end].items)
		c.streams[end].items = c.streams[end].items[:0]
	}
}

// refusable is a datagram that the operating system answers if no process takes it; see [External].
type refusable interface{ PortUnreachable() Message }

// refuseDatagram lets n, which is down, answer the datagram p if it has power.
func (w *World) refuseDatagram(n *process, p *pending) {
	if m, ok := p.msg.(refusable); ok && !n.dark {
		if answer := m.PortUnreachable(); answer != nil {
			w.sending = 0 // no step has sent it
			w.send(n.id, p.from, answer, w.sumOf(answer))
		}
	}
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
	return c.tcp && (n.external == nil || !n.external.Listens(c.port))
}
