//go:build linux && (amd64 || arm64)

package kernel

import (
	"iter"
	"slices"
	"strconv"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
)

// network holds the sockets of the host.
type network struct {
	host  ip
	bound []*socket
	// nextPort is the offset in the range of ephemeral ports at which the search for a free one begins.
	nextPort uint16
	// connections holds the sockets that are connected to other nodes, by their numbers in records.
	connections map[int64]*socket
	lastDial    int64
	deadlines   deadlines
	// portOwners maps the listed ports of the loopback to their servers; see loopback.go.
	portOwners map[uint16]ip
}

type socketState uint8

const (
	unconnected socketState = iota
	listening
	connecting
	connected
	disconnected
)

// socket is a TCP, UDP, Unix or netlink socket, or one end of a pipe.
type socket struct {
	family        uint16
	kind          int
	state         socketState
	local, remote address
	inode         *fstree.Inode // the name of a Unix socket
	// peer is the other end, if it is on this node.
	peer *socket
	// err is returned once, by the next call.
	err     errno
	events  [2]event
	options map[option]int32
	// wantsControl is set once an option has asked for control messages.
	wantsControl bool
	// fds lists its descriptors.
	fds   []*descriptor
	timer socketTimer

	stream
	datagrams []datagram
}

func (s *socket) isIP() bool { return s.family == syscall.AF_INET || s.family == syscall.AF_INET6 }

// sockets returns the sockets that have a descriptor or wait in the backlog of a listener.
func (k *Kernel) sockets() iter.Seq[*socket] {
	return func(yield func(*socket) bool) {
		for _, d := range k.fds {
			s := d.socket()
			if s == nil {
				continue
			}
			if !yield(s) {
				return
			}
			for _, waiting := range s.backlog {
				if !yield(waiting) {
					return
				}
			}
		}
	}
}

func (s *socket) takeError() (err errno) {
	err = s.err
	s.err = 0
	return err
}

func (s *socket) read(k *Kernel, b []byte) (int, errno) {
	if len(b) == 0 {
		return 0, 0
	}
	n, _, err := k.receiveFrom(s, b, 0)
	return min(n, len(b)), err
}

func (s *socket) write(k *Kernel, b []byte) (int, errno) { return k.sendTo(s, b, nil) }

func (s *socket) close(k *Kernel) {
	k.bound = slices.DeleteFunc(k.bound, func(other *socket) bool { return other == s })
	if s.kind == syscall.SOCK_STREAM {
		k.closeStream(s)
	}
	s.state = disconnected
}

// newSocket handles socket, socketpair and pipe2.
func (k *Kernel) newSocket(c *Call) (int, errno) {
	flags := c.arg[1] & syscall.O_NONBLOCK
	if c.trap == syscall.SYS_PIPE2 {
		return 0, k.newPipe(pointer[[2]int32](c, 0), flags)
	}
	flags |= syscall.O_RDWR
	s := &socket{family: uint16(c.arg[0]), kind: int(c.arg[1] & 0xf)}
	switch protocol := int32(c.arg[2]); {
	case s.family == syscall.AF_UNSPEC:
		return 0, syscall.EAFNOSUPPORT
	case s.family == syscall.AF_NETLINK && protocol == syscall.NETLINK_ROUTE:
		s.kind = syscall.SOCK_RAW
		s.local.port = uint16(k.pid)
	case s.family == syscall.AF_NETLINK:
		return 0, k.unsupported(c, "a netlink protocol other than NETLINK_ROUTE")
	case !s.isIP() && s.family != syscall.AF_UNIX:
		return 0, k.unsupported(c, "the address family "+strconv.Itoa(int(s.family)))
	case s.kind != syscall.SOCK_STREAM && s.kind != syscall.SOCK_DGRAM:
		return 0, k.unsupported(c, "a type other than SOCK_STREAM and SOCK_DGRAM")
	case s.isIP() && s.kind == syscall.SOCK_DGRAM &&
		(protocol == syscall.IPPROTO_ICMP || protocol == syscall.IPPROTO_ICMPV6):
		return 0, k.unsupported(c, "ICMP")
	case protocol != 0 && protocol != s.protocol(): // MPTCP and SCTP are optional in Linux
		return 0, syscall.EPROTONOSUPPORT
	case s.family == syscall.AF_INET6:
		s.local.host = any6
	}
	switch {
	case c.trap == syscall.SYS_SOCKET:
		return k.install(s, flags)
	case s.family == syscall.AF_UNIX:
		return 0, k.pair(pointer[[2]int32](c, 3), *s, flags, flags)
	}
	return 0, syscall.EOPNOTSUPP
}

// pair opens two connected copies of a new socket, with the given flags.
func (k *Kernel) pair(fds *[2]int32, s socket, flags ...uintptr) errno {
	ends := &[2]socket{s, s}
	for i := range ends {
		ends[i].state, ends[i].peer = connected, &ends[1-i]
		fd, err := k.install(&ends[i], flags[i])
		if err != 0 {
			return err
		}
		fds[i] = int32(fd)
	}
	return 0
}

// socketCall handles the calls that take the descriptor of a socket.
func (k *Kernel) socketCall(c *Call) (int, errno) {
	d := k.descriptor(c.arg[0])
	s := d.socket()
	switch {
	case d == nil:
		return 0, syscall.EBADF
	case s == nil || s.isPipe():
		return 0, syscall.ENOTSOCK
	}
	switch c.trap {
	case syscall.SYS_BIND, syscall.SYS_CONNECT:
		a, err := s.parseAddress(c.bytes(1))
		switch {
		case err != 0:
			return 0, err
		case c.trap == syscall.SYS_BIND:
			return 0, k.bind(s, a)
		case s.family == syscall.AF_UNIX && a.path == "":
			return 0, syscall.EINVAL
		case s.kind != syscall.SOCK_STREAM:
			return 0, k.associate(s, s.destination(a))
		}
		return 0, k.connect(d, s.destination(a))
	case syscall.SYS_LISTEN:
		return 0, k.listen(s)
	case syscall.SYS_ACCEPT4:
		return k.accept(d, c)
	case syscall.SYS_SHUTDOWN:
		return 0, k.shutdown(s, c.arg[1])
	case syscall.SYS_GETSOCKNAME:
		s.storeAddress(s.local, pointer[byte](c, 1), pointer[uint32](c, 2))
	case syscall.SYS_GETPEERNAME:
		if s.state != connected {
			return 0, syscall.ENOTCONN
		}
		s.storeAddress(s.remote, pointer[byte](c, 1), pointer[uint32](c, 2))
	case syscall.SYS_SETSOCKOPT:
		k.reschedule(s)
		return 0, k.setOption(s, c)
	case syscall.SYS_GETSOCKOPT:
		return 0, k.getOption(s, c)
	default:
		return k.messageCall(d, c)
	}
	return 0, 0
}
