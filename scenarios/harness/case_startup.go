package harness

import (
	"fmt"
	"slices"
	"strings"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
	"schism/sim/printable"
)

// This file moves a saved case with the start of its cluster. The pauses of the clients count from the end of
// System.Startup, but a file has its faults at the times of the run. So it records the Startup that these include.

// wordStartup is the keyword of that line. withFaults follows its duration if the scenario has DuringStartup.
const (
	wordStartup = "startup"
	withFaults  = "with faults"
)

// startupLine returns the line that records the Startup of s, or "" if there is none.
func (s *Scenario) startupLine() string {
	switch {
	case s.System.Startup == 0:
		return ""
	case s.DuringStartup:
		return fmt.Sprintln(wordStartup, s.System.Startup, withFaults)
	}
	return fmt.Sprintln(wordStartup, s.System.Startup)
}

// headStartup gives the case its former Startup, with which its schedule is then read and checked.
func headStartup(c *Case, value string) error {
	most := max(24*time.Hour, c.Scenario.System.Startup)
	word, rest := cutWord(value)
	rest = strings.Join(strings.Fields(rest), " ")
	startup, err := time.ParseDuration(word)
	if err != nil || startup < 0 || startup > most || rest != "" && !strings.EqualFold(rest, withFaults) {
		return fmt.Errorf("startup: want a duration of at most %v, which %q may follow, not %s", most, withFaults,
			printable.Excerpt(value))
	}

	c.statesStartup = true
	c.Scenario = c.Scenario.withStartup(startup, rest != "")
	return nil
}

// withStartup returns s, or else a copy, with the given System.Startup and DuringStartup.
func (s *Scenario) withStartup(startup time.Duration, hasFaults bool) *Scenario {
	if s.System.Startup == startup && s.DuringStartup == hasFaults {
		return s
	}
	c := s.clone()
	c.System.Startup = startup
	c.DuringStartup = hasFaults
	return c
}

// followStartup gives a parsed case the Startup that its test has now, and moves its runs by the difference.
func (c *Case) followStartup(now time.Duration) {
	former := c.formerStartup()
	if former == now {
		return
	}

	// A fault that aims at the forming cluster stays where it is. Any later one must keep its place in the workload.
	hasFaults := c.statesStartup && c.Scenario.DuringStartup
	move := func(at time.Duration) time.Duration {
		if at < former {
			return min(at, now)
		}
		return at + now - former
	}
	for _, run := range RunsOf(c) {
		run.Scenario = run.Scenario.withStartup(now, hasFaults)
		MoveTimes(run, move)
	}
	if g := c.Guard; g != nil {
		g.Elections = movedElections(g.Elections, move)
		g.OriginalElections = movedElections(g.OriginalElections, move)
	}
	c.startupNote = fmt.Sprintf("it has moved with System.Startup, which is now %v", now)
}

// formerStartup returns the Startup with which the parsed case c was saved.
func (c *Case) formerStartup() time.Duration {
	s := c.Scenario
	switch {
	case c.statesStartup, c.Guard == nil && c.Digest == 0: // a handwritten file keeps its times, or is refused
		return s.System.Startup
	case c.Guard != nil && c.Guard.Assumed != nil: // this release would have recorded a Startup
		return 0
	}

	// An older file moves only if one of its lines no longer fits.
	first := s.faultsBegin()
	for _, run := range RunsOf(c) {
		for _, e := range run.Schedule {
			if !e.When.Waits() {
				first = min(first, max(0, e.When.After))
			}
		}
	}

	// People choose a round Startup, and the shrinker leaves a fault just after the operation that it must follow. If
	// the fault at 1.01s were moved to the very beginning, it would overtake that operation.
	switch {
	case first == s.faultsBegin():
		return s.System.Startup
	case first < 10*time.Second:
		return first.Truncate(100 * time.Millisecond)
	}
	return first.Truncate(time.Second)
}

// MoveTimes applies move to the times of the faults, waits and pins of c. One that holds from the start stays there.
// It is exported for schism's own packages only.
func MoveTimes(c *Case, move func(time.Duration) time.Duration) {
	moveEntry := func(e nemesis.Entry) nemesis.Entry { return movedEntry(e, move) }
	for i, e := range c.Schedule {
		c.Schedule[i] = moveEntry(e)
	}
	c.Places = c.Places.Moved(moveEntry)
	c.Waits = c.Waits.Moved(move)
	for i, pin := range c.Pins {
		if pin.Since > 0 {
			c.Pins[i].Since = sim.Time(move(pin.Since.Sub(0)))
		}
	}
}

// movedEntry returns e after applying move to its times. The delay of a fault that waits for an event stays.
func movedEntry(e nemesis.Entry, move func(time.Duration) time.Duration) nemesis.Entry {
	e.Do = classify.WithInstants(e.Do, move)
	if !e.When.Waits() {
		e.When.After = move(e.When.After)
	} else if e.When.Since > 0 {
		e.When.Since = move(e.When.Since)
	}
	return e
}

// movedElections returns the distinct results of move for the times of elections.
func movedElections(times []time.Duration, move func(time.Duration) time.Duration) (moved []time.Duration) {
	for _, at := range times {
		moved = append(moved, move(at))
	}
	return slices.Compact(moved)
}
