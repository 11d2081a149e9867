package zab

import "schism/sim"

// The invariants of a [Ghost] whose breach loses no data at first, but time, memory or disk space.
const (
	// Upkeep: a peer asks for a sync of its writes, and removes the segments that it has rewritten. A leader drops
	// silent learners. A learner that serves has committed as far as its leader has announced, and has the role that
	// the ensemble gives it.
	Upkeep = "zab-upkeep"
	// LeaderStays: no message makes an established leader step down, or a learner give up its leader, unless it is
	// about a later epoch or changes the ensemble. Channels keep their order, so no message is ever out of turn.
	LeaderStays = "zab-leader-stays"
)

// maxRewrites is the number of times that a peer may rewrite its log without removing an old segment: a removal waits
// for a sync, during which the next rewrite may come.
const maxRewrites = 3

// checkUpkeep checks [Upkeep] and [LeaderStays] after a step. activates is set if it has put another ensemble in force.
func (g *Ghost) checkUpkeep(s *shadow, p *Peer, ev *sim.Event, activates bool) {
	switch {
	case p.disk.dirty && !p.disk.busy:
		g.fail(Upkeep, "%s has written, and asks for no sync", s.id)
	case s.rewrites > maxRewrites:
		g.fail(Upkeep, "%s has rewritten its log %d times, and keeps the old segments", s.id, s.rewrites)
	case s.led:
		g.checkLeaderUpkeep(s, p, ev)
	case ev.Kind == sim.Receive && ev.Chan != 0 && ev.Chan == s.toLeader:
		g.checkLearnerUpkeep(s, p, ev.Msg, activates)
	}
	if s.toLeader != p.learn.channel {
		s.toLeader, s.announced = p.learn.channel, 0
	}
}

// checkLeaderUpkeep checks a step of a peer that was an established leader before it.
func (g *Ghost) checkLeaderUpkeep(s *shadow, p *Peer, ev *sim.Event) {
	switch {
	case ev.Kind == sim.Receive && p.state != Leading:
		m, ok := ev.Msg.(*FollowerInfo)
		if (!ok || m.AcceptedEpoch <= p.currentEpoch) && s.last.Zxid.Counter() != maxCounter {
			g.fail(LeaderStays, "%s stops leading epoch %d on a %s without a later epoch", s.id, p.currentEpoch,
				ev.Msg.Kind())
		}
	case ev.Kind == sim.Timeout:
		for i := range p.lead.learners {
			if x := &p.lead.learners[i]; x.stage != absent && x.deadline < p.lead.tick {
				g.fail(Upkeep, "%s keeps %s as a learner after its deadline", s.id, p.Servers[i])
			}
		}
	}
}

// checkLearnerUpkeep checks a step in which a learner has handled the message m of its leader.
func (g *Ghost) checkLearnerUpkeep(s *shadow, p *Peer, m sim.Message, activates bool) {
	mayLeave := activates
	switch m := m.(type) {
	case *Commit:
		s.announced = m.Zxid
	case *Inform:
		s.announced = m.Txn.Zxid
	case *LeaderInfo:
		mayLeave = m.Epoch < p.acceptedEpoch
	case *UpToDate:
		mayLeave = len(g.reconfigs) > 0 // the synchronization may have brought another ensemble
	}
	if p.learn.channel != s.toLeader && !mayLeave {
		g.fail(LeaderStays, "%s gives up its leader on the message %s", s.id, m.Kind())
	}
	if p.learn.stage != serving {
		return
	}
	if t, _ := p.history.At(p.committed); t.Zxid < s.announced {
		g.fail(Upkeep, "%s has committed up to %v, its leader has announced %v", s.id, t.Zxid, s.announced)
	}
	if p.proposed == nil && (p.state == Observing) != p.ensemble.Observers.Has(p.self) {
		g.fail(Upkeep, "%s is %v, and has another role in the ensemble %v", s.id, p.state, p.ensemble.Version)
	}
}
