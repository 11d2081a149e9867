//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
	"syscall"
	"testing"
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

func TestUnixStreamsBehaveAsOnLinux(t *testing.T) {
	compare(t, func(s *system) { s.streams(syscall.AF_UNIX) }, syscall.ECONNREFUSED, syscall.ECONNRESET, syscall.EPIPE)
}

func TestUDPBehavesAsOnLinux(t *testing.T) {
	compare(t, func(s *system) {
		var addresses [][]byte
		for i := range s.fds {
			addresses = append(addresses, s.bound(slot(i), syscall.AF_INET, syscall.SOCK_DGRAM))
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
	}, syscall.ECONNREFUSED, syscall.EDESTADDRREQ, syscall.EAGAIN)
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
	a := []byte{syscall.AF_INET, 0, 0, 0, 127, 0, 0, 1, 15: 0}
	if family == syscall.AF_UNIX {
		a = []byte("\x01\x00socket\x00")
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
