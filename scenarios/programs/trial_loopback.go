package programs

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// This file has the trial run's advice for servers that use 127.0.0.1.

// loopbackCause begins the remedy in all advice on the loopback.
const loopbackCause = "Each server is a host of its own, so 127.0.0.1 leads to another server only on the ports in " +
	"Cluster.LoopbackPorts."

// loopbackRemedy describes how to run servers whose source fixes the address 127.0.0.1.
func (t *trial) loopbackRemedy() string {
	size := slices.Max(append([]int{len(t.servers)}, t.sizes...))
	var row []int
	for i := range size {
		row = append(row, cmp.Or(t.clientPort(), 8080)+i)
	}
	return loopbackCause + "\n" +
		"If the server's source fixes that address, start the servers as on one host: give each its own ports in\n" +
		"Program.Args, as in \"-port=808{index}\", and name its peers by 127.0.0.1 and their ports. Then list the\n" +
		"ports of n1, n2 and so on, with a row for each service, such as:\n" +
		"    LoopbackPorts: [][]int{{" + strings.ReplaceAll(portList(row), " ", ", ") + "}},"
}

func portList(ports []int) string { return strings.Trim(fmt.Sprint(ports), "[]") }

// foreignPortProblem describes a server that listens on a port which Cluster.LoopbackPorts gives to another one, or
// returns "". Clients and peers would miss that server, and a hunt could pass without having tested it.
func (t *trial) foreignPortProblem() string {
	for _, id := range t.servers {
		for _, port := range t.PortsOf(id) {
			if owner := t.loopbackPorts.Owner(port); owner != 0 && owner != id {
				return fmt.Sprintf("%s listens on the port %d, which Cluster.LoopbackPorts gives to %s. Each row "+
					"lists the ports of one service for n1, n2 and so on.\nCorrect the row, or give each server its "+
					"own port in Program.Args, as in \"-port=808{index}\".", id, port, owner)
			}
		}
	}
	return ""
}

// loopbackAdvice returns the remedy for servers whose port for clients no other node can reach, or that use their
// loopback and have not all heard from each other. A refusal on a listed port is no such sign, since its owner may only
// have been late.
func (t *trial) loopbackAdvice() string {
	reachable, private := t.Ports()
	if port := t.clientPort(); slices.Contains(private, port) || port != 0 && len(reachable) == 0 && len(private) > 0 {
		return fmt.Sprintf("The servers listen on localhost, port %s, which no other node can reach. In Program.Args, "+
			"let them listen on:\n    \"{ip}:%d\"\n%s", portList(private), port, t.loopbackRemedy())
	}

	talk := func(a, b sim.NodeID) bool { return t.Talk(a, b, 0) }
	if len(t.dependencies) > 0 || len(sides.Groups(t.servers, talk)) == 1 {
		return ""
	}
	const intro = "Not all servers have exchanged data. "
	if len(private) > 0 {
		return fmt.Sprintf(intro+"They listen on localhost, port %s, which no other node can reach.\nIf that is for "+
			"their peers, give them {ip} in Program.Args, or else set:\n    Files: map[string]string{\"/etc/hosts\": "+
			"\"{ip} localhost\\n{servers(\\n):{ip} {name}}\"},\n%s", portList(private), t.loopbackRemedy())
	}
	for _, address := range t.failures(programio.Refused) {
		if port, ok := localhostPort(address); ok && t.loopbackPorts.Owner(port) == 0 {
			return fmt.Sprintf(intro+"If %s is meant to be a peer, give the servers the addresses of their peers in "+
				"Program.Args, with {peers:...}.\n%s", address, t.loopbackRemedy())
		}
	}
	return ""
}

// localhostPort returns the port of an address on localhost. The addresses of the nodes also begin with 127.
func localhostPort(address string) (port int, ok bool) {
	number := strings.TrimPrefix(strings.TrimPrefix(address, "127.0.0.1:"), "[::1]:")
	port, err := strconv.Atoi(number)
	return port, err == nil
}
