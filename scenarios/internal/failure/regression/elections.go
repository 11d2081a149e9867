package regression

import (
	"bytes"
	"context"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file chooses the variants whose times follow the elections. A case has only the time of each fault, but its bug
// often needs an event, such as a leader that is one millisecond old. A new timeout moves that event, and drawn times
// rarely hit it again.

// followElections runs the case with its own seed, and with times that have moved with its elections. own is its
// unmoved run. These runs come on top of the other variants, and there are none if the elections have stayed.
func (s *series) followElections(ctx context.Context, own *harness.Report) {
	m := &mover{of: redrawn(s.of)}
	limit := max(variants(s.of), leastAimed)

	tried := []*harness.Case{m.of}
	for _, t := range s.timings(own) {
		if s.isOver(ctx) || m.probes+len(tried) > limit {
			break
		}
		moved := m.move(t)
		isSame := func(c *harness.Case) bool { return bytes.Equal(c.Text(), moved.Text()) }
		if moved != nil && !slices.ContainsFunc(tried, isSame) {
			tried = append(tried, moved)
			runs := 1
			if len(tried) <= 1+variedTimings && moved.Things() <= smallCase {
				runs += variants(moved) / 6
			}
			s.runAround(ctx, moved, runs)
		}
	}
}

// variedTimings is the number of moved runs that get variants of their own. These reach the later events of a small
// case that follow no election, such as the step-down of a leader.
const variedTimings = 2

// runAround runs c, which is a changed copy of the run of s, and then variants of c, up to the given number of runs.
func (s *series) runAround(ctx context.Context, c *harness.Case, runs int) {
	// The runners of s do not fit c, whose scenario may be longer.
	around := &series{Result: s.Result, of: c, runs: newLookahead(s.runs.options, s.options.Workers),
		targets: s.targets, spare: runs}
	next := func(n uint64, ts targets) *harness.Case {
		if n > 0 {
			return around.variant(n-1, ts)
		}
		v := redrawn(c)
		ts.aim(v, 0)
		return v
	}
	for n := 0; n < runs && !s.isOver(ctx); n++ {
		around.run(next, uint64(n), runs-n)
	}
}

// timings returns the ways in which to move the run of s, the most promising first. own is its unmoved run.
func (s *series) timings(own *harness.Report) []timing {
	c := s.of
	if c.Things() > smallCase && !classify.HasCalls(c.Schedule) { // a drawn run does not rest on a single instant
		return nil
	}
	saved := s.guard.Elections
	if s.isAtOriginal {
		saved = s.guard.OriginalElections
	}
	today := harness.ElectionsOf(own)

	switch {
	case len(saved) > 0 && slices.Equal(saved, today[:min(len(saved), len(today))]):
		return nil
	case len(saved) > 0 && needsItsGaps(c):
		return timingsOf(saved)[:1]
	case len(saved) > 0:
		return timingsOf(saved)
	case len(today) == 0 && !slices.Contains(s.guard.Marks, sim.MarkLeaderElected), needsItsGaps(c):
		return nil
	case c.Digest != 0 && c.Digest == own.Digest && s.guard.Assumed != nil:
		// A file that lacks its claim may only have been refreshed, after its elections had moved.
		return nil
	}
	return guessTimings(c, today)
}

// needsItsGaps reports whether shorter gaps could fail a correct system. For example, a server that has lost its disk
// must catch up before the next one loses its own.
func needsItsGaps(c *harness.Case) bool {
	return slices.ContainsFunc(c.Schedule, func(e nemesis.Entry) bool {
		return e.Do.Takes()&nemesis.TakesDurable != 0 || classify.ForcedMembers(e.Do) != ""
	})
}

// timingsOf returns the timings for a run that had elections at the given times. The first one keeps all gaps.
func timingsOf(elections []time.Duration) []timing {
	all := []timing{{elections: elections[:1]}, {elections: elections[:1], scales: true}}
	if len(elections) > 1 {
		all = append(all, timing{elections: elections}, timing{elections: elections, scales: true})
	}
	return all
}

// guessedAges lists the ages, in microseconds, that a leader may have had at the first line after its election. A test
// in steps begins within a millisecond. Shrinking leaves a few round trips or a heartbeat, or ends within the election.
var guessedAges = []time.Duration{500, 1, 999, 1500, 2500, 3500, 4500, 6500, 10_000, 20_000, 50_000, 110_000, -500,
	-1500, -3500}

// maxGuessed is the number of elections that guessTimings assumes.
const maxGuessed = 4

// guessTimings returns timings for a run whose file records no elections. It assumes that the lines after long gaps
// have followed one. today lists the elections of the unmoved run.
func guessTimings(c *harness.Case, today []time.Duration) (all []timing) {
	var lines []time.Duration
	previous := time.Duration(0)
	for _, at := range caseedit.Instants(c) {
		if at-previous >= shortGap && len(lines) < maxGuessed {
			lines = append(lines, at)
		}
		previous = at
	}
	if len(lines) == 0 {
		return nil
	}
	if len(today) > 0 && today[0] < lines[0] && lines[0] <= today[0]+time.Millisecond { // it has not moved
		return nil
	}

	for _, age := range guessedAges {
		var elections []time.Duration
		for _, at := range lines {
			elections = append(elections, max(1, at-age*time.Microsecond))
		}
		all = append(all, timingsOf(elections)...)
	}
	return all
}
