package experiment

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Plan holds the faults that a scenario has drawn for one run.
type Plan struct {
	Schedule nemesis.Schedule
	Servers  []sim.NodeID
	// Begin and HealAt are the times of that run between which the faults happen.
	Begin, HealAt time.Duration
	// HasLeader is set if a server leads already when the script begins.
	HasLeader bool
}

// StartingAt returns the plan as a script that begins at the given time. Its last line recovers from all others, so the
// faults still end if some of those are left out.
//
// The script has no turns, since these follow the last operation of a run.
func (p Plan) StartingAt(at time.Duration) (script Script) {
	shift := func(t time.Duration) time.Duration { return max(t-p.Begin, 0) + at }
	for _, e := range p.withoutCore() {
		if e.When.Mark == nemesis.MarkTurn {
			continue
		}
		e = p.afterFirstElection(e)
		if _, expires := e.Do.(nemesis.Before); e.When.Waits() && !expires {
			e.Do = nemesis.Before{At: p.HealAt, Do: e.Do}
		}

		e.Do = classify.WithInstants(e.Do, shift)
		if e.When.Waits() {
			e.When.Since = shift(e.When.Since)
		} else {
			e.When.After = shift(e.When.After)
		}
		script = append(script, e)
	}

	recovery := nemesis.Entry{When: sim.Trigger{After: max(script.End(), shift(p.HealAt))}, Do: nemesis.Recover{}}
	script = slices.DeleteFunc(script, func(e nemesis.Entry) bool { return e.String() == recovery.String() })
	return append(script, recovery)
}

// afterFirstElection lets the present leader count as the first one for which e waits. Otherwise a plan that begins
// with "2s after leader-elected#1 crash leader" would wait for ever. An election before Begin counts in no run.
func (p Plan) afterFirstElection(e nemesis.Entry) nemesis.Entry {
	w := e.When
	countsLeaders := w.Mark == sim.MarkLeaderElected && p.Begin == 0 || w.State == sim.StateTookOver && w.On == 0
	switch {
	case !p.HasLeader || !countsLeaders || w.Since > 0:
	case w.Nth > 1:
		e.When.Nth--
	default:
		e.When = sim.Trigger{After: p.Begin + w.After}
		if fault, expiry := classify.WithoutExpiry(e.Do); sim.Time(e.When.After) < expiry {
			e.Do = fault
		}
	}
	return e
}

// withoutCore returns the schedule with a recovery in the place of a core, which a script cannot have. After damage to
// a disk, a server outside the core may be unable to return. It then crashes forever, so that no check waits for it.
func (p Plan) withoutCore() (all nemesis.Schedule) {
	for _, e := range p.Schedule {
		core, ok := e.Do.(nemesis.Core)
		if !ok {
			all = append(all, e)
			continue
		}

		isInCore := func(n sim.NodeID) bool { return slices.Contains(core.Target.Nodes, n) }
		others := slices.DeleteFunc(slices.Clone(p.Servers), isInCore)
		if len(others) > 0 && p.Schedule.Takes()&nemesis.TakesDurable != 0 {
			all = append(all, nemesis.Entry{When: e.When, Do: nemesis.CrashForever{Target: nemesis.Nodes(others...)}})
		}
		all = append(all, nemesis.Entry{When: e.When, Do: nemesis.Recover{}})
	}
	return all
}
