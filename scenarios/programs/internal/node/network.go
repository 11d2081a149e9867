package node

import (
	"bytes"
	"fmt"
	"slices"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/raftrules"
	"schism/scenarios/programs/internal/decode"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/raftwire"
	"schism/sim"
)

// MaxServers is the number of addresses for servers. Those of the dependencies follow them.
const MaxServers = 200

// MaxClients is the number of addresses for clients.
const MaxClients = 254

func hostOf(id sim.NodeID) int64 {
	if id.IsDependency() {
		return wire.Servers + MaxServers + int64(id.Number())
	}
	if id.IsClient() {
		return wire.Clients + int64(id.Number())
	}
	return wire.Servers + int64(id.Number())
}

// nodeOf returns the node that has either of its addresses in e.
func nodeOf(e wire.Endpoint) sim.NodeID {
	if host := wire.Private(e.Host()); host >= wire.Private(wire.Clients) {
		return sim.Client(int(byte(host)))
	}
	number := int(byte(e.Host()))
	if number > MaxServers && number <= MaxServers+sim.MaxDependencies {
		return sim.Dependency(number - MaxServers)
	}
	return sim.Server(number)
}

func isPrivate(e wire.Endpoint) bool { return e.Host() == wire.Private(e.Host()) }

// IP returns the address of a node.
func IP(id sim.NodeID) string { return dotted(hostOf(id)) }

// PrivateIP returns the address of a node's eth0.
func PrivateIP(id sim.NodeID) string { return dotted(wire.Private(hostOf(id))) }

func dotted(h int64) string {
	return fmt.Sprintf("%d.%d.%d.%d", h>>24, byte(h>>16), byte(h>>8), byte(h))
}

// portOffset returns the place in the range of ephemeral ports at which a process with the given seed begins.
func portOffset(seed sim.Digest) int64 { return int64(seed.MixString("port") % wire.Ports) }

// channel holds the state of a connection that must outlast the processes at its ends.
type channel struct {
	route wire.Route
	// ends holds the dialer's end, and the other.
	ends [2]channelEnd
	// decoder is nil until a traced run writes to the connection.
	decoder *decode.Conn
	// raft is nil unless the rules of Raft apply to the connection.
	raft *raftwire.Conn
}

// channelEnd holds the reasons for which the end of a process resets a connection, and does not close it in order.
type channelEnd struct {
	// unread is the last report of the kernel.
	unread bool
	// queued is set while data waits for a paused process. On Linux, the kernel would have taken it.
	queued bool
}

// ends returns the end of a channel that belongs to this node, and the other.
func (b *base) ends(id sim.ChanID) (own, other *channelEnd) {
	c := b.run.channels[id]
	i := flag(nodeOf(c.route.To) == b.id)
	return &c.ends[i], &c.ends[1-i]
}

// dial opens a channel. It returns 0 if the destination does not exist.
func (b *base) dial(route wire.Route) sim.ChanID {
	b.contact(nodeOf(route.To))
	id := b.host.Connect(nodeOf(route.To), route.To.Port())
	if b.run.channels == nil {
		b.run.channels = map[sim.ChanID]*channel{}
	}
	b.run.channels[id] = &channel{route: route, raft: b.run.newRaftConn(route)}
	return id
}

// contact records that the kernel sends a packet to another node in this step.
func (b *base) contact(other sim.NodeID) {
	seq := b.host.View().Seq()
	b.contacts = append(b.Contacts(seq), other)
	b.contactedAt = seq
}

// reaches sends a probe or a retransmission to another node, and reports whether it is answered.
func (b *base) reaches(other sim.NodeID) bool {
	b.contact(other)
	return b.host.Reaches(other)
}

// Contacts returns the nodes to which the kernel has sent a dial or a probe in the event seq. Such packets are no
// effects of the step, but a fault of a link can meet them.
func (b *base) Contacts(seq uint64) []sim.NodeID {
	if seq != b.contactedAt {
		return b.contacts[:0]
	}
	return b.contacts
}

// wasReset reports whether a channel that has just closed ends with a reset.
func (b *base) wasReset(id sim.ChanID) bool {
	_, other := b.ends(id)
	return b.host.WasReset(id) || other.unread || other.queued
}

// connections maps the connections of a kernel to the channels of the world.
type connections struct {
	listening map[uint16]bool
	byNumber  map[int64]*connection
	byChannel map[sim.ChanID]*connection
	// failures holds the destinations whose last dial or look-up has failed.
	failures map[destination]programio.Outcome
	// nextCheck is the setting of timerNetwork, or 0 if it is not set.
	nextCheck sim.Time
}

type connection struct {
	number  int64
	channel sim.ChanID
	peer    sim.NodeID
	// dialed is zero for a connection that the process has accepted.
	dialed destination
	open   bool
	silence
}

