package raft_test

import (
	"testing"
	"time"

	"schism/raft"
	"schism/sim"
	"schism/sim/simtest"
)

// rough returns a run in which a cluster of three elects leaders, cuts logs, sends snapshots and restarts.
func rough(seed uint64) sim.Config {
	c := cluster(3, seed, func(c *raft.Config, s *server) {
		s.snapshotEvery = 20
		leased(c)
		c.SnapshotTrailing, c.SnapshotChunk = 4, 10
	})
	c.Limit = sim.Time(4 * time.Second)
	c.Observers = []sim.Observer{raft.NewGhost()}
	c.Peers.Loss = sim.Percent
	c.Faults = simtest.Rough()
	return c
}

func TestNodeConforms(t *testing.T) { simtest.CheckMachine(t, rough) }

func TestStepsDependOnOwnEventsAlone(t *testing.T) { simtest.CheckReruns(t, rough) }
