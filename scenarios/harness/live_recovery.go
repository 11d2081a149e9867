package harness

import (
	"reflect"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

// This file continues a live run into its recovery, so that its steps are simulated and checked only once.
//
// The result must be that of the finished script as a case. So a run continues only if its world and its checks would
// have been set up alike for that script, apart from the time of the heal. TestAContinuedRunIsThatOfItsCase compares
// the two.

// takenWithoutForesight lists the assumptions that faults may violate in a run that continues. Faults of disks and of
// the rates of clocks change the deadlines or the notices of a run from its start.
const takenWithoutForesight = nemesis.TakesDelivery | nemesis.TakesLatency | nemesis.TakesOrder | nemesis.TakesOnce |
	nemesis.TakesStreams | nemesis.TakesProcesses | nemesis.TakesSteps | nemesis.TakesSpeed | nemesis.TakesUnsynced |
	nemesis.TakesWall

// learnsHealLate reports whether the runs of the system that h has set up can learn the time of the heal after their
// start. A user's Setup rules that out, since it may keep the value of Run.Healed.
func (h *host) learnsHealLate() bool {
	s := h.scenario
	d := &s.System.Protocol.Deployment
	hasOwnSetup := !isSame(s.System.Setup, h.Run.provider.setUp)
	return (d.IsBuiltIn || d.IsReplicated) && !hasOwnSetup && !s.Whole && !s.System.Outside && !s.changes.IsPast
}

// WaitFully makes Judge run the script anew, with the full wait after the recovery. The caller must use it if a
// function of the test has ended within an event.
func (l *liveRun) WaitFully() { l.isBrief = false }

// proceed continues the run as a script that ends just after the given time, with the short wait. It returns the case
// and the report of that run, or nils if the run cannot continue, or has a violation before its recovery.
func (l *liveRun) proceed(end time.Duration, o Options) (*Case, *Report) {
	r := l.runner
	c := l.caseEndingAfter(end)
	c.recordOnce(recorded.ShortWait, "true")
	f := r.forecast(c.Schedule)
	f.probe = c.Probe
	if !l.canProceedAs(c, f) {
		return nil, nil
	}

	l.hasProceeded = true
	defer func(now sim.Time) { l.now = now }(l.now)
	l.latest.until = l.latest.event
	l.lookouts.isMuted = true
	limit := r.adopt(c, f, o)

	for i := len(l.script); i < len(c.Schedule); i++ {
		at := sim.Time(c.Schedule[i].When.After)
		if l.Advance(at, nil) != nil || !r.world.Plan(at, r.watched(c.Schedule[i].Do, i)) {
			return nil, nil
		}
	}
	report := r.finish(c.Schedule, r.origin.options)

	// The run of c would have lacked the last events, or the line "end" of the open case.
	if report.End > limit || report.End >= sim.Time(experiment.MaxLength) {
		return nil, nil
	}
	r.addCase(report, c, l.pinned)
	return c, report
}

// canProceedAs reports whether the run so far is the beginning of the run of c, which has the conditions f.
func (l *liveRun) canProceedAs(c *Case, f runConditions) bool {
	r := l.runner
	// The faults of a plan are out of order, and a rerun depends on the later faults.
	if l.violation != nil || l.overflow != nil || l.planned != nil || r.twin != nil || l.stretchBegin != 0 {
		return false
	}

	dependsOnEnd := func(e nemesis.Entry) bool {
		_, holds := e.Do.(nemesis.HoldMessages)
		return holds || e.When.Waits()
	}
	movesLimit := l.script.LongestDelay() > 0 || longestDelay(c.Schedule) > 0
	if f.takes&^takenWithoutForesight != 0 || f.mortal || f.forces || movesLimit ||
		slices.ContainsFunc(l.script, dependsOnEnd) {
		return false
	}

	known := r.Host.runConditions
	known.healed = f.healed
	known.takes = f.takes
	known.schedule = f.schedule
	return reflect.DeepEqual(known, f) && slices.Equal(c.Settings, l.open.Settings)
}

// adopt makes c the case of the run in progress, and returns the new time limit. f holds the conditions of c.
func (r *Runner) adopt(c *Case, f runConditions, o Options) (limit sim.Time) {
	h := r.Host
	*r.Scenario = *c.scenarioOfRunner()
	r.origin.of = c
	r.origin.schedule = c.Schedule
	h.runConditions = f
	h.audits = o.Audit
	h.Run.Healed = f.healed
	h.Run.schedule = c.Schedule
	h.Run.exits.schedule = c.Schedule
	h.stage.healed = f.healed
	h.stage.recovered = f.healed.Add(h.bounds.Leader)
	h.live.MoveHeal(f.healed)
	if h.stage.late.needsWrite {
		h.clients.probe(f.healed, h.stage.recovered)
	}

	limit = h.stage.limit(r.Scenario)
	r.world.MoveHeal(f.healed, limit)
	return limit
}
