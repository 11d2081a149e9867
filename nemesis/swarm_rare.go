package nemesis

import (
	"time"

	"schism/sim"
)

// primaries draws that every server is alone that claims to lead.
func (s *swarm) primaries(t turn) { s.during(t, Isolate{Leaders}, Mend{All, All}) }

// votesOnly draws rules that lose what replicates, on some links.
func (s *swarm) votesOnly(t turn) {
	from, to := s.route(t)
	for _, kind := range s.Replication {
		s.add(t.at, AddRule{Action: sim.RuleDrop, MessageKind: kind, From: from, To: to, Share: sim.Always,
			For: t.until - t.at})
	}
}

// lag draws links on which messages take longer than a lease lasts, or that carry few of them.
func (s *swarm) lag(t turn) {
	set := SetLinks{}
	set.From, set.To = s.route(t)
	if t.kind == KindBandwidth {
		set.Link.Spacing = t.span(time.Millisecond, 50*time.Millisecond)
	} else {
		set.Link.Min = s.Lease + t.span(time.Millisecond, s.Lease)
		set.Link.Max = set.Link.Min + t.span(0, s.Lease)
	}
	s.during(t, set, ResetLinks{Everyone, Everyone})
}

// exponential draws links whose latencies are.
func (s *swarm) exponential(t turn) {
	set := SetLinks{}
	set.From, set.To = s.route(t)
	set.Link.Mean = t.span(30*time.Millisecond, 100*time.Millisecond)
	set.Link.Min = t.span(0, 30*time.Millisecond)
	set.Link.Max = 10 * set.Link.Mean
	s.during(t, set, ResetLinks{Everyone, Everyone})
}

// halfOpen draws channels that one side forgets.
func (s *swarm) halfOpen(t turn) {
	from, to := s.route(t)
	if len(s.clients) > 0 && t.coin() {
		from, to = All, Nodes(t.some(s.clients, len(s.clients))...)
	}
	s.add(t.at, HalfOpen{from, to})
}

// coarsen draws wall clocks that go in steps.
func (s *swarm) coarsen(t turn) {
	v := Nodes(t.some(s.servers, len(s.servers))...)
	step := [...]time.Duration{16, 1, 100}[t.index(3)] * time.Millisecond
	s.during(t, CoarsenWall{v, step}, CoarsenWall{v, 0})
}

// drag draws servers that are busy after each step.
func (s *swarm) drag(t turn) {
	v := t.victims(s.servers)
	lo := t.span(0, 10*time.Millisecond)
	s.during(t, Drag{v, lo, lo + t.span(time.Millisecond, 40*time.Millisecond)}, Undrag{broad(v)})
}

// midway draws a crash in the middle of a step.
func (s *swarm) midway(t turn) {
	c := CrashMidway{t.victims(s.servers), t.crashLoss()}
	s.during(t, c, Restart{broad(c.Target)})
}

// provoke draws a storm of provocations.
func (s *swarm) provoke(t turn) {
	what := s.Provocations[t.index(len(s.Provocations))]
	at := t.at
	for range 1 + t.index(20) {
		s.add(at, Provoke{t.one(s.servers), what})
		if at += t.span(time.Millisecond, 500*time.Millisecond); at >= t.until {
			return
		}
	}
}

// starve draws a rule that loses entries, on some links.
func (s *swarm) starve(t turn) {
	from, to := s.route(t)
	s.add(t.at, AddRule{Action: sim.RuleDrop, WithEntries: true, From: from, To: to, Share: sim.Always,
		For: t.until - t.at})
}

// fillDisks draws disks that are full halfway through the turn. Servers that stop restart twice: too early, and when
// there is room again.
func (s *swarm) fillDisks(t turn) {
	v := t.victims(s.servers)
	s.during(t, FillDisk{v, int64(500 * (1 + t.index(8))), t.middle() - t.at + time.Millisecond}, ResetDisk{broad(v)})
	s.add(t.middle(), Restart{broad(v)})
	s.add(t.until+time.Millisecond, Restart{broad(v)})
}

// stall draws disks that hang.
func (s *swarm) stall(t turn) {
	v := t.victims(s.servers)
	s.during(t, StallDisk{v, t.coin()}, ResetDisk{broad(v)})
}

// firewall draws links without new connections.
func (s *swarm) firewall(t turn) {
	from, to := s.route(t)
	s.during(t, Firewall{from, to}, Mend{from, to})
}

// crashForever draws a server that never comes back, as long as the others are a quorum.
func (s *swarm) crashForever(t turn) {
	c := CrashForever{t.one(s.servers), t.crashLoss()}
	if s.drawn[KindForever] <= s.spare() {
		s.add(t.at, c)
	}
}

// spare returns how many servers a majority can do without.
func (s *swarm) spare() int { return (len(s.servers) - 1) / 2 }

// awaitLoss draws leaders that crash for good soon after the mark, as many as a majority can do without.
func (s *swarm) awaitLoss(t turn) {
	d := aspectOf(s.chooser, aspectMarks, sim.NodeID(t.kind))
	left := s.spare() - min(s.spare(), s.drawn[KindForever])
	for nth := 1; nth <= marksAwaited && s.drawn[t.kind] < left; nth++ {
		if !d.coin() {
			continue
		}
		c := CrashForever{Leader, d.crashLoss()}
		s.drawn[t.kind]++
		s.schedule = append(s.schedule, uponMark(s.Mark, nth, d.span(0, soonAfter/5), Before{s.end(), c}))
	}
}

// awaitStall draws leaders whose disks hang soon after the mark, and the servers with them.
func (s *swarm) awaitStall(t turn) {
	d := aspectOf(s.chooser, aspectMarks, sim.NodeID(t.kind))
	for nth := 1; nth <= marksAwaited; nth++ {
		if !d.coin() {
			continue
		}
		wait := d.span(0, soonAfter/5)
		s.drawn[t.kind]++
		s.schedule = append(s.schedule, uponMark(s.Mark, nth, wait, Before{s.end(), StallDisk{Leader, true}}),
			uponMark(s.Mark, nth, wait+d.span(s.MinFor, s.MaxFor), ResetDisk{All}))
	}
}
