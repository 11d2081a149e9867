package situations

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

// blackouts draws rounds in which all servers lose power just after a write was acknowledged. The leader is the server
// that most likely has the write, so the others return first, and must have it too.
func (p *plot) blackouts() {
	round := oneOf(p, 2400*ms, 3800*ms)
	for begin := start + p.within(600*ms, 2000*ms); begin+round/4 < p.end; begin += round {
		first := sim.Trigger{State: sim.StateAcknowledged, Since: begin}
		// The server that answers a client is the leader, unless it forwards requests. The role "leader" is right in
		// that case, but only if the servers show it.
		if p.oneIn(2) && len(p.servers) > 1 {
			p.blackout(first, begin+round/2, nemesis.Leader, nemesis.Followers)
			continue
		}
		for _, n := range p.servers {
			first.On = n
			p.blackout(first, begin+round/2, nodes(n), nodes(p.others(n)...))
		}
	}
}

// blackout makes the disks slow after the first write, and cuts the power after a later one.
func (p *plot) blackout(first sim.Trigger, limit time.Duration, leader, followers nemesis.Target) {
	// Syncs become slower than round trips, so that an answer which does not wait for one overtakes it. They are slow
	// only for a moment, since a system could not elect a leader with them.
	slow := sim.DiskProfile{SyncMin: 20 * ms, SyncMax: oneOf(p, 40*ms, 150*ms)}
	if len(p.servers) == 1 || p.oneIn(3) {
		followers = nemesis.All
	}
	p.addBefore(first, limit, nemesis.SetDisk{Target: followers, Disk: slow})
	first.Nth = oneOf(p, 2, 3, 5)
	c := &chain{p, first, limit + 400*ms}
	if p.minority() > 0 {
		c.then(0, nemesis.Isolate{Target: leader})
	}
	c.then(ms, nemesis.Crash{Target: nemesis.All, Loss: p.loss(totalLoss, totalLoss, totalLoss,
		sim.PowerLoss{Drop: 50 * sim.Percent})}, nemesis.ResetDisk{Target: nemesis.All})
	c.then(p.within(2*ms, 30*ms), nemesis.Restart{Target: nemesis.All})
	if p.minority() > 0 {
		c.then(p.within(1000*ms, 2400*ms), mendAll)
	}
}

// farBehind draws rounds in which one server misses the writes of some seconds. While it catches up, it or the leader
// fails. Then it is made to lead, since clients see only the state of a leader in many systems.
func (p *plot) farBehind() {
	p.conditions()
	for begin := start + p.within(0, 1000*ms); begin+3000*ms < p.end; begin += 5500 * ms {
		n := oneOf(p, p.servers...)
		back := begin + p.within(1500*ms, 3000*ms)
		p.absence(n, begin, back)
		// Its first write after the return is a snapshot, or the first of the missing entries.
		c := &chain{p, sim.Trigger{State: sim.StateWrote, On: n, Since: back + 5*ms, Nth: oneOf(p, 1, 1, 2, 3, 5, 8)},
			back + 3000*ms}
		p.disturb(c, n)
		p.promote(c, n)
	}
}

// absence keeps the server n away from begin to back, and lets the others shorten their logs meanwhile.
func (p *plot) absence(n sim.NodeID, begin, back time.Duration) {
	if p.oneIn(3) {
		p.add(at(begin), p.crash(nodes(n)))
		p.add(at(back-50*ms), nemesis.Restart{Target: nodes(n)})
	}
	// A leader that is isolated also collects entries that conflict with the snapshot.
	p.add(at(begin), nemesis.Isolate{Target: nodes(n)})
	if slices.ContainsFunc(p.system.Protocol.Provocations,
		func(v harness.Provocation) bool { return v.Name == harness.TakeSnapshot }) {
		p.add(at(back-200*ms), nemesis.Provoke{Target: nodes(p.others(n)...), What: harness.TakeSnapshot})
	}
	p.add(at(back), mendAll)
}

// disturb may interrupt the server n while it catches up.
func (p *plot) disturb(c *chain, n sim.NodeID) {
	soon := oneOf(p, 0, p.within(0, 20*ms), p.within(20*ms, 400*ms))
	switch p.chooser.Index(key, 5) {
	case 1, 2:
		c.then(soon, p.crash(nodes(n)))
		c.then(p.within(ms, 100*ms), nemesis.Restart{Target: nodes(n)})
	case 3: // the sender gives up, and another one may begin
		c.then(soon, nemesis.Hold{From: nemesis.All, To: nodes(n)}, nemesis.Isolate{Target: nemesis.Leader})
		c.then(p.within(300*ms, 1200*ms), nemesis.Heal{})
	case 4: // the sender does not learn of the success
		c.then(soon, nemesis.Mute{Target: nodes(n)}, nemesis.ResetChannels{A: nodes(n), B: nemesis.All})
		c.then(p.within(20*ms, 600*ms), mendAll)
	}
}

// promote makes n the likely next leader: for a moment it is the only follower that gets entries, and then the leader
// is isolated.
func (p *plot) promote(c *chain, n sim.NodeID) {
	others := nodes(p.others(n)...)
	c.then(p.within(50*ms, 800*ms), nemesis.Cut{From: others, To: others})
	if p.oneIn(3) { // it begins with the state on its disk
		c.then(p.within(150*ms, 400*ms), p.crash(nemesis.All))
		c.then(5*ms, nemesis.Restart{Target: nemesis.All})
		c.then(p.within(0, 1500*ms), mendAll)
		return
	}
	c.then(p.within(150*ms, 400*ms), mendAll)
	c.then(ms, nemesis.Isolate{Target: nemesis.Leader})
	c.then(p.within(1000*ms, 2200*ms), mendAll)
}

// bareQuorum draws the faults of another situation, and then lets a minority fail. So each of the other servers must
// work, and have all that it has promised, without time to catch up.
//
// Many correct systems wait for all their servers. So the minority stays away to the end of the run only if the system
// promises to serve without it, and has no Judge or Setup, whose checks and probes may need every server at the end.
func (p *plot) bareQuorum() {
	const fails = 7 * time.Second
	p.end = fails
	oneOf(p, (*plot).newLeaders, (*plot).farBehind, (*plot).blackouts)(p)
	order := p.shuffled()
	lost, quorum := nodes(order[:p.minority()]...), nodes(order[p.minority():]...)
	last := nemesis.Schedule{{When: at(fails + ms), Do: p.crash(lost)}}
	if y := p.system; y.Availability.Promises() && y.Members == nil && y.Judge == nil && y.Setup == nil {
		p.ending = append(nemesis.Schedule{{When: at(fails), Do: nemesis.Core{Target: quorum}}}, last...)
	} else {
		p.ending = slices.Concat(nemesis.Schedule{{When: at(fails), Do: nemesis.Recover{}}}, last, p.ending)
	}
}
