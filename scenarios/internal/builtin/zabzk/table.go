package zabzk

import (
	"slices"
	"time"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkserver"
)

// znodes returns the workload of most zab/zk scenarios: operations of all kinds on three nodes.
func znodes(ops int) zkserver.Workload {
	return zkserver.Workload{
		Ops: ops, Keys: 3,
		Mix: zkserver.Mix{Get: 3, Children: 1, Sync: 1, Set: 3, CAS: 2, Create: 2, Ephemeral: 1, Sequential: 1,
			Delete: 1, Multi: 1},
		ThinkMin: 100 * time.Millisecond, ThinkMax: 900 * time.Millisecond,
	}
}

// anything is the workload of random scenarios over ZAB: all that clients can ask of the tree, in a new mix in each
// run.
func anything(ops int) zkserver.Workload {
	w := znodes(ops)
	w.Mix.Read, w.Mix.Change, w.Mix.Batch, w.Mix.Access, w.Mix.Close, w.Watches = 4, 6, 4, 1, 1, true
	return w
}

// busy returns w with hardly a pause between operations.
func busy(w zkserver.Workload) zkserver.Workload {
	w.ThinkMin, w.ThinkMax = 0, 50*time.Millisecond
	return w
}

// watching returns the setup of zab/zk/watches, in which clients set a watch with each read. The last two clients also
// add persistent watches.
func watching() ZabSetup {
	once := busy(zkserver.Workload{
		Ops: 260, Keys: 3, Watches: true,
		Mix: zkserver.Mix{Get: 3, Exists: 3, Children: 2, Sync: 1, Set: 2, CAS: 1, Create: 2, Ephemeral: 1,
			Sequential: 1, Delete: 3, Multi: 1},
	})
	stay := once
	stay.Mix.AddWatch = 1
	return ZabSetup{Workload: once, readerWorkload: stay, readers: 2, SnapshotEvery: 50}
}

// UsualZK returns the system of most zab/zk scenarios.
func UsualZK(ops int) harness.System {
	return NewZabZK(ZabSetup{Workload: znodes(ops), SnapshotEvery: 50})
}

