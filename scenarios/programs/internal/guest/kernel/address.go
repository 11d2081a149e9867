//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

const (
	localhost = 127<<24 | 1
	// The range of ephemeral ports.
	firstPort, ports = 32768, 28232
)

// address is an IPv4 address with a port, or the path of a Unix socket. An abstract path begins with a zero byte.
type address struct {
	host uint32
	port uint16
	path string
}

func (a address) String() string {
	part := func(shift int) string { return strconv.Itoa(int(byte(a.host >> shift))) }
	return part(24) + "." + part(16) + "." + part(8) + "." + part(0) + ":" + strconv.Itoa(int(a.port))
}

func (a address) isFile() bool { return a.path != "" && a.path[0] != 0 }

// parseAddress reads a struct sockaddr.
func (s *socket) parseAddress(b []byte) (address, errno) {
	switch {
	case len(b) <= 2 || s.family == syscall.AF_INET && len(b) < syscall.SizeofSockaddrInet4:
		return address{}, syscall.EINVAL
	case binary.LittleEndian.Uint16(b) != s.family:
		return address{}, syscall.EAFNOSUPPORT
	case s.family == syscall.AF_INET:
		return address{host: binary.BigEndian.Uint32(b[4:]), port: binary.BigEndian.Uint16(b[2:])}, 0
	}
	a := address{path: string(b[2:])}
	if a.isFile() {
		a.path, _, _ = strings.Cut(a.path, "\x00")
	}
	return a, 0
}

// storeAddress writes a struct sockaddr and its size, unless to is nil.
func (s *socket) storeAddress(a address, to *byte, size *uint32) {
	if to == nil {
		return
	}
	b := binary.LittleEndian.AppendUint16(make([]byte, 0, syscall.SizeofSockaddrAny), s.family)
	if s.family == syscall.AF_INET {
		b = binary.BigEndian.AppendUint32(binary.BigEndian.AppendUint16(b, a.port), a.host)
		b = b[:syscall.SizeofSockaddrInet4]
	} else if b = append(b, a.path...); a.isFile() {
		b = append(b, 0)
	}
	copy(unsafe.Slice(to, *size), b)
	*size = uint32(len(b))
}

// isLocal reports whether host is an address of this node.
func (k *Kernel) isLocal(host uint32) bool {
	return host == 0 || host == k.host || host>>8 == localhost>>8
}

func isNode(host uint32) bool { return host&^0xff == wire.Servers || host&^0xff == wire.Clients }

// boundTo returns the socket of the given type that has an IP address or an abstract path, or nil.
func (k *Kernel) boundTo(kind int, a address) *socket {
	for _, s := range k.bound {
		if l := s.local; s.kind == kind && l.port == a.port && l.path == a.path &&
			(l.host == a.host || l.host == 0 || a.host == 0) {
			return s
		}
	}
	return nil
}

// receiver returns the socket of this node that gets connections or datagrams for a.
func (k *Kernel) receiver(kind int, a address) (*socket, errno) {
	var found *socket
	if a.isFile() {
		n, err := k.lookup(atCwd, a.path, true)
		if err != 0 {
			return nil, err
		}
		for _, s := range k.bound {
			if s.inode == n {
				found = s
			}
		}
	} else {
		found = k.boundTo(kind, a)
	}
	switch {
	case found != nil && found.kind != kind:
		return nil, syscall.EPROTOTYPE
	case found == nil || kind == syscall.SOCK_STREAM && found.state != listening:
		return nil, syscall.ECONNREFUSED
	}
	return found, 0
}

func (k *Kernel) bind(s *socket, a address) errno {
	switch {
	case !k.isLocal(a.host):
		return syscall.EADDRNOTAVAIL
	case s.local != address{}:
		return syscall.EINVAL
	case a.isFile():
		e, err := k.vacant(atCwd, a.path)
		if err == syscall.EEXIST {
			return syscall.EADDRINUSE
		}
		if err == 0 {
			s.inode, err = k.create(e, fstree.Socket|0o777&^k.umask, "")
		}
		if err != 0 {
			return err
		}
	case a.path == "" && a.port == 0:
		for tries := 0; a.port == 0 || k.boundTo(s.kind, a) != nil; tries++ {
			if tries == ports {
				return syscall.EADDRINUSE
			}
			a.port, k.nextPort = firstPort+k.nextPort, (k.nextPort+1)%ports
		}
	case k.boundTo(s.kind, a) != nil:
		return syscall.EADDRINUSE
	}
	s.local, k.bound = a, append(k.bound, s)
	return 0
}

// source returns the address from which s sends to a destination. It binds s to an ephemeral port if necessary.
func (k *Kernel) source(s *socket, to address) (from address, err errno) {
	if s.family == syscall.AF_UNIX {
		return s.local, 0
	}
	if !k.isLocal(to.host) && !isNode(to.host) {
		return from, syscall.ENETUNREACH
	}
	if s.local.port == 0 {
		err = k.bind(s, address{})
	}
	if from = s.local; from.host == 0 {
		if from.host = localhost; isNode(to.host) {
			from.host = k.host
		}
	}
	return from, err
}
