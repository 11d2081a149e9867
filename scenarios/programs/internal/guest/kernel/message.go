//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"strconv"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

const (
	// The largest datagrams for UDP over IPv4 and IPv6, and for Unix sockets.
	maxDatagram, maxDatagram6, maxUnixDatagram = 65507, 65527, bufferSize - 32
	// maxDatagrams is the number of unread datagrams from which on a UDP socket drops new ones.
	maxDatagrams = 256
)

type datagram struct {
	// from points to the address of a Unix sender, which may still get a name.
	from *address
	data []byte
}

// messageCall handles sendto, recvfrom, sendmsg and recvmsg.
func (k *Kernel) messageCall(d *descriptor, c *Call) (n int, err errno) {
	s, direction, flags := d.socket(), reading, c.arg[3]
	if c.trap == syscall.SYS_SENDMSG || c.trap == syscall.SYS_RECVMSG {
		flags = c.arg[2]
	}
	refused := uintptr(syscall.MSG_OOB | syscall.MSG_ERRQUEUE | syscall.MSG_FASTOPEN)
	switch {
	case s.kind != syscall.SOCK_STREAM:
		refused |= syscall.MSG_MORE
	case d.flags&syscall.O_NONBLOCK == 0:
		refused |= syscall.MSG_WAITALL
	}
	if flags&refused != 0 {
		return 0, k.unsupported(c, "the flags 0x"+strconv.FormatUint(uint64(flags&refused), 16))
	}
	for {
		switch c.trap {
		case syscall.SYS_SENDTO:
			direction = writing
			n, err = k.sendTo(s, c.bytes(1), c.bytes(4))
		case syscall.SYS_RECVFROM:
			var from address
			if n, from, err = k.receiveFrom(s, c.bytes(1), flags); err == 0 {
				n = received(n, int(c.arg[2]), flags)
				s.storeSender(from, pointer[byte](c, 4), pointer[uint32](c, 5))
			}
		case syscall.SYS_SENDMSG:
			m := pointer[syscall.Msghdr](c, 1)
			if m.Controllen > 0 {
				return 0, k.unsupported(c, "control messages")
			}
			direction = writing
			n, err = k.sendTo(s, vector(unsafe.Slice(m.Iov, m.Iovlen)).gather(), unsafe.Slice(m.Name, m.Namelen))
		case syscall.SYS_RECVMSG:
			n, err = k.receiveMessage(s, c, flags)
		}
		if flags&syscall.MSG_DONTWAIT != 0 || !k.block(d, direction, err) {
			return n, err
		}
	}
}

// receiveMessage is recvmsg without waiting.
func (k *Kernel) receiveMessage(s *socket, c *Call, flags uintptr) (int, errno) {
	m := pointer[syscall.Msghdr](c, 1)
	v := vector(unsafe.Slice(m.Iov, m.Iovlen))
	b := v.gather()
	n, from, err := k.receiveFrom(s, b, flags)
	switch {
	case err != 0:
		return 0, err
	case s.wantsControl && m.Controllen > 0:
		return 0, k.unsupported(c, "control messages")
	}
	if m.Controllen, m.Flags = 0, 0; n > len(b) {
		m.Flags = syscall.MSG_TRUNC
	}
	v.scatter(b[:min(n, len(b))])
	s.storeSender(from, m.Name, &m.Namelen)
	return received(n, len(b), flags), 0
}

// received returns the result of receiving n bytes into a buffer of the given size.
func received(n, size int, flags uintptr) int {
	if flags&syscall.MSG_TRUNC != 0 {
		return n
	}
	return min(n, size)
}

// storeSender is storeAddress for received data. TCP and a Unix socket without a name give no address at all.
func (s *socket) storeSender(from address, to *byte, size *uint32) {
	if to != nil && (s.protocol() == syscall.IPPROTO_TCP || s.family == syscall.AF_UNIX && from.path == "") {
		*size = 0
		return
	}
	s.storeAddress(from, to, size)
}

// receiveFrom reads from s. For a datagram, n is its whole size, which may exceed that of b.
func (k *Kernel) receiveFrom(s *socket, b []byte, flags uintptr) (n int, from address, err errno) {
	peek := flags&syscall.MSG_PEEK != 0
	switch {
	case s.kind == syscall.SOCK_STREAM:
		n, err = k.readStream(s, b, peek)
		return n, s.remote, err
	case s.err != 0:
		return 0, from, s.takeError()
	case len(s.datagrams) == 0:
		return 0, from, syscall.EAGAIN
	}
	first := s.datagrams[0]
	if copy(b, first.data); !peek {
		s.datagrams = s.datagrams[1:]
	}
	return len(first.data), *first.from, 0
}

