package main

import (
	"bufio"
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
)

// store is the part of a cluster that differs between etcd and ZooKeeper.
type store interface {
	// form starts the given servers for the first time, and returns their release once they serve.
	form(servers []sim.NodeID) (release string, err error)
	// restart starts servers that are down, with a forced member list unless that is "". It returns once they run.
	restart(servers []sim.NodeID, forced string) error
	// newClient returns a client on the host of the node id.
	newClient(id sim.NodeID) client
}

// client performs one call at a time. It chooses servers and repeats requests by the rules of the scenario's clients,
// so that a different answer is due to the servers.
type client interface {
	// call returns the result and the server that has given it, or the reason why there is none.
	call(o order) (result string, server sim.NodeID, err error)
	// idle does the work between calls, such as pings. It returns within a second.
	idle()
	close()
}

// order is a call for a client.
type order struct {
	operation string
	// server is asked first, unless it is 0. If isPinned is set, no other is asked.
	server   sim.NodeID
	isPinned bool
	// syncs makes a client of ZooKeeper send a sync first.
	syncs bool
}

// cluster holds the processes and the events of one take.
type cluster struct {
	// ctx ends with the take or with abort, and kills all processes. tasks has the goroutines that end with it.
	ctx     context.Context
	abort   context.CancelCauseFunc
	tasks   sync.WaitGroup
	script  script.Script
	dir     string
	network network
	// log receives the output of the servers.
	log io.Writer

	// mu guards the fields below, and the states of the processes.
	mu        sync.Mutex
	processes map[sim.NodeID]*process
	// down holds the servers that the script has crashed. cuts is replaced, and never changed.
	down map[sim.NodeID]bool
	cuts map[link]bool
	// isNew holds the servers that the script has replaced or added. They start as new members of a running cluster.
	isNew map[sim.NodeID]bool
	// leaders lists the running servers that claim to lead, in the order of their elections.
	leaders []sim.NodeID
	// zero is the time 0 of the script. Until it is set, only the lines of the script are recorded.
	zero   time.Time
	events script.Take
}

// state is the state of a server, as far as its log shows it.
type state int

const (
	starting state = iota
	running
	following
	leading
	ended
)

// process is one incarnation of a server.
type process struct {
	*os.Process
	state state
	// complaint is the line of the log that best explains an exit.
	complaint string
	// isStandalone is set for a server of ZooKeeper that runs without elections.
	isStandalone bool
	done         chan struct{}
}

// folder returns the data folder of a server.
func (c *cluster) folder(n sim.NodeID) string { return filepath.Join(c.dir, n.String()) }

// next returns the server that a client asks after n.
func (c *cluster) next(n sim.NodeID) sim.NodeID { return sim.Server(n.Number()%c.script.Servers + 1) }

// first returns the server with which a client begins.
func (c *cluster) first(client sim.NodeID) sim.NodeID {
	return sim.Server((client.Number()-1)%c.script.Servers + 1)
}

// spawn starts a server. read updates the process by one line of its log.
func (c *cluster) spawn(n sim.NodeID, command []string, read func(p *process, line string)) error {
	cmd := exec.CommandContext(c.ctx, command[0], command[1:]...)
	cmd.Dir = c.dir
	cmd.Env = []string{"PATH=" + os.Getenv("PATH")}
	output, err := cmd.StdoutPipe()
	if err != nil {
		return err
	}
	cmd.Stderr = cmd.Stdout
	if err := c.network.hosts[n].start(cmd); err != nil {
		return err
	}

	p := &process{Process: cmd.Process, done: make(chan struct{})}
	c.mu.Lock()
	c.processes[n] = p
	c.mu.Unlock()

	c.tasks.Go(func() {
		defer close(p.done)
		lines := bufio.NewReader(output)
		for line, err := lines.ReadString('\n'); err == nil; line, err = lines.ReadString('\n') {
			fmt.Fprintf(c.log, "%s %v %v: %s", c.script.Name, c.now(), n, line)
			c.update(n, p, func() { read(p, line) })
		}
		_ = cmd.Wait() // an exit is an event, whatever its code
		c.update(n, p, func() { p.state = ended })
	})
	return nil
}

