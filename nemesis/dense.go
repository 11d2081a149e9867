package nemesis

import (
	"cmp"
	"slices"
	"time"

	"schism/sim"
)

// Dense is the plan of short faults in rapid succession. Most bugs need a change of the leader or a restart at a bad
// moment, so a hunt finds them sooner with many short faults than with few long ones. Each run draws
//
//  1. conditions that last for the whole run and widen the windows of races: slow disks, slow tasks, and messages that
//     are late or arrive twice;
//  2. a few kinds of fault, so that the system makes progress between faults; one of them stops or separates servers;
//  3. the faults of these kinds, with little rest between them;
//  4. some of the faults of [Aimed].
//
// All faults are of the kinds that config allows. If MinFor, MaxFor and Margin are zero, they are 50 ms, 1.5 s and
// 200 ms. Rates has no effect. The last entry is always "recover" at Until.
func Dense(config SwarmConfig) Plan {
	return config.densePlan(func(s *swarm) {
		s.rapidFaults()
		s.aimFault(0, aims...)
	})
}

// densePlan returns the plan with the lasting conditions of [Dense], and the faults that add draws.
func (c SwarmConfig) densePlan(add func(*swarm)) Plan {
	c.MinFor = cmp.Or(c.MinFor, 50*time.Millisecond)
	c.MaxFor = cmp.Or(c.MaxFor, 1500*time.Millisecond)
	c.Margin = cmp.Or(c.Margin, 200*time.Millisecond)
	c = c.filled()
	return func(chooser sim.Chooser, servers, clients []sim.NodeID) Schedule {
		s := &swarm{SwarmConfig: c, chooser: chooser, servers: servers, clients: clients}
		if len(servers) > 0 && c.end()-c.Start >= c.MinFor {
			s.drawVictims()
			s.lastingConditions()
			add(s)
		}
		s.schedule.Sort()
		return append(s.schedule, upon(c.Until, Recover{}))
	}
}

// lastingConditions draws the conditions that hold from Start until the recovery, unless the end of another fault
// resets them.
func (s *swarm) lastingConditions() {
	const ms = time.Millisecond
	d := aspectOf(s.chooser, aspectConditions, 0)
	affected := func() Target {
		if d.index(3) < 2 {
			return All
		}
		return Nodes(d.some(s.servers, len(s.servers))...)
	}
	if s.allows(KindSlowSync) && d.index(3) > 0 {
		longest := oneOf(d, 20*ms, 60*ms, 60*ms, 200*ms)
		s.add(s.Start, SetDisk{Target: affected(), Disk: sim.DiskProfile{SyncMin: longest / 4, SyncMax: longest}})
	}
	if s.allows(KindSlowTasks) && d.coin() {
		s.add(s.Start, Slow{affected(), 0, oneOf(d, 10*ms, 40*ms, 150*ms)})
	}
	var link sim.Link
	if s.allows(KindDelay) && d.index(3) == 2 {
		link.Min, link.Max = ms, oneOf(d, 30*ms, 80*ms)
	}
	if s.allows(KindReorder) && d.index(3) == 2 {
		link.Reorder, link.ReorderMax = d.percent(1, 15), oneOf(d, 30*ms, 200*ms, s.MaxFor)
	}
	if s.allows(KindDuplicate) && d.index(3) == 2 {
		link.Duplicate, link.DuplicateMax = d.percent(5, 30), oneOf(d, 30*ms, 300*ms, s.MaxFor)
	}
	if link != (sim.Link{}) {
		s.add(s.Start, SetLinks{From: All, To: All, Link: link})
	}
}

// disruptions are the kinds of fault that can force a change of the leader.
var disruptions = []Kind{KindHalves, KindLeaderSide, KindIsolate, KindIsolateLeader, KindOneWay, KindCrash,
	KindPowerLoss, KindRolling, KindPause, KindHold}

// maxDenseKinds is the greatest number of kinds in a dense run, apart from its disruption.
const maxDenseKinds = 7

// rapidFaults draws a few kinds of fault, and fills their lanes.
func (s *swarm) rapidFaults() {
	d := aspectOf(s.chooser, aspectFewKinds, 0)
	count := d.index(maxDenseKinds + 1)
	s.switchOnSome(d, disruptions, min(1, count))
	s.switchOnSome(d, slices.Concat(lanes...), count)
	for lane, kinds := range lanes {
		on := slices.DeleteFunc(slices.Clone(kinds), func(k Kind) bool { return !s.on[k] })
		if len(on) == 0 {
			continue
		}
		d := aspectOf(s.chooser, aspectLanes+sim.NodeID(lane), 0)
		p := pace{
			start: s.Start, end: s.end(),
			minFor: s.MinFor, maxFor: s.MaxFor / oneOf[time.Duration](d, 1, 2, 5),
			minRest: minRest, maxRest: s.MaxFor / oneOf[time.Duration](d, 1, 2, 3),
		}
		p.turns(d, func(t turn) {
			t.kind = oneOf(d, on...)
			s.begin(t)
		})
	}
}

// switchOnSome switches on up to count of the allowed kinds among the candidates.
func (s *swarm) switchOnSome(d draw, candidates []Kind, count int) {
	allowed := slices.DeleteFunc(slices.Clone(candidates), func(k Kind) bool { return !s.allows(k) })
	for range min(count, len(allowed)) {
		s.on[oneOf(d, allowed...)] = true
	}
}
