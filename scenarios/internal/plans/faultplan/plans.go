package faultplan

import (
	"time"

	"schism/nemesis"
	"schism/sim"
)

// ShortSlot is the time from one fault to the next in plans with quick successions of faults.
const ShortSlot = 3 * time.Second

// PlanBuilder builds a random schedule.
type PlanBuilder struct {
	sim.Chooser
	key      sim.Key
	schedule nemesis.Schedule
}

// Plotted returns the plan whose schedule draw builds. At the time until, everything recovers.
func Plotted(until time.Duration, draw func(p *PlanBuilder, servers, clients []sim.NodeID)) nemesis.Plan {
	return PlanOf(func(p *PlanBuilder, servers, clients []sim.NodeID) {
		draw(p, servers, clients)
		p.At(until, nemesis.Recover{})
	})
}

// PlanOf returns the plan whose faults draw adds.
func PlanOf(draw func(p *PlanBuilder, servers, clients []sim.NodeID)) nemesis.Plan {
	return func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		p := &PlanBuilder{Chooser: c, key: sim.Key{Decision: sim.DecidePlan}}
		draw(p, servers, clients)
		return p.schedule
	}
}

// At adds faults at the time after. They take effect in any order.
func (p *PlanBuilder) At(after time.Duration, faults ...nemesis.Fault) {
	for _, f := range faults {
		p.schedule = append(p.schedule, nemesis.Entry{When: sim.Trigger{After: after}, Do: f})
	}
}

// Upon adds a fault at the time after from the nth occurrence of a mark.
func (p *PlanBuilder) Upon(mark string, nth int, after time.Duration, f nemesis.Fault) {
	p.schedule = append(p.schedule, nemesis.Entry{When: sim.Trigger{Mark: mark, Nth: nth, After: after}, Do: f})
}

// Pick returns a random number from 0 to n-1.
func (p *PlanBuilder) Pick(n int) int { return p.Index(p.key, n) }

// Within returns a random duration from least to most.
func (p *PlanBuilder) Within(least, most time.Duration) time.Duration {
	return p.Span(p.key, least, most)
}

// Shuffled returns the nodes in random order.
func (p *PlanBuilder) Shuffled(nodes []sim.NodeID) []sim.NodeID {
	var all []sim.NodeID
	for i, n := range nodes {
		all = append(all, n)
		j := i - p.Pick(i+1)
		all[i], all[j] = all[j], all[i]
	}
	return all
}

// halfLost is a power failure after which half of the unsynced data is lost.
var halfLost = sim.PowerLoss{Drop: 50 * sim.Percent}

// LeaderLosses returns a plan in which the leader repeatedly is cut off, alone or with another server, or loses power,
// or three servers lose power. times is the number of repetitions.
func LeaderLosses(times int) nemesis.Plan {
	return Plotted(time.Duration(times)*ShortSlot, func(p *PlanBuilder, servers, _ []sim.NodeID) {
		for i := range times {
			begin := time.Duration(i)*ShortSlot + p.Within(ShortSlot/10, ShortSlot/5)
			var f nemesis.Fault = nemesis.IsolateLeader
			switch p.Pick(4) {
			case 1:
				f = nemesis.SplitLeader{With: 1}
			case 2:
				f = nemesis.Crash{Target: nemesis.Leader, Loss: halfLost}
			case 3:
				f = nemesis.Crash{Target: nemesis.Nodes(p.Shuffled(servers)[:3]...), Loss: halfLost}
			}
			p.At(begin, f)
			p.At(begin+p.Within(ShortSlot/3, ShortSlot*3/4), nemesis.Recover{})
		}
	})
}

// Drifting returns a function whose fault makes the clock of a server drift by ppm, either fast or slow.
func Drifting(ppm int32) func(*PlanBuilder, sim.NodeID) nemesis.Fault {
	return func(p *PlanBuilder, n sim.NodeID) nemesis.Fault {
		return nemesis.Drift{Target: nemesis.Nodes(n), PPM: [...]int32{-ppm, ppm}[p.Pick(2)]}
	}
}

// WallsWrong returns a fault of a server's wall clock: a jump or a gradual shift by up to 2 s, or a resolution of only
// 100 ms.
func WallsWrong(p *PlanBuilder, n sim.NodeID) nemesis.Fault {
	by := p.Within(10*time.Millisecond, 2*time.Second)
	if p.Pick(2) == 1 {
		by = -by
	}
	switch p.Pick(3) {
	case 1:
		return nemesis.SlewWall{Target: nemesis.Nodes(n), By: by, Over: ShortSlot / 2}
	case 2:
		return nemesis.CoarsenWall{Target: nemesis.Nodes(n), Step: 100 * time.Millisecond}
	}
	return nemesis.JumpWall{Target: nemesis.Nodes(n), By: by}
}

