//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

// connectTimeout is the time after which Linux gives up a connection attempt, with its default of 6 retries.
const connectTimeout = 127 * second

// stream is the state of a stream socket. Its ends exchange the same records whether they are on one node or on two.
type stream struct {
	// id is the key in network.connections, or 0.
	id      int64
	backlog []*socket
	in      []byte
	// unread counts the bytes that were sent and that the other end has not reported as read. consumed counts those
	// that this end has read and not reported.
	unread, consumed int
	// eof: the other end writes no more. orphaned: it has closed its socket.
	eof, orphaned       bool
	readShut, writeShut bool
	// abortive makes close reset the connection.
	abortive bool
	// heard is the time of the dial, of the last record from the other end, or of the last probe.
	heard, keepAlive int64
}

func (k *Kernel) listen(s *socket) errno {
	switch {
	case s.kind != syscall.SOCK_STREAM:
		return syscall.EOPNOTSUPP
	case s.state > listening || s.family == syscall.AF_UNIX && s.local.path == "":
		return syscall.EINVAL
	case s.local == address{}:
		if err := k.bind(s, address{}); err != 0 {
			return err
		}
	}
	s.state = listening
	if k.isPublic(s) {
		k.out.Add(wire.Record{Op: wire.Listen, A: int64(s.local.port), B: 1})
	} else if s.family == syscall.AF_INET {
		k.note("listens on "+s.local.String(), "other nodes cannot connect")
	}
	return 0
}

// isPublic reports whether other nodes can reach the address of s.
func (k *Kernel) isPublic(s *socket) bool {
	return s.family == syscall.AF_INET && (s.local.host == 0 || s.local.host == k.host)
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
	s.storeAddress(s.remote, pointer[byte](c, 1), pointer[uint32](c, 2))
	return k.install(s, syscall.O_RDWR|c.arg[3]&syscall.O_NONBLOCK)
}

// incoming adds a connection to the backlog of its listener, and returns the new socket.
func (k *Kernel) incoming(from, to address) (*socket, errno) {
	l, err := k.receiver(syscall.SOCK_STREAM, to)
	if err != 0 {
		return nil, err
	}
	s := &socket{family: l.family, kind: l.kind, state: connected, local: to, remote: from}
	s.heard, l.backlog = k.now, append(l.backlog, s)
	k.notify(l, reading)
	return s, 0
}

func (k *Kernel) connect(d *descriptor, to address) errno {
	s := d.socket()
	switch s.state {
	case connecting:
		return syscall.EALREADY
	case connected, listening, disconnected:
		return syscall.EISCONN
	}
	if s.family == syscall.AF_INET {
		to.host = cmp.Or(to.host, localhost)
	}
	from, err := k.source(s, to)
	if err != 0 {
		return err
	}
	s.local, s.remote, s.heard, s.state = from, to, k.now, connecting
	if !k.isLocal(to.host) {
		k.lastDial++
		s.id, k.connections[k.lastDial] = k.lastDial, s
		k.send(s, wire.Record{Op: wire.Dial, B: int64(to.host), C: wire.Ports(from.port, to.port)})
	} else if s.peer, err = k.incoming(from, to); err == 0 {
		s.peer.peer = s
		k.receive(s, wire.Record{Op: wire.Connected})
	} else if s.family == syscall.AF_UNIX {
		s.state = unconnected
		return err
	} else {
		k.disconnect(s, err)
	}
	if s.family == syscall.AF_INET && d.flags&syscall.O_NONBLOCK != 0 {
		return syscall.EINPROGRESS
	}
	for s.state == connecting {
		k.wait(&s.events[writing].queue)
	}
	return s.takeError()
}

// send passes r to the other end of s, if there is one.
func (k *Kernel) send(s *socket, r wire.Record) {
	if r.A = s.id; s.peer != nil {
		k.receive(s.peer, r)
	} else if s.id != 0 {
		k.out.Add(r)
	}
}

// detach separates s from its other end.
func (k *Kernel) detach(s *socket) {
	delete(k.connections, s.id)
	s.id, s.peer = 0, nil
}

func (k *Kernel) disconnect(s *socket, err errno) {
	k.detach(s)
	s.state, s.err = disconnected, err
	k.notify(s, reading, writing)
}

// arrive handles a record from another node.
func (k *Kernel) arrive(r wire.Record) {
	from, to := address{host: uint32(r.B)}, address{host: k.host}
	from.port, to.port = r.Ports()
	switch s := k.connections[r.A]; {
	case r.Op == wire.Datagram:
		k.deliver(from, to, r.Data)
	case r.Op == wire.Dial:
		if s, err := k.incoming(from, to); err == 0 {
			s.id, k.connections[r.A] = r.A, s
		} else {
			k.out.Add(wire.Record{Op: wire.Reset, A: r.A})
		}
	case s != nil:
		k.receive(s, r)
	}
}

