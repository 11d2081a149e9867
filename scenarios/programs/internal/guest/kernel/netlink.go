//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

// The host has two interfaces. eth0 has exactly one address: with a second one, hashicorp/go-sockaddr would start the
// program ip to choose between them.
const (
	indexLoopback, indexEthernet = 1, 2

	privatePrefix    = 16
	privateBroadcast = ip(wire.PrivateNetwork | 0xffff)
	gateway          = ip(wire.PrivateNetwork | 1)
)

func (k *Kernel) privateHost() ip { return ip(wire.Private(int64(k.host))) }

// netlinkRequest answers a request for all links, addresses or routes. See rtnetlink(7).
func (k *Kernel) netlinkRequest(s *socket, request []byte) (int, errno) {
	if len(request) <= syscall.NLMSG_HDRLEN {
		return 0, syscall.EINVAL
	}
	kind, flags := binary.LittleEndian.Uint16(request[4:]), binary.LittleEndian.Uint16(request[6:])
	sequence, family := request[8:12], request[syscall.NLMSG_HDRLEN]
	var entries [][]byte
	switch {
	case flags&syscall.NLM_F_DUMP == 0:
	case kind == syscall.RTM_GETLINK:
		kind, entries = syscall.RTM_NEWLINK, k.linkEntries()
	case kind == syscall.RTM_GETADDR:
		kind, entries = syscall.RTM_NEWADDR, k.addressEntries()
	case kind == syscall.RTM_GETROUTE:
		kind, entries = syscall.RTM_NEWROUTE, k.routeEntries()
	}
	if entries == nil {
		return 0, k.unsupported(&Call{trap: syscall.SYS_SENDTO},
			"a netlink request other than a dump of links, addresses or routes")
	}
	answer := func(kind uint16, body []byte) {
		k.enqueue(s, new(address), slices.Concat(word(syscall.NLMSG_HDRLEN+len(body)),
			word(syscall.NLM_F_MULTI<<16|int(kind)), sequence, word(int(s.local.port)), body))
	}
	for _, entry := range entries { // each begins with its family
		if family == syscall.AF_UNSPEC || entry[0] == syscall.AF_UNSPEC || entry[0] == family {
			answer(kind, entry)
		}
	}
	answer(syscall.NLMSG_DONE, word(0))
	return len(request), 0
}

// linkEntries returns a struct ifinfomsg with its attributes for each interface.
func (k *Kernel) linkEntries() [][]byte {
	link := func(index, hardware, flags int, attributes ...[]byte) []byte {
		return slices.Concat(word(hardware<<16), word(index), word(flags|syscall.IFF_UP|syscall.IFF_RUNNING), word(0),
			slices.Concat(attributes...))
	}
	return [][]byte{
		link(indexLoopback, syscall.ARPHRD_LOOPBACK, syscall.IFF_LOOPBACK,
			attribute(syscall.IFLA_IFNAME, []byte("lo\x00")), attribute(syscall.IFLA_MTU, word(65536)),
			attribute(syscall.IFLA_ADDRESS, make([]byte, 6))),
		link(indexEthernet, syscall.ARPHRD_ETHER, syscall.IFF_BROADCAST|syscall.IFF_MULTICAST,
			attribute(syscall.IFLA_IFNAME, []byte("eth0\x00")), attribute(syscall.IFLA_MTU, word(1500)),
			attribute(syscall.IFLA_ADDRESS, append([]byte{2, 0}, k.privateHost().packed()...))),
	}
}

// addressEntries returns a struct ifaddrmsg with its attributes for each address.
func (k *Kernel) addressEntries() [][]byte {
	entry := func(index int, family, prefix, scope byte, h ip) []byte {
		b := slices.Concat([]byte{family, prefix, syscall.IFA_F_PERMANENT, scope}, word(index),
			attribute(syscall.IFA_ADDRESS, h.packed()))
		if family == syscall.AF_INET {
			b = append(b, attribute(syscall.IFA_LOCAL, h.packed())...)
		}
		return b
	}
	return [][]byte{
		entry(indexLoopback, syscall.AF_INET, 8, syscall.RT_SCOPE_HOST, localhost),
		entry(indexEthernet, syscall.AF_INET, privatePrefix, syscall.RT_SCOPE_UNIVERSE, k.privateHost()),
		entry(indexLoopback, syscall.AF_INET6, 128, syscall.RT_SCOPE_HOST, localhost6),
	}
}

// routeEntries returns a struct rtmsg with its attributes for the default route, and for that of the private network.
func (k *Kernel) routeEntries() [][]byte {
	route := func(prefix, scope byte, target []byte) []byte {
		return slices.Concat([]byte{syscall.AF_INET, prefix, 0, 0, syscall.RT_TABLE_MAIN, syscall.RTPROT_BOOT, scope,
			syscall.RTN_UNICAST}, word(0), target, attribute(syscall.RTA_PREFSRC, k.privateHost().packed()),
			attribute(syscall.RTA_OIF, word(indexEthernet)))
	}
	return [][]byte{
		route(0, syscall.RT_SCOPE_UNIVERSE, attribute(syscall.RTA_GATEWAY, gateway.packed())),
		route(privatePrefix, syscall.RT_SCOPE_LINK, attribute(syscall.RTA_DST, ip(wire.PrivateNetwork).packed())),
	}
}

// packed returns the 4 or 16 bytes of h.
func (h ip) packed() []byte {
	b := h.bytes()
	if h.is6() {
		return b[:]
	}
	return b[12:]
}

func word(n int) []byte { return binary.LittleEndian.AppendUint32(nil, uint32(n)) }

// attribute returns a struct rtattr with its value, padded to whole words.
func attribute(kind int, value []byte) []byte {
	return slices.Concat(word(kind<<16|(syscall.SizeofRtAttr+len(value))), value, make([]byte, -len(value)&3))
}
