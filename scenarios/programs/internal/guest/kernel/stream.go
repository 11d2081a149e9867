//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

// stream is the state of a stream socket. Its ends exchange the same records whether they are on one node or on two.
type stream struct {
	// id is the key in network.connections, or 0.
	id      int64
	backlog []*socket
	// unaccepted is set while the socket is in a backlog.
	unaccepted bool
	// in holds the bytes that this end has yet to read. It is a part of buffer.
	in, buffer []byte
	// unread counts the bytes that were sent and that the other end has not reported as read. consumed counts those
	// that this end has read and not reported.
	unread, consumed int
	// eof: the other end writes no more. orphaned: it has closed its socket.
	eof, orphaned       bool
	readShut, writeShut bool
	linger              syscall.Linger
	// resets is the value of the last Unread record.
	resets bool
	// window replaces [wire.WindowSize] if it is larger.
	window int
	// pipeSize is the capacity of a pipe, and 0 for a socket.
	pipeSize int
	// dialedAt is the time of the dial.
	dialedAt int64
}

// enqueue appends data to s.in. Reading advances s.in, so append alone would allocate anew for all bytes that pass. A
// move to the start of the buffer leaves room for as many bytes as it has moved, which keeps the total cost linear.
func (s *stream) enqueue(data []byte) {
	if len(s.in)+len(data) > cap(s.in) {
		if size := 2*len(s.in) + len(data); size > len(s.buffer) {
			s.buffer = make([]byte, size)
		}
		moved := copy(s.buffer, s.in)
		s.in = s.buffer[:moved]
	}
	s.in = append(s.in, data...)
}

// room returns the number of bytes that s takes of a write of n bytes.
func (s *socket) room(n int) int {
	if s.isPipe() {
		return s.pipeRoom(n)
	}
	return max(0, min(n, max(wire.WindowSize, s.window)-s.unread))
}

// closeResets reports whether closing s would reset its connection.
func (s *socket) closeResets() bool {
	abortive := s.isIP() && s.linger.Onoff != 0 && s.linger.Linger == 0
	return s.state == connected && !s.isPipe() && (len(s.in) > 0 || s.unaccepted || abortive)
}

// send passes r to the other end of s, if there is one.
func (k *Kernel) send(s *socket, r wire.Record) {
	r.A = s.id
	if s.peer != nil {
		k.receive(s.peer, r)
	} else if s.id != 0 {
		k.out.Add(r)
	}
}

// report passes a record about the connection of s to the world, if it leads to another node.
func (k *Kernel) report(s *socket, r wire.Record) {
	r.A = s.id
	if s.id != 0 {
		k.out.Add(r)
	}
}

// reportUnread must follow each change of closeResets, since a process that is killed has no last step.
func (k *Kernel) reportUnread(s *socket) {
	if resets := s.closeResets(); resets != s.resets {
		s.resets = resets
		k.report(s, wire.Record{Op: wire.Unread, B: int64(bit(resets))})
	}
}

// detach separates s from its other end.
func (k *Kernel) detach(s *socket) {
	delete(k.connections, s.id)
	s.id = 0
	s.peer = nil
}

func (k *Kernel) disconnect(s *socket, err errno) {
	k.detach(s)
	s.state = disconnected
	s.err = err
	k.notify(s, reading, writing)
}

// arrive handles a record from another node.
func (k *Kernel) arrive(r wire.Record) {
	from, to := addressOf(r.Route().From), addressOf(r.Route().To)
	switch s := k.connections[r.A]; {
	case r.Op == wire.Datagram:
		from, to = k.inbound(syscall.SOCK_DGRAM, from, to)
		if k.deliver(from, to, r.Data) != 0 && r.A != 0 {
			k.out.Add(wire.Record{Op: wire.Refused}.Along(r.Route()))
		}
	case r.Op == wire.Refused:
		to, from = k.inbound(syscall.SOCK_DGRAM, to, from) // the news travels against the route of the datagram
		k.refused(from, to)
	case r.Op == wire.Dial:
		from, to = k.inbound(syscall.SOCK_STREAM, from, to)
		k.dialed(r.A, from, to)
	case s != nil:
		k.receive(s, r)
	}
}

// receive handles a record from the other end of s.
func (k *Kernel) receive(s *socket, r wire.Record) {
	switch r.Op {
	case wire.Connected:
		k.reschedule(s)
		s.state = connected
		k.reportUnread(s)
		k.notify(s, writing)
	case wire.Bytes:
		s.enqueue(r.Data)
		k.reportUnread(s)
		k.notify(s, reading)
	case wire.Window:
		s.unread -= int(r.B)
		k.notify(s, writing)
	case wire.Fin, wire.Close:
		s.eof = true
		if r.Op == wire.Close {
			s.orphaned = true
			k.detach(s)
		}
		k.notify(s, reading, writing)
		k.finish(s)
	case wire.TimedOut:
		k.disconnect(s, syscall.ETIMEDOUT)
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
	if s.isIP() && s.eof && s.writeShut {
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
	k.reportUnread(s)
	s.consumed += n
	if s.consumed >= wire.WindowSize/4 || s.isPipe() {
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
	case s.room(len(b)) == 0:
		return 0, syscall.EAGAIN
	}
	b = b[:s.room(len(b))]
	s.unread += len(b)
	k.send(s, wire.Record{Op: wire.Bytes, Data: b})
	return len(b), 0
}

func (k *Kernel) shutdown(s *socket, how uintptr) errno {
	switch {
	case how > syscall.SHUT_RDWR:
		return syscall.EINVAL
	case s.state != connected && s.isIP():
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
		k.reportListeners(s.local.port)
	}
	for _, waiting := range s.backlog {
		waiting.close(k)
	}
	if s.closeResets() {
		k.send(s, wire.Record{Op: wire.Reset})
	} else {
		k.send(s, wire.Record{Op: wire.Close})
	}
	k.detach(s)
}
