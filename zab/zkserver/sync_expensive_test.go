//go:build expensive

package zkserver_test

import (
	"testing"
	"time"

	"schism/sim"
	"schism/sim/simtest"
	"schism/zab/zkserver"
)

// ZK-1675: an old leader that does not know yet answers a sync.
func TestASyncIsAsGoodAsTheLeaderThatAnswersIt(t *testing.T) {
	quorum := func(c *zkserver.Config) { c.QuorumSync = true }
	pipe := staleRuns(t, 200, func(seed uint64) sim.Config { return paused(seed, tuning{}) })
	if pipe == 0 {
		t.Error("no read after a sync through the pipe is stale")
	}
	if n := staleRuns(t, 200, func(seed uint64) sim.Config { return paused(seed, tuning{server: quorum}) }); n > 0 {
		t.Errorf("%d runs have a stale read after a sync through the quorum", n)
	}
}

// paused is a run in which one leader after the other is paused for longer than it takes to elect another one.
func paused(seed uint64, tune tuning) sim.Config {
	tune.client = func(c *zkserver.ClientConfig) { c.SessionTimeout = 10_000 }
	change := tune.server
	tune.server = func(c *zkserver.Config) {
		c.MaxTicks = 100
		if change != nil {
			change(c)
		}
	}
	c := world(seed, synced(), 5, tune)
	for d := 2 * time.Second; d < 20*time.Second; d += 4 * time.Second {
		var leader sim.NodeID
		c.Faults = append(c.Faults,
			simtest.At(d, "pause the leader", func(f sim.Faults) {
				if leader, _ = f.Leader(); leader != 0 {
					f.Pause(leader)
				}
			}),
			simtest.At(d+1700*time.Millisecond, "resume", func(f sim.Faults) {
				if leader != 0 {
					f.Resume(leader)
				}
			}))
	}
	c.Limit = sim.Time(25 * time.Second)
	return c
}
