package situations

import (
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/cases/quorums"
	"schism/sim"
)

// blackouts draws rounds in which all servers lose power just after a write was acknowledged. The leader is the server
// that most likely has the write, so the others return first, and must have it too.
func (p *planBuilder) blackouts() {
	p.conditions()
	round := oneOf(p, 1600*ms, 2400*ms, 3800*ms)
	for begin := start + p.Within(600*ms, 2000*ms); begin+round/4 < p.End; begin += round {
		first := sim.Trigger{State: sim.StateAcknowledged, Since: begin}
		// The server that answers a client is the leader, unless it forwards requests. The role "leader" is right in
		// that case, but only if the servers show it.
		if p.OneIn(2) && len(p.servers) > 1 {
			p.blackout(first, begin+round/2, nemesis.Leader, nemesis.Followers)
			continue
		}
		for _, n := range p.servers {
			first.On = n
			p.blackout(first, begin+round/2, nodes(n), nodes(p.others(n)...))
		}
	}
}

// blackout makes the disks slow or faulty after the first write, and cuts the power after a later one.
func (p *planBuilder) blackout(first sim.Trigger, limit time.Duration, leader, followers nemesis.Target) {
	// Syncs become slower than round trips, so that an answer which does not wait for one overtakes it. They are slow
	// only for a moment, since a system could not elect a leader with them.
	disk := sim.DiskProfile{SyncMin: 20 * ms, SyncMax: oneOf(p, 40*ms, 150*ms)}
	if len(p.servers) == 1 || p.OneIn(3) {
		followers = nemesis.All
	}
	if p.bearsDiskErrors() && p.OneIn(2) {
		// An answer may also ignore an error. A correct system may acknowledge nothing more, so the errors end anyway.
		share := oneOf(p, 25*sim.Percent, 60*sim.Percent)
		disk = oneOf(p, sim.DiskProfile{WriteError: share}, sim.DiskProfile{SyncError: share})
		p.addBefore(later(first, 400*ms), limit+400*ms, nemesis.ResetDisk{Target: nemesis.All})
	}
	p.addBefore(first, limit, nemesis.SetDisk{Target: followers, Disk: disk})
	first.Nth = oneOf(p, 2, 3, 5)
	c := p.chain(first, limit+400*ms)
	if p.minority() > 0 {
		c.then(0, nemesis.Isolate{Target: leader})
	}
	c.then(ms, nemesis.Crash{Target: nemesis.All, Loss: p.loss(totalLoss, totalLoss, totalLoss,
		sim.PowerLoss{Drop: 50 * sim.Percent})}, nemesis.ResetDisk{Target: nemesis.All})
	c.then(p.Within(2*ms, 30*ms), nemesis.Restart{Target: nemesis.All})
	if p.minority() > 0 {
		c.then(p.Within(1000*ms, 2400*ms), mendAll)
	}
}

// bareQuorum draws the faults of another situation, and then lets a minority fail. So each of the other servers must
// work, and have all that it has promised, without time to catch up. Declared quorums are both spared.
//
// Many correct systems wait for all their servers. So the minority stays away to the end of the run only if the system
// promises to recover without it.
func (p *planBuilder) bareQuorum() {
	const fails = 7 * time.Second
	p.End = fails
	order := p.shuffled()
	missesReigns := func() { p.missReigns(order[len(order)-1]) }
	oneOf(p, p.newLeaders, p.newLeaders, missesReigns, p.farBehind, p.blackouts)()
	if p.OneIn(2) { // the quorum must also elect a leader
		p.Add(at(fails-ms), p.crash(nemesis.Leader))
	}

	mayFail := p.minority()
	if m, isDeclared := p.system.Members.(checker.Electing); isDeclared {
		mayFail = quorums.Tolerated(m, len(order))
	}
	if mayFail <= 0 {
		return
	}

	lost, quorum := nodes(order[:mayFail]...), nodes(order[mayFail:]...)
	last := nemesis.Schedule{{When: at(fails + ms), Do: p.crash(lost)}}
	if p.system.Availability.BareQuorum {
		p.ending = append(nemesis.Schedule{{When: at(fails), Do: nemesis.Core{Target: quorum}}}, last...)
	} else {
		p.ending = slices.Concat(nemesis.Schedule{{When: at(fails), Do: nemesis.Recover{}}}, last, p.ending)
	}
}

// missReigns keeps the server n away for the rest of the faults, while the others elect one leader after the other.
func (p *planBuilder) missReigns(n sim.NodeID) {
	begin := start + p.Within(0, p.End/2)
	p.Add(at(begin), oneOf[nemesis.Fault](p, nemesis.Isolate{Target: nodes(n)}, p.crash(nodes(n))))
	for t := begin + p.Within(0, 1500*ms); t < p.End; t += p.Within(700*ms, 2500*ms) {
		p.Add(at(t), p.crash(nemesis.Leader))
		p.Add(at(t+5*ms), nemesis.Restart{Target: nodes(p.others(n)...)})
	}
}
