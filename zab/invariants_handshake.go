package zab

import (
	"slices"

	"schism/sim"
)

// HandshakeMoves is an invariant of a [Ghost]: during discovery and synchronization, a peer that has all it needs from
// the others takes the next step, or waits for its disk to do so. A timeout and another election would hide a peer that
// does not.
const HandshakeMoves = "zab-handshake-moves"

// checkHandshake checks [HandshakeMoves] after a step of a peer that has a leader, or leads, and does not serve yet.
func (g *Ghost) checkHandshake(s *shadow, p *Peer, st *sim.StepInfo) {
	owed := ""
	if p.state == Leading {
		owed = owedByLeader(p)
	} else {
		owed = owedByLearner(p, st)
	}
	if owed != "" && len(p.disk.waiting)+len(p.disk.covered) == 0 {
		g.fail(HandshakeMoves, "%s is %v in the %v phase, waits for nothing, and does not %s", s.id, p.state, p.phase,
			owed)
	}
}

// owedByLeader returns the step that a leader can take without another message, "" if there is none.
func owedByLeader(p *Peer) string {
	l := &p.lead
	quorum := func(have Servers) bool {
		return IsQuorum(p.ensemble, have) && (p.proposed == nil || IsQuorum(p.proposed, have))
	}
	switch {
	case !l.epochDurable && (l.epochChosen || quorum(l.connected)):
		return "propose its epoch"
	case l.epochDurable && !l.discovered && quorum(l.promised.With(p.self)):
		return "begin the synchronization"
	case l.discovered && (!l.synced.Has(p.self) || quorum(l.synced)):
		return "establish its epoch"
	}
	return ""
}

// owedByLearner is the same for a learner after the step st.
func owedByLearner(p *Peer, st *sim.StepInfo) string {
	n, ev := &p.learn, st.Event
	_, proposed := ev.Msg.(*LeaderInfo)
	switch {
	case n.channel == 0 && ev.Kind == sim.Timeout && ev.Timer == connectTimer &&
		!slices.ContainsFunc(st.Effects, func(f sim.Effect) bool { return f.Kind == sim.EffectDial }):
		return "dial its leader"
	case n.stage == registered && (n.epoch != 0 || proposed && ev.Chan == n.channel):
		return "answer the proposed epoch"
	case n.stage == syncing && n.ensemble != nil:
		return "accept the history"
	}
	return ""
}
