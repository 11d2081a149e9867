package harness

import (
	"slices"

	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// This file ends the wait for Bounds.Leader once the system has shown its recovery.

// electionsPerRecovery is the number of election timeouts in Bounds.Leader; see [checker.Timing.Bounds].
const electionsPerRecovery = 10

// recoveryProof is the observer of a run with recorded.ShortWait. It releases the remaining probes once the system is
// quiet, has served a write, has equal servers, and has kept one leader for an election timeout. An election starts
// that time anew, so a system that keeps electing still gets the whole wait, and the check of its reigns.
type recoveryProof struct {
	host *host
	// leader has led in reign, in a quiet system, from the time since on. It is 0 while the system is not quiet.
	leader sim.NodeID
	reign  sim.Reign
	since  sim.Time
}

// watchRecovery adds the proof to a run that asks for it.
func (h *host) watchRecovery() {
	if h.revives && h.Run.Setting(recorded.ShortWait) == "true" {
		h.watch = append(h.watch, &recoveryProof{host: h})
	}
}

// Observe implements [sim.Observer].
func (p *recoveryProof) Observe(v sim.View, _ *sim.StepInfo) error {
	s := &p.host.stage
	v.Subscribe(p, sim.TopicClient|sim.TopicRole)
	if v.Now() <= s.healed || v.Now() >= s.recovered {
		return nil
	}

	if leader, reign := s.quietLeader(); leader != p.leader || reign != p.reign {
		p.leader = leader
		p.reign = reign
		p.since = v.Now()
	}
	election := s.recovery / electionsPerRecovery
	switch due := p.since.Add(election); {
	case p.leader == 0:
	case v.Now() < due:
		v.RevisitAt(due)
	case p.host.live.Settled(v):
		s.proveRecovery()
		p.host.clients.releaseProbes()
	default:
		v.RevisitAt(v.Now().Add(election / 4))
	}
	return nil
}

// quietLeader returns the leader and its reign if the system is quiet, and otherwise zeros.
func (s *stage) quietLeader() (sim.NodeID, sim.Reign) {
	leader, hasLeader := s.view.Leader()
	if !hasLeader || !s.isQuiet() {
		return 0, 0
	}
	reign, _ := s.view.Machine(leader).(sim.Leader).Reign()
	return leader, reign
}

// isQuiet reports whether nothing can disrupt the system any more: neither a fault, nor a restart, nor an operation of
// another client than the prober.
func (s *stage) isQuiet() bool {
	isAwaited := func(n sim.NodeID) bool { return !s.view.Up(n) && s.returns(n) }
	return s.view.Now() > s.healed && s.othersDone() && s.view.Impaired() == "" &&
		!slices.ContainsFunc(s.view.Servers(), isAwaited)
}

// proveRecovery records that the system has recovered, so that no client need wait for the deadline.
func (s *stage) proveRecovery() {
	s.recovered = min(s.recovered, s.view.Now())
	s.isProven = true
}
