package raftkv

import (
	"time"

	"schism/checker"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// Outages are scenarios after published outages of etcd, Consul and other systems over Raft. tool.Incidents has
// their sources.
var Outages = []*harness.Scenario{
	faultplan.Outage("cloudflare-2020", 3,
		"Two of three servers lose their link, and one deposes the other again and again (must be found)", `
			3s  cut n1 -> n3
			3s  cut n3 -> n1
			15s recover`).
		OutageOn(puttingAndGetting(RaftSetup{
			Tune: withoutPreVote, Checks: []func([]sim.Op) checker.Report{judgeReigns}}), FewReigns, "service-steady"),
	faultplan.Outage("github-2018", 5,
		"Two sites lose their link for 43 seconds: the old leader takes writes that never commit", `
			3s  split leader+1 | rest
			46s recover`).
		OutageOn(puttingAndGetting(RaftSetup{})),
	faultplan.Outage("roblox-2021", 5,
		"The leader is overloaded: clients wait for seconds, but its heartbeats keep it in office", `
			3s  slow leader 500ms..2s
			12s recover`).
		OutageOn(puttingAndGetting(RaftSetup{})),
	faultplan.Outage("patroni-2026", 3,
		"The disks of two of three servers hang: the cluster survives the first, but not the second", `
			3s  stall disk n1 blocking
			6s  stall disk n2 blocking
			13s recover`).
		OutageOn(puttingAndGetting(RaftSetup{})),
	faultplan.Outage("old-data-2024", 3,
		"A server restarts with an old copy of its data: acknowledged writes are lost (must be found)", `
			3s   split {n1 n2} | {n3}
			6s   crash n1
			6.1s restore n1 disk as of 3s
			6.2s crash n2
			6.3s heal
			6.3s restart n1
			10s  recover`).
		OutageOn(puttingAndGetting(RaftSetup{}), raft.Durability, raft.TermSanity),
	faultplan.Outage("disk-full-2017", 3,
		"A full disk stops one server; it restarts too early, and stops again", `
			3s  disk n1 capacity 600
			8s  disk n1 capacity 700
			8s  restart n1
			14s recover`).
		OutageOn(puttingAndGetting(RaftSetup{})),
	faultplan.Outage("clock-2016", 3,
		"The leader's clock jumps an hour ahead: leases end that clients keep alive (must be found)", `
			4s  jump leader by 1h
			10s recover`).
		OutageOn(NewRaftKV(RaftSetup{SnapshotEvery: 50,
			Decorate: func(s *kvserver.Server) RaftDecorator { return byWallClock{s} },
			Workload: kvserver.Workload{Ops: 20, Keys: 3, TTL: 10,
				Mix:      kvserver.Mix{Get: 1, Put: 1, Grant: 2, Attach: 2, Keep: 4},
				ThinkMin: 100 * time.Millisecond, ThinkMax: 900 * time.Millisecond}}), "lease-kept"),
	faultplan.Outage("consul-2023", 3,
		"A rolling restart goes on before the restarted server is back in contact: no leader", `
			3s  crash n1
			6s  cut n1 -> n3
			6s  cut n3 -> n1
			6s  restart n1
			8s  crash n2
			14s recover`).
		OutageOn(puttingAndGetting(RaftSetup{})),
	faultplan.Outage("zalando-2015", 5,
		"New members are added but never start, then a rolling restart takes the quorum away", `
			1ms crash {n4 n5}
			9s  crash n1
			15s recover`).
		OutageOn(puttingAndGetting(RaftSetup{members: kvserver.MemberWork{
			Ops: 3, Servers: []sim.NodeID{1, 2, 3, 4, 5}, Voters: 3, MinVoters: 3, Mix: kvserver.MemberMix{Add: 1},
			ThinkMin: 1500 * time.Millisecond, ThinkMax: 2500 * time.Millisecond}})),
}

// puttingAndGetting returns a system whose clients put and get three keys.
func puttingAndGetting(setup RaftSetup) harness.System {
	setup.SnapshotEvery = 50
	setup.Workload = kvserver.Workload{Ops: 20, Keys: 3, Mix: kvserver.Mix{Get: 2, Put: 3},
		ThinkMin: 100 * time.Millisecond, ThinkMax: 1500 * time.Millisecond}
	return NewRaftKV(setup)
}

// withoutPreVote lets any server start an election at any time, and win it although others hear from a leader.
func withoutPreVote(c *kvserver.Config) { c.Raft.PreVote, c.Raft.CheckQuorum = false, false }

// byWallClock is a server that measures time by its wall clock.
type byWallClock struct{ *kvserver.Server }

// Decorated implements [RaftDecorator].
func (w byWallClock) Decorated() *kvserver.Server { return w.Server }

// Step implements [sim.Machine].
func (w byWallClock) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	w.Server.Step(ev.Wall, ev, out)
}
