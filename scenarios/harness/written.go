package harness

import (
	"regexp"
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/recorded"
)

// This file decides which runs have sim.Config.AsWritten and SpreadsFaults. A new run has them if a user has written
// its faults. The run of a case has them only by its settings, so the shrinker's copies agree with the original.

// isWritten reports whether a user has written all of a schedule that the plan of s has returned.
func (s *Scenario) isWritten(schedule nemesis.Schedule) bool {
	isDrawn := func(e nemesis.Entry) bool { return !e.IsWritten }
	return s.changes.Script != nil || len(schedule) > 0 && !slices.ContainsFunc(schedule, isDrawn)
}

// runsAsWritten returns sim.Config.AsWritten for the current run, which has the given schedule.
func (h *host) runsAsWritten(schedule nemesis.Schedule) bool {
	return h.hasWrittenRule(recorded.AsWritten, schedule)
}

// spreadsFaults returns sim.Config.SpreadsFaults for the current run, which has the given schedule.
func (h *host) spreadsFaults(schedule nemesis.Schedule) bool {
	return h.runsAsWritten(schedule) && h.hasWrittenRule(recorded.NextFollower, schedule)
}

// hasWrittenRule reports whether the current run has the named rule for written schedules.
func (h *host) hasWrittenRule(name string, schedule nemesis.Schedule) bool {
	if !h.Run.replays {
		return h.scenario.isWritten(schedule)
	}
	return slices.ContainsFunc(h.Run.given, func(s Setting) bool { return s.Name == name && s.Value == "true" })
}

func isAsWritten(s Setting) bool { return s.Name == recorded.AsWritten }

// recordAsWritten gives c the settings for written schedules with the given value, unless it has them. It leaves out
// recorded.NextFollower if that cannot matter.
func (c *Case) recordAsWritten(value string) {
	c.recordOnce(recorded.AsWritten, value)
	if slices.ContainsFunc(c.Schedule, func(e nemesis.Entry) bool { return followerRole.MatchString(e.Do.String()) }) {
		c.recordOnce(recorded.NextFollower, value)
	}
}

var followerRole = regexp.MustCompile(`\bfollower\b`)

// recordOnce gives c a setting, unless it has one with that name.
func (c *Case) recordOnce(name, value string) {
	if !slices.ContainsFunc(c.Settings, func(s Setting) bool { return s.Name == name }) {
		c.Settings = append(slices.Clip(c.Settings), Setting{Name: name, Value: value, usual: value})
	}
}

// looksHandwritten reports whether a file with c has faults, and records neither a run nor a failure that another order
// of them could lose.
func (c *Case) looksHandwritten() bool { return len(c.Schedule) > 0 && c.recordsNoRun() }

// recordsNoRun reports whether c has neither a digest nor a failure to repeat.
func (c *Case) recordsNoRun() bool {
	return c.Digest == 0 && c.Guard == nil && (c.Expect == "" || c.Expect == Clean)
}

// forFile returns the case to print in the place of c. If it only looks handwritten, its file must state that.
func (c *Case) forFile() *Case {
	printed := *c
	if c.looksHandwritten() {
		printed.recordAsWritten("false")
	}
	printed.recordScriptSettings("false")
	return &printed
}
