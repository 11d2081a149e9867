//go:build linux && (amd64 || arm64)

package kernel

import (
	"maps"
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

func (k *Kernel) listen(s *socket) errno {
	switch {
	case s.kind != syscall.SOCK_STREAM:
		return syscall.EOPNOTSUPP
	case s.state > listening || s.family == syscall.AF_UNIX && s.local.path == "":
		return syscall.EINVAL
	case !s.isBound():
		if err := k.bind(s, s.local); err != 0 {
			return err
		}
	case s.isIP() && k.inUse(s):
		return syscall.EADDRINUSE
	}
	s.state = listening
	k.noteListener(s)
	if s.isIP() {
		k.reportListeners(s.local.port)
	}
	if s.isIP() && !k.isPublic(s) {
		k.note("listens on "+s.local.String(), "other nodes cannot connect")
	}
	return 0
}

// isPublic reports whether other nodes can reach the address of s.
func (k *Kernel) isPublic(s *socket) bool {
	own := address{host: k.host, port: s.local.port}
	return s.isIP() && (s.covers(own) || s.local.host.isLoopback() && k.isListed(own))
}

// reportListeners reports to the world whether other nodes can connect to a port.
func (k *Kernel) reportListeners(port uint16) {
	from, to := k.inbound(syscall.SOCK_STREAM, address{}, address{host: k.host, port: port})
	_, err := k.receiver(syscall.SOCK_STREAM, from, to)
	k.out.Add(wire.Record{Op: wire.Listen, A: int64(port), B: int64(bit(err == 0))})
}

func (k *Kernel) accept(d *descriptor, c *Call) (int, errno) {
	l := d.socket()
	if l.state != listening {
		return 0, syscall.EINVAL
	}
	for len(l.backlog) == 0 {
		if !k.block(d, reading, syscall.EAGAIN) {
			return 0, syscall.EAGAIN
		}
	}
	s := l.backlog[0]
	l.backlog = l.backlog[1:]
	s.unaccepted = false
	k.reportUnread(s)
	s.storeAddress(s.remote, pointer[byte](c, 1), pointer[uint32](c, 2))
	return k.install(s, syscall.O_RDWR|c.arg[3]&syscall.O_NONBLOCK)
}

// incoming adds a connection to the backlog of its listener, and returns the new socket.
func (k *Kernel) incoming(from, to address) (*socket, errno) {
	l, err := k.receiver(syscall.SOCK_STREAM, from, to)
	if err != 0 {
		return nil, err
	}
	s := &socket{family: l.family, kind: l.kind, state: connected, local: to, remote: from}
	s.options = maps.Clone(l.options)
	s.linger = l.linger
	if !l.isIP() || !l.local.host.isWildcard() {
		s.local = l.local
	}
	s.unaccepted = true
	l.backlog = append(l.backlog, s)
	k.notify(l, reading)
	return s, 0
}

// loopbackWindow is the number of bytes that a local TCP connection of a test takes before the receiver must read.
// Linux takes a few MiB, and tests rely on that when they write all their data first.
const loopbackWindow = 2 << 20

func (k *Kernel) connect(d *descriptor, to address) errno {
	s := d.socket()
	switch s.state {
	case connecting:
		return syscall.EALREADY
	case connected, listening, disconnected:
		return syscall.EISCONN
	}
	from, err := k.source(s, to)
	if err != 0 {
		k.reportDial(s, to, err)
		return err
	}
	if s.isIP() && slices.ContainsFunc(k.bound, func(other *socket) bool { return other.joins(from, to) }) {
		return syscall.EADDRNOTAVAIL
	}
	s.local = from
	s.remote = to
	s.dialedAt = k.now
	s.state = connecting
	k.reschedule(s)
	if target := k.outbound(to); !k.isLocal(target.host) {
		k.lastDial++
		s.id, k.connections[k.lastDial] = k.lastDial, s
		k.send(s, wire.Record{Op: wire.Dial}.Along(k.route(from, target)))
		k.reportTimeouts(s)
	} else if s.peer, err = k.incoming(from, to); err == 0 {
		k.reportDial(s, to, 0)
		s.peer.peer = s
		if !s.isIP() {
			s.remote = s.peer.local
		} else if k.controls.testing {
			s.window = loopbackWindow
			s.peer.window = loopbackWindow
		}
		k.receive(s, wire.Record{Op: wire.Connected})
	} else if s.family == syscall.AF_UNIX {
		s.state = unconnected
		k.noteRefusal(to, err)
		return err
	} else {
		k.noteRefusal(to, err)
		k.reportDial(s, to, err)
		k.disconnect(s, err)
	}
	if s.isIP() && d.flags&syscall.O_NONBLOCK != 0 {
		return syscall.EINPROGRESS
	}
	for s.state == connecting {
		k.waitForSocket(s, writing)
	}
	return s.takeError()
}

// reportDial reports the result of a dial that the world does not see.
func (k *Kernel) reportDial(s *socket, to address, err errno) {
	if s.isIP() {
		k.reportContact(wire.Record{Op: wire.Dialed, A: int64(err), S: to.String()})
	}
}

// reportLookup reports the name of a host that the resolver has not found.
func (k *Kernel) reportLookup(name string) {
	k.reportContact(wire.Record{Op: wire.Unresolved, S: name})
}

// reportContact sends a record that only the report on a stuck server needs.
func (k *Kernel) reportContact(r wire.Record) {
	if !k.isSolo && !k.isChild {
		k.out.Add(r)
	}
}

// joins reports whether s is a TCP connection between the given addresses, or dials one.
func (s *socket) joins(local, remote address) bool {
	return s.kind == syscall.SOCK_STREAM && (s.state == connecting || s.state == connected) && s.local.equal(local) &&
		s.remote.equal(remote)
}

// dialed handles a connection from another node.
func (k *Kernel) dialed(id int64, from, to address) {
	// If the addresses are those of an old connection, the peer has lost that. Linux answers the dial with an
	// acknowledgment for the old connection, the peer resets it, and the repeated dial succeeds (RFC 9293, 3.5.1).
	for old := range k.sockets() {
		if old.joins(to, from) {
			k.report(old, wire.Record{Op: wire.Close})
			k.receive(old, wire.Record{Op: wire.Reset})
		}
	}
	s, err := k.incoming(from, to)
	if err != 0 {
		k.out.Add(wire.Record{Op: wire.Reset, A: id})
		return
	}
	s.id, k.connections[id] = id, s
	k.reportTimeouts(s)
	k.reportUnread(s)
}

// dialTimeout returns the time after which s gives up a dial. The pause between two attempts doubles from 1 s to at
// most 120 s, so the default of 6 retries takes 127 s.
func (s *socket) dialTimeout() (total int64) {
	for i := range s.number(optionDialRetries) + 1 {
		total += min(second<<min(i, 7), 120*second)
	}
	return earlier(total, int64(s.number(optionUserTimeout))*second/1000)
}

// connectionTimer returns the time at which s gives up its dial, or 0. The timers of an established connection are in
// the world.
func (k *Kernel) connectionTimer(s *socket) int64 {
	if s.state != connecting {
		return 0
	}
	return s.dialedAt + s.dialTimeout()
}

// expireConnection handles the connectionTimer of s if that is due.
func (k *Kernel) expireConnection(s *socket) {
	if at := k.connectionTimer(s); at != 0 && at <= k.now {
		k.send(s, wire.Record{Op: wire.Close})
		k.disconnect(s, syscall.ETIMEDOUT)
	}
}
