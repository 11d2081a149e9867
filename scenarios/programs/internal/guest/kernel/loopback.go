//go:build linux && (amd64 || arm64)

package kernel

// This file lets the servers of a cluster share 127.0.0.1, as they would on one host. Each listed port of the loopback
// belongs to one server; see programs.Cluster.LoopbackPorts. The kernel translates addresses where a packet leaves or
// enters the node, so the world sees ordinary traffic between two nodes, and all its faults apply.
//
// For example, if 7002 belongs to n2, a dial from n1 to 127.0.0.1:7002 travels to 127.0.1.2:7002, and reaches the
// listener on 127.0.0.1:7002 there. That listener sees the source 127.0.1.1, since ephemeral ports belong to no server,
// and a reply to 127.0.0.1 could not find its way back.

// outbound returns the address to which a packet for the destination a travels.
func (k *Kernel) outbound(a address) address {
	if owner := k.portOwners[a.port]; owner != 0 && owner != k.host && a.host.isLoopback() {
		a.host = owner
	}
	return a
}

// inbound returns the addresses under which a socket of this node knows a packet from another node. They are those of
// the loopback if one of the two ports is listed, and a socket takes the packet there.
func (k *Kernel) inbound(kind int, from, to address) (address, address) {
	if !k.isListed(from) && !k.isListed(to) {
		return from, to
	}
	for _, host := range [...]ip{localhost, localhost6} {
		source := from
		if k.isListed(from) {
			source.host = host
		}
		destination := address{host: host, port: to.port}
		if _, err := k.receiver(kind, source, destination); err == 0 {
			return source, destination
		}
	}
	return from, to
}

// isListed reports whether a is the address of a server with one of its own ports of the loopback.
func (k *Kernel) isListed(a address) bool {
	owner := k.portOwners[a.port]
	return owner != 0 && owner == a.host.canonical()
}

func (h ip) isLoopback() bool { return h == localhost || h == localhost6 }
