//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
)

// network holds the sockets of a host that has IPv4 and Unix sockets.
type network struct {
	host     uint32
	bound    []*socket
	nextPort uint16
	// connections holds the sockets that are connected to other nodes, by their numbers in records.
	connections map[int64]*socket
	lastDial    int64
}

type socketState uint8

const (
	unconnected socketState = iota
	listening
	connecting
	connected
	disconnected
)

// socket is a TCP, UDP or Unix socket, or one end of a pipe.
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
	options map[[2]uintptr]int32

	stream
	datagrams []datagram
}

func (s *socket) takeError() (err errno) {
	err, s.err = s.err, 0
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
		return 0, k.pair(pointer[[2]int32](c, 0), syscall.SOCK_STREAM, flags|syscall.O_RDONLY, flags|syscall.O_WRONLY)
	}
	flags |= syscall.O_RDWR
	switch family, kind, protocol := uint16(c.arg[0]), int(c.arg[1]&0xf), c.arg[2]; {
	case family != syscall.AF_INET && family != syscall.AF_UNIX:
		return 0, syscall.EAFNOSUPPORT
	case kind != syscall.SOCK_STREAM && kind != syscall.SOCK_DGRAM:
		return 0, k.unsupported(c, "a type other than SOCK_STREAM and SOCK_DGRAM")
	case protocol != 0 && protocol != syscall.IPPROTO_TCP && protocol != syscall.IPPROTO_UDP:
		return 0, syscall.EPROTONOSUPPORT
	case c.trap == syscall.SYS_SOCKET:
		return k.install(&socket{family: family, kind: kind}, flags)
	case family == syscall.AF_UNIX:
		return 0, k.pair(pointer[[2]int32](c, 3), kind, flags, flags)
	}
	return 0, syscall.EOPNOTSUPP
}

// pair opens two connected Unix sockets with the given flags.
func (k *Kernel) pair(fds *[2]int32, kind int, flags ...uintptr) errno {
	ends := new([2]socket)
	for i := range ends {
		ends[i] = socket{family: syscall.AF_UNIX, kind: kind, state: connected, peer: &ends[1-i]}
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
	case s == nil:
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
		case s.kind == syscall.SOCK_DGRAM:
			return 0, k.associate(s, a)
		}
		return 0, k.connect(d, a)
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
		return 0, k.setOption(s, c)
	case syscall.SYS_GETSOCKOPT:
		if *pointer[uint32](c, 4) != 4 {
			return 0, syscall.ENOPROTOOPT
		}
		*pointer[int32](c, 3) = s.option(c.arg[1], c.arg[2])
	default:
		return k.messageCall(d, c)
	}
	return 0, 0
}

// setOption stores an option. Only keep-alive and a linger time of 0 have an effect.
func (k *Kernel) setOption(s *socket, c *Call) errno {
	name := [2]uintptr{c.arg[1], c.arg[2]}
	switch {
	case name == [2]uintptr{syscall.IPPROTO_IP, syscall.IP_ADD_MEMBERSHIP}:
		return k.unsupported(c, "multicast")
	case c.arg[4] < 4:
		return syscall.EINVAL
	case name == [2]uintptr{syscall.SOL_SOCKET, syscall.SO_LINGER} && c.arg[4] >= syscall.SizeofLinger:
		l := pointer[syscall.Linger](c, 3)
		s.abortive = l.Onoff != 0 && l.Linger == 0 && s.family == syscall.AF_INET
	}
	if s.options == nil {
		s.options = map[[2]uintptr]int32{}
	}
	s.options[name] = *pointer[int32](c, 3)
	if s.keepAlive = 0; s.option(syscall.SOL_SOCKET, syscall.SO_KEEPALIVE) != 0 {
		s.keepAlive = int64(s.option(syscall.IPPROTO_TCP, syscall.TCP_KEEPIDLE)) * second
	}
	return 0
}

func (s *socket) option(level, name uintptr) int32 {
	switch {
	case level == syscall.SOL_SOCKET && name == syscall.SO_ERROR:
		return int32(s.takeError())
	case level == syscall.SOL_SOCKET && name == syscall.SO_TYPE:
		return int32(s.kind)
	}
	return s.options[[2]uintptr{level, name}]
}
