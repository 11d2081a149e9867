package promise

import (
	"slices"
	"time"

	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// countdown records the time that does not count towards the age of an update.
//
// A fault of a node stops the countdown only by its effect; see [sim.Hindrance]. Otherwise a slow disk would excuse a
// server that never syncs. A sync of any file counts, since the syncs of one disk wait for each other. A faulty link
// counts even while it is idle, since its sender may be backing off.
type countdown struct {
	// stops holds the times in which the countdown has stood still.
	stops spans
	// drifts holds the times in which a clock has had a wrong rate, in order.
	drifts []drift
	// settled is the time of the last crash. A later error of a disk does not excuse the losses of that crash.
	settled sim.Time
	// hasMetDisk is set once a disk has stopped the countdown.
	hasMetDisk bool
}

// drift is a time in which the rate of a clock is wrong by ppm parts per million, and that of no clock by more.
type drift struct {
	span
	ppm int64
}

// million is the drift of a clock that stands still.
const million = 1_000_000

// observe records the state of the system from the present on. isStopped stops the countdown in any case.
func (c *countdown) observe(v sim.View, isStopped bool) {
	h := classify.WorstHindrance(v)
	if h.Since < v.Now() {
		c.stops.set(max(h.Since, c.settled), true)
		c.hasMetDisk = true
	}
	c.stops.set(v.Now(), isStopped || h.IsActive)

	ppm := min(h.DriftPPM, million)
	if last := len(c.drifts) - 1; last >= 0 && c.drifts[last].end == sim.MaxTime {
		if c.drifts[last].ppm == ppm {
			return
		}
		c.drifts[last].end = v.Now()
	}
	if ppm > 0 {
		c.drifts = append(c.drifts, drift{span{v.Now(), sim.MaxTime}, ppm})
	}
}

// counted returns the part of a span that counts. Under a drift of 5 %, that is 95 %.
func (c *countdown) counted(whole span) time.Duration {
	counted := c.stops.uncovered(whole)
	for _, d := range c.drifts {
		drifting := c.stops.uncovered(d.intersect(whole))
		counted -= drifting * time.Duration(d.ppm) / million // sim.MaxTime keeps this below 2⁶³
	}
	return counted
}

// span is the time from begin to end, without end.
type span struct{ begin, end sim.Time }

func (s span) length() time.Duration { return max(0, s.end.Sub(s.begin)) }

func (s span) intersect(other span) span {
	return span{max(s.begin, other.begin), min(s.end, other.end)}
}

// spans lists the times in which a condition has held. They are in order and do not overlap. The last one ends at
// sim.MaxTime for as long as the condition holds.
type spans []span

// set records whether the condition holds from the time `since` on. If it holds, that time may be in the past.
func (s *spans) set(since sim.Time, holds bool) {
	all := *s
	last := len(all) - 1
	if !holds {
		if last >= 0 && all[last].end == sim.MaxTime {
			all[last].end = since
		}
		return
	}

	for ; last >= 0 && all[last].end > since; last-- {
		since = min(since, all[last].begin)
	}
	*s = append(all[:last+1], span{since, sim.MaxTime})
}

// uncovered returns the time within `whole` in which the condition has not held.
func (s spans) uncovered(whole span) time.Duration {
	rest := whole.length()
	for _, part := range s {
		rest -= part.intersect(whole).length()
	}
	return rest
}

func (s spans) contains(t sim.Time) bool {
	return slices.ContainsFunc(s, func(s span) bool { return s.begin <= t && t < s.end })
}
