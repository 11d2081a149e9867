//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
	"net"
	"slices"
	"syscall"
	"testing"
	"unsafe"
)

// The slots of a sequence. The server keeps its address to the end, so no call can reach a socket of another program.
const (
	server slot = iota
	dialer
	accepted
	rival
)

func TestTCPBehavesAsOnLinux(t *testing.T) {
	compare(t, func(s *system) { s.streams(syscall.AF_INET) }, syscall.EINPROGRESS, syscall.ECONNREFUSED,
		syscall.ECONNRESET, syscall.EPIPE, syscall.ENOTCONN, syscall.EAGAIN, syscall.EADDRINUSE)
}

func TestTCPOverIPv6BehavesAsOnLinux(t *testing.T) {
	needIPv6(t)
	compare(t, func(s *system) { s.streams(syscall.AF_INET6) }, syscall.ECONNREFUSED, syscall.ECONNRESET)
}

func TestUnixStreamsBehaveAsOnLinux(t *testing.T) {
	compare(t, func(s *system) { s.streams(syscall.AF_UNIX) }, syscall.ECONNREFUSED, syscall.ECONNRESET, syscall.EPIPE)
}

func TestUDPBehavesAsOnLinux(t *testing.T) {
	compare(t, func(s *system) { s.datagrams(syscall.AF_INET) }, syscall.ECONNREFUSED, syscall.EDESTADDRREQ,
		syscall.EAGAIN)
}

func TestUDPOverIPv6BehavesAsOnLinux(t *testing.T) {
	needIPv6(t)
	compare(t, func(s *system) { s.datagrams(syscall.AF_INET6) }, syscall.ECONNREFUSED)
}

// The first socket holds the port. The others only bind and listen, so they reach no socket of another program.
func TestAddressesAreSharedAsOnLinux(t *testing.T) {
	needIPv6(t)
	compare(t, func(s *system) {
		kind := oneOf(s, syscall.SOCK_STREAM, syscall.SOCK_DGRAM)
		var port [2]byte
		for i := range 12 {
			fd, host := slot(min(i, 1+s.IntN(3))), oneOf(s, localhost, localhost, localhost+1, localhost6)
			family := oneOf(s, syscall.AF_INET, syscall.AF_INET6)
			if host.is6() {
				family = syscall.AF_INET6
			}
			s.socket(fd, family, kind)
			for _, o := range []option{optionReuseAddress, optionReusePort, optionV6Only} {
				if s.IntN(3) == 0 && (i > 0 || o != optionV6Only) {
					s.setOption(fd, o, 1)
				}
			}
			a := sockaddr(family, host)
			copy(a[2:], port[:])
			s.note("host %x", host)
			bound := s.call("bind", syscall.SYS_BIND, fd, a, len(a)) == 0
			if i == 0 {
				s.raw(syscall.SYS_GETSOCKNAME, fd, a, int32s(int32(len(a))))
				port = [2]byte(a[2:])
			}
			if bound && s.IntN(2) == 0 {
				s.call("listen", syscall.SYS_LISTEN, fd, 1)
			}
		}
	}, syscall.EADDRINUSE, syscall.EINVAL)
}

func TestOptionsBehaveAsOnLinux(t *testing.T) {
	compare(t, func(s *system) {
		settable := []option{optionReuseAddress, optionKeepAlive, optionIdle, optionInterval, optionProbes,
			optionUserTimeout, optionV6Only}
		get := func(fd slot, o option) {
			b := int32s(-1)
			s.call("get", syscall.SYS_GETSOCKOPT, fd, int(o>>32), int(uint32(o)), b, int32s(4))
			s.note("value %v", b)
		}
		family := oneOf(s, syscall.AF_INET, syscall.AF_UNIX)
		a := s.bound(server, family, oneOf(s, syscall.SOCK_STREAM, syscall.SOCK_STREAM, syscall.SOCK_DGRAM))
		for _, o := range settable { // the defaults of keep-alive are settings of the real host
			s.setOption(server, o, 5)
			s.setOption(server, o, oneOf[int32](s, -1, 0, 1, 127, 128, 32767, 32768))
			get(server, o)
		}
		s.call("listen", syscall.SYS_LISTEN, server, 1)
		for _, name := range []option{syscall.SO_TYPE, syscall.SO_DOMAIN, syscall.SO_PROTOCOL, syscall.SO_ACCEPTCONN} {
			get(server, levelSocket|name)
		}
		if family == syscall.AF_INET {
			s.socket(dialer, family, syscall.SOCK_STREAM)
			if listens, _ := s.raw(syscall.SYS_LISTEN, server, 1); listens == 0 {
				s.call("connect", syscall.SYS_CONNECT, dialer, a, len(a))
				s.keep(accepted, s.call("accept", syscall.SYS_ACCEPT4, server, 0, 0, 0))
				get(accepted, oneOf(s, settable...))
			}
		}
	}, syscall.EINVAL, syscall.ENOPROTOOPT, syscall.EOPNOTSUPP)
}

