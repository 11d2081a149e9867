package shrink

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/extreme"
	"schism/sim"
)

// A slow start stalls goroutines at dozens of lines, of which a race mostly needs one. This file finds that line.

const (
	// maxPinned is the number of single stalls that may replace the slow starts of a case. More are harder to read.
	maxPinned = 4
	// maxPinTries bounds the runs of one search for these stalls.
	maxPinTries = 32
)

func isSlowStart(e nemesis.Entry) bool { return extreme.Of(e.Do) == extreme.SlowStart }

// pinSlowStarts replaces the slow starts by the few stalls that the violation needs, which may be none. It precedes the
// removal of other faults, because each start has other stalls, and the removal of a crash renumbers the later starts.
func (s *Shrinking) pinSlowStarts() bool {
	isHardlySmaller := s.pinnedInVain > 0 && 2*s.Best.Things() > s.pinnedInVain
	if !slices.ContainsFunc(s.Best.Schedule, isSlowStart) || isHardlySmaller {
		return false
	}
	rest := s.changed(func(c *harness.Case) { c.Schedule = slices.DeleteFunc(c.Schedule, isSlowStart) })
	if rest == nil {
		return false
	}

	// A try with many stalls does not become the best case, even if it fails, since the time may end at any moment.
	isPinned := false
	tries := 0
	failsWith := func(stalls nemesis.Schedule) bool {
		if tries == maxPinTries || s.over() {
			return false
		}
		tries++
		c := *rest
		c.Schedule = slices.Concat(rest.Schedule, stalls)
		c.Schedule.Sort()
		r := s.run(0, &c)
		s.countTry(s.current, r)
		if r == nil || !s.sameFailure(r) {
			return false
		}
		if len(stalls) <= maxPinned {
			s.succeed(s.current, &c, r)
			isPinned = true
		}
		return true
	}

	if !failsWith(nil) {
		narrow(s.stallsOfSlowStarts(), failsWith)
	}
	if !isPinned {
		s.pinnedInVain = s.Best.Things()
	}
	return isPinned
}

// narrow calls fails with ever smaller parts of the stalls, each within the last part that has failed. It removes early
// stalls first, since the last start before a violation is the most likely to matter.
func narrow(stalls nemesis.Schedule, fails func(nemesis.Schedule) bool) {
	if len(stalls) == 0 || len(stalls) <= maxPinned && !fails(stalls) {
		return
	}
	for size := len(stalls); size > 1; {
		size = (min(size, len(stalls)) + 1) / 2
		for i := 0; i < len(stalls) && size < len(stalls); {
			fewer := slices.Concat(stalls[:i], stalls[min(i+size, len(stalls)):])
			if fails(fewer) {
				stalls = fewer
			} else {
				i += size
			}
		}
	}
}

// stallsOfSlowStarts returns an entry for each stall that a slow start has caused in a process that has started before
// the violation. The entry comes just before that start, and waits for it.
func (s *Shrinking) stallsOfSlowStarts() (stalls nemesis.Schedule) {
	end := s.failedAt()
	for _, stalled := range s.report.Stalls {
		fault := s.report.Applied[stalled.Fault]
		if !stalled.IsOfSlowStart || end > 0 && stalled.Started > end {
			continue
		}
		beforeStart := time.Duration(stalled.Started - 1).Truncate(time.Millisecond)
		stalls = append(stalls, nemesis.Entry{When: sim.Trigger{After: max(time.Duration(fault.At), beforeStart)},
			Do: nemesis.StallGoroutine{Target: nemesis.Nodes(stalled.Node), Stall: stalled.Stall}})
	}
	return stalls
}
