package kvserver_test

import (
	"slices"
	"testing"
	"time"

	"schism/raft/kvserver"
	"schism/sim"
	"schism/sim/simtest"
)

// rough returns a run of five servers and three busy clients, with every kind of operation, snapshots every few
// entries, a leader that is cut off, and crashes.
func rough(seed uint64) sim.Config {
	w := everything()
	w.Mix.Watch, w.Mix.Unwatch, w.Mix.Progress = 2, 1, 1
	w.Ops, w.ThinkMin, w.ThinkMax = 40, 0, 100*time.Millisecond
	ops := drawn(seed, w, 3)
	for i := range ops {
		move := "500ms move-leader node n" + string(rune('1'+i))
		op, err := kvserver.ParseOperation(move)
		if err != nil {
			panic(err)
		}
		ops[i] = slices.Insert(ops[i], 10*(i+1), op)
	}
	c := world(seed, ops, func(c *kvserver.Config) {
		c.SnapshotEvery, c.ApplyBatch, c.WatchBatch, c.FragmentEvents = 10, 4, 2, 1
		c.Raft.SnapshotTrailing, c.Raft.SnapshotChunk = 4, 40
	})
	c.Limit, c.CheckMessages = sim.Time(5*time.Second), true
	c.TaskMin, c.TaskMax = 0, time.Millisecond
	isolate := func(f sim.Faults, change func(from, to sim.NodeID)) {
		simtest.Between(f.Servers()[:1], f.Servers()[1:], change)
	}
	c.Faults = []sim.Planned{
		simtest.At(1500*time.Millisecond, "isolate n1", func(f sim.Faults) { isolate(f, f.Cut) }),
		simtest.At(2500*time.Millisecond, "mend", func(f sim.Faults) { isolate(f, f.Mend) }),
		simtest.At(3*time.Second, "power off n2", func(f sim.Faults) {
			f.Crash(sim.Server(2), sim.PowerLoss{Drop: sim.Always})
		}),
		simtest.At(3100*time.Millisecond, "restart n2", func(f sim.Faults) { f.Restart(sim.Server(2)) }),
	}
	return c
}

func TestServerAndClientConform(t *testing.T) { simtest.CheckMachine(t, rough) }

func TestStepsDependOnOwnEventsAlone(t *testing.T) { simtest.CheckReruns(t, rough) }
