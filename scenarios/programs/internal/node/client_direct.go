package node

import (
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// directTransport speaks a protocol without a process, over one connection for each request.
type directTransport struct {
	base
	conversation
	// lastPort is the offset of the last ephemeral port.
	lastPort int64

	channel  sim.ChanID
	sent     bool
	received []byte
	// dialed holds all channels so far.
	dialed map[sim.ChanID]bool
	// idle maps each server to the connection that keepIdle has left open.
	idle map[sim.NodeID]sim.ChanID
}

// NewDirectTransport returns the transport of a client that needs no process.
func NewDirectTransport(r *Run, id sim.NodeID, p Protocol) Transport {
	return newDirectTransport(r, id, p)
}

func newDirectTransport(r *Run, id sim.NodeID, p Protocol) *directTransport {
	return &directTransport{base: base{id: id, run: r}, dialed: map[sim.ChanID]bool{},
		idle: map[sim.NodeID]sim.ChanID{}, conversation: conversation{protocol: p, ports: r.LoopbackPorts}}
}

func (*directTransport) Detach()             {}
func (*directTransport) Listens(uint16) bool { return false }

func (t *directTransport) step(_ sim.Time, ev *sim.Event, out *sim.Effects, next *attempt) (r *result) {
	t.out = out
	s, _ := ev.Msg.(*segment)
	switch {
	case next != nil && next.number == 0:
		t.hangUp()
	case next != nil:
		if r = t.beginAttempt(t.run.Servers, next); r == nil {
			t.connect()
		}
	case s != nil && s.refusable:
		out.Send(ev.From, s.PortUnreachable())
	case ev.Chan != 0 && ev.Chan == t.idle[ev.From]: // the server ends the connection
		t.closeIdle(ev.From)
	case t.channel == 0 || ev.Chan != t.channel:
	case ev.Kind == sim.Opened:
		t.sent = true
		t.write(t.channel, t.request())
	case !t.sent:
		r = &result{outcome: sim.Failed, problem: "connection to " + t.url.Host + " refused"}
	case s == nil && t.wasReset(t.channel) || s != nil && s.op == wire.Reset:
		r = &result{outcome: sim.Unknown, problem: "connection reset"}
	case s == nil || s.op == wire.Fin:
		r = t.parse(true)
	case s.op == wire.Bytes:
		t.received = append(t.received, s.data...)
		r = t.parse(false)
		if r == nil {
			t.reopenWindow()
		}
		if r != nil && t.run.idlesAtStops() {
			t.keepIdle(ev.From)
		}
	}
	if r != nil {
		t.hangUp()
	}
	return r
}

// reopenWindow lets the server continue a reply that has filled the window. A kernel would send its update earlier,
// but most replies fit, and need no such message. The server never sends beyond the window, so a segment ends at each
// multiple of its size.
func (t *directTransport) reopenWindow() {
	isFull := len(t.received) > 0 && len(t.received)%wire.WindowSize == 0
	if isFull {
		t.out.SendOn(t.channel, &segment{op: wire.Window, number: wire.WindowSize})
	}
}

// keepIdle leaves the connection of an answered request open, as a pool does. A shutdown must not wait for it.
func (t *directTransport) keepIdle(server sim.NodeID) {
	t.closeIdle(server)
	t.idle[server] = t.channel
	t.channel = 0
}

func (t *directTransport) closeIdle(server sim.NodeID) {
	if channel := t.idle[server]; channel != 0 {
		t.out.Close(channel)
		delete(t.idle, server)
	}
}

func (t *directTransport) hangUp() {
	if t.channel != 0 {
		t.out.Close(t.channel)
	}
	t.channel, t.sent, t.received = 0, false, t.received[:0]
}

// connect opens a connection to the current URL.
func (t *directTransport) connect() {
	t.hangUp()
	from, to := hostOf(t.id), hostOf(t.server)
	if t.url.Hostname() == PrivateIP(t.server) {
		from, to = wire.Private(from), wire.Private(to)
	}
	t.channel = t.dial(wire.Route{From: wire.NewEndpoint(from, t.nextPort()), To: wire.NewEndpoint(to, t.port())})
	t.dialed[t.channel] = true
}

// nextPort returns the ephemeral port for a new connection.
func (t *directTransport) nextPort() uint16 {
	if t.lastPort == 0 {
		t.lastPort = portOffset(t.drawSeed())
	}
	t.lastPort++
	return uint16(wire.FirstPort + t.lastPort%wire.Ports)
}

// parse returns the result of the reply, or nil if the attempt continues.
func (t *directTransport) parse(closed bool) *result {
	r, redirected := t.receive(t.run.Servers, t.received, closed)
	if redirected {
		t.connect()
	}
	return r
}