// LeaderChanges returns a plan that repeatedly replaces a leader which may still believe in its lease. times is the
// number of repetitions, each of which has these steps:
//
//  1. The clock of each server goes wrong, by a fault that wrong returns.
//  2. In a third of the cases, messages to the leader begin to be late. In another third, the leader and one server
//     lose their links, so that this server starts an election.
//  3. The leader is cut off from the clients that write. It is also cut off from the other servers, or only its
//     messages to others are lost. In the cases in which a server lost its links, three servers crash and restart at
//     this time, and forget from whom they have heard.
func LeaderChanges(times int, wrong func(*PlanBuilder, sim.NodeID) nemesis.Fault) nemesis.Plan {
	return Plotted(time.Duration(times)*ShortSlot, func(p *PlanBuilder, servers, clients []sim.NodeID) {
		writers := nemesis.Nodes(clients[:max(0, len(clients)-Readers)]...)
		late := nemesis.SetLinks{From: nemesis.Followers, To: nemesis.Leader,
			Link: sim.Link{Min: 150 * time.Millisecond, Max: 250 * time.Millisecond}}
		for i := range times {
			begin := time.Duration(i)*ShortSlot + p.Within(ShortSlot/10, ShortSlot/5)
			for _, n := range servers {
				p.At(begin, wrong(p, n))
			}
			cut := begin + p.Within(ShortSlot/5, ShortSlot/4)
			order := p.Shuffled(servers)
			switch p.Pick(3) {
			case 1:
				p.At(begin, late)
			case 2:
				one := nemesis.Nodes(order[0])
				p.At(begin, nemesis.Cut{From: nemesis.Leader, To: one}, nemesis.Cut{From: one, To: nemesis.Leader})
				p.At(cut, nemesis.Crash{Target: nemesis.Nodes(order[1:4]...)})
				p.At(cut+time.Millisecond, nemesis.Restart{Target: nemesis.All})
			}
			p.At(cut, nemesis.Cut{From: writers, To: nemesis.Leader}, nemesis.Cut{From: nemesis.Leader, To: writers})
			if p.Pick(2) == 1 {
				p.At(cut, nemesis.Mute{Target: nemesis.Leader})
			} else {
				p.At(cut, nemesis.IsolateLeader)
			}
			p.At(cut+p.Within(ShortSlot/4, ShortSlot/3), nemesis.Recover{})
		}
		p.isolateAfterTransfer(20, time.Duration(times)*ShortSlot-2*ShortSlot)
	})
}

// isolateAfterTransfer cuts a leader off just after it has asked another server to start an election. It applies to the
// first times such events, up to the time last.
func (p *PlanBuilder) isolateAfterTransfer(times int, last time.Duration) {
	for nth := 1; nth <= times; nth++ {
		after := p.Within(0, 2*time.Millisecond)
		p.Upon("transfer-campaign", nth, after, nemesis.Before{At: last, Do: nemesis.IsolateLeader})
		p.Upon("transfer-campaign", nth, after+ShortSlot/5, nemesis.Before{At: last, Do: nemesis.Heal{}})
	}
}

// LaggingFollowers returns a plan in which a server repeatedly falls far behind: it is down, cut off, or has bad links.
// When it is back, parts of snapshots and the replies to them are lost, duplicated or late, and the leader fails. times
// is the number of repetitions.
func LaggingFollowers(times int) nemesis.Plan {
	return Plotted(time.Duration(times)*EpisodeSlot, func(p *PlanBuilder, servers, _ []sim.NodeID) {
		for i := range times {
			begin := time.Duration(i)*EpisodeSlot + p.Within(CalmMin/3, CalmMax/3)
			back := begin + p.Within(EpisodeMin, EpisodeMax-time.Second)
			order := p.Shuffled(servers)
			late, others := nemesis.Nodes(order[0]), nemesis.Nodes(order[1:]...)
			switch p.Pick(3) {
			case 0:
				p.At(begin, nemesis.Crash{Target: late, Loss: halfLost})
				p.At(back, nemesis.Restart{Target: late})
			case 1:
				p.At(begin, nemesis.Split{Groups: [][]sim.NodeID{order[:1], order[1:]}})
				p.At(back, nemesis.Heal{})
			case 2:
				p.At(begin, nemesis.SetLinks{From: others, To: late, Link: sim.Link{Loss: 95 * sim.Percent}})
				p.At(back, nemesis.ResetLinks{From: others, To: late})
			}
			for _, rule := range []nemesis.AddRule{
				{Action: sim.RuleDrop, MessageKind: "InstallSnapshot", Share: 20 * sim.Percent},
				{Action: sim.RuleDuplicate, MessageKind: "InstallSnapshot", Share: 30 * sim.Percent,
					Delay: p.Within(50*time.Millisecond, 2*time.Second)},
				{Action: sim.RuleDelay, MessageKind: "InstallSnapshotResponse", Share: 20 * sim.Percent,
					Delay: p.Within(0, 200*time.Millisecond)},
			} {
				rule.From, rule.To = nemesis.Everyone, nemesis.Everyone
				p.At(back-time.Millisecond, rule)
			}
			p.Depose(back + p.Within(50*time.Millisecond, time.Second))
			p.At(time.Duration(i+1)*EpisodeSlot-200*time.Millisecond, nemesis.Recover{})
		}
	})
}

