package harness

import (
	"fmt"
	"regexp"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file decides which runs have sim.Config.AsWritten and SpreadsFaults. A new run has them if a user has written
// its faults. A case has them by its level, unless it states that its faults were drawn.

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
	return h.Run.rule(recorded.AsWritten) == "true"
}

// awaitWrittenFaults applies recorded.LateRecovery. If a fault waits for a mark, a run counts as healed from its
// scenario's HealAt. But a user may write later faults: in the scenario calm, that time is 0.
func (h *host) awaitWrittenFaults() {
	if !h.runsAsWritten(h.schedule) {
		return
	}
	if last := LastInstant(h.schedule); last > h.healed && h.Run.follows(recorded.LateRecovery) {
		h.healed = last
		h.Run.Healed = last
	}
}

// applyWrittenRules gives config the rules for written schedules, as far as the current run has them.
func (h *host) applyWrittenRules(config *sim.Config, schedule nemesis.Schedule) {
	if h.scenario.changes.Script != nil || h.hasCalls { // any other older case may have been drawn
		h.Run.need(recorded.AsWritten)
	}
	config.AsWritten = h.runsAsWritten(schedule)
	if !config.AsWritten {
		return
	}

	if slices.ContainsFunc(schedule, isFaultAtStart) && h.Run.follows(recorded.FaultsAtStart) {
		config.NeedsProcess = func(i int) bool { return needsProcess(schedule[i]) }
	}

	switch h.Run.rule(recorded.NextFollower) {
	case recorded.IfRepeated:
		config.SpreadsFaults = true
		config.PassesOver = h.passesOver
	case "true":
		config.SpreadsFaults = true
	default:
		if aimsAtFollower(schedule) {
			h.Run.need(recorded.NextFollower)
		}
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

// passesOver is sim.Config.PassesOver. Some releases have passed over every affected server, and others over none. No
// setting protects a test or a script that was written for them, so both decisions get a notice.
func (h *host) passesOver(fault string, n sim.NodeID, isRepeated bool) bool {
	format := "%q hits %v, which is paused or isolated; %s"
	if isRepeated {
		format = "%q avoids %v if it can, since that has such a fault; %s"
	}
	if text := fmt.Sprintf(format, fault, n, recorded.FollowerDiffers); !slices.Contains(h.Run.warnings, text) {
		requests{run: &h.Run}.Warn(text)
	}
	return isRepeated
}

// recordAsWritten spells out the rules for written schedules, for the commands of earlier releases. It leaves out
// recorded.NextFollower and recorded.LikelyLeader if they cannot matter.
func (c *Case) recordAsWritten() {
	c.recordOnce(recorded.AsWritten, "true")
	if c.Scenario.mayInferLeader(c.Schedule) {
		c.recordOnce(recorded.LikelyLeader, "true")
	}
	if aimsAtFollower(c.Schedule) {
		c.recordOnce(recorded.NextFollower, recorded.IfRepeated)
	}
}

// recordRules gives a case that was just drawn its level, and turns off the corrections that its seed runs without.
func (c *Case) recordRules() {
	c.recordLevel(recorded.Latest)
	if c.Scenario.isWritten(c.Schedule) {
		c.recordAsWritten()
	} else {
		c.recordOnce(recorded.AsWritten, "false")
	}
	if c.Scenario.System.Protocol.Deployment.needsOfWorkload(c.Workload) != 0 {
		c.recordOnce(recorded.FollowingChecks, "false")
	}
}

// settleWrittenRules makes a case that is being saved state whether its faults were written. A case without any faults
// leaves that open, since any later one will be a user's.
func (c *Case) settleWrittenRules() {
	switch isDrawn := c.states(recorded.AsWritten, "false"); {
	case levelOf(c.Settings) == 0:
	case isDrawn && len(c.Schedule) == 0:
		c.dropSetting(recorded.AsWritten)
	case !isDrawn && len(c.Schedule) > 0:
		c.recordAsWritten()
	}
}

// aimsAtFollower reports whether a fault of a schedule has the role follower.
func aimsAtFollower(schedule nemesis.Schedule) bool {
	return slices.ContainsFunc(schedule, func(e nemesis.Entry) bool { return followerRole.MatchString(e.Do.String()) })
}

var followerRole = regexp.MustCompile(`\bfollower\b`)
