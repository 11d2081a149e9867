package harness

import (
	"slices"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/observe/sides"
	"schism/sim"
)

// runConditions are the conditions of a run that follow from its schedule.
type runConditions struct {
	// healed is the time from which on nothing is broken any more. drift is the greatest deviation of a clock. If probe
	// is set, the first client writes once everything is healed, unless it plays a recipe.
	healed sim.Time
	drift  checker.PPM
	probe  bool
	// budget bounds each search of a judge. audits is Options.Audit.
	budget checker.Budget
	audits bool
	// core has the servers that come back, if not all of them do; else it is 0. mortal is set if servers can crash
	// forever, too: which ones is known only during the run.
	core   checker.ServerSet
	mortal bool
	aims   aims
	// takes lists the assumptions that the faults of the schedule violate.
	takes    nemesis.Takes
	schedule nemesis.Schedule
	// startAt is the time at which the nodes start; it is 0 unless a stall must be prepared before that.
	startAt sim.Time
	// hasCalls is set if the schedule lists the operations. It is cleared if they run beside the workload.
	hasCalls bool
	// forces is set if a server is to restart with another member list.
	forces bool
	// needs holds the checks that these operations need besides those of the scenario.
	needs calls.Needs
}

// forecast returns the conditions of a run with the given schedule.
func (r *Runner) forecast(schedule nemesis.Schedule) runConditions {
	f := runConditions{healed: r.healed(schedule), probe: true, budget: checker.DefaultBudget,
		takes: r.Scenario.requests().Faults(schedule).Takes(), hasCalls: classify.HasCalls(schedule)}
	f.schedule = schedule
	f.needs = r.Scenario.System.Protocol.Deployment.needsOfCalls(schedule)
	for _, e := range schedule {
		if c, ok := e.Do.(nemesis.Core); ok {
			f.core, f.healed = sides.SetOf(c.Target.Nodes), max(f.healed, LastInstant(schedule))
		}
		do, _ := classify.Fault(e.Do)
		f.aims.add(e.When, do)
		f.forces = f.forces || classify.ForcedMembers(do) != ""
		switch do := do.(type) {
		case nemesis.Drift:
			f.drift = max(f.drift, checker.PPM(do.PPM))
		case nemesis.CrashForever:
			f.mortal = true
		case nemesis.StallGoroutine:
			if (do.Stall.AcrossRestarts || do.Stall.Starting > 0) && e.When == (sim.Trigger{}) {
				f.startAt = sim.Time(time.Microsecond)
			}
		}
	}
	return f
}

// outside returns the greatest number of servers that do not come back, if the others are a quorum; servers is the
// number of all.
func (f *runConditions) outside(servers int) int {
	switch {
	case f.mortal:
		return (servers - 1) / 2
	case f.core != 0:
		return servers - f.core.Len()
	}
	return 0
}

// without reports whether the server n does not come back.
func (f *runConditions) without(n sim.NodeID) bool {
	return f.core != 0 && f.core>>(n.Number()-1)&1 == 0
}

// LastInstant returns the time of the last fault that has a fixed time, or of its end if the world undoes it. It is
// exported for schism's own packages only.
func LastInstant(schedule nemesis.Schedule) sim.Time {
	last := time.Duration(0)
	for _, e := range schedule {
		if !e.When.Waits() {
			last = max(last, e.When.After+classify.DurationOf(e.Do))
		}
	}
	return sim.Time(last)
}

// healed returns the time of the last fault. If a fault waits for a mark or a state, its time is not known; then healed
// returns Scenario.HealAt, by which all faults must have ended. The faults of turns do not count, since they follow the
// recovery. An operator's request that disrupts the system counts until it has surely ended.
func (r *Runner) healed(schedule nemesis.Schedule) sim.Time {
	waits := func(e nemesis.Entry) bool { return e.When.Waits() && e.When.Mark != nemesis.MarkTurn }
	healAt := sim.Time(r.Scenario.HealTime())
	disrupted := r.Scenario.requests().DisruptedUntil(schedule, healAt)
	if slices.ContainsFunc(schedule, waits) {
		return max(healAt, disrupted, lastEnd(schedule, healAt))
	}
	return max(LastInstant(schedule), sim.Time(r.Scenario.System.Startup), disrupted)
}

// lastEnd returns the latest time at which a fault with a duration can end, or 0 if a recovery ends them all. The
// faults that wait must have begun by healAt.
func lastEnd(schedule nemesis.Schedule, healAt sim.Time) (last sim.Time) {
	for _, e := range schedule {
		_, recovers := e.Do.(nemesis.Recover)
		switch d := classify.DurationOf(e.Do); {
		case recovers && !e.When.Waits() && sim.Time(e.When.After) >= healAt:
			return 0
		case d > 0 && e.When.Waits():
			last = max(last, healAt.Add(d))
		case d > 0:
			last = max(last, sim.Time(e.When.After+d))
		}
	}
	return last
}
