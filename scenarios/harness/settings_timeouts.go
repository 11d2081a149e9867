package harness

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file fits a run to the timeouts of a built-in system, and reports them.

// AllowLongTimeouts records that the user has chosen longer timeouts than the scenario has. stretch multiplies the
// waits of steps. If it exceeds 1, the time limit of the run grows too.
func (q requests) AllowLongTimeouts(stretch time.Duration) { q.run.stretch = stretch }

// extraTime returns the time that long timeouts add to the limit of the run.
func (h *host) extraTime() time.Duration {
	if h.Run.stretch <= 1 {
		return 0
	}
	return 2 * (h.bounds.Leader + h.bounds.Converge)
}

// Stretched returns the time that a step waits in this run, if it waits for d with the default timeouts and without
// sites.
func (l *liveRun) Stretched(d time.Duration) time.Duration {
	r := &l.runner.Host.Run
	return d * max(max(1, r.stretch)*r.timeouts, r.siteFactor())
}

// noticeFixedTimes keeps long timeouts from misleading the reader of a report.
func (h *host) noticeFixedTimes(r *Report) {
	if h.Run.stretch == 0 {
		return
	}

	// A fault at the time 0 is meant to precede the first leader.
	switch first, ok := r.firstFault(1); {
	case !ok || r.Violation != nil:
	case r.Leaders == 0 || first < h.tale.firstLeaderAt:
		r.notice("a fault came before the first leader, so it tested no failover; " + fixedTimes)
	case r.Leaders == 1 && h.scenario.changes.Script == nil:
		r.notice("a run had only one leader, so it tested no failover; " + fixedTimes)
	}
}

const fixedTimes = "the times of faults do not grow with the timeouts"

// firstFault returns the time of the first fault that has happened at or after from. Calls and repairs do not count.
func (r *Report) firstFault(from sim.Time) (at sim.Time, ok bool) {
	for _, applied := range r.Applied {
		fault, isFault := applied.What.(nemesis.Fault)
		if isFault && applied.At >= from && fault.Takes() != 0 && classify.CallOf(fault) == nil {
			return applied.At, true
		}
	}
	return 0, false
}
