package raftkv

import (
	"fmt"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/sim/printable"
)

// EtcdIncidents are scenarios after incidents and bugs of real systems. Faults come at the critical moments, and the
// servers are correct.
var EtcdIncidents = []*harness.Scenario{
	{
		Name: "etcd/partial-partition", Servers: 3, Clients: 4,
		Doc:    "Partial partition: two of three servers lose their link, the leader must stay (Cloudflare, 2020)",
		Plan:   brokenLinks(8),
		Budget: faultplan.Partitions,
		HealAt: 8 * faultplan.ShortSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"pre-vote-refused"},
		System: NewRaftKV(RaftSetup{SnapshotEvery: 50,
			Workload: kvserver.Workload{Ops: 48, Keys: 3, Mix: kvserver.Mix{Get: 9, Put: 1},
				ThinkMin: 100 * time.Millisecond, ThinkMax: 900 * time.Millisecond},
			Checks: []func([]sim.Op) checker.Report{judgeReigns}}),
	},
	{
		Name: "etcd/move-leader", Servers: 5, Clients: 4,
		Doc:    "Leadership transfers, during which servers are cut off or vote requests are lost",
		Plan:   interceptions(30 * time.Second),
		Budget: nemesis.Budget{Takes: nemesis.TakesDelivery | nemesis.TakesStreams},
		HealAt: 30 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"transfer-begun", "transfer-aborted", "transfer-campaign", harness.MarkMajorityAcked},
		System: NewRaftKV(RaftSetup{drawOps: drawTransfers, SnapshotEvery: 50}),
	},
	{
		Name: "etcd/late-messages", Servers: 5, Clients: 4,
		Doc:  "Messages of old leaders arrive a second time, seconds later, when another server leads",
		Plan: echoes(8),
		Budget: nemesis.Budget{Takes: nemesis.TakesDelivery | nemesis.TakesOrder |
			nemesis.TakesOnce | nemesis.TakesProcesses | nemesis.TakesSpeed},
		HealAt: 8 * faultplan.ShortSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{harness.MarkTwoLeaders, "log-truncated", "snapshot-installed"},
		System: NewRaftKV(RaftSetup{Workload: withShortPauses(Revisions(120)), SnapshotEvery: 8, Tune: smallChunks}),
	},
	{
		Name: "etcd/figure-8", Servers: 5, Clients: 5,
		Doc:    "Figure 8 of the Raft paper: leaders replicate to one follower and crash (Raft §5.4.2)",
		Plan:   figureEight(30 * time.Second),
		Budget: nemesis.Budget{Takes: nemesis.TakesDelivery | nemesis.TakesProcesses | nemesis.TakesDiskSpeed},
		HealAt: 30 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"log-truncated"},
		System: NewRaftKV(RaftSetup{SnapshotEvery: 50, Workload: withShortPauses(Revisions(120)),
			Tune: func(c *kvserver.Config) { c.Raft.ElectionMax = c.Raft.ElectionMin + 50*time.Millisecond }}),
	},
	{
		Name: "etcd/entries-lost", Servers: 5, Clients: 4,
		Doc: "The leader's entries are lost, but its other messages pass: another server must take over",
		Plan: faultplan.Script(`
			3s  rule drop * with entries from leader to * for 6s
			12s recover`),
		Budget: nemesis.Budget{Takes: nemesis.TakesDelivery | nemesis.TakesStreams},
		HealAt: 12 * time.Second, Settle: time.Minute, Network: faultplan.SteadyLAN, Disk: faultplan.SSD,
		Want: []string{harness.MarkTwoLeaders, "log-truncated"},
		System: NewRaftKV(RaftSetup{SnapshotEvery: 50, Workload: withShortPauses(Revisions(60)),
			Checks: []func([]sim.Op) checker.Report{judgeStandstills}}),
	},
}

// transfersEach is the number of leadership transfers that the first client of etcd/move-leader requests.
const transfersEach = 25