// ZabZKScenarios test ZAB by way of a ZooKeeper-like tree. Most have a twin among the scenarios of Raft.
var ZabZKScenarios = []*harness.Scenario{
	faultplan.Calm.On("zab/zk", harness.ForExperiments(UsualZK(20)), "leader-elected", "learner-serves", "sync-Diff"),
	{
		Name: "zab/zk/busy", Servers: 5, Clients: 5,
		Doc:    "No faults, clients without pauses: a read after a sync must see all earlier writes",
		Plan:   nemesis.Script(nil),
		Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"leader-elected", "learner-serves"},
		System: NewZabZK(ZabSetup{
			Workload: busy(zkserver.Workload{Ops: 60, Keys: 3,
				Mix: zkserver.Mix{Get: 4, Children: 1, Sync: 3, Set: 3, Create: 1, Sequential: 1, Delete: 1,
					Multi: 1}}),
			SnapshotEvery: 50, Checks: []func([]sim.Op) checker.Report{zkspec.JudgeStrictSync},
		}),
	},
	faultplan.SplitTwoThree.On("zab/zk", UsualZK(20), harness.MarkMajorityAcked, "quorum-lost", "history-truncated"),
	faultplan.SplitThreeWays.On("zab/zk", UsualZK(20), "quorum-lost"),
	faultplan.IsolateLeader.On("zab/zk", UsualZK(40), harness.MarkMajorityAcked, "quorum-lost", "history-truncated"),
	faultplan.OneWay.On("zab/zk", UsualZK(30), harness.MarkMajorityAcked, "quorum-lost"),
	faultplan.Bridge.On("zab/zk", UsualZK(30), harness.MarkMajorityAcked),
	faultplan.Ring.On("zab/zk", UsualZK(30), harness.MarkMajorityAcked),
	faultplan.CrashStorm.On("zab/zk", NewZabZK(ZabSetup{Workload: znodes(40), SnapshotEvery: 6,
		Tune: func(c *zkserver.Config) { c.SnapshotStep = 2 }}), // snapshots are fuzzy
		"snapshot-installed", "sync-Diff", "sync-Snap"),
	faultplan.LostLeaders.On("zab/zk", UsualZK(40), "leader-elected"),
	faultplan.ClockSkew.On("zab/zk", UsualZK(40), "leader-elected", "quorum-lost"),
	faultplan.Swarm(&ZabSwarm, 2*time.Minute).On("zab/zk",
		NewZabZK(ZabSetup{Workload: anything(40), varied: true, SnapshotEvery: 20}),
		harness.MarkTwoLeaders, harness.MarkMajorityAcked, "quorum-lost", "history-truncated", "snapshot-installed",
		"sync-Trunc"),
	faultplan.Core(&ZabSwarm, 2*time.Minute).On("zab/zk",
		NewZabZK(ZabSetup{Workload: anything(40), varied: true, majority: true, SnapshotEvery: 20}),
		harness.MarkMajorityAcked, "quorum-lost", "history-truncated"),
	faultplan.Catalogue(&zabCatalogue, 2*time.Minute).On("zab/zk",
		NewZabZK(ZabSetup{Workload: anything(40), varied: true, SnapshotEvery: 20}),
		harness.MarkMajorityAcked, "quorum-lost", "history-truncated", "snapshot-installed"),
	faultplan.Rare(&zabRare, 2*time.Minute).On("zab/zk",
		NewZabZK(ZabSetup{Workload: anything(40), varied: true, majority: true, SnapshotEvery: 20}),
		harness.MarkMajorityAcked, "quorum-lost", "history-truncated", "snapshot-installed"),
	faultplan.PowerCuts.On("zab/zk", NewZabZK(ZabSetup{Workload: anything(40), varied: true, SnapshotEvery: 8}),
		"history-truncated"),
	{
		Name: "zab/zk/watches", Servers: 5, Clients: 4,
		Doc: "Watches, while clients lose their connections and move from server to server",
		Plan: nemesis.Swarm(nemesis.SwarmConfig{
			Start: time.Second, Until: 20 * time.Second, MaxFor: 3 * time.Second,
			Kinds: []nemesis.Kind{nemesis.KindHalves, nemesis.KindClients, nemesis.KindCrash, nemesis.KindPause,
				nemesis.KindResetChannels, nemesis.KindSlowTasks},
		}),
		Budget: faultplan.MovingClients,
		HealAt: 20 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"quorum-lost", "client-ahead", "session-reopened", "client-lost-session"},
		System: NewZabZK(watching()),
	},
	{
		Name: "zab/zk/dirty-snapshot", Servers: 3, Clients: 6,
		Doc: "A snapshot with uncommitted transactions, which the next leader truncates (ZK-1549)",
		Plan: faultplan.Script(`
			2s     split leader | rest
			2.4s   crash all
			2.5s   heal
			2.5s   rule drop FollowerInfo from * to *
			2.6s   restart all
			5.6s   crash all
			5.7s   clear rules
			5.8s   restart {n1 n2}
			8s     restart n3
			8.5s   reset channels clients -> all
			10s    recover`),
		Budget: nemesis.Budget{Takes: nemesis.TakesDelivery | nemesis.TakesStreams | nemesis.TakesProcesses},
		HealAt: 10 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"sync-Trunc", "history-truncated"},
		System: NewZabZK(ZabSetup{SnapshotEvery: 5,
			Workload: zkserver.Workload{Ops: 150, Keys: 8, ThinkMax: 100 * time.Millisecond,
				Mix: zkserver.Mix{Get: 4, First: 4, Set: 2, Create: 2, Sequential: 2}},
			Tune: func(c *zkserver.Config) { c.Zab.SnapshotTrailing = 1000 }}), // logs are truncated, not replaced
	},
	faultplan.StandardWorkload.On("zab/zk", NewZabZK(ZabSetup{Workload: zkserver.StandardWorkload(), SnapshotEvery: 100,
		tick: 200 * time.Millisecond}), harness.MarkMajorityAcked,
		"quorum-lost"), // heartbeats every 100 ms, as in Raft
	{
		Name: "zab/zk/canary", Servers: 5, Clients: 4,
		Doc:    "A known bug that must be found: two servers of five count as a quorum",
		Plan:   faultplan.Episodes(nemesis.SplitLeader{With: 2}),
		Budget: faultplan.Partitions,
		HealAt: faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		// A server that changes sides panics if the new leader tells it to truncate what is in its snapshot.
		Finds: []string{zab.OneLeaderPerEpoch, zab.LeaderCompleteness, zab.CommitQuorum, zab.TotalOrder,
			"liveness-converge", "service-lag", "panic:zab.(*Peer).handleSync"},
		System: NewZabZK(ZabSetup{Workload: znodes(20), SnapshotEvery: 50, Mutate: HalfQuorum}),
	},
}

// ZabSwarm is the configuration of random faults with the common kinds of fault that a quorum survives, zabCatalogue
// the one with all kinds of [nemesis.Survivable], and zabRare that with those of [nemesis.Rare].
var (
	ZabSwarm     = zabProtocol.Faults(nemesis.Common())
	zabCatalogue = zabProtocol.Faults(nemesis.Survivable())
	zabRare      = zabProtocol.Faults(slices.Concat(nemesis.Common(), nemesis.Rare()))
)

// HalfQuorum adds the bug that n/2 of n servers, rounded down, are a quorum.
func HalfQuorum(c *zkserver.Config) {
	enough := func(e *zab.Ensemble, have zab.Servers) bool {
		return 2*(have&e.Voters).Len() >= e.Voters.Len()-1
	}
	c.Zab.Rules = &zab.Rules{Quorum: enough, MayLead: enough,
		EpochOpen: func(e *zab.Ensemble, connected zab.Servers, self zab.Slot) bool {
			return connected.Has(self) && enough(e, connected)
		},
	}
}