// sendTo writes to s. sockaddr is empty for the address to which s is connected.
func (k *Kernel) sendTo(s *socket, b, sockaddr []byte) (_ int, err errno) {
	to := s.remote
	switch {
	case s.kind == syscall.SOCK_STREAM:
		return k.writeStream(s, b)
	case s.family == syscall.AF_NETLINK:
		return k.netlinkRequest(s, b)
	case len(sockaddr) > 0:
		if to, err = s.parseAddress(sockaddr); err != 0 {
			return 0, err
		}
	case s.state != connected && s.isIP():
		return 0, syscall.EDESTADDRREQ
	case s.state != connected:
		return 0, syscall.ENOTCONN
	}
	switch {
	case s.isIP():
		return len(b), k.sendUDP(s, s.destination(to), b)
	case len(b) > maxUnixDatagram:
		return 0, syscall.EMSGSIZE
	}
	peer := s.peer
	if len(sockaddr) > 0 {
		peer, err = k.unixReceiver(s, to)
	} else if peer.state == disconnected {
		s.state, s.peer, s.datagrams, err = unconnected, nil, nil, syscall.ECONNREFUSED
	} else if !peer.admits(s) {
		err = syscall.EPERM
	}
	if err == 0 {
		k.enqueue(peer, &s.local, b)
	}
	return len(b), err
}

// admits reports whether the Unix socket s takes datagrams from sender.
func (s *socket) admits(sender *socket) bool { return s.peer == nil || s.peer == sender }

// unixReceiver returns the socket that gets the datagrams of the Unix socket s for an address.
func (k *Kernel) unixReceiver(s *socket, to address) (*socket, errno) {
	if to.path == "" {
		return nil, syscall.EINVAL
	}
	peer, err := k.receiver(s.kind, s.local, to)
	if err == 0 && !peer.admits(s) {
		return nil, syscall.EPERM
	}
	return peer, err
}

func (k *Kernel) sendUDP(s *socket, to address, b []byte) errno {
	if len(b) > maxDatagram6 || len(b) > maxDatagram && !to.host.is6() {
		return syscall.EMSGSIZE
	}
	from, err := k.source(s, to)
	to = k.outbound(to)
	switch {
	case err != 0:
		return err
	case s.err != 0:
		return s.takeError()
	case to.host.isGroup():
		return k.unsupported(&Call{trap: syscall.SYS_SENDTO}, "multicast or broadcast")
	case k.isLocal(to.host):
		if k.deliver(from, to, b) != 0 {
			k.refused(from, to)
		}
	case to.host.isNode():
		// Only a connected socket would notice the answer of a closed port, so the others save that message.
		answer := s.state == connected
		k.out.Add(wire.Record{Op: wire.Datagram, A: int64(bit(answer)), Data: b}.Along(k.route(from, to)))
	}
	return 0
}

// refused passes the news that a datagram has met a closed port to its sender, if that is connected.
func (k *Kernel) refused(from, to address) {
	if s, err := k.receiver(syscall.SOCK_DGRAM, to, from); err == 0 && s.state == connected {
		s.err = syscall.ECONNREFUSED
		k.notify(s, reading)
	}
}

// associate is connect for a datagram socket.
func (k *Kernel) associate(s *socket, to address) errno {
	from, err := k.source(s, to)
	if s.family == syscall.AF_UNIX {
		var peer *socket
		if peer, err = k.unixReceiver(s, to); err == 0 {
			s.peer, to = peer, peer.local
		}
	}
	if err == 0 {
		s.local, s.remote, s.state = from, to, connected
	}
	return err
}

// deliver passes a UDP datagram to a socket of this node.
func (k *Kernel) deliver(from, to address, b []byte) errno {
	s, err := k.receiver(syscall.SOCK_DGRAM, from, to)
	if err == 0 {
		k.enqueue(s, &from, b)
	}
	return err
}

func (k *Kernel) enqueue(s *socket, from *address, b []byte) {
	if len(s.datagrams) < maxDatagrams || s.family == syscall.AF_UNIX {
		s.datagrams = append(s.datagrams, datagram{from, slices.Concat(b)})
		k.notify(s, reading)
	}
}
