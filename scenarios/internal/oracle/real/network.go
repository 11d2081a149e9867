package main

import (
	"bytes"
	"context"
	"fmt"
	"net"
	"os"
	"os/exec"
	"strings"

	"schism/sim"
)

// namespace is a network namespace. It has no name, so the kernel removes it with its last file, socket and process,
// even if the recorder is killed.
type namespace struct{ *os.File }

// run runs a tool within n.
func (n namespace) run(input, tool string, args ...string) error {
	var output bytes.Buffer
	c := exec.Command(tool, args...)
	c.Stdin = strings.NewReader(input)
	c.Stderr = &output
	if err := n.start(c); err != nil {
		return err
	}
	if err := c.Wait(); err != nil {
		return fmt.Errorf("%s, which needs CAP_NET_ADMIN: %w: %s", tool, err, bytes.TrimSpace(output.Bytes()))
	}
	return nil
}

// network has a namespace for each node, and one for the router between them. No link leads anywhere else.
//
// A partition drops packets in the router. A relay would acknowledge them, and so hide the backoff of TCP.
type network struct {
	router namespace
	hosts  map[sim.NodeID]namespace
}

// link is one direction between two nodes.
type link struct{ from, to sim.NodeID }

// subnet returns the first three bytes of the addresses between a node and the router.
func subnet(n sim.NodeID) string {
	if n.IsClient() {
		return fmt.Sprintf("10.77.%d", 100+n.Number())
	}
	return fmt.Sprintf("10.77.%d", n.Number())
}

func address(n sim.NodeID) string { return subnet(n) + ".2" }

// The input of ip for the two ends of a node's link.
const (
	routerEnd = `link add name %[1]v up type veth peer name eth0 netns /proc/%[2]d/fd/%[3]d
address add %[4]s.1/24 dev %[1]v
`
	hostEnd = `link set lo up
link set eth0 up
address add %[1]s.2/24 dev eth0
route add 10.77.0.0/16 via %[1]s.1
`
)

// open creates the namespaces. The caller must call close, also after an error.
func (w *network) open(nodes []sim.NodeID) (err error) {
	if w.router, err = newNamespace(); err != nil {
		return err
	}
	forward := func() error { return os.WriteFile("/proc/sys/net/ipv4/ip_forward", []byte("1"), 0) }
	if err := w.router.do(forward); err != nil {
		return fmt.Errorf("the router needs CAP_NET_ADMIN and a writable /proc/sys: %w", err)
	}

	w.hosts = map[sim.NodeID]namespace{}
	for _, n := range nodes {
		host, err := newNamespace()
		if err != nil {
			return err
		}
		w.hosts[n] = host
		commands := fmt.Sprintf(routerEnd, n, os.Getpid(), host.Fd(), subnet(n))
		if err := w.router.run(commands, "ip", "-batch", "-"); err != nil {
			return err
		}
		if err := host.run(fmt.Sprintf(hostEnd, subnet(n)), "ip", "-batch", "-"); err != nil {
			return err
		}
	}
	return w.drop(nil)
}

func (w *network) close() {
	w.router.Close()
	for _, host := range w.hosts {
		host.Close()
	}
}

// drop replaces the set of links that lose all packets, in one transaction.
func (w *network) drop(cuts map[link]bool) error {
	rules := "add table ip schism\nflush table ip schism\n" +
		"add chain ip schism cuts { type filter hook forward priority 0; }\n"
	for l := range cuts {
		rules += fmt.Sprintf("add rule ip schism cuts ip saddr %s ip daddr %s drop\n", address(l.from), address(l.to))
	}
	return w.router.run(rules, "nft", "-f", "-")
}

// dial opens a connection over a link.
func (w *network) dial(ctx context.Context, l link, port int) (conn net.Conn, err error) {
	err = w.hosts[l.from].do(func() (err error) {
		conn, err = new(net.Dialer).DialContext(ctx, "tcp4", fmt.Sprintf("%s:%d", address(l.to), port))
		return err
	})
	return conn, err
}
