package node

import (
	"slices"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// LoopbackPorts is the field of programs.Cluster: each row lists the ports of one service for n1, n2 and so on. No port
// occurs twice. A row may be longer than the run has servers.
type LoopbackPorts [][]int

// Owner returns the server to which a port belongs, or 0.
func (l LoopbackPorts) Owner(port int) sim.NodeID {
	for _, row := range l {
		if i := slices.Index(row, port); i >= 0 {
			return sim.Server(i + 1)
		}
	}
	return 0
}

// At returns the port of the same service at a server. A port that is not listed is the same at all servers.
func (l LoopbackPorts) At(server sim.NodeID, port int) int {
	for _, row := range l {
		if slices.Contains(row, port) && server.Number() <= len(row) {
			return row[server.Number()-1]
		}
	}
	return port
}

// isLoopbackName reports whether a dial to the host of a URL leads to the loopback.
func isLoopbackName(host string) bool {
	return slices.Contains([]string{"localhost", "127.0.0.1", "::1", "", "0.0.0.0", "::"}, strings.ToLower(host))
}

// sendPortOwners adds the owners of the listed ports to the first frame. A dependency keeps its whole loopback.
func (p *process) sendPortOwners() {
	if p.id.IsDependency() {
		return
	}
	for _, row := range p.run.LoopbackPorts {
		for i, port := range row[:min(len(row), len(p.run.Servers))] {
			p.in.Add(wire.Record{Op: wire.PortOwner, A: int64(port), B: hostOf(sim.Server(i + 1))})
		}
	}
}
