package harness

import (
	"fmt"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/pagename"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file decides which runs have sim.Config.AsWritten. A new run has it if a user has written its faults. A case has
// it unless it states that its faults were drawn.

// isWritten reports whether a user has written all of a schedule that the plan of s has returned.
func (s *Scenario) isWritten(schedule nemesis.Schedule) bool {
	isDrawn := func(e nemesis.Entry) bool { return !e.IsWritten }
	return s.changes.Script != nil || len(schedule) > 0 && !slices.ContainsFunc(schedule, isDrawn)
}

// runsAsWritten returns sim.Config.AsWritten for the current run, which has the given schedule.
func (h *host) runsAsWritten(schedule nemesis.Schedule) bool {
	if !h.Run.replays {
		return h.scenario.isWritten(schedule)
	}
	return !h.Run.isTurnedOff(recorded.AsWritten)
}

// awaitWrittenFaults lets the recovery begin with the last written line. If a fault waits for a mark, a run counts as
// healed from its scenario's HealAt. But a user may write later faults: in the scenario calm, that time is 0.
func (h *host) awaitWrittenFaults() {
	if !h.runsAsWritten(h.schedule) {
		return
	}
	if last := LastInstant(h.schedule); last > h.healed {
		h.healed = last
		h.Run.Healed = last
	}
}

// applyWrittenRules gives config the rules for written schedules, if the current run has them.
func (h *host) applyWrittenRules(config *sim.Config, schedule nemesis.Schedule) {
	config.AsWritten = h.runsAsWritten(schedule)
	if config.AsWritten && slices.ContainsFunc(schedule, isFaultAtStart) {
		config.NeedsProcess = func(i int) bool { return needsProcess(schedule[i]) }
	}
}

// isFaultAtStart reports whether e is a fault or an operation at time 0. A recovery has nothing to undo then.
func isFaultAtStart(e nemesis.Entry) bool {
	_, recovers := e.Do.(nemesis.Recover)
	return !e.When.Waits() && e.When.After == 0 && !recovers && e.Do.String() != "end"
}

// needsProcess reports whether e acts inside a process or looks for one, and so cannot precede its start.
func needsProcess(e nemesis.Entry) bool {
	fault, _ := classify.Fault(e.Do)
	switch f := fault.(type) {
	case nemesis.Provoke:
		return true
	case nemesis.StallGoroutine:
		return !f.Stall.AcrossRestarts && f.Stall.Starting == 0
	}
	return classify.IsCall(e) || classify.ForcedMembers(fault) != ""
}

// isDrawn reports whether c has the rules for drawn faults.
func (c *Case) isDrawn() bool { return c.states(recorded.AsWritten, "false") }

// HasWrittenFaults reports whether a user has written faults into c. It is exported for schism's own packages only.
func HasWrittenFaults(c *Case) bool { return len(c.Schedule) > 0 && !c.isDrawn() }

// recordRules gives a case that was just drawn the rules with which its seed runs.
func (c *Case) recordRules() {
	if !c.Scenario.isWritten(c.Schedule) {
		c.recordOnce(recorded.AsWritten, "false")
	}
	c.recordDrawnWorkload()
}

// recordDrawnWorkload states that the operations of c were drawn, if written ones would get further checks.
func (c *Case) recordDrawnWorkload() {
	if c.Scenario.System.Protocol.Deployment.needsOfWorkload(c.Workload, map[string]calls.Needs{}) != 0 {
		c.recordOnce(recorded.FollowingChecks, "false")
	}
}

// settleWrittenRules lets a case that is being saved without any fault have the rules for written ones, since any later
// fault will be a user's.
func (c *Case) settleWrittenRules() {
	if len(c.Schedule) == 0 {
		c.dropSetting(recorded.AsWritten)
	}
}

// noticeDrawnRules warns if r, the run of c, has had the rules for drawn faults although a user may have edited them.
// That is so if the run differs from the saved one, and no other simulator explains that.
func (c *Case) noticeDrawnRules(r *Report) {
	isExact := r.Digest == c.Digest && r.ID() == c.Expect
	_, isOfPage := pagename.Parse(c.Scenario.Name)
	if !c.isOfFile || !c.isDrawn() || c.Digest == 0 || isExact || isOfPage {
		return
	}

	if classify.HasCalls(c.Schedule) || c.Guard == nil && c.Simulator == Simulator {
		r.drawnRules = fmt.Sprintf(`the case has the rules for drawn faults; if you have written its faults, give `+
			`its setting %s the value true`, recorded.AsWritten)
		AddNotice(r, remark.DrawnRules, r.drawnRules)
		r.warnings = append(r.warnings, r.drawnRules)
	}
}

// withdrawDrawnRules removes that warning from the timeline of a run that is being saved, and so is exact from now on.
func (r *Report) withdrawDrawnRules() {
	r.dropNotices(remark.DrawnRules)
	r.warnings = slices.DeleteFunc(r.warnings, func(text string) bool { return text == r.drawnRules })
}
