package shrink

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
)

// rounderFaults rounds the times of faults down: first of all together, then of each one.
func (s *Shrinking) rounderFaults() bool {
	helped := false
	for _, unit := range units {
		helped = s.tryIfChanged(func(c *harness.Case) bool {
			changed := false
			for i := range c.Schedule {
				at := &c.Schedule[i].When.After
				changed = changed || *at != at.Truncate(unit)
				*at = at.Truncate(unit)
			}
			return changed
		}) || helped
	}
	for i := 0; i < len(s.Best.Schedule); i++ {
		helped = s.shortenFault(i) || helped
	}
	return helped
}

// sooner halves all times again and again, as long as the case still fails.
func (s *Shrinking) sooner() bool {
	helped := false
	for !s.over() && s.tryIfChanged(func(c *harness.Case) bool { return scale(c, 50) }) {
		helped = true
	}
	return helped
}

// scale multiplies the times and durations of all faults, and all pauses, by percent/100. It reports whether that
// changed any.
func scale(c *harness.Case, percent int) bool {
	changed := false
	move := func(d time.Duration) time.Duration {
		moved := (d * time.Duration(percent) / 100).Truncate(time.Millisecond)
		changed = changed || moved != d
		return moved
	}
	for i := range c.Schedule {
		e := &c.Schedule[i]
		e.When.After = move(e.When.After)
		e.Do = classify.WithDuration(e.Do, func(d time.Duration) time.Duration {
			if d*time.Duration(percent)/100 < time.Millisecond { // a duration of 0 is invalid
				return d
			}
			return move(d)
		})
	}
	return movePauses(c.Workload, move) || changed
}

// units are the units to which times are rounded, the coarsest first.
var units = []time.Duration{time.Second, 100 * time.Millisecond, 10 * time.Millisecond, time.Millisecond}

// tryIfChanged is like try, but makes no run if f reports that it changed nothing.
func (s *Shrinking) tryIfChanged(f func(c *harness.Case) bool) bool {
	changed := false
	c := s.changed(func(c *harness.Case) { changed = f(c) })
	return changed && s.firstFailing([]*harness.Case{c}) >= 0
}

// shortenFault moves fault i to earlier times, as long as the case still fails.
func (s *Shrinking) shortenFault(i int) bool {
	times := func() []time.Duration {
		if i >= len(s.Best.Schedule) {
			return nil
		}
		return nemesis.Shorter(s.Best.Schedule[i].When.After)
	}
	return s.simplify(times, func(c *harness.Case, at time.Duration) { c.Schedule[i].When.After = at })
}

// movePauses applies move to each pause in the workloads of some clients, and reports whether that has changed any.
func movePauses(w harness.Workload, move func(time.Duration) time.Duration) (changed bool) {
	for _, lines := range w {
		for i, line := range lines {
			if pause, rest := harness.CutPause(line); rest != line {
				moved := move(pause)
				lines[i] = moved.String() + " " + rest
				changed = changed || moved != pause
			}
		}
	}
	return changed
}

// rounderPauses makes the pauses of clients shorter and rounder: first all together, then those of each client, then
// each one.
func (s *Shrinking) rounderPauses() bool {
	helped := false
	for _, unit := range slices.Concat([]time.Duration{time.Hour}, units) {
		round := func(d time.Duration) time.Duration { return d.Truncate(unit) }
		helped = s.tryIfChanged(func(c *harness.Case) bool { return movePauses(c.Workload, round) }) || helped
		for client := range s.Best.Workload {
			roundOwn := func(c *harness.Case) bool { return movePauses(c.Workload[client:client+1], round) }
			helped = s.tryIfChanged(roundOwn) || helped
		}
	}
	for client := range s.Best.Workload {
		for i := range s.Best.Workload[client] {
			helped = s.shortenPause(client, i) || helped
		}
	}
	return helped
}

// shortenPause shortens the pause before operation i of a client, as long as the case still fails.
func (s *Shrinking) shortenPause(client, i int) bool {
	_, rest := harness.CutPause(s.Best.Workload[client][i])
	forms := func() []time.Duration {
		pause, _ := harness.CutPause(s.Best.Workload[client][i])
		return nemesis.Shorter(pause)
	}
	return s.simplify(forms, func(c *harness.Case, d time.Duration) { c.Workload[client][i] = d.String() + " " + rest })
}

// earlier moves all faults and operations to earlier times, each by the same duration, so that the first one comes
// soon.
func (s *Shrinking) earlier() bool {
	for by := firstInstant(s.Best); by >= time.Millisecond && !s.over(); by /= 2 {
		d := by.Truncate(time.Millisecond)
		if s.try(func(c *harness.Case) { bringForward(c, d) }) {
			return true
		}
	}
	return false
}

// firstInstant returns the time of the first fault, or the shortest pause with which a client begins, if that is less.
func firstInstant(c *harness.Case) time.Duration {
	first := time.Duration(harness.LastInstant(c.Schedule))
	for _, e := range c.Schedule {
		first = min(first, e.When.After)
	}
	return firstPause(c.Workload, first)
}

// bringForward subtracts d from the times of all faults, and from the pause with which each client begins.
func bringForward(c *harness.Case, d time.Duration) {
	for i := range c.Schedule {
		c.Schedule[i].When.After -= d
	}
	for _, lines := range c.Workload {
		if len(lines) > 0 {
			lines[0] = harness.WithPause(lines[0], -d)
		}
	}
}

// skipTime cuts the duration d out of the run of c, at the time begin at which its clients start.
func skipTime(c *harness.Case, begin, d time.Duration) {
	moved := func(t time.Duration) time.Duration { return max(min(t, begin), t-d) }
	for i := range c.Schedule {
		if when := &c.Schedule[i].When; when.Waits() {
			when.Since = moved(when.Since)
		} else {
			when.After = moved(when.After)
		}
	}
	for _, lines := range c.Workload {
		if len(lines) > 0 && d > 0 {
			pause, _ := harness.CutPause(lines[0])
			lines[0] = harness.WithPause(lines[0], -min(pause, d))
		}
	}
}
