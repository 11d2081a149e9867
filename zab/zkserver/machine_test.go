package zkserver_test

import (
	"testing"
	"time"

	"schism/sim"
	"schism/sim/simtest"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// rough returns a run of three servers and three busy clients, with every kind of operation, watches, snapshots
// every few transactions, few of which may be outstanding, a leader that is cut off, and crashes.
func rough(seed uint64) sim.Config {
	chooser, servers := sim.NewSeeded(seed), voters(3)
	w := everything()
	w.Ops, w.Watches = 40, true
	w.ThinkMin, w.ThinkMax = 0, 100*time.Millisecond
	var ops [4][]zkserver.Operation
	for i := 1; i <= 3; i++ {
		auth := zkapi.Op{Kind: zkapi.AddAuth, Data: "alice:secret"}
		watch := zkapi.Op{Kind: zkapi.AddWatch, Path: "/", WatchMode: zkapi.PersistentRecursiveWatch}
		once := zkapi.Op{Kind: zkapi.AddWatch, Path: "/x", WatchMode: zkapi.PersistentWatch}
		ops[i] = append([]zkserver.Operation{{In: auth}, {In: watch}, {In: once}}, w.Draw(chooser, sim.Client(i))...)
	}
	n1, n2 := sim.Server(1), sim.Server(2)
	return sim.Config{
		Servers: 3, Clients: 3, Chooser: chooser, Limit: sim.Time(5 * time.Second),
		Observers: []sim.Observer{zab.NewGhost()}, CheckMessages: true,
		Peers:   sim.Link{Min: 500 * time.Microsecond, Max: 10 * time.Millisecond, Loss: sim.Percent},
		Disk:    sim.DiskProfile{SyncMin: 100 * time.Microsecond, SyncMax: 2 * time.Millisecond},
		TaskMin: 0, TaskMax: time.Millisecond,
		NewServer: func(id sim.NodeID) sim.Machine {
			c := zkserver.DefaultConfig(id, servers)
			c.SnapshotEvery, c.Zab.SnapshotTrailing, c.ApplyBatch, c.Zab.MaxOutstanding = 10, 4, 4, 1
			c.SnapshotStep = 2
			return zkserver.NewServer(c)
		},
		NewClient: func(id sim.NodeID) sim.Machine {
			return zkserver.NewClient(zkserver.DefaultClientConfig(id, servers, ops[id.Number()]))
		},
		Faults: []sim.Planned{
			simtest.At(1500*time.Millisecond, "isolate n3", func(f sim.Faults) { cutOff(f, sim.Server(3), f.Cut) }),
			simtest.At(2500*time.Millisecond, "mend", func(f sim.Faults) { cutOff(f, sim.Server(3), f.Mend) }),
			simtest.At(3*time.Second, "power off n2", func(f sim.Faults) {
				f.Crash(n2, sim.PowerLoss{Drop: sim.Always})
			}),
			simtest.At(3100*time.Millisecond, "restart n2", func(f sim.Faults) { f.Restart(n2) }),
			simtest.At(3500*time.Millisecond, "crash n1", func(f sim.Faults) { f.Crash(n1, sim.PowerLoss{}) }),
			simtest.At(3600*time.Millisecond, "restart n1", func(f sim.Faults) { f.Restart(n1) }),
		},
	}
}

func TestServerAndClientConform(t *testing.T) { simtest.CheckMachine(t, rough) }

func TestStepsDependOnOwnEventsAlone(t *testing.T) { simtest.CheckReruns(t, rough) }
