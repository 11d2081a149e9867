package harness

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/cases/declared"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file lets a live run play the plan of its scenario.

// PlansFaults reports whether the plan of the scenario has a fault or sites for the seed of the run.
func (l *liveRun) PlansFaults() bool {
	if l.siteTrip > 0 || CheckBuiltInPlan(l.base) != nil { // the plan might panic
		return true
	}
	return l.base.Plan(sim.NewSeeded(l.seed), l.runner.servers, l.runner.clients).Takes() != 0
}

// DrawPlan returns the faults of the scenario for the seed of the run, as lines of a script that begin at the next
// millisecond. The last line is their recovery.
func (l *liveRun) DrawPlan() (experiment.Script, error) {
	if err := CheckBuiltInPlan(l.base); err != nil {
		return nil, err
	}

	s := l.base.scaled()
	begin := s.faultsBegin()
	drawn := s.DrawSchedule(sim.NewSeeded(l.seed), l.runner.servers, l.runner.clients)
	plan := experiment.Plan{
		Schedule:  slices.DeleteFunc(drawn, declared.IsLine), // the run has started from these
		Servers:   l.runner.servers,
		Begin:     begin,
		HealAt:    s.HealTime(),
		HasLeader: l.Leader() != 0,
	}
	return plan.StartingAt((l.now.Sub(0) + time.Millisecond).Truncate(time.Millisecond) - begin), nil
}

// AddPlan appends lines of DrawPlan to the script, and returns the time of the run at which they have ended. They
// happen during the later steps, so the world must have them from its start.
func (l *liveRun) AddPlan(lines experiment.Script) (end time.Duration, err error) {
	end = l.base.faultsBegin() + lines.End() + time.Millisecond
	if end+time.Second > experiment.MaxLength {
		return 0, experiment.ErrTooLong
	}
	if err := l.size.Add(lines...); err != nil {
		return 0, err
	}

	// A new world can stop only between two instants.
	if err := l.Advance(l.now+1, nil); err != nil {
		return 0, err
	}
	l.extendScript(lines...)
	l.planned = l.base.Postpone(nemesis.Schedule(lines))
	if err := l.repeatPast(); err != nil {
		return 0, err
	}
	return end, l.Advance(l.now+1, nil)
}

// isPlanned reports whether a line of the run is from AddPlan.
func (l *liveRun) isPlanned(when sim.Trigger, do sim.Action) bool {
	return indexOfLine(l.planned, when, do) >= 0
}

// indexOfLine returns the position of a line in s, or -1.
func indexOfLine(s nemesis.Schedule, when sim.Trigger, do sim.Action) int {
	return slices.IndexFunc(s, func(e nemesis.Entry) bool {
		return e.When == when && e.Do.String() == do.String()
	})
}

// dropPlannedNotices removes the notices that a fault of the plan has replaced another one. They are meant for the
// author of a script, and would crowd out the others.
func (l *liveRun) dropPlannedNotices(r *Report) {
	if !remark.Has(r.remarks, remark.ReplacedFault) {
		return
	}
	isPlanned := func(h Hit) bool {
		return h.index < len(r.Schedule) && l.isPlanned(r.Schedule[h.index].When, r.Schedule[h.index].Do)
	}
	r.dropNotices(remark.ReplacedFault)
	r.noticeReplacedFaults(slices.DeleteFunc(slices.Clone(r.Hits), isPlanned))
}

// CountPlanned returns the number of faults of AddPlan that have been injected so far. A line that only undoes a fault
// does not count.
func (l *liveRun) CountPlanned() (n int) {
	for _, applied := range l.runner.world.Result().Applied {
		fault, expiry := classify.Fault(applied.What)
		_, isSites := fault.(nemesis.Sites)
		if l.isPlanned(applied.When, applied.What) && (fault.Takes() != 0 || isSites) && applied.At < expiry {
			n++
		}
	}
	return n
}