// update records the consequences of a change to a process.
func (c *cluster) update(n sim.NodeID, p *process, change func()) {
	c.mu.Lock()
	defer c.mu.Unlock()
	before := p.state
	change()
	if p.state == before {
		return
	}

	c.leaders = slices.DeleteFunc(c.leaders, func(l sim.NodeID) bool { return l == n })
	switch {
	case p.state == leading:
		c.leaders = append(c.leaders, n)
		c.addLocked(script.Event{Kind: script.Leads, Server: n.String()})
	case p.state == ended && !c.down[n]:
		c.addLocked(script.Event{Kind: script.Exits, Server: n.String(), Note: p.complaint})
	}
}

// process returns a copy of a server's latest process. A server that has never run counts as ended.
func (c *cluster) process(n sim.NodeID) process {
	c.mu.Lock()
	defer c.mu.Unlock()
	if p := c.processes[n]; p != nil {
		return *p
	}
	return process{state: ended}
}

func (c *cluster) isUp(n sim.NodeID) bool { return c.process(n).state != ended }

func (c *cluster) signal(n sim.NodeID, s os.Signal) {
	if p := c.process(n); p.state != ended {
		_ = p.Signal(s) // it may just have ended
	}
}

// awaitState waits until each of the servers is at least in the given state, which includes that it has ended.
func (c *cluster) awaitState(least state, servers ...sim.NodeID) error {
	return await(c.ctx, fmt.Sprint("the start of ", servers), func() bool {
		return !slices.ContainsFunc(servers, func(n sim.NodeID) bool { return c.process(n).state < least })
	})
}

// awaitFormed waits until all servers of a new cluster serve.
func (c *cluster) awaitFormed(servers []sim.NodeID) error {
	err := c.awaitState(following, servers...)
	for _, n := range servers {
		if p := c.process(n); p.state == ended && c.ctx.Err() == nil {
			return fmt.Errorf("%v has ended at its first start (-v shows its log): %s", n, p.complaint)
		}
	}
	if err != nil {
		return err
	}
	return await(c.ctx, "the first leader", func() bool { return c.leader() != 0 })
}

// leader returns the latest of the leaders, or 0.
func (c *cluster) leader() sim.NodeID {
	c.mu.Lock()
	defer c.mu.Unlock()
	if len(c.leaders) == 0 {
		return 0
	}
	return c.leaders[len(c.leaders)-1]
}

// side returns the value of script.Event.Side.
func (c *cluster) side(n sim.NodeID) string {
	c.mu.Lock()
	cuts := c.cuts
	c.mu.Unlock()

	side := []sim.NodeID{n}
	for i := 0; i < len(side); i++ {
		for _, other := range c.script.ServerIDs() {
			isLinked := !cuts[link{side[i], other}] || !cuts[link{other, side[i]}]
			if isLinked && c.isUp(other) && !slices.Contains(side, other) {
				side = append(side, other)
			}
		}
	}
	slices.Sort(side)
	return strings.Join(each(side, sim.NodeID.String), ",")
}

// now returns the time of the script.
func (c *cluster) now() time.Duration {
	c.mu.Lock()
	defer c.mu.Unlock()
	return c.nowLocked()
}

func (c *cluster) nowLocked() time.Duration {
	if c.zero.IsZero() {
		return 0
	}
	return time.Since(c.zero).Round(time.Millisecond)
}

// add records an event at the present time, and returns its index.
func (c *cluster) add(e script.Event) int {
	c.mu.Lock()
	defer c.mu.Unlock()
	c.addLocked(e)
	return len(c.events) - 1
}

func (c *cluster) addLocked(e script.Event) {
	if (!c.zero.IsZero() || e.Kind == script.Played) && c.ctx.Err() == nil {
		e.At = c.nowLocked()
		c.events = append(c.events, e)
	}
}

// sleep waits for d, or until the take ends.
func (c *cluster) sleep(d time.Duration) {
	select {
	case <-c.ctx.Done():
	case <-time.After(d):
	}
}
