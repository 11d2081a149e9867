package zab_test

import (
	"testing"
	"time"

	"schism/sim"
	"schism/sim/simtest"
	"schism/zab"
)

// rough returns a run in which four servers, one of them an observer, elect leaders, cut logs, send snapshots and
// restart.
func rough(seed uint64) sim.Config {
	voters := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
	c := cluster(4, seed, func(c *zab.Config, s *server) {
		c.Ensemble = zab.DefaultConfig(sim.Server(1), voters).Ensemble
		c.Ensemble.Observers = zab.Servers(0).With(3)
		c.SnapshotTrailing, s.snapshotEvery, s.chatty = 4, 20, true
	})
	c.Limit = sim.Time(4 * time.Second)
	c.Observers = []sim.Observer{zab.NewGhost()}
	c.Peers.Loss = sim.Percent
	c.Faults = simtest.Rough()
	return c
}

func TestPeerConforms(t *testing.T) { simtest.CheckMachine(t, rough) }

func TestStepsDependOnOwnEventsAlone(t *testing.T) { simtest.CheckReruns(t, rough) }
