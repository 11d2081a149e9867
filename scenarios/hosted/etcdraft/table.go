package etcdraft

import (
	"slices"
	"strconv"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios"
	"schism/sim"
)

// Table has the library with the store like etcd's under the usual faults, and in dense scenarios.
var Table scenarios.Table = scenarios.Table(slices.Concat(
	slices.DeleteFunc(scenarios.Usual("etcdraft", System(Setup{Store: NewKV, Available: true, Workload: mixed})),
		isDense),
	scenarios.Table{late, members, leases},
	denseScenarios(),
)).WithKnown(known...)

// mixed has all operations of the store. reading is mostly reads, which follow each other closely.
var (
	mixed = kvserver.Workload{
		Ops: 40, Keys: 3, ThinkMax: 1500 * time.Millisecond,
		Mix: kvserver.Mix{Get: 4, Range: 1, Local: 1, Put: 3, Delete: 1, Create: 1, CAS: 2, Move: 1, Compact: 1,
			Hash: 1},
	}
	reading = kvserver.Workload{
		Ops: 100, Keys: 3, ThinkMax: 500 * time.Millisecond, Mix: kvserver.Mix{Get: 8, Put: 2},
	}
)

// lateFaults are the faults of the scenario late.
var lateFaults = protocol.Faults([]nemesis.Kind{
	nemesis.KindHalves, nemesis.KindLeaderSide, nemesis.KindIsolateLeader, nemesis.KindOneWay, nemesis.KindBridge,
	nemesis.KindRing, nemesis.KindPause, nemesis.KindDuplicate, nemesis.KindDelay, nemesis.KindTail,
	nemesis.KindReorder, nemesis.KindClog, nemesis.KindHold,
})

// late has messages that arrive late or twice while leaders change. Most operations are reads, and the library has its
// own defaults.
var late = scenarios.Hosting(scenarios.Scenario{
	Name: "etcdraft/late", Servers: 5, Clients: 6,
	Doc:  "Messages are late or arrive twice while leaders change; no CheckQuorum, no PreVote",
	Plan: nemesis.Swarm(lateFaults), Swarm: &lateFaults, Budget: scenarios.CommonFaults(),
	HealAt: 30 * time.Second, Settle: time.Minute, Network: scenarios.LAN(), Disk: scenarios.SSD(),
	Want: []string{scenarios.MarkTwoLeaders, "read-confirmed", "snapshot-installed"},
}, System(Setup{Store: NewKV, Available: true, Defaults: true, Workload: reading}))

// administered has three voters at first, of five servers.
var administered = kvserver.MemberWork{
	Ops: 12, Servers: []sim.NodeID{1, 2, 3, 4, 5}, Voters: 3, MinVoters: 2,
	Mix: kvserver.MemberMix{
		List: 1, Local: 1, Add: 3, Learn: 3, Promote: 3, Demote: 1, Remove: 3, Replace: 3, Move: 2,
	},
	ThinkMin: 200 * time.Millisecond, ThinkMax: 1200 * time.Millisecond,
}

// memberFaults are the faults of the scenario members.
var memberFaults = protocol.Faults([]nemesis.Kind{
	nemesis.KindHalves, nemesis.KindLeaderSide, nemesis.KindIsolateLeader, nemesis.KindOneWay, nemesis.KindCrash,
	nemesis.KindPowerLoss, nemesis.KindPause, nemesis.KindSlowTasks,
})

// members changes the membership one server at a time and through joint memberships, and moves the leader.
var members = scenarios.Hosting(scenarios.Scenario{
	Name: "etcdraft/members", Servers: 5, Clients: 4,
	Doc:  "Servers join as voters or learners, are promoted, replaced and removed, under partitions and crashes",
	Plan: nemesis.Swarm(memberFaults), Swarm: &memberFaults, Budget: scenarios.CommonFaults(),
	HealAt: 30 * time.Second, Settle: time.Minute, Network: scenarios.LAN(), Disk: scenarios.SSD(),
	Want: []string{scenarios.MarkTwoLeaders, "snapshot-installed", "joint-entered"},
}, System(Setup{Store: NewKV, Available: true, Workload: mixed, Members: administered}))

// leases has reads that leaders answer without a quorum.
var leases = scenarios.Hosting(scenarios.Scenario{
	Name: "etcdraft/lease-reads", Servers: 5, Clients: 6,
	Doc:    "No faults: leaders answer reads by their leases, without a quorum",
	Settle: time.Minute, Network: scenarios.LAN(), Disk: scenarios.SSD(),
	Want: []string{"read-confirmed"},
}, System(Setup{Store: NewKV, Available: true, Workload: reading, Leases: true}))

// Without sites, clients ask another server after usualPatience, and give an operation up after usualGiveUp.
const (
	usualPatience = 500 * time.Millisecond
	usualGiveUp   = 2 * time.Second
)

// service returns the clients of schism's own store.
func (y *Setup) service(r *scenarios.Run, servers *Config) scenarios.Service {
	m, changes := servers.memory, y.Members
	if servers.singleVoter {
		changes.MinVoters = 1
	}
	patience, giveUp := r.ClientTimeouts(usualPatience, usualGiveUp)
	c := scenarios.Clients[kvserver.Operation, kvapi.Op, kvapi.Output]{
		Draw: func(ops []kvserver.Operation, c sim.Chooser, id sim.NodeID) []kvserver.Operation {
			if y.Members.Ops > 0 && id.Number() == len(r.Clients) {
				return changes.Draw(c, id)
			}
			return y.Workload.DrawInto(ops, c, id)
		},
		Parse: kvserver.ParseOperation, Plainer: kvserver.Operation.Plainer,
		Writes: func(input any) bool { op, ok := input.(*kvapi.Op); return ok && op.Writes() },
		Input:  func(o *kvserver.Operation) any { return &o.In },
		Machine: func(id sim.NodeID, servers []sim.NodeID,
			s scenarios.Script[kvserver.Operation, kvapi.Op, kvapi.Output]) sim.Machine {
			c := kvserver.DefaultClientConfig(id, servers, s.Ops)
			c.Sessions, c.RoundRobin, c.Requests = true, true, &m.requests
			c.NotBefore, c.Timeout, c.Patience = s.NotBefore, giveUp, patience
			if y.Dense && y.Members.Ops > 0 {
				c.Timeout = 2 * giveUp // longer than Bounds.Answer
			}
			return kvserver.NewClient(c)
		},
		Retry: patience,
	}
	for i := range 6 {
		c.Probes = append(c.Probes, kvserver.Operation{In: kvapi.Op{
			Kind: kvapi.Put, Span: kvapi.Span{Key: "x"}, Value: "probe." + strconv.Itoa(i+1)}})
	}
	return c
}

// replies returns the log position behind a reply. It returns false for those that may be based on old data.
func (y *Setup) replies(input, output any) (checker.Reply, bool) {
	in, ok := input.(*kvapi.Op)
	out, answered := output.(*kvapi.Output)
	if !ok || !answered || in.Flags&kvapi.FlagSerializable != 0 || in.Kind == kvapi.HashKV ||
		in.Kind == kvapi.MoveLeader {
		return checker.Reply{}, false
	}
	return checker.Reply{Position: checker.Position(out.Index), Server: out.Server,
		Leased: y.Leases && !in.Writes()}, true
}
