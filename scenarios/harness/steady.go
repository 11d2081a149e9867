package harness

import (
	"fmt"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/writegap"
	"schism/sim"
)

// This file decides whether the clients of a run write steadily; see [calls.Steady].

const (
	// Steady writes begin this long before the first fault, and end this long after the recovery.
	steadyLead, steadyTail = 500 * time.Millisecond, 2 * time.Second
	// maxSteady bounds the steady writes of a client, unless the user sets their pause.
	maxSteady = 1000
)

// ForExperiments returns a built-in system whose clients write steadily under a user's faults. It is exported for
// schism's own packages only.
func ForExperiments(y System) System {
	y.Protocol.Deployment.isForExperiments = true
	return y
}

// IsSteady reports whether the clients of r write steadily. It is exported for schism's own packages only.
func IsSteady(r *Run) bool { return r.board != nil && r.board.Steady != nil }

// ConcernsCall reports whether the latest step of a client belongs to an operation that the user has written. It is
// exported for schism's own packages only.
func ConcernsCall(r *Run) bool { return r.board != nil && (!IsSteady(r) || r.board.HasWorkedOnCall()) }

// hasDataCalls reports whether a schedule has a call that replaces the workload in any case.
func (d *Deployment) hasDataCalls(schedule nemesis.Schedule) bool {
	return slices.ContainsFunc(schedule, func(e nemesis.Entry) bool {
		call := classify.CallOf(e.Do)
		return call != nil && !(d.IsBuiltIn && call.IsOperators())
	})
}

// isSteadyByDefault reports whether the seeds of s have steady writes, unless the setting is given.
func (s *Scenario) isSteadyByDefault() bool {
	d := &s.System.Protocol.Deployment
	return d.isForExperiments && s.changes.Script != nil && !d.hasDataCalls(nemesis.Schedule(s.changes.Script))
}

// takesPuts reports whether the clients of the run can put values between their own operations.
func (h *host) takesPuts() bool {
	d := &h.system.Protocol.Deployment
	if d.IsBuiltIn {
		return !d.RefusesSteady
	}
	if w := WorkloadOf(&h.y); w != nil {
		return w.Model == "kv" && slices.Contains(w.Operations, "write")
	}
	y, isKV := h.y.Service.(ServiceOf[KVOp, string])
	return isKV && y.Recipe == nil && (y.Client == nil || h.y.isWholeProgram())
}

// chooseSteady applies the setting writegap.Setting. It follows the setup, in which a test may have taken that name
// for a setting of its own. A case without the setting has no steady writes.
func (h *host) chooseSteady() {
	r := &h.Run
	h.offersSteady = r.Setting(writegap.Setting) == "" && h.takesPuts()
	if !h.offersSteady {
		return
	}
	addOffer(r, writegap.Setting, time.Duration(0), nil)
	RequestsOf(r).AllowText(writegap.Setting, writegap.UsualPause.String())

	s := &calls.Steady{From: h.firstSteadyWrite(), Until: h.healed.Add(steadyTail)}
	setting := Setting{Name: writegap.Setting, usual: "0s"}
	switch {
	case r.isGiven(setting.Name):
		setting.Value, _ = valueOf(r.given, setting.Name)
		s.Pause = settingOf(Setting{Name: setting.Name, Value: setting.Value, usual: writegap.UsualPause.String()},
			[]time.Duration{})
	case !r.replays && h.scenario.isSteadyByDefault():
		s.Pause = max(writegap.UsualPause, (s.Until.Sub(s.From) / maxSteady).Round(time.Millisecond))
	default:
		return
	}

	setting.Value = s.Pause.String()
	r.record(setting)
	switch {
	case s.Pause == 0:
	case s.Pause < time.Millisecond:
		panic(badSetting(fmt.Sprintf("setting %s: want 0s or at least 1ms, not %v", setting.Name, s.Pause)))
	case h.system.Protocol.Deployment.hasDataCalls(h.schedule):
		panic(badSetting(fmt.Sprintf("setting %s: steady writes fill the pauses of a workload, and the calls of "+
			"this script replace that", setting.Name)))
	default:
		h.openBoard().Steady = s
		h.hasCalls = false
	}
}

// firstSteadyWrite returns the time at which steady writes begin. Without a fault or a call, that is the start.
func (h *host) firstSteadyWrite() sim.Time {
	first := sim.Never
	for _, e := range h.schedule {
		if e.Do.Takes() != 0 || classify.IsCall(e) {
			first = min(first, sim.Time(startOf(e)))
		}
	}

	start := sim.Time(h.scenario.faultsBegin())
	if first == sim.Never {
		return start
	}
	return max(start, first.Add(-steadyLead))
}
