//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
	"strconv"
	"strings"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

// ip is an IPv4 address as a number, or one of the three kinds of IPv6 address that a host with IPv6 on its loopback
// interface only can tell apart. An IPv4-mapped address is held as the IPv4 address.
type ip int64

const (
	any4      ip = 0
	localhost ip = 127<<24 | 1

	any6       ip = 1 << 32
	localhost6 ip = any6 + 1
	foreign6   ip = any6 + 2
)

func (h ip) is6() bool        { return h >= any6 }
func (h ip) isWildcard() bool { return h == any4 || h == any6 }
func (h ip) isPrivate() bool  { return h>>24 == wire.PrivateNetwork>>24 }

// isGroup reports whether h is an IPv4 address for multicast or broadcast.
func (h ip) isGroup() bool { return h>>28 == 0xe || h == 1<<32-1 || h == privateBroadcast }

func (h ip) isNode() bool {
	network := h.canonical() &^ 0xff
	return network == wire.Servers || network == wire.Clients
}

// canonical returns the first address of a node for its private one, and other addresses unchanged. The two are
// aliases, so that a program that binds to the address of eth0 can be reached by its host name, as on a real host.
func (h ip) canonical() ip {
	if first := h&0xffffff | 127<<24; h.isPrivate() && first.isNode() {
		return first
	}
	return h
}

// bytes returns h as an IPv6 address. That of IPv4 is in the last four bytes.
func (h ip) bytes() (b [16]byte) {
	if binary.BigEndian.PutUint32(b[12:], uint32(h)); !h.is6() {
		b[10], b[11] = 0xff, 0xff
	}
	return b
}

func parseIPv6(b [16]byte) ip {
	for _, h := range [...]ip{any6, localhost6, ip(binary.BigEndian.Uint32(b[12:]))} {
		if h.bytes() == b {
			return h
		}
	}
	return foreign6
}

// address is an IP address with a port, or the path of a Unix socket. An abstract path begins with a zero byte.
type address struct {
	host ip
	port uint16
	path string
}

func addressOf(e wire.Endpoint) address { return address{host: ip(e.Host()), port: e.Port()} }

func (a address) String() string {
	part := func(shift int) string { return strconv.Itoa(int(byte(a.host >> shift))) }
	host := part(24) + "." + part(16) + "." + part(8) + "." + part(0)
	switch a.host {
	case any6:
		host = "[::]"
	case localhost6:
		host = "[::1]"
	}
	return host + ":" + strconv.Itoa(int(a.port))
}

func (a address) isFile() bool { return a.path != "" && a.path[0] != 0 }

func (a address) equal(b address) bool {
	return a.port == b.port && a.path == b.path && a.host.canonical() == b.host.canonical()
}

// parseAddress reads a struct sockaddr.
func (s *socket) parseAddress(b []byte) (address, errno) {
	const sizeWithoutScope = syscall.SizeofSockaddrInet6 - 4
	switch {
	case len(b) < 2, s.family == syscall.AF_INET && len(b) < syscall.SizeofSockaddrInet4,
		s.family == syscall.AF_INET6 && len(b) < sizeWithoutScope:
		return address{}, syscall.EINVAL
	case binary.LittleEndian.Uint16(b) != s.family:
		return address{}, syscall.EAFNOSUPPORT
	case s.family == syscall.AF_INET:
		return address{host: ip(binary.BigEndian.Uint32(b[4:])), port: binary.BigEndian.Uint16(b[2:])}, 0
	case s.family == syscall.AF_INET6:
		return address{host: parseIPv6([16]byte(b[8:])), port: binary.BigEndian.Uint16(b[2:])}, 0
	case s.family == syscall.AF_NETLINK:
		return address{}, 0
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
	switch host := a.host.bytes(); s.family {
	case syscall.AF_INET:
		b = append(binary.BigEndian.AppendUint16(b, a.port), host[12:]...)[:syscall.SizeofSockaddrInet4]
	case syscall.AF_INET6:
		b = append(binary.BigEndian.AppendUint16(b, a.port)[:8], host[:]...)[:syscall.SizeofSockaddrInet6]
	case syscall.AF_NETLINK:
		b = binary.LittleEndian.AppendUint16(b[:4], a.port)[:syscall.SizeofSockaddrNetlink]
	default:
		if b = append(b, a.path...); a.isFile() {
			b = append(b, 0)
		}
	}
	copy(unsafe.Slice(to, *size), b)
	*size = uint32(len(b))
}

// isLocal reports whether h is an address of this node.
func (k *Kernel) isLocal(h ip) bool {
	if h.isNode() && !(k.isSolo && h>>24 == localhost>>24) {
		return h.canonical() == k.host
	}
	return h.isWildcard() || h == localhost6 || h>>24 == localhost>>24
}

// route returns the route from this node to another. A socket on a loopback address gets the address of the node.
func (k *Kernel) route(from, to address) wire.Route {
	if !from.host.isNode() {
		from.host = k.host
	}
	return wire.Route{From: wire.NewEndpoint(int64(from.host), from.port),
		To: wire.NewEndpoint(int64(to.host), to.port)}
}

// destination returns the address that a connect or a send to a reaches: a wildcard stands for this host.
func (s *socket) destination(a address) address {
	switch {
	case !s.isIP():
	case a.host == any4:
		a.host = localhost
	case a.host == any6:
		a.host = localhost6
	}
	return a
}

// source returns the address from which s sends to a destination. It binds s to an ephemeral port if necessary.
//
// There is a default route for IPv4, since programs find their own address by connecting a UDP socket to a public one.
// Its gateway has no uplink: it drops datagrams, and answers a dial with "network is unreachable".
func (k *Kernel) source(s *socket, to address) (from address, err errno) {
	if !s.isIP() {
		return s.local, 0
	}
	outside := !k.isLocal(to.host) && (!to.host.isNode() || k.isSolo)
	k.noteDestination(s, to, outside)
	if outside && (to.host.is6() || s.kind == syscall.SOCK_STREAM) || !s.speaks(to.host) {
		return from, syscall.ENETUNREACH
	}
	if s.local.port == 0 {
		err = k.bindEphemeral(s, s.local, s.kind == syscall.SOCK_STREAM)
	}
	switch from = s.local; {
	case !from.host.isWildcard():
	case to.host.is6():
		from.host = localhost6
	case outside || to.host.isPrivate():
		from.host = k.privateHost()
	case to.host.isNode():
		from.host = k.host
	default:
		from.host = localhost
	}
	return from, err
}
