package raftkv

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/mvcc"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// Corners are the scenarios with the settings and requests that no other scenario draws.
var Corners = []*harness.Scenario{
	cornerScenario("etcd/corners",
		"Rare settings and requests (quotas, evicted sessions, odd ranges) amid short faults",
		cornerSetup(), "snapshot-installed", "lease-expired", "read-by-lease"),
	cornerScenario("etcd/member-corners",
		"Membership: valid and invalid changes meet rare settings, watches and leases",
		memberCornerSetup(), "joint-entered", "transfer-campaign", "read-by-lease"),
}

// cornerFaults are the faults of Corners.
var cornerFaults = faultplan.CornerFaults()

// cornerScenario returns a short scenario with many faults.
func cornerScenario(name, doc string, setup RaftSetup, want ...string) *harness.Scenario {
	return &harness.Scenario{
		Name: name, Doc: doc, Servers: 5, Clients: 4,
		Plan: nemesis.Swarm(cornerFaults), Swarm: &cornerFaults, Budget: faultplan.ShortBudget,
		HealAt: cornerFaults.Until, Settle: time.Minute, Network: repeating, Disk: faultplan.HDD,
		Want: want, System: NewRaftKV(setup),
	}
}

// cornerSetup is the setup of etcd/corners.
func cornerSetup() RaftSetup {
	s := crowded()
	s.corners, s.Sessions, s.prefixes = true, true, nil
	s.Workload.Keys = 5
	return s
}

// memberCornerSetup is the setup of etcd/member-corners.
func memberCornerSetup() RaftSetup {
	s := cornerSetup()
	s.varied = false
	s.maxLearners = 2
	s.members = kvserver.MemberWork{
		Ops: 20, Servers: []sim.NodeID{1, 2, 3, 4, 5}, Voters: 3, MinVoters: 2, ThinkMax: 200 * time.Millisecond,
		Mix: kvserver.MemberMix{List: 1, Local: 1, Add: 2, Learn: 3, Promote: 3, Demote: 1, Remove: 2, Replace: 4,
			Move: 3, Retire: 1, Relegate: 1},
	}
	return s
}

// cornerSettings are drawn for a third of the runs each.
var cornerSettings = []struct {
	name string
	set  func(*kvserver.Config)
}{
	{"small-quota", func(c *kvserver.Config) { c.Options.QuotaBytes = 6000 }},
	{"etcd-3.6", func(c *kvserver.Config) { c.Options.Model = mvcc.Etcd36 }},
	{"few-sessions", func(c *kvserver.Config) { c.MaxSessions = 4 }},
	{"few-reads", func(c *kvserver.Config) { c.MaxReads = 3 }},
	{"slow-elections", func(c *kvserver.Config) { // the shortest time to live becomes 2 s
		c.Raft.ElectionMin, c.Raft.ElectionMax = 700*time.Millisecond, slowElection
		c.Raft.Heartbeat = 90 * time.Millisecond
	}},
	{"lease-reads", func(c *kvserver.Config) {
		c.LeaseReads, c.Raft.Lease, c.Raft.MaxDriftPPM = true, c.Raft.ElectionMin, 100_000
	}},
	{"quick-timers", func(c *kvserver.Config) { c.ProgressEvery, c.LeaseEvery = raftElectionMin, raftHeartbeat }},
	{"large-fragments", func(c *kvserver.Config) { c.FragmentEvents = 2 }},
}

// slowElection is the longest election timeout with the setting slow-elections.
const slowElection = time.Second

// longestElection returns the longest election timeout that a run can have.
func (s *RaftSetup) longestElection() time.Duration {
	if s.corners {
		return slowElection
	}
	return raftElectionMax
}

// drawCorners draws the corner settings of the run, if the scenario has them.
func (k *RaftKV) drawCorners() {
	k.corners = k.corners[:0]
	for _, s := range cornerSettings {
		if k.Setup.corners && harness.Pick(k.run, s.name, false, false, true) {
			k.corners = append(k.corners, s.set)
		}
	}
}

// addCorners turns a quarter of the operations of the client id into rare forms.
func addCorners(ops []kvserver.Operation, c sim.Chooser, id sim.NodeID) {
	index := func(n int) int { return c.Index(sim.Key{Decision: sim.DecideWorkload, From: id}, n) }
	for i := range ops {
		if index(4) == 3 {
			toCorner(&ops[i].In, index)
		}
	}
}

// toCorner turns op into a rare form. index draws a number below its argument.
func toCorner(op *kvapi.Op, index func(int) int) {
	spans := []kvapi.Span{{Key: "a", End: "y"}, {Key: "x", End: "\x00"}, {End: "z"}, {Key: "y", End: "y"}}
	switch op.Kind {
	case kvapi.Range:
		op.Span, op.Limit, op.Revision = spans[index(2)], int64(index(5)), op.Revision-kvapi.Revision(index(2))
		op.By, op.Order = kvapi.SortTarget(index(5)), kvapi.SortOrder(index(3))
	case kvapi.Watch:
		op.Span, op.Revision = spans[index(len(spans))], [...]kvapi.Revision{0, op.Revision, 1, -1}[index(4)]
		for _, flag := range []kvapi.Flags{kvapi.FlagPrevKV, kvapi.FlagFragment, kvapi.FlagProgress} {
			op.Flags |= flag * kvapi.Flags(index(2))
		}
	case kvapi.Txn:
		toCornerTxn(op, index)
	case kvapi.Compact:
		op.Revision *= kvapi.Revision(index(3))
	case kvapi.LeaseGrant:
		op.Lease, op.TTL = op.Lease*kvapi.LeaseID(1-index(3)/2), kvapi.Seconds(index(7)-1)
		if op.Lease == 0 && index(2) == 1 { // a run waits only for the end of leases that clients have named
			op.TTL = kvapi.MaxTTL
		}
	case kvapi.LeaseKeepAlive, kvapi.LeaseTimeToLive, kvapi.LeaseRevoke:
		op.Lease = kvapi.LeaseID(index(3)) // none, or one that the store has named
	case kvapi.DeleteRange, kvapi.HashKV:
		*op = kvapi.Op{Kind: kvapi.Disarm}
	case kvapi.Leases:
		*op = kvapi.Op{Kind: kvapi.LeaseCheckpoint, Lease: 1, TTL: 1} // only a leader may ask for it
	case kvapi.MemberAdd, kvapi.MemberPromote, kvapi.MemberReplace, kvapi.MoveLeader:
		op.Node = sim.Server(1 + index(6)) // there is no n6
	}
}

// toCornerTxn gives a Txn a rare read, or about as many conditions as a store accepts.
func toCornerTxn(op *kvapi.Op, index func(int) int) {
	if len(op.If) > 0 && index(4) == 3 {
		op.If = slices.Repeat(op.If[:1], kvapi.MaxTxnOps-1+index(3))
		return
	}
	read := kvapi.Op{Kind: kvapi.Range}
	toCorner(&read, index)
	op.Then = append(op.Then, read)
}
