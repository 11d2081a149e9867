package gotest

import (
	"context"
	"slices"
	"time"

	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// A pause is a delay that takes time. It can reveal a race, but it can also use up a margin of a correct test. This
// file decides which pauses may make a test fail by default.

const (
	// countedPause is the longest pause that can make a test fail. A timeout of exactly 100 ms is common, and must
	// survive it together with the slack of timers.
	countedPause = 99 * time.Millisecond
	// shortPause is the same limit for all pauses of the test's own goroutine together, which act like longer sleeps. A
	// test that stores an item for 20 ms and reads it after 10 ms fails if it is paused for 10 ms, although nothing has
	// raced. Most margins are 5 ms or more, whereas a race with a sync or a short timer needs less.
	shortPause = 4 * time.Millisecond
)

// excuse returns the pause that may have caused f and that does not count, or nil. No pause excuses a panic, a race, a
// deadlock or a hang, and all count if the user has set -delay.
func (s *suite) excuse(f *finding) *interruptions.Interruption {
	if s.optionsOf(f.run.test).delaysCount || f.kind != assertion && f.kind != leak {
		return nil
	}
	pauses := f.pauses()
	switch {
	case len(pauses) == 0:
		return nil
	case longest(pauses).Delay > countedPause:
		return new(longest(pauses))
	case f.metTimeout:
		return &pauses[len(pauses)-1]
	case f.wasLate:
		return new(longest(pauses))
	}
	own := slices.DeleteFunc(pauses, func(i interruptions.Interruption) bool {
		return i.Goroutine != f.test.goroutine || solo.ProcessOf(i) != 0
	})
	if f.kind == assertion && total(own) > shortPause {
		return new(longest(own))
	}
	return nil
}

// pauses returns a new list of the pauses that have preceded a failure.
func (f *finding) pauses() (pauses []interruptions.Interruption) {
	for _, i := range f.before {
		if i.Delay > interruptions.Overtake {
			pauses = append(pauses, i)
		}
	}
	return pauses
}

// longest returns the latest of the longest delays, or else a zero value.
func longest(all []interruptions.Interruption) (pause interruptions.Interruption) {
	for _, i := range all {
		if i.Delay > 0 && i.Delay >= pause.Delay {
			pause = i
		}
	}
	return pause
}

func total(pauses []interruptions.Interruption) (sum time.Duration) {
	for _, i := range pauses {
		sum += i.Delay
	}
	return sum
}

// narrow looks for a run that has the failure f without an excuse. A run has many pauses, and the one that excuses f
// may have nothing to do with it. So narrow halves the pauses for as long as the failure remains, and then shortens
// the rest. It returns the last failure that it has found, or f.
func (s *suite) narrow(ctx context.Context, f *finding) (*finding, error) {
	if s.excuse(f) == nil || f.metTimeout || longest(f.before).Delay > countedPause {
		return f, nil // a milder run of the whole seed decides
	}
	p := f.run.plan
	p.config.Mode = wire.Reported // a drawn run does not list its switches
	reported, err := s.execute(ctx, p)
	if err != nil {
		return nil, err
	}
	p.config.Mode = wire.Listed
	for candidates := milder(f.pauses()); len(candidates) > 0 && s.excuse(f) != nil; {
		p.config.Listed = withPauses(reported.Interruptions, candidates[0])
		o, err := s.execute(ctx, p)
		if err != nil {
			return nil, err
		}
		if again := o.findingLike(f); again != nil {
			f = again
			candidates = milder(candidates[0])
		} else {
			candidates = candidates[1:]
		}
	}
	return f, nil
}

// milder returns the lists of pauses to try in place of the given one: each half, and all of them shortened.
func milder(pauses []interruptions.Interruption) (lists [][]interruptions.Interruption) {
	if half := len(pauses) / 2; half > 0 {
		lists = append(lists, pauses[half:], pauses[:half])
	}
	if longest(pauses).Delay > shortPause {
		short := slices.Clone(pauses)
		for i := range short {
			short[i].Delay = min(short[i].Delay, shortPause)
		}
		lists = append(lists, short)
	}
	return lists
}

// withPauses returns the interruptions of a run with the given pauses in place of its own. Each other delay only lets
// the other goroutines go first.
func withPauses(all, pauses []interruptions.Interruption) []interruptions.Interruption {
	durations := map[int64]time.Duration{}
	for _, pause := range pauses {
		durations[pause.Point] = pause.Delay
	}
	list := interruptions.Distinct(all)
	for i := range list {
		if list[i].Delay > 0 {
			list[i].Delay = max(durations[list[i].Point], interruptions.Overtake)
		}
	}
	return list
}
