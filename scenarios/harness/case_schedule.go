package harness

import (
	"errors"
	"slices"
	"strings"

	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/cases/scheduletext"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/observe/leftover"
	"schism/sim"
)

// This file reads the schedule of a case, from its file or from the form "What if" of its report.

// parseSchedule reads a schedule for c from a file of the given form, and checks that its run can have it.
//
// An earlier release may have saved a call that is refused today, such as `put x " padded "` for whole programs. The
// file must still open, so its runs get no verdict instead.
func (c *Case) parseSchedule(text string, form fileForm) (nemesis.Schedule, error) {
	if form.isHandwritten {
		schedule, err := scheduletext.Parse(text, c.Names())
		if err != nil {
			return nil, err
		}
		return schedule, c.Scenario.checkCalls(schedule)
	}

	schedule, err := c.parseStoredSchedule(text, form.isLevelZero, c.Scenario.checkCalls)
	if _, isUnjudgeable := errors.AsType[calls.Unjudgeable](err); !isUnjudgeable {
		return schedule, err
	}
	c.obstacle = err
	return c.parseStoredSchedule(text, form.isLevelZero, func(nemesis.Schedule) error { return nil })
}

// parseStoredSchedule is parseSchedule for a text that schism may have printed. A plan may draw a fault without any
// effect, such as a split with an empty side, which the parser takes for a mistake if a user writes it. The other
// arguments are those of [scheduletext.ParseStored].
func (c *Case) parseStoredSchedule(text string, isOlder bool, check func(nemesis.Schedule) error) (
	nemesis.Schedule, error) {

	names := c.Names()
	schedule, err := scheduletext.ParseStored(text, names, isOlder, check)
	if err == nil || !c.isDrawn() {
		return schedule, err
	}

	drawn, drawnErr := nemesis.ParseSchedule(text)
	isPrinted := drawnErr == nil && strings.TrimSpace(drawn.String()) == strings.TrimSpace(text)
	if isPrinted && names.Check(drawn) == nil && check(drawn) == nil {
		return drawn, nil
	}
	return nil, err
}

// Reschedule gives c the schedule in text. As in a script, a recovery follows the faults that text adds. If the faults
// differ, c then expects its new run. Reschedule is exported for schism's own packages only.
func Reschedule(c *Case, text string) error {
	schedule, err := c.parseStoredSchedule(text, false, c.Scenario.checkCalls)
	if err != nil || schedule.String() == c.Schedule.String() {
		return err
	}
	c.replaceSchedule(schedule)
	ExpectAnew(c)
	return nil
}

// ExpectAnew makes a case whose inputs have changed expect its new run. It is exported for schism's own packages only.
func ExpectAnew(c *Case) {
	// The former failure is no bug that has been fixed, so the case must not guard against it.
	c.Expect = ""
	c.Guard = nil
	if SettleByOneRun(c) != nil { // a run without a verdict can still be shown
		c.Story = ""
	}
}

// replaceSchedule gives c the schedule, and a recovery after its new faults.
func (c *Case) replaceSchedule(schedule nemesis.Schedule) {
	saved := map[string]bool{}
	for _, e := range c.Schedule {
		saved[e.String()] = true
	}
	isAdded := func(e nemesis.Entry) bool { return !saved[e.String()] }
	formerEnd := LastInstant(c.Schedule)
	c.Schedule = schedule
	c.Waits = nil
	if c.Scenario.Whole { // such a run ends at a fixed time, and no recovery is owed
		return
	}

	if left := leftover.Candidates(schedule); slices.ContainsFunc(left, isAdded) {
		at := sim.Trigger{After: experiment.Script(left).Recovery()}
		c.Schedule = append(schedule, nemesis.Entry{When: at, Do: recoveryOf(schedule)})
	}
	if more := LastInstant(c.Schedule).Sub(max(formerEnd, sim.Time(c.Scenario.HealTime()))); more > 0 {
		c.Scenario = c.Scenario.clone()
		c.Scenario.Settle += more
	}
}

// recoveryOf returns the fault that ends those of a schedule. If only a core comes back, the checks ignore the other
// servers, so these must stay away.
func recoveryOf(schedule nemesis.Schedule) nemesis.Fault {
	for _, e := range slices.Backward(schedule) {
		if core, isCore := e.Do.(nemesis.Core); isCore {
			return core
		}
	}
	return nemesis.Recover{}
}
