//go:build linux && (amd64 || arm64)

package kernel

import (
	"math/rand/v2"
	"slices"
	"strconv"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

func (s *socket) isBound() bool { return s.local.port != 0 || s.local.path != "" }

// speaks reports whether s can use the version of IP that h has.
func (s *socket) speaks(h ip) bool {
	if s.local.host == any6 {
		return h.is6() || !s.enabled(optionV6Only)
	}
	return h.is6() == s.local.host.is6()
}

// covers reports whether the local address of s includes a, which is an IP address or an abstract path.
func (s *socket) covers(a address) bool {
	if s.local.host.isWildcard() && s.speaks(a.host) {
		a.host = s.local.host
	}
	return s.local.equal(a)
}

// rivals reports whether two sockets compete for a local address.
func rivals(a, b *socket) bool {
	return a != b && a.kind == b.kind && (a.covers(b.local) || b.covers(a.local))
}

// inUse reports whether another socket has the local address of s, and does not share it. See socket(7).
func (k *Kernel) inUse(s *socket) bool {
	return slices.ContainsFunc(k.bound, func(other *socket) bool {
		both := func(o option) bool { return s.isIP() && s.enabled(o) && other.enabled(o) }
		return rivals(s, other) && !both(optionReusePort) && (!both(optionReuseAddress) || other.state == listening)
	})
}

func (k *Kernel) bind(s *socket, a address) errno {
	switch {
	case a.host.isGroup() && s.kind == syscall.SOCK_DGRAM:
		return k.unsupported(&Call{trap: syscall.SYS_BIND}, "multicast or broadcast")
	case !k.isLocal(a.host):
		return syscall.EADDRNOTAVAIL
	case s.family == syscall.AF_NETLINK, s.family == syscall.AF_UNIX && s.isBound() && a.path == "":
		return 0
	case s.isBound() || !s.speaks(a.host):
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
		return k.bindEphemeral(s, a, false)
	}
	unbound := s.local
	if s.local = a; !a.isFile() && k.inUse(s) {
		s.local = unbound
		return syscall.EADDRINUSE
	}
	k.bound = append(k.bound, s)
	return 0
}

// bindEphemeral binds s to the host of a with a free port, or to a free abstract path of five hexadecimal digits.
//
// The search continues where the last one ended, so a port is not used again while the peer may still have its old
// connection. As on Linux, dials prefer even ports and others odd ones: a dial hardly takes the port of a listener.
func (k *Kernel) bindEphemeral(s *socket, a address, dial bool) errno {
	unbound := s.local
	for tries := range wire.Ports * 2 {
		port := wire.FirstPort + k.nextPort%wire.Ports
		k.nextPort = (k.nextPort + 1) % wire.Ports
		if tries < wire.Ports && dial != (port%2 == 0) || k.portOwners[port] != 0 {
			continue
		}
		if s.local = (address{host: a.host, port: port}); !s.isIP() {
			s.local = address{path: "\x000" + strconv.FormatUint(uint64(port), 16)}
		}
		if !slices.ContainsFunc(k.bound, func(other *socket) bool { return rivals(s, other) }) {
			k.bound = append(k.bound, s)
			return 0
		}
	}
	s.local = unbound
	return syscall.EADDRINUSE
}

// receiver returns the socket of this node that gets a connection or a datagram.
func (k *Kernel) receiver(kind int, from, to address) (*socket, errno) {
	if to.isFile() {
		return k.receiverAt(kind, to.path)
	}
	var best []*socket
	highest := 0
	for _, s := range k.bound {
		if fit := s.fit(kind, from, to); fit > highest {
			best, highest = append(best[:0], s), fit
		} else if fit == highest && fit > 0 {
			best = append(best, s)
		}
	}
	switch {
	case best == nil:
		return nil, syscall.ECONNREFUSED
	case best[0].enabled(optionReusePort): // a hash of the source chooses, so that one sender stays with one socket
		return best[rand.NewPCG(uint64(from.host.canonical()), uint64(from.port)).Uint64()%uint64(len(best))], 0
	}
	return best[len(best)-1], 0
}

// fit returns 0 if s does not take a connection or a datagram, and otherwise more for a closer match. Linux prefers a
// specific address to a wildcard, then a connected socket, then one for IPv4 only.
func (s *socket) fit(kind int, from, to address) int {
	associated := s.isIP() && s.state == connected
	if s.kind != kind || !s.covers(to) || kind == syscall.SOCK_STREAM && s.state != listening ||
		associated && !s.remote.equal(from) {
		return 0
	}
	return 1 + 4*bit(!s.local.host.isWildcard()) + 2*bit(associated) + bit(s.family == syscall.AF_INET)
}

// receiverAt is receiver for the path of a Unix socket.
func (k *Kernel) receiverAt(kind int, path string) (*socket, errno) {
	n, err := k.lookup(atCwd, path, true)
	if err != 0 {
		return nil, err
	}
	for _, s := range k.bound {
		switch {
		case s.inode != n:
		case s.kind != kind:
			return nil, syscall.EPROTOTYPE
		case kind == syscall.SOCK_DGRAM || s.state == listening:
			return s, 0
		}
	}
	return nil, syscall.ECONNREFUSED
}

func bit(b bool) int {
	if b {
		return 1
	}
	return 0
}