// Depose makes the leader fail at the time at: it is cut off, crashes, or is paused.
func (p *PlanBuilder) Depose(at time.Duration) {
	ways := [...]nemesis.Fault{nemesis.IsolateLeader, nemesis.Crash{Target: nemesis.Leader},
		nemesis.Pause{Target: nemesis.Leader}}
	p.At(at, ways[p.Pick(len(ways))])
}

// FullDisks returns a plan in which the disks of some servers, or of all, repeatedly have almost no room left. The
// servers that stop because of that restart twice: too early, and once there is room again. times is the number of
// repetitions.
func FullDisks(times int) nemesis.Plan {
	return crowdedDisks(times, func(p *PlanBuilder, full nemesis.Target) nemesis.Fault {
		return nemesis.SetDisk{Target: full, Disk: sim.DiskProfile{Capacity: int64(1000 + p.Pick(4000))}}
	})
}

// FillingDisks is like FullDisks, but the room is used up slowly, while the servers go on and shorten their logs.
func FillingDisks(times int) nemesis.Plan {
	return crowdedDisks(times, func(p *PlanBuilder, full nemesis.Target) nemesis.Fault {
		return nemesis.FillDisk{Target: full, Free: int64(1000 + p.Pick(4000)), In: p.Within(time.Second, EpisodeMin)}
	})
}

// crowdedDisks returns the plan of FullDisks with another fault of the disks.
func crowdedDisks(times int, fault func(*PlanBuilder, nemesis.Target) nemesis.Fault) nemesis.Plan {
	return Plotted(time.Duration(times)*EpisodeSlot, func(p *PlanBuilder, servers, _ []sim.NodeID) {
		for i := range times {
			begin := time.Duration(i)*EpisodeSlot + p.Within(CalmMin, CalmMax)
			end := begin + p.Within(EpisodeMin, EpisodeMax)
			full := nemesis.Nodes(p.Shuffled(servers)[:1+p.Pick(len(servers))]...)
			p.At(begin, fault(p, full))
			p.At(begin+p.Within(time.Second, end-begin), nemesis.Restart{Target: full})
			p.At(end, nemesis.ResetDisk{Target: full})
			p.At(end+p.Within(time.Millisecond, 200*time.Millisecond), nemesis.Restart{Target: full})
		}
	})
}

// RoundSlot is the time in which one server crashes and restarts.
const RoundSlot = 2500 * time.Millisecond

// RollingCrashes returns a plan with slow disks in which the power of each of five servers fails in turn. Each server
// has restarted before the next one fails. times is the number of rounds.
func RollingCrashes(times int) nemesis.Plan {
	return Plotted(time.Duration(5*times)*RoundSlot, func(p *PlanBuilder, servers, _ []sim.NodeID) {
		at := time.Duration(0)
		p.At(at, nemesis.SetDisk{Target: nemesis.All,
			Disk: sim.DiskProfile{SyncMin: 10 * time.Millisecond, SyncMax: 50 * time.Millisecond}})
		for range times {
			for _, n := range p.Shuffled(servers) {
				down := p.Within(RoundSlot/10, RoundSlot/2)
				up := down + p.Within(RoundSlot/10, RoundSlot/2-time.Millisecond)
				p.At(at+down, nemesis.Crash{Target: nemesis.Nodes(n), Loss: sim.PowerLoss{Drop: sim.Always}})
				p.At(at+up, nemesis.Restart{Target: nemesis.Nodes(n)})
				at += RoundSlot
			}
		}
	})
}

// Readers is the number of clients that only read, in scenarios whose other clients mostly write.
const Readers = 3