// Each socket is unnamed until it is bound to a name that the kernel chooses.
func TestUnixNamesBehaveAsOnLinux(t *testing.T) {
	compare(t, func(s *system) {
		name := func(call string, trap uintptr, fd slot) []byte {
			a, size := make([]byte, 16), int32s(16)
			s.call(call, trap, fd, a, size)
			s.note("size %d", size[0])
			return a[:size[0]]
		}
		for i := range s.fds {
			s.socket(slot(i), syscall.AF_UNIX, syscall.SOCK_DGRAM)
		}
		for range 16 { // Linux queues at least 10 datagrams
			fd, to, b := s.slot(), name("getsockname", syscall.SYS_GETSOCKNAME, s.slot()), s.data(20)
			switch s.IntN(6) {
			case 0, 1:
				s.call("bind", syscall.SYS_BIND, fd, sockaddr(syscall.AF_UNIX, 0), 2)
			case 2, 3:
				s.call("sendto", syscall.SYS_SENDTO, fd, b, len(b), 0, to, len(to))
			case 4:
				size, flags := int32s(16), oneOf(s, 0, syscall.MSG_TRUNC)
				s.call("recvfrom", syscall.SYS_RECVFROM, fd, b, len(b), flags, make([]byte, 16), size)
				s.note("%q, size %d", b, size[0])
			case 5:
				s.call("write", syscall.SYS_WRITE, fd, b, len(b))
			}
		}
	}, syscall.EINVAL, syscall.ENOTCONN)
}

// Linux counts the contents of a pipe in pages, so the sizes here are whole pages.
func TestPipesBehaveAsOnLinux(t *testing.T) {
	if syscall.Getpagesize() != pipeAtom {
		t.Skip("the size of a pipe depends on that of a page")
	}
	compare(t, func(s *system) {
		fds, stat := int32s(0, 0), make([]byte, unsafe.Sizeof(syscall.Stat_t{}))
		s.call("pipe", syscall.SYS_PIPE2, fds, syscall.O_NONBLOCK)
		s.fds[0], s.fds[1] = int(binary.LittleEndian.Uint32(fds)), int(binary.LittleEndian.Uint32(fds[4:]))
		s.call("fstat", syscall.SYS_FSTAT, slot(0), stat)
		s.note("mode %o", (*syscall.Stat_t)(unsafe.Pointer(&stat[0])).Mode)
		s.call("listen", syscall.SYS_LISTEN, slot(0), 1)
		for range 20 {
			switch b := make([]byte, pipeAtom*(1+s.IntN(12))); s.IntN(20) {
			case 0:
				s.keep(slot(s.IntN(2)), -1)
			case 1, 2:
				s.call("resize", syscall.SYS_FCNTL, slot(1), syscall.F_SETPIPE_SZ, len(b)-s.IntN(2))
			case 3:
				s.call("size", syscall.SYS_FCNTL, slot(0), syscall.F_GETPIPE_SZ)
			case 4, 5, 6, 7, 8, 9:
				s.call("read", syscall.SYS_READ, slot(0), b, len(b))
			default:
				s.call("write", syscall.SYS_WRITE, slot(1), b, len(b))
			}
		}
	}, syscall.EAGAIN, syscall.EPIPE, syscall.ENOTSOCK, syscall.EBUSY)
}

func needIPv6(t *testing.T) {
	l, err := net.Listen("tcp6", "[::1]:0")
	if err != nil {
		t.Skip(err)
	}
	l.Close()
}

