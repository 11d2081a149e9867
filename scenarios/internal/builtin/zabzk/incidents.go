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
	"schism/zab/zkserver"
)

// ZabZKMoments are the scenarios whose faults come at critical moments: while a new leader takes over, while a client's
// request is on its way, or while a server writes a snapshot.
var ZabZKMoments = []*harness.Scenario{
	{
		Name: "zab/zk/interrupted", Servers: 5, Clients: 4,
		Doc:  "Leaders fail one after the other, while messages that establish the next leader are lost",
		Plan: interrupted(10),
		Budget: nemesis.Budget{Takes: nemesis.TakesDelivery | nemesis.TakesStreams |
			nemesis.TakesProcesses | nemesis.TakesUnsynced},
		HealAt: 10 * interruptedSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"follower-ahead", "history-truncated"},
		System: NewZabZK(ZabSetup{Workload: busy(znodes(280)), SnapshotEvery: 20}),
	},
	{
		Name: "zab/zk/moving-clients", Servers: 3, Clients: 4,
		Doc:    "Clients reconnect to other servers while their requests are on the way",
		Plan:   movings(20 * time.Second),
		Budget: nemesis.Budget{Takes: nemesis.TakesLatency | nemesis.TakesOrder | nemesis.TakesStreams},
		HealAt: 20 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"session-moved", "session-reopened"},
		System: NewZabZK(ZabSetup{Workload: busy(znodes(240)), SnapshotEvery: 50,
			Checks: []func([]sim.Op) checker.Report{zkspec.JudgeClientOrder}}),
	},
	{
		Name: "zab/zk/fuzzy-snapshots", Servers: 5, Clients: 5,
		Doc:    "Fuzzy snapshots: writes go on and sessions expire during a snapshot, from which servers recover",
		Plan:   fuzzy(20 * time.Second),
		Budget: nemesis.Budget{Takes: nemesis.TakesDelivery | nemesis.TakesProcesses | nemesis.TakesSpeed},
		HealAt: 20 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"session-expired"},
		System: NewZabZK(ZabSetup{
			Workload: busy(zkserver.Workload{Ops: 115, Keys: 12,
				Mix: zkserver.Mix{Get: 1, Set: 2, Create: 3, Sequential: 6, Delete: 1, Pair: 4, Guard: 1,
					Check: 1}}),
			SnapshotEvery: 8, Tune: func(c *zkserver.Config) { c.SnapshotStep = 2 },
		}),
	},
	{
		Name: "zab/zk/blackouts", Servers: 3, Clients: 5,
		Doc:    "All servers lose power at once, again and again, during disk writes; one restarts late",
		Plan:   blackouts(25 * time.Second),
		Budget: faultplan.SlowDisks,
		HealAt: 25 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"sync-Diff", "sync-Trunc", "history-truncated"},
		System: NewZabZK(ZabSetup{Workload: busy(znodes(100)), SnapshotEvery: 50}),
	},
}

// interruptedSlot is the time from one interruption to the next.
const interruptedSlot = 3 * time.Second

// interrupted returns a plan in which the leader repeatedly crashes or is cut off. Half of the messages of one kind
// that the next leader needs to take over are then lost, on the way to some servers or to all. times is the number of
// repetitions.
func interrupted(times int) nemesis.Plan {
	kinds := []string{"LeaderInfo", "AckEpoch", "NewLeader", "Ack", "UpToDate"}
	return faultplan.PlanOf(func(p *faultplan.PlanBuilder, servers, _ []sim.NodeID) {
		for i := range times {
			begin := time.Duration(i)*interruptedSlot + p.Within(interruptedSlot/6, interruptedSlot/3)
			p.At(begin, nemesis.AddRule{
				Action: sim.RuleDrop, MessageKind: kinds[p.Pick(len(kinds))], Share: 50 * sim.Percent,
				From: nemesis.Everyone, To: nemesis.Nodes(servers[p.Pick(len(servers)):]...),
			})
			var f nemesis.Fault = nemesis.IsolateLeader
			switch p.Pick(3) {
			case 1:
				f = nemesis.Crash{Target: nemesis.Leader, Loss: sim.PowerLoss{Drop: 50 * sim.Percent}}
			case 2:
				f = nemesis.SplitLeader{With: 1}
			}
			p.At(begin+time.Millisecond, f)
			p.At(begin+p.Within(interruptedSlot/3, interruptedSlot*2/3), nemesis.Recover{})
		}
	})
}