// drawTransfers returns the operations of a client in etcd/move-leader. The first client requests leadership transfers.
func drawTransfers(c sim.Chooser, id sim.NodeID) []kvserver.Operation {
	if id.Number() > 1 {
		return Revisions(70).Draw(c, id)
	}
	k := sim.Key{Decision: sim.DecideWorkload, From: id}
	ops := make([]kvserver.Operation, transfersEach)
	for i := range ops {
		ops[i].Think = c.Span(k, 300*time.Millisecond, 1200*time.Millisecond)
		ops[i].In = drawTransfer(c, id)
	}
	return ops
}

// maxReigns is the maximum number of terms in which clients of etcd/partial-partition may be served. A lost message may
// end a term, but a broken link must not. Clients mostly read, so that a server without a link to the leader does not
// fall behind.
const maxReigns = 3

// FewReigns is the name of the check that clients are served in at most maxReigns terms.
const FewReigns = "few-reigns"

// judgeReigns counts the terms in which clients were served.
func judgeReigns(history []sim.Op) checker.Report {
	reigns, served := map[uint64]bool{}, 0
	for i := range history {
		if out, ok := history[i].Output.(*kvapi.Output); ok && out.Code == kvapi.OK {
			reigns[out.Term] = true
			served++
		}
	}
	r := checker.Passed(FewReigns, served)
	r.Reason = fmt.Sprintf("clients were served in %s, of at most %d", printable.Count(len(reigns), "term"), maxReigns)
	if len(reigns) > maxReigns {
		r.Verdict = checker.Invalid
	}
	return r
}

// maxStandstill is the longest time in which no write of etcd/entries-lost may be answered: two elections fit in.
const maxStandstill = 3 * time.Second

// steadyWrites is the ID of the violations of judgeStandstills.
const steadyWrites = "steady-writes"

// judgeStandstills checks that, while clients write, one of the writes is answered at least every maxStandstill.
func judgeStandstills(history []sim.Op) checker.Report {
	var writes []sim.Op
	for i := range history {
		if op, ok := history[i].Input.(*kvapi.Op); ok && op.Writes() {
			writes = append(writes, history[i])
		}
	}
	r := checker.Passed(steadyWrites, len(writes))
	r.Examined(len(writes), "writes")
	for _, s := range harness.Standstills(writes, maxStandstill) {
		r.Verdict = checker.Invalid
		r.Reason = fmt.Sprintf("no write was answered for %s from %s on", s.To.Sub(s.From), s.From)
	}
	return r
}

// brokenLinks returns a plan in which two of three servers repeatedly lose the link between them. times is the number
// of repetitions.
func brokenLinks(times int) nemesis.Plan {
	return faultplan.Plotted(time.Duration(times)*faultplan.ShortSlot,
		func(p *faultplan.PlanBuilder, servers, _ []sim.NodeID) {
			for i := range times {
				begin := time.Duration(i)*faultplan.ShortSlot + p.Within(faultplan.ShortSlot/5, faultplan.ShortSlot/3)
				p.At(begin, nemesis.Bridge{Over: nemesis.Nodes(p.Shuffled(servers)...)})
				p.At(begin+p.Within(faultplan.ShortSlot/3, faultplan.ShortSlot*3/5), nemesis.Heal{})
			}
		})
}

// interceptions returns a plan for leadership transfers. When a transfer begins, a server is cut off, which may be the
// next leader. When that server starts its election, its RequestVote messages are lost. Each of these happens half of
// the time.
func interceptions(until time.Duration) nemesis.Plan {
	return faultplan.Plotted(until, func(p *faultplan.PlanBuilder, servers, _ []sim.NodeID) {
		last := until - 4*time.Second
		for nth := 1; nth <= 20; nth++ {
			order, after := p.Shuffled(servers), p.Within(0, 20*time.Millisecond)
			if p.Pick(2) == 1 {
				p.Upon("transfer-begun", nth, after, nemesis.Before{At: last,
					Do: nemesis.Split{Groups: [][]sim.NodeID{order[:1], order[1:]}}})
				p.Upon("transfer-begun", nth, after+p.Within(500*time.Millisecond, 3*time.Second), nemesis.Heal{})
			}
			if p.Pick(2) == 1 {
				p.Upon("transfer-campaign", nth, 0, nemesis.Before{At: last,
					Do: nemesis.AddRule{Action: sim.RuleDrop, MessageKind: "RequestVote", Share: sim.Always,
						From: nemesis.Everyone, To: nemesis.Everyone, For: p.Within(50*time.Millisecond, time.Second)}})
			}
		}
	})
}

