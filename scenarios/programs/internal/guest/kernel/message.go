//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

const (
	maxDatagram = 65507
	// maxDatagrams is the number of unread datagrams from which on a UDP socket drops new ones.
	maxDatagrams = 256
)

type datagram struct {
	from address
	data []byte
}

// messageCall handles sendto, recvfrom, sendmsg and recvmsg.
func (k *Kernel) messageCall(d *descriptor, c *Call) (n int, err errno) {
	for s := d.socket(); ; {
		var from address
		direction, flags := reading, c.arg[3]
		switch c.trap {
		case syscall.SYS_SENDTO:
			direction = writing
			n, err = k.sendTo(s, c.bytes(1), c.bytes(4))
		case syscall.SYS_RECVFROM:
			if n, from, err = k.receiveFrom(s, c.bytes(1), flags); err == 0 {
				n = min(n, int(c.arg[2]))
				s.storeAddress(from, pointer[byte](c, 4), pointer[uint32](c, 5))
			}
		case syscall.SYS_SENDMSG:
			m := pointer[syscall.Msghdr](c, 1)
			if m.Controllen > 0 {
				return 0, k.unsupported(c, "control messages")
			}
			direction, flags = writing, c.arg[2]
			n, err = k.sendTo(s, vector(unsafe.Slice(m.Iov, m.Iovlen)).gather(), unsafe.Slice(m.Name, m.Namelen))
		case syscall.SYS_RECVMSG:
			m := pointer[syscall.Msghdr](c, 1)
			v := vector(unsafe.Slice(m.Iov, m.Iovlen))
			b := v.gather()
			flags = c.arg[2]
			if n, from, err = k.receiveFrom(s, b, flags); err == 0 {
				if m.Controllen, m.Flags = 0, 0; n > len(b) {
					n, m.Flags = len(b), syscall.MSG_TRUNC
				}
				v.scatter(b[:n])
				s.storeAddress(from, m.Name, &m.Namelen)
			}
		}
		if flags&syscall.MSG_DONTWAIT != 0 || !k.block(d, direction, err) {
			return n, err
		}
	}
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
	return len(first.data), first.from, 0
}

// sendTo writes to s. sockaddr is empty for the address to which s is connected.
func (k *Kernel) sendTo(s *socket, b, sockaddr []byte) (_ int, err errno) {
	to := s.remote
	switch {
	case s.kind == syscall.SOCK_STREAM:
		return k.writeStream(s, b)
	case len(b) > maxDatagram:
		return 0, syscall.EMSGSIZE
	case len(sockaddr) > 0:
		if to, err = s.parseAddress(sockaddr); err != 0 {
			return 0, err
		}
	case s.state != connected:
		return 0, syscall.EDESTADDRREQ
	case s.peer != nil && s.peer.state == disconnected:
		return 0, syscall.ECONNREFUSED
	case s.peer != nil:
		k.enqueue(s.peer, s.local, b)
		return len(b), 0
	}
	from, err := k.source(s, to)
	switch {
	case err != 0:
		return 0, err
	case s.err != 0:
		return 0, s.takeError()
	case !k.isLocal(to.host):
		k.out.Add(wire.Record{Op: wire.Datagram, B: int64(to.host), C: wire.Ports(from.port, to.port), Data: b})
	case s.family == syscall.AF_UNIX:
		return len(b), k.deliver(from, to, b)
	case k.deliver(from, to, b) != 0 && to == s.remote:
		s.err = syscall.ECONNREFUSED
		k.notify(s, reading)
	}
	return len(b), 0
}

// associate is connect for a datagram socket.
func (k *Kernel) associate(s *socket, to address) errno {
	from, err := k.source(s, to)
	if s.family == syscall.AF_UNIX {
		s.peer, err = k.receiver(s.kind, to)
	}
	if err == 0 {
		s.local, s.remote, s.state = from, to, connected
	}
	return err
}

// deliver passes a datagram to a socket of this node.
func (k *Kernel) deliver(from, to address, b []byte) errno {
	s, err := k.receiver(syscall.SOCK_DGRAM, to)
	if err != 0 {
		return err
	}
	if s.state == connected && s.remote != from {
		return syscall.ECONNREFUSED
	}
	k.enqueue(s, from, b)
	return 0
}

func (k *Kernel) enqueue(s *socket, from address, b []byte) {
	if len(s.datagrams) < maxDatagrams || s.family == syscall.AF_UNIX {
		s.datagrams = append(s.datagrams, datagram{from, slices.Concat(b)})
		k.notify(s, reading)
	}
}
