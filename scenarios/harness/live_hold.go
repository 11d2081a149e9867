package harness

import (
	"schism/nemesis"
	"schism/sim"
)

// This file lets a live run hold the messages that a function of its test selects. The line of the hold begins without
// numbers, and gains one for each message. A world that repeats the past follows those, and never asks the function.

// selection is a hold with a function.
type selection struct {
	// since is its time in the run. selects is nil once the test has stopped it.
	since   sim.Time
	selects func(sim.HeldMessage) bool

	// line is its position in the script, and entry that in the schedule of the present world, or -1 if unknown.
	line, entry int
	numbers     nemesis.HoldBuilder
	// length is that of the printed line.
	length int
}

// Hold adds a line that stops each further message for which selects is true. Such a message gets the next position
// in [sim.View.Held], which it keeps in every world of the run. After stop or a heal, selects is not called any more,
// and isActive is false.
func (l *liveRun) Hold(selects func(sim.HeldMessage) bool) (stop func(), isActive func() bool, err error) {
	if err := l.plan(nemesis.Entry{Do: nemesis.HoldMessages{}}); err != nil {
		return nil, nil, err
	}

	line := len(l.script) - 1
	s := &selection{since: l.now, selects: selects, line: line, entry: len(l.runner.origin.schedule) - 1,
		length: len(l.script[line].String())}
	l.selections = append(l.selections, s)
	l.offer(s)

	stop = func() {
		s.selects = nil
		l.runner.world.EndSelection(s.since)
	}
	isActive = func() bool { return l.runner.world.IsSelecting(s.since) }
	return stop, isActive, l.Advance(l.now+1, nil)
}

// resumeSelections gives a new world the functions of the holds that the test has not stopped.
func (l *liveRun) resumeSelections() {
	for _, s := range l.selections {
		if s.selects != nil {
			s.entry = -1
			l.offer(s)
		}
	}
}

// offer gives the world the function of a hold that has not begun in it.
func (l *liveRun) offer(s *selection) {
	l.runner.world.Select(s.since, func(m sim.HeldMessage) bool {
		if l.lookouts.isMuted || !s.selects(m) {
			return false
		}
		l.noteHeld(s, m)
		return true
	})
}

// noteHeld adds the number of a message to the line of its hold.
func (l *liveRun) noteHeld(s *selection, m sim.HeldMessage) {
	line := &l.script[s.line]
	schedule := l.runner.origin.schedule // reruns need the number too
	if s.entry < 0 {
		s.entry = indexOfLine(schedule, sim.Trigger{After: s.since.Sub(0)}, line.Do)
	}

	growth := s.numbers.Add(m.Traffic, m.Number)
	s.length += growth
	line.Do = s.numbers.Fault()
	schedule[s.entry].Do = line.Do
	if l.overflow == nil {
		l.overflow = l.size.Grow(*line, s.length, growth)
	}
}