func newConnections() connections {
	return connections{listening: map[uint16]bool{}, byNumber: map[int64]*connection{},
		byChannel: map[sim.ChanID]*connection{}, failures: map[destination]programio.Outcome{}}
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
	if s != nil && p.run.Lease != nil {
		p.noteDelivery(ev.From, s)
	}
	if s != nil && len(s.data) > 0 {
		p.syncs.hasReceived = true
		p.meter.noteData(ev.From)
		p.run.Maintenance.noteArrival(ev.From, p.id)
		p.receiveRaft(s)
	}
	switch {
	case ev.Kind == sim.Timeout && ev.Timer == timerNetwork:
		p.checkConnections()
	case s != nil && (s.op == wire.Datagram || s.op == wire.Refused):
		p.in.Add(wire.Record{Op: s.op, A: flag(s.refusable), Data: s.data}.Along(s.route))
	case c == nil && ev.Kind == sim.Opened:
		c = &connection{number: -int64(ev.Chan), channel: ev.Chan, peer: ev.From, open: true}
		p.add(c)
		p.hear(c)
		p.in.Add(wire.Record{Op: wire.Dial, A: c.number}.Along(p.run.channels[ev.Chan].route))
	case c == nil:
	case s != nil:
		p.receive(c, s)
	case ev.Kind == sim.Opened:
		c.open = true
		delete(p.failures, c.dialed)
		p.hear(c)
		p.in.Add(wire.Record{Op: wire.Connected, A: c.number})
	case ev.Kind == sim.Closed:
		op := wire.Close
		if !c.open || p.wasReset(ev.Chan) {
			op = wire.Reset
		}
		if !c.open {
			p.noteFailure(c.dialed, programio.Refused)
		} else if op == wire.Reset {
			p.out.Decide("connection with "+ev.From.String(), "reset")
		}
		p.in.Add(wire.Record{Op: op, A: c.number})
		p.remove(c)
	}
}

// receive adds a segment to the next frame. Segments that arrive together, as after a pause or a cut, reach the program
// together if reads are merged.
func (p *process) receive(c *connection, s *segment) {
	own, _ := p.ends(c.channel)
	own.queued = false
	p.hear(c)
	if s.op == wire.Bytes {
		p.noteRequest(c)
	}
	p.in.Add(wire.Record{Op: s.op, A: c.number, B: s.number, Data: s.data})
	if p.run.MergedReads && s.op == wire.Bytes && !s.isIncomplete() && p.host.Pending(c.channel) {
		p.postponed = true
		p.out.Decide(programio.MergedRead, "the program gets both at once")
	}
}

// transmit carries out a record about the network.
func (p *process) transmit(r wire.Record) {
	switch c, route := p.byNumber[r.A], r.Route(); {
	case r.Op == wire.Listen:
		p.listening[uint16(r.A)] = r.B != 0
	case r.Op == wire.Datagram:
		p.meter.noteContact(destinationOf(route))
		p.out.Send(nodeOf(route.To), p.datagram(r))
	case r.Op == wire.Refused:
		p.out.Send(nodeOf(route.From), &segment{op: r.Op, route: route})
	case r.Op == wire.Dial:
		to := destinationOf(route)
		p.meter.noteContact(to)
		if channel := p.dial(route); channel != 0 {
			p.add(&connection{number: r.A, channel: channel, peer: to.node, dialed: to})
		} else {
			p.noteFailure(to, programio.NoSuchNode)
		}
	case c != nil:
		p.transmitOn(c, r)
	}
}

// transmitOn carries out a record about the connection c.
func (p *process) transmitOn(c *connection, r wire.Record) {
	if r.Op == wire.Bytes || r.Op == wire.Fin || r.Op == wire.Reset || r.Op == wire.Close {
		delete(p.unanswered, c.channel)
	}

	own, _ := p.ends(c.channel)
	switch r.Op {
	case wire.Timeouts:
		c.TCPTimeouts = r.Timeouts()
		p.watch(c)
	case wire.Unread:
		own.unread = r.B != 0
	case wire.Bytes:
		p.markRequest(c.peer)
		p.meter.noteContact(c.dialed)
		p.write(c.channel, bytes.Clone(r.Data))
		p.awaitAcknowledgment(c)
	case wire.Fin:
		p.out.SendOn(c.channel, &segment{op: r.Op})
		p.awaitAcknowledgment(c)
	case wire.Reset, wire.Close:
		if r.Op == wire.Reset {
			p.out.SendOn(c.channel, &segment{op: r.Op})
		}
		*own = channelEnd{}
		p.out.Close(c.channel)
		p.remove(c)
	default:
		p.out.SendOn(c.channel, &segment{op: r.Op, number: r.B})
	}
}

// write sends data, perhaps in two segments, so that the receiver gets a short read.
func (b *base) write(channel sim.ChanID, data []byte) {
	v := b.host.View()
	if peer := v.OtherEnd(b.id, channel); v.Paused(peer) && b.host.Reaches(peer) {
		_, other := b.ends(channel)
		other.queued = other.queued || v.OtherEnd(peer, channel) != 0
	}
	c := b.host.Chooser()
	key := b.key(decideSplit)
	messages := b.decode(channel, data)
	raft := b.sendRaft(b.run.channels[channel].raft, data)
	if n := b.run.Split; n == 0 || len(data) < 2 || !c.Chance(key, sim.Always/sim.Ratio(n)) {
		b.sendPiece(channel, data, piece{data, "", len(data), messages}, raft)
		return
	}
	cut := len(data) - 1 - c.Index(key, len(data)-1)
	b.sendPiece(channel, data[:cut], piece{data, "first", cut, messages}, raft)
	b.sendPiece(channel, data[cut:], piece{data, "last", len(data) - cut, messages}, raft)
}

// sendPiece sends data in a new segment. If reads are merged, it extends the segment of the previous write instead, but
// only if no other effect lies between them: a crash in the middle of the step must not see the data overtake that.
func (b *base) sendPiece(channel sim.ChanID, data []byte, p piece, raft []*raftrules.Message) {
	if effects := b.out.List(); b.run.MergedReads && len(effects) > 0 {
		last := effects[len(effects)-1]
		if s, ok := last.Msg.(*segment); ok && last.Chan == channel && s.op == wire.Bytes && !s.isIncomplete() {
			s.data = append(s.data, data...)
			s.pieces = append(s.pieces, p)
			s.raft = append(s.raft, raft...)
			return
		}
	}
	now := b.host.View().Now()
	b.out.SendOn(channel, &segment{op: wire.Bytes, data: slices.Clip(data), pieces: []piece{p}, sent: now,
		raft: slices.Clip(raft)})
}
