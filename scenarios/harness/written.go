package harness

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/recorded"
)

// This file decides which runs have sim.Config.AsWritten. A new run has it if a user has written its faults. The run of
// a case has it only by the setting recorded.AsWritten, so the copies that the shrinker makes agree with the original.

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
	return slices.ContainsFunc(h.Run.given, func(s Setting) bool { return isAsWritten(s) && s.Value == "true" })
}

func isAsWritten(s Setting) bool { return s.Name == recorded.AsWritten }

// recordAsWritten gives c recorded.AsWritten with the given value, unless it has that setting.
func (c *Case) recordAsWritten(value string) {
	if !slices.ContainsFunc(c.Settings, isAsWritten) {
		c.Settings = append(slices.Clip(c.Settings), Setting{Name: recorded.AsWritten, Value: value, usual: value})
	}
}

// looksHandwritten reports whether a file with c has faults, and records neither a run nor a failure that another order
// of them could lose.
func (c *Case) looksHandwritten() bool {
	return len(c.Schedule) > 0 && c.Digest == 0 && c.Guard == nil && (c.Expect == "" || c.Expect == Clean)
}

// forFile returns the case to print in the place of c. If it only looks handwritten, its file must state that.
func (c *Case) forFile() *Case {
	printed := *c
	if c.looksHandwritten() {
		printed.recordAsWritten("false")
	}
	return &printed
}
