package node

import "schism/sim"

// commander carries the requests of a client that are no operations; see [Command].
type commander struct {
	// clients is the transport of the client. http is nil, unless requests in HTTP need a transport of their own.
	clients Transport
	http    *directTransport
}

// newCommander returns the commander of the client with the transport t. http is nil if t can carry all requests.
func newCommander(t Transport, http Protocol) commander {
	c := commander{clients: t}
	if http != nil {
		c.http = newDirectTransport(t.node().run, t.node().id, http)
	}
	return c
}

// ownsChannel reports whether ev belongs to a request that the client's transport has not carried.
func (c *commander) ownsChannel(ev *sim.Event) bool { return c.http != nil && c.http.dialed[ev.Chan] }

// receiver returns the transport that an event is for.
func (c *commander) receiver(ev *sim.Event) Transport { return c.sender(c.ownsChannel(ev)) }

// sender returns the transport for a request.
func (c *commander) sender(isHTTP bool) Transport {
	if !isHTTP || c.http == nil {
		return c.clients
	}
	c.http.host = c.clients.node().host
	return c.http
}
