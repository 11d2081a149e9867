package wire

import "time"

// A host is an IPv4 address as a number. Server N is Servers+N, and client N is Clients+N. Each node has a second
// address in a private network, which differs in the first byte only: n2 is 127.0.1.2 and 10.0.1.2.
const (
	Servers = 127<<24 | 1<<8
	Clients = 127<<24 | 2<<8

	PrivateNetwork = 10 << 24
)

// Private returns the private address of the node that has the given one.
func Private(host int64) int64 { return PrivateNetwork | host&0xffffff }

// WindowSize is the number of bytes that a connection takes before the receiver must read.
const WindowSize = 256 << 10

// The range of ephemeral ports, which is Linux's default.
const (
	FirstPort = 32768
	Ports     = 28232
)

// Endpoint is an address of a node with a port.
type Endpoint int64

// NewEndpoint returns the endpoint of a host and a port.
func NewEndpoint(host int64, port uint16) Endpoint { return Endpoint(host<<16 | int64(port)) }

// Host returns the address of e.
func (e Endpoint) Host() int64 { return int64(e >> 16) }

// Port returns the port of e.
func (e Endpoint) Port() uint16 { return uint16(e) }

// Route is the source and the destination of a datagram or a dial.
type Route struct{ From, To Endpoint }

// Route returns the fields B and C as a route.
func (r Record) Route() Route { return Route{Endpoint(r.B), Endpoint(r.C)} }

// Along returns r with a route in its fields B and C.
func (r Record) Along(route Route) Record {
	r.B, r.C = int64(route.From), int64(route.To)
	return r
}

// TCPTimeouts holds the options that end a connection whose peer is silent.
type TCPTimeouts struct {
	// Idle is the time before the first keep-alive probe, or 0 if there are none. Interval is the time between probes.
	// Both are whole seconds, and fewer than 65,536.
	Idle, Interval time.Duration
	// Count is the number of probes, at most 255.
	Count int
	// User is TCP_USER_TIMEOUT, or 0.
	User time.Duration
}

// Record returns the Timeouts record for t.
func (t TCPTimeouts) Record() Record {
	keepAlive := int64(t.Idle/time.Second)<<24 | int64(t.Interval/time.Second)<<8 | int64(t.Count)
	return Record{Op: Timeouts, B: keepAlive, C: int64(t.User)}
}

// Timeouts is the inverse of [TCPTimeouts.Record].
func (r Record) Timeouts() TCPTimeouts {
	return TCPTimeouts{time.Duration(r.B>>24) * time.Second, time.Duration(uint16(r.B>>8)) * time.Second,
		int(uint8(r.B)), time.Duration(r.C)}
}
