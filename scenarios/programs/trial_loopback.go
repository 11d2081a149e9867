package programs

import (
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"

	"schism/sim"
)

// This file has the trial run's advice for servers that use 127.0.0.1.

// loopbackCause begins the remedy in all advice on the loopback.
const loopbackCause = "Each server is a host of its own, so 127.0.0.1 leads to another server only on the ports in " +
	"Cluster.LoopbackPorts."

// loopbackRemedy describes how to run servers whose source fixes the address 127.0.0.1.
func (t *trial) loopbackRemedy() string {
	size := slices.Max(append([]int{len(t.servers)}, t.sizes...))
	_, private := t.Ports()
	rows := likelyPorts(t.PortsOf(sim.Server(1)), t.PortsOf(sim.Server(2)), private, size)
	if len(rows) == 0 {
		rows = [][]int{consecutive(8080, 1, size)}
	}
	var literals []string
	for _, row := range rows {
		literals = append(literals, "{"+strings.ReplaceAll(portList(row), " ", ", ")+"}")
	}
	return loopbackCause + "\n" +
		"If the server's source fixes that address, start the servers as on one host: give each its own ports in\n" +
		"Program.Args, as in \"-port=808{index}\", and name its peers by 127.0.0.1 and their ports. Then list the\n" +
		"ports of n1, n2 and so on, with a row for each service, such as:\n" +
		"    LoopbackPorts: [][]int{" + strings.Join(literals, ", ") + "},"
}

// likelyPorts guesses Cluster.LoopbackPorts for `size` servers from the sorted ports of the first two, since the others
// may never have started. It lists the ports that differ, or that are private to their node, and spaces them evenly.
func likelyPorts(first, second, private []int, size int) (rows [][]int) {
	// If n2 has no ports of its own yet, the rows must not run into each other, as those of 7000 and 7001 would.
	step := 1
	for i := 1; i < len(first); i++ {
		if first[i]-first[i-1] < size {
			step = 100
		}
	}
	for i, port := range first {
		switch {
		case len(second) == len(first) && second[i] != port:
			rows = append(rows, consecutive(port, second[i]-port, size))
		case slices.Contains(private, port):
			rows = append(rows, consecutive(port, step, size))
		}
	}
	return rows
}

// consecutive returns n ports from first on, which are step apart.
func consecutive(first, step, n int) (ports []int) {
	for i := range n {
		ports = append(ports, first+i*step)
	}
	return ports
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

// refusedLoopback matches the error of a dial to the loopback. Its groups are the address and its port.
var refusedLoopback = regexp.MustCompile(
	`\bdial tcp[46]? ((?:127\.0\.0\.1|\[::1\]):(\d+)): connect: connection refused`)

// localhostAdvice returns the remedy for servers that listen on their loopback, or have dialed it in vain. It returns
// "" if there is no sign of either. A listed port is no such sign, since its owner may only have been late.
func (t *trial) localhostAdvice() string {
	if _, private := t.Ports(); len(private) > 0 {
		return fmt.Sprintf("They listen on localhost, port %s, which no other node can reach. If that is for their "+
			"peers, give them {ip} in Program.Args, or else set:\n    Files: map[string]string{\"/etc/hosts\": "+
			"\"{ip} localhost\\n{servers(\\n):{ip} {name}}\"},\n%s\n", portList(private), t.loopbackRemedy())
	}
	for _, m := range refusedLoopback.FindAllStringSubmatch(t.output(), -1) {
		if port, _ := strconv.Atoi(m[2]); t.loopbackPorts.Owner(port) == 0 {
			return fmt.Sprintf("A server has dialed %s in vain. If that is meant to be a peer, give it the addresses "+
				"of its peers in Program.Args, with {peers:...}.\n%s\n", m[1], t.loopbackRemedy())
		}
	}
	return ""
}

// loopbackAtStart describes servers whose port for clients no other node can reach, on a new line, or returns "". Many
// servers join their cluster through that port, and exit if they cannot. isolationProblems covers the other ports.
func (t *trial) loopbackAtStart() string {
	if problem := t.portProblem(); strings.Contains(problem, loopbackCause) {
		return "\n" + problem
	}
	return ""
}

// isolationProblems describes servers that use their loopback, and have never heard from each other. Their errors to
// clients are then only a consequence.
func (t *trial) isolationProblems() []string {
	advice := strings.TrimSpace(t.localhostAdvice())
	if advice == "" || len(t.servers) < 2 || len(t.dependencies) > 0 || t.portProblem() != "" {
		return nil
	}
	talk := func(a, b sim.NodeID) bool { return t.Talk(a, b, 0) }
	if len(connectedGroups(t.servers, talk)) < len(t.servers) {
		return nil
	}
	return []string{"The servers have exchanged no data, which may be the cause of all that follows.\n" + advice}
}
