// Package cluster builds the servers and clients of the teaching page. It does not import the harness, whose checks
// would add a half to the size of the page.
package cluster

import (
	"time"

	"schism/nemesis"
	"schism/raft/kvserver"
	"schism/sim"
	"schism/sim/threshold"
	"schism/zab/zkserver"
)

// Cluster describes one run.
type Cluster struct {
	// ZAB selects ZAB with the ZooKeeper-like tree, in place of Raft with the etcd-like store.
	ZAB bool
	// Quorum is the number of servers that commit an entry, unless Quorums declares another.
	Servers, Quorum int
	Seed            uint64
	Length          time.Duration
	Schedule        nemesis.Schedule
	// Quorums holds the sizes that the reader has chosen for Raft, or is nil.
	Quorums *threshold.Quorums
	// Work holds the lines of each visible client.
	Work [][]Line
	// Classroom selects the settings of lesson.Experiment.Classroom.
	Classroom bool
	// TuneRaft and TuneZAB change the configuration of each server.
	TuneRaft func(*kvserver.Config)
	TuneZAB  func(*zkserver.Config)
	// Moments, if not nil, gets those of the run.
	Moments *sim.Moments
}

// Latency is the longest delay of a message in a classroom run without faults.
const Latency = 12 * time.Millisecond

// Disk is the disk of all servers.
var Disk = sim.DiskProfile{SyncMin: 100 * time.Microsecond, SyncMax: 2 * time.Millisecond}

// Network returns the properties of all links.
func (c *Cluster) Network() sim.Link {
	if c.Classroom {
		return sim.Link{Min: 8 * time.Millisecond, Max: Latency}
	}
	return sim.Link{Min: 500 * time.Microsecond, Max: 10 * time.Millisecond, Loss: sim.Percent,
		Tail: sim.Percent / 10, TailMax: 100 * time.Millisecond}
}

// Clients returns the number of clients. ZAB has a hidden one after the visible ones; see Client.
func (c *Cluster) Clients() int { return len(c.Work) + int(sim.Bit(c.ZAB)) }

// Config returns the configuration of the world, without a chooser.
func (c *Cluster) Config() sim.Config {
	var servers []sim.NodeID
	for i := range c.Servers {
		servers = append(servers, sim.Server(i+1))
	}
	work := make([][]Line, c.Clients())
	copy(work, c.Work)
	return sim.Config{
		Servers: c.Servers, Clients: c.Clients(), Peers: c.Network(), Disk: Disk,
		NewServer: func(id sim.NodeID) sim.Machine { return c.server(id, servers) },
		NewClient: func(id sim.NodeID) sim.Machine { return c.Client(id, servers, work[id.Number()-1]) },
		Faults:    c.Schedule.Planned(), Limit: sim.Time(c.Length), MaxEvents: 200_000, ExitOnPanic: true,
		Moments: c.Moments,
		Provoke: func(v sim.View, n sim.NodeID, what string) (sim.NodeID, sim.Message, bool) {
			from, m := Expire(n, v.Machine(n))
			return from, m, what == Timeout && m != nil
		},
	}
}

// server returns a server with the settings of the built-in scenarios, without snapshots.
func (c *Cluster) server(id sim.NodeID, servers []sim.NodeID) sim.Machine {
	if c.ZAB {
		config := zkserver.DefaultConfig(id, servers)
		config.SnapshotEvery, config.ExtendedTypes = 0, true
		config.Zab.NotifyMax, config.Zab.SnapshotTrailing = 1600*time.Millisecond, 0
		c.TuneZAB(&config)
		return zkserver.NewServer(config)
	}
	config := kvserver.DefaultConfig(id, servers)
	config.SnapshotEvery, config.ConfirmLeases = 0, true
	c.TuneRaft(&config)
	return c.Decorate(kvserver.NewServer(config))
}