// duplicateRule makes a share of the messages of one kind arrive a second time, after at most delayMax.
type duplicateRule struct {
	kind     string
	share    sim.Ratio
	delayMax time.Duration
}

// duplicated lists the messages that arrive twice. Copies of messages about entries can arrive after their leader has
// been replaced.
var duplicated = [...]duplicateRule{
	{"AppendEntries", 20 * sim.Percent, 2 * faultplan.ShortSlot},
	{"AppendEntriesResponse", 20 * sim.Percent, 2 * faultplan.ShortSlot},
	{"InstallSnapshot", 30 * sim.Percent, 2 * faultplan.ShortSlot},
	{"InstallSnapshotResponse", 30 * sim.Percent, faultplan.ShortSlot / 10},
	{"RequestVoteResponse", 50 * sim.Percent, faultplan.ShortSlot / 10},
	{"PreVoteResponse", 50 * sim.Percent, faultplan.ShortSlot / 50},
}

// echoes returns a plan in which the leader repeatedly fails, and copies of messages arrive late, many of them under
// the next leader.
func echoes(times int) nemesis.Plan {
	return faultplan.Plotted(time.Duration(times)*faultplan.ShortSlot,
		func(p *faultplan.PlanBuilder, _, _ []sim.NodeID) {
			for i := range times {
				begin := time.Duration(i)*faultplan.ShortSlot + p.Within(faultplan.ShortSlot/10, faultplan.ShortSlot/5)
				for _, e := range duplicated {
					p.At(begin, nemesis.AddRule{Action: sim.RuleDuplicate, MessageKind: e.kind, Share: e.share,
						Delay: p.Within(e.delayMax/10, e.delayMax), From: nemesis.Everyone, To: nemesis.Everyone})
				}
				p.Depose(begin + p.Within(faultplan.ShortSlot/10, faultplan.ShortSlot/4))
				p.At(begin+p.Within(faultplan.ShortSlot/2, faultplan.ShortSlot*3/4), nemesis.Recover{})
			}
		})
}

// figureEight returns a plan with slow disks in which each new leader is soon left with one other server or none, and
// crashes a little later. Crashed servers restart soon.
func figureEight(until time.Duration) nemesis.Plan {
	return faultplan.Plotted(until, func(p *faultplan.PlanBuilder, _, _ []sim.NodeID) {
		last := until - 3*time.Second
		p.At(time.Millisecond, nemesis.SetDisk{Target: nemesis.All,
			Disk: sim.DiskProfile{SyncMin: 5 * time.Millisecond, SyncMax: 60 * time.Millisecond}})
		for nth := 1; nth <= 40; nth++ {
			cut := p.Within(0, 100*time.Millisecond)
			crash := cut + p.Within(20*time.Millisecond, 200*time.Millisecond)
			p.Upon("leader-elected", nth, cut, nemesis.Before{At: last, Do: nemesis.SplitLeader{With: p.Pick(2)}})
			p.Upon("leader-elected", nth, crash, nemesis.Before{At: last, Do: nemesis.Crash{Target: nemesis.Leader}})
			p.Upon("leader-elected", nth, crash+time.Millisecond, nemesis.Heal{})
			back := crash + p.Within(50*time.Millisecond, time.Second)
			p.Upon("leader-elected", nth, back, nemesis.Restart{Target: nemesis.All})
		}
	})
}