// movings returns a plan in which clients often lose their connections and move to another server, while some requests
// take long from that server to the leader.
func movings(until time.Duration) nemesis.Plan {
	return faultplan.Plotted(until, func(p *faultplan.PlanBuilder, _, clients []sim.NodeID) {
		p.At(time.Second, nemesis.AddRule{Action: sim.RuleDelay, MessageKind: "LearnerRequest", From: nemesis.Everyone,
			To: nemesis.Everyone, Share: 20 * sim.Percent, Delay: 300 * time.Millisecond})
		for at := time.Second; at < until; at += p.Within(50*time.Millisecond, 500*time.Millisecond) {
			p.At(at, nemesis.ResetChannels{A: nemesis.Nodes(clients[p.Pick(len(clients))]), B: nemesis.All})
		}
	})
}

// fuzzy returns a plan in which servers process their tasks slowly, so that they apply many transactions while they
// write a snapshot. Clients are cut off for longer than their sessions last. Servers crash at any time, and again soon
// after a session has expired.
func fuzzy(until time.Duration) nemesis.Plan {
	return faultplan.Plotted(until, func(p *faultplan.PlanBuilder, servers, clients []sim.NodeID) {
		last := until - 3*time.Second
		p.At(time.Millisecond, nemesis.Slow{Target: nemesis.All, Min: time.Millisecond, Max: 20 * time.Millisecond})
		for at := time.Second; at < last; at += p.Within(500*time.Millisecond, time.Second) {
			client := nemesis.Nodes(clients[p.Pick(len(clients))])
			p.At(at, nemesis.Cut{From: client, To: nemesis.All})
			p.At(at+p.Within(2*time.Second, 3*time.Second), nemesis.Mend{From: client, To: nemesis.All})
			server := nemesis.Nodes(servers[p.Pick(len(servers))])
			p.At(at, nemesis.Crash{Target: server})
			p.At(at+300*time.Millisecond, nemesis.Restart{Target: server})
		}

		for nth := 1; nth <= 20; nth++ {
			server := nemesis.Nodes(servers[p.Pick(len(servers))])
			after := p.Within(100*time.Millisecond, 2*time.Second)
			p.Upon("session-expired", nth, after, nemesis.Before{At: last, Do: nemesis.Crash{Target: server}})
			p.Upon("session-expired", nth, after+300*time.Millisecond, nemesis.Restart{Target: server})
		}
	})
}

// blackouts returns a plan with slow disks in which the power of all servers fails after each election: at once, while
// the followers write the entries that they receive, or after some operations. One server, a random one each time,
// restarts later than the others.
func blackouts(until time.Duration) nemesis.Plan {
	const elected = "leader-elected"
	return faultplan.PlanOf(func(p *faultplan.PlanBuilder, servers, _ []sim.NodeID) {
		last := until - 5*time.Second
		p.At(time.Millisecond, nemesis.SetDisk{Target: nemesis.All,
			Disk: sim.DiskProfile{SyncMin: 10 * time.Millisecond, SyncMax: 50 * time.Millisecond}})
		p.At(until, nemesis.Recover{})
		for nth := 1; nth <= 20; nth++ {
			after := p.Within(0, 100*time.Millisecond)
			if p.Pick(2) == 1 {
				after = p.Within(100*time.Millisecond, 2*time.Second)
			}
			late := p.Pick(len(servers))
			early := slices.Delete(slices.Clone(servers), late, late+1)
			crash := nemesis.Crash{Target: nemesis.All, Loss: sim.PowerLoss{Drop: sim.Always}}
			p.Upon(elected, nth, after, nemesis.Before{At: last, Do: crash})
			p.Upon(elected, nth, after+100*time.Millisecond, nemesis.Restart{Target: nemesis.Nodes(early...)})
			p.Upon(elected, nth, after+p.Within(time.Second, 4*time.Second), nemesis.Restart{Target: nemesis.All})
		}
	})
}
