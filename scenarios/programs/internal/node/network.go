package node

import (
	"bytes"
	"fmt"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// MaxNodes is the number of addresses for servers, and of those for clients.
const MaxNodes = 254

func hostOf(id sim.NodeID) int64 {
	if id.IsClient() {
		return wire.Clients + int64(id.Number())
	}
	return wire.Servers + int64(id.Number())
}

func nodeOf(host int64) sim.NodeID {
	if host >= wire.Clients {
		return sim.Client(int(host - wire.Clients))
	}
	return sim.Server(int(host - wire.Servers))
}

// IP returns the address of a node.
func IP(id sim.NodeID) string {
	h := hostOf(id)
	return fmt.Sprintf("%d.%d.%d.%d", h>>24, byte(h>>16), byte(h>>8), byte(h))
}

// connections maps the connections of a kernel to the channels of the world.
type connections struct {
	listening map[uint16]bool
	byNumber  map[int64]*connection
	byChannel map[sim.ChanID]*connection
}

type connection struct {
	number  int64
	channel sim.ChanID
	open    bool
}

func newConnections() connections {
	return connections{map[uint16]bool{}, map[int64]*connection{}, map[sim.ChanID]*connection{}}
}

// Listens implements [sim.External].
func (t *connections) Listens(port uint16) bool { return t.listening[port] }

func (t *connections) add(c *connection) { t.byNumber[c.number], t.byChannel[c.channel] = c, c }

func (t *connections) remove(c *connection) {
	delete(t.byNumber, c.number)
	delete(t.byChannel, c.channel)
}

// arrive adds the record for an event of the network to the next frame.
func (p *process) arrive(ev *sim.Event) {
	c := p.byChannel[ev.Chan]
	s, _ := ev.Msg.(*segment)
	switch {
	case s != nil && s.op == wire.Datagram:
		p.in.Add(wire.Record{Op: s.op, B: hostOf(ev.From), C: s.number, Data: s.data})
	case c == nil && ev.Kind == sim.Opened:
		c = &connection{number: -int64(ev.Chan), channel: ev.Chan, open: true}
		p.add(c)
		p.in.Add(wire.Record{Op: wire.Dial, A: c.number, B: hostOf(ev.From), C: wire.Ports(p.host.Ports(ev.Chan))})
	case c == nil:
	case s != nil:
		p.in.Add(wire.Record{Op: s.op, A: c.number, B: s.number, Data: s.data})
	case ev.Kind == sim.Opened:
		c.open = true
		p.in.Add(wire.Record{Op: wire.Connected, A: c.number})
	case ev.Kind == sim.Closed:
		op := wire.Close
		if !c.open || p.host.WasReset(ev.Chan) {
			op = wire.Reset
		}
		if c.open && op == wire.Reset {
			p.out.Decide("connection with "+ev.From.String(), "reset")
		}
		p.in.Add(wire.Record{Op: op, A: c.number})
		p.remove(c)
	}
}

// transmit carries out a record about the network.
func (p *process) transmit(r wire.Record) {
	switch c := p.byNumber[r.A]; {
	case r.Op == wire.Listen:
		p.listening[uint16(r.A)] = r.B != 0
	case r.Op == wire.Datagram:
		p.out.Send(nodeOf(r.B), &segment{op: r.Op, number: r.C, data: bytes.Clone(r.Data)})
	case r.Op == wire.Dial:
		from, to := r.Ports()
		if channel := p.host.Connect(nodeOf(r.B), from, to); channel != 0 {
			p.add(&connection{number: r.A, channel: channel})
		}
	case c == nil:
	case r.Op == wire.Bytes:
		p.write(c.channel, bytes.Clone(r.Data))
	case r.Op == wire.Reset || r.Op == wire.Close:
		if r.Op == wire.Reset {
			p.out.SendOn(c.channel, &segment{op: r.Op})
		}
		p.out.Close(c.channel)
		p.remove(c)
	default:
		p.out.SendOn(c.channel, &segment{op: r.Op, number: r.B})
	}
}

// write sends data, perhaps in two segments, so that the receiver gets a short read.
func (b *base) write(channel sim.ChanID, data []byte) {
	c, key := b.host.Chooser(), b.key(decideSplit)
	if n := b.run.Split; n == 0 || len(data) < 2 || !c.Chance(key, sim.Always/sim.Ratio(n)) {
		b.out.SendOn(channel, &segment{op: wire.Bytes, data: data})
		return
	}
	cut := len(data) - 1 - c.Index(key, len(data)-1)
	b.out.SendOn(channel, &segment{op: wire.Bytes, data: data[:cut], part: "first", whole: data})
	b.out.SendOn(channel, &segment{op: wire.Bytes, data: data[cut:], part: "last", whole: data})
}
