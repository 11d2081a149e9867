package raftkv

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// Dense lists the scenarios with rapid or aimed faults, fast clients, frequent snapshots and small limits.
var Dense = []*harness.Scenario{
	faultplan.Dense(raftCatalogue).On("raft/kv", NewRaftKV(denseSetup(anything(40))), "log-truncated",
		"snapshot-installed"),
	faultplan.Aimed(raftCatalogue).On("raft/kv", NewRaftKV(denseSetup(Revisions(40))), "log-truncated",
		"snapshot-installed"),
	faultplan.Dense(raftCatalogue).On("etcd", NewRaftKV(denseWatches()), "watch-behind", "lease-expired"),
	faultplan.Dense(raftCatalogue).
		Named("dense-members", "Membership: rapid changes, down to one voter, amid rapid faults").
		On("etcd", NewRaftKV(denseMembers()), "joint-left", "learner-promoted", "removed-leader-stepped-down"),
	faultplan.Dense(raftProtocol.Faults(leaseFaults)).
		Named("dense-leases", "Leases: lease reads, and leases that are renewed as they expire, amid rapid faults").
		On("etcd", NewRaftKV(denseLeases()), "read-by-lease", "lease-expired"),
}

// denseThink is the longest pause of a client in the dense scenarios.
const denseThink = 200 * time.Millisecond

// denseSetup returns the setup of raft/kv/dense and raft/kv/aimed.
func denseSetup(w kvserver.Workload) RaftSetup {
	w.ThinkMin, w.ThinkMax, w.TTL = 0, denseThink, 1
	return RaftSetup{Workload: w, varied: true, sizes: faultplan.DenseSizes(), drawLimits: true, SnapshotEvery: 10,
		Sessions: true}
}

// denseWatches returns the setup of etcd/dense, with watches and many leases.
func denseWatches() RaftSetup {
	setup := crowded()
	setup.Workload.Ops, setup.SnapshotEvery, setup.sizes = 40, 10, faultplan.DenseSizes()
	return setup
}

// denseMembers returns the setup of etcd/dense-members.
func denseMembers() RaftSetup {
	const changes = 30
	w := Revisions(20)
	w.ThinkMin, w.ThinkMax = 0, 2*denseThink
	return RaftSetup{
		Workload: w, drawLimits: true, SnapshotEvery: 10,
		members: kvserver.MemberWork{
			Ops: changes, Servers: []sim.NodeID{1, 2, 3, 4, 5}, Voters: 3, MinVoters: 1, ThinkMax: denseThink,
			Mix: kvserver.MemberMix{List: 1, Local: 1, Add: 4, Learn: 2, Promote: 3, Demote: 1, Remove: 3, Replace: 3,
				Move: 2, Retire: 1, Relegate: 1},
		},
	}
}

// leaseFaults are the common kinds of fault, except frozen clocks: lease reads assume that clocks run.
var leaseFaults = slices.DeleteFunc(nemesis.Common(), func(k nemesis.Kind) bool { return k == nemesis.KindFreeze })

// denseLeases returns the setup of etcd/dense-leases.
func denseLeases() RaftSetup {
	return RaftSetup{
		Workload: kvserver.Workload{Ops: 40, Keys: 3, TTL: 1, ThinkMax: 2 * denseThink,
			Mix: kvserver.Mix{Get: 4, Put: 1, Grant: 2, Attach: 2, Keep: 3, Revoke: 1, Left: 2, Leases: 1}},
		sizes: faultplan.DenseSizes(), drawLimits: true, SnapshotEvery: 10, journal: true,
		Tune: func(c *kvserver.Config) {
			c.LeaseReads, c.Raft.Lease, c.Raft.MaxDriftPPM = true, c.Raft.ElectionMin, RaftSwarm.DriftPPM
			c.CheckpointEvery = raftLeaseEvery
		},
	}
}
