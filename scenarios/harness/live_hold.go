package harness

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/cases/experiment"
	"schism/sim"
)

// This file lets a live run hold the messages that a function of its test selects. The line of the hold begins without
// numbers, and gains one for each message. A world that repeats the past follows those, and never asks the function.

// selection is a hold whose function is active.
type selection struct {
	// line is its position in the script, and since its time in the run.
	line    int
	since   sim.Time
	selects func(sim.HeldMessage) bool
}

// Hold adds a line that stops each further message for which selects is true. Such a message gets the next position
// in [sim.View.Held], which it keeps in every world of the run. After stop or a heal, selects is not called any more,
// and isActive is false.
func (l *liveRun) Hold(selects func(sim.HeldMessage) bool) (stop func(), isActive func() bool, err error) {
	line := len(l.script)
	if err := l.Add(nemesis.Entry{Do: nemesis.HoldMessages{}}); err != nil {
		return nil, nil, err
	}

	s := &selection{line, sim.Time(l.base.faultsBegin() + l.script[line].When.After), selects}
	l.selections = append(l.selections, s)
	l.resumeSelections()
	stop = func() {
		l.selections = slices.DeleteFunc(l.selections, func(other *selection) bool { return other == s })
		l.runner.world.Select(s.since, nil)
	}
	return stop, func() bool { return l.runner.world.IsSelecting(s.since) }, nil
}

// resumeSelections gives the world the functions of the active holds.
func (l *liveRun) resumeSelections() {
	for _, s := range l.selections {
		l.runner.world.Select(s.since, func(m sim.HeldMessage) bool {
			if !s.selects(m) {
				return false
			}
			l.noteHeld(s, m)
			return true
		})
	}
}

// noteHeld adds the number of a message to the line of its hold.
func (l *liveRun) noteHeld(s *selection, m sim.HeldMessage) {
	line := &l.script[s.line]
	before := *line
	line.Do = before.Do.(nemesis.HoldMessages).With(m.Traffic, m.Number)
	if l.overflow == nil {
		l.overflow = l.size.Replace(before, *line)
	}

	schedule := l.runner.origin.schedule // reruns need the number too
	past := l.base.Postpone(nemesis.Schedule(experiment.Script{before}))[0]
	schedule[indexOfLine(schedule, past.When, past.Do)].Do = line.Do
}
