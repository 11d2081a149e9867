package harness

import (
	"fmt"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/observe/leftover"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// This file handles the faults that a schedule never undoes. A small drift does not keep a run from being judged, since
// real clocks never stop drifting either. Any other such fault is named as the reason why there is no verdict.

// usualDriftPPM is the greatest drift in the default scenario clock-skew.
const usualDriftPPM = 100_000

// toleratedDrift returns the greatest drift under which the system of s claims to work, in parts per million.
func (s *Scenario) toleratedDrift() int32 {
	switch {
	case s.System.Assumes&nemesis.TakesRate != 0:
		return 0
	case s.Mutant(): // its budget may be the reason for its violation
		return usualDriftPPM
	}
	return max(s.Budget.DriftPPM, usualDriftPPM)
}

// watchLeftovers prepares a run for the faults that its schedule may leave.
func (h *host) watchLeftovers(config *sim.Config, schedule nemesis.Schedule) {
	if leftover.HasDrift(schedule) {
		config.ToleratedDriftPPM = h.scenario.toleratedDrift()
	}
	h.hasLeftovers = len(leftover.Candidates(schedule)) > 0
	h.driftPPM = config.ToleratedDriftPPM
}

// isDown reports whether the server n is not running, although it should come back after the last fault.
func (h *host) isDown(v sim.View, n sim.NodeID) bool {
	return !v.Up(n) && !v.Dead(n) && !h.without(n) && !h.forced.IsRemoved(n)
}

// settlingAdvice returns the advice for a run that has reached its time limit before the system had settled.
func (h *host) settlingAdvice(v sim.View, r *sim.Result) string {
	for _, n := range v.Servers() {
		if h.isDown(v, n) && v.DownByFault(n) {
			return "the schedule does not restart " + n.String() + "; " + leftover.Ending(r)
		}
	}
	if h.hasLeftovers && h.core == 0 {
		if advice := leftover.Advice(v, r, h.driftPPM); advice != "" {
			return advice
		}
	}

	alive := sides.Where(v, func(n sim.NodeID) bool { return !v.Dead(n) })
	recovery := checkOf[*recoveryCheck](h)
	switch hasLost := alive.Len() < len(v.Servers()); {
	case hasLost && h.tale.membership == nil && alive.Len() <= len(v.Servers())/2:
		return "no majority is left, since nothing undoes a crash with the word forever"
	case hasLost && (!checker.CanProgress(h.membership(), alive) || h.blocking(alive) != ""):
		return "no " + checker.MissingQuorum(h.membership(), alive) +
			" is left, since nothing undoes a crash with the word forever"
	case h.forced.Removed() != 0 && !h.membership().Quorum(alive&^h.forced.Removed()):
		return fmt.Sprintf("no quorum is left without {%v}, since a removed member returns only after replace",
			h.forced.Removed())
	case recovery != nil && recovery.lastWrite.Reason != "" && allDone(v):
		return recovery.lastWrite.Reason + ", so a longer System.Bounds.Leader can help"
	}
	return "a longer Scenario.Settle can help"
}