// receive handles a record from the other end of s.
func (k *Kernel) receive(s *socket, r wire.Record) {
	switch s.heard = k.now; r.Op {
	case wire.Connected:
		s.state = connected
		k.notify(s, writing)
	case wire.Bytes:
		s.in = append(s.in, r.Data...)
		k.notify(s, reading)
	case wire.Window:
		s.unread -= int(r.B)
		k.notify(s, writing)
	case wire.Fin, wire.Close:
		if s.eof = true; r.Op == wire.Close {
			s.orphaned = true
			k.detach(s)
		}
		k.notify(s, reading, writing)
		k.finish(s)
	case wire.Reset:
		switch {
		case s.state == connecting:
			k.disconnect(s, syscall.ECONNREFUSED)
		case s.family == syscall.AF_UNIX:
			s.err = syscall.ECONNRESET
			k.receive(s, wire.Record{Op: wire.Close})
		case s.state == disconnected:
		case s.eof:
			k.disconnect(s, syscall.EPIPE)
		default:
			k.disconnect(s, syscall.ECONNRESET)
		}
	}
}

// finish ends a TCP connection if both ends have stopped writing.
func (k *Kernel) finish(s *socket) {
	if s.family == syscall.AF_INET && s.eof && s.writeShut {
		s.state = disconnected
	}
}

func (k *Kernel) readStream(s *socket, b []byte, peek bool) (int, errno) {
	switch {
	case len(s.in) > 0:
	case s.err != 0 && (!s.eof || s.family == syscall.AF_UNIX):
		return 0, s.takeError()
	case s.eof || s.readShut || s.state == disconnected:
		return 0, 0
	case s.state < connecting && s.family == syscall.AF_UNIX:
		return 0, syscall.EINVAL
	case s.state < connecting:
		return 0, syscall.ENOTCONN
	default:
		return 0, syscall.EAGAIN
	}
	n := copy(b, s.in)
	if peek {
		return n, 0
	}
	if n == len(s.in) {
		s.in = s.in[:0]
	} else {
		s.in = s.in[n:]
	}
	if s.consumed += n; s.consumed >= wire.WindowSize/4 {
		k.send(s, wire.Record{Op: wire.Window, B: int64(s.consumed)})
		s.consumed = 0
	}
	return n, 0
}

func (k *Kernel) writeStream(s *socket, b []byte) (int, errno) {
	unix := s.family == syscall.AF_UNIX
	switch {
	case unix && s.state != connected:
		return 0, syscall.ENOTCONN
	case unix && (s.orphaned || s.peer.readShut):
		return 0, syscall.EPIPE
	case s.err != 0:
		return 0, s.takeError()
	case s.state == connecting:
		return 0, syscall.EAGAIN
	case s.state != connected || s.writeShut:
		return 0, syscall.EPIPE
	case len(b) == 0:
		return 0, 0
	case s.orphaned: // the write succeeds, and the other host answers with a reset
		k.disconnect(s, syscall.EPIPE)
		return min(len(b), wire.WindowSize), 0
	case s.unread == wire.WindowSize:
		return 0, syscall.EAGAIN
	}
	b = b[:min(len(b), wire.WindowSize-s.unread)]
	s.unread += len(b)
	k.send(s, wire.Record{Op: wire.Bytes, Data: b})
	return len(b), 0
}

func (k *Kernel) shutdown(s *socket, how uintptr) errno {
	switch {
	case how > syscall.SHUT_RDWR:
		return syscall.EINVAL
	case s.state != connected && s.family == syscall.AF_INET:
		return syscall.ENOTCONN
	}
	s.readShut = s.readShut || how != syscall.SHUT_WR
	if how != syscall.SHUT_RD && !s.writeShut {
		s.writeShut = true
		k.send(s, wire.Record{Op: wire.Fin})
		k.finish(s)
	}
	k.notify(s, reading, writing)
	return 0
}

// closeStream resets the connection if it has unread data, and all connections that a listener has not accepted.
func (k *Kernel) closeStream(s *socket) {
	if s.state == listening && k.isPublic(s) {
		k.out.Add(wire.Record{Op: wire.Listen, A: int64(s.local.port)})
	}
	for _, waiting := range s.backlog {
		waiting.abortive = true
		waiting.close(k)
	}
	if s.state == connected && (len(s.in) > 0 || s.abortive) {
		k.send(s, wire.Record{Op: wire.Reset})
	} else {
		k.send(s, wire.Record{Op: wire.Close})
	}
	k.detach(s)
}

// expireConnection ends a dial or sends a keep-alive probe if it is due, and returns the next such time, or 0.
func (k *Kernel) expireConnection(s *socket) int64 {
	switch {
	case s.state == connecting && k.now < s.heard+connectTimeout:
		return s.heard + connectTimeout
	case s.state == connecting:
		k.send(s, wire.Record{Op: wire.Close})
		k.disconnect(s, syscall.ETIMEDOUT)
	case s.id != 0 && s.keepAlive > 0:
		if s.heard+s.keepAlive <= k.now {
			s.heard = k.now
			k.send(s, wire.Record{Op: wire.Probe})
		}
		return s.heard + s.keepAlive
	}
	return 0
}