func (s *system) datagrams(family int) {
	var addresses [][]byte
	for i := range s.fds {
		addresses = append(addresses, s.bound(slot(i), family, syscall.SOCK_DGRAM))
	}
	for range 60 {
		fd, to, b := s.slot(), s.slot(), s.data(20)
		switch s.note("address %d", to); s.IntN(10) {
		case 0:
			s.call("connect", syscall.SYS_CONNECT, fd, addresses[to], len(addresses[to]))
		case 1, 2, 3:
			s.call("sendto", syscall.SYS_SENDTO, fd, b, len(b), 0, addresses[to], len(addresses[to]))
		default:
			s.transfer(fd)
		}
	}
}

func (s *system) setOption(fd slot, o option, value int32) {
	s.note("value %d", value)
	s.call("set", syscall.SYS_SETSOCKOPT, fd, int(o>>32), int(uint32(o)), int32s(value), 4)
}

// sockaddr returns an address with the port 0, or the path "socket".
func sockaddr(family int, host ip) []byte {
	switch b := host.bytes(); family {
	case syscall.AF_INET:
		return slices.Concat(int32s(syscall.AF_INET), b[12:], int32s(0, 0))
	case syscall.AF_INET6:
		return slices.Concat(int32s(syscall.AF_INET6, 0), b[:], int32s(0))
	}
	return []byte("\x01\x00socket\x00")
}

func int32s(values ...int32) []byte {
	b, _ := binary.Append(nil, binary.LittleEndian, values)
	return b
}

func (s *system) socket(fd slot, family, kind int) {
	s.keep(fd, s.call("socket", syscall.SYS_SOCKET, family, kind|syscall.SOCK_NONBLOCK, 0))
	s.raw(syscall.SYS_SETSOCKOPT, fd, syscall.IPPROTO_TCP, syscall.TCP_NODELAY, int32s(1), 4) // as Go does
}

// bound opens a socket with a free address, and returns that.
func (s *system) bound(fd slot, family, kind int) []byte {
	a := sockaddr(family, localhost)
	if family == syscall.AF_INET6 {
		a = sockaddr(family, localhost6)
	}
	s.socket(fd, family, kind)
	s.call("bind", syscall.SYS_BIND, fd, a, len(a))
	s.call("getsockname", syscall.SYS_GETSOCKNAME, fd, a, int32s(int32(len(a))))
	return a
}

func (s *system) streams(family int) {
	a := s.bound(server, family, syscall.SOCK_STREAM)
	s.socket(rival, family, syscall.SOCK_STREAM)
	s.call("bind", syscall.SYS_BIND, rival, a, len(a))
	for range 6 {
		if s.IntN(2) == 0 {
			s.call("listen", syscall.SYS_LISTEN, server, 16)
		}
		s.socket(dialer, family, syscall.SOCK_STREAM)
		s.call("connect", syscall.SYS_CONNECT, dialer, a, len(a))
		s.keep(accepted, s.call("accept", syscall.SYS_ACCEPT4, server, 0, 0, syscall.SOCK_NONBLOCK))
		s.transfer(oneOf(s, server, rival))
		for range 12 {
			switch fd := oneOf(s, dialer, accepted); s.IntN(12) {
			case 0:
				s.keep(fd, -1)
			case 1:
				s.call("shutdown", syscall.SYS_SHUTDOWN, fd, syscall.SHUT_WR)
			case 2:
				s.call("linger", syscall.SYS_SETSOCKOPT, fd, syscall.SOL_SOCKET, syscall.SO_LINGER, int32s(1, 0), 8)
			default:
				s.transfer(fd)
			}
		}
	}
}

func (s *system) transfer(fd slot) {
	b := s.data(20)
	switch s.IntN(9) {
	case 0, 1, 2:
		s.call("write", syscall.SYS_WRITE, fd, b, len(b))
	case 3, 4, 5:
		s.call("read", syscall.SYS_READ, fd, b, len(b))
	case 6:
		s.call("peek", syscall.SYS_RECVFROM, fd, b, len(b), syscall.MSG_PEEK, 0, 0)
	case 7:
		b = int32s(0)
		s.call("error", syscall.SYS_GETSOCKOPT, fd, syscall.SOL_SOCKET, syscall.SO_ERROR, b, int32s(4))
	case 8:
		s.call("getpeername", syscall.SYS_GETPEERNAME, fd, make([]byte, 16), int32s(16))
	}
	s.note("buffer %q", b)
}
