package lease

import (
	"slices"
	"time"

	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// excuses follows the times in which a correct worker may act although its lease has run out.
//
// A worker measures its lease by its own clock, from the arrival of a reply. So it is excused while it or a grantor
// is paused or stalled or has a clock of the wrong rate, and while their messages are delayed. The excuse lasts for one
// more lease, since a late reply looks like a new one. The end of a cut delivers such replies, too. A lasting cut, a
// crash, a signal and a jump of the wall clock excuse nothing: the worker's own timer still runs out in time. A
// faulty disk excuses only by its effect; see [sim.Hindrance].
type excuses struct {
	nodes map[sim.NodeID]standing
	// Excused is the part of the time Observed in which any worker was excused.
	Excused, Observed time.Duration
}

// standing is the state of a worker at the last step.
type standing struct {
	isSlow bool
	// cuts has a bit for each link to or from a grantor that is cut.
	cuts         uint64
	excusedUntil sim.Time
}

// excusedUntil returns the end of the last excuse of any of the given workers. TwoHolders and NotHolder share one rule:
// only the time after it counts, and Rules.Overlap of that time is tolerated.
func (m *Monitor) excusedUntil(workers ...sim.NodeID) (until sim.Time) {
	for _, n := range workers {
		until = max(until, m.nodes[n].excusedUntil)
	}
	return until
}

func (m *Monitor) updateExcuses(v sim.View) {
	now := v.Now()
	previous := sim.Time(m.Observed)
	covered := previous
	ofGrantors := m.excuseForDisks(v, m.Grantors...)
	for _, n := range v.Servers() {
		was := m.nodes[n]
		was.excusedUntil = max(was.excusedUntil, ofGrantors, m.excuseForDisks(v, n))
		if was.isSlow {
			was.excusedUntil = now.Add(m.Duration)
		}
		covered = max(covered, min(now, was.excusedUntil))
		is := m.standingOf(v, n)
		is.excusedUntil = was.excusedUntil
		if is.isSlow || was.cuts&^is.cuts != 0 {
			is.excusedUntil = now.Add(m.Duration)
		}
		m.nodes[n] = is
	}
	m.Excused += covered.Sub(previous)
	m.Observed = time.Duration(now)
}

// excuseForDisks returns the end of the excuse for the slow syncs of some nodes, or 0. A whole sync can lie between two
// events of the monitor.
func (m *Monitor) excuseForDisks(v sim.View, nodes ...sim.NodeID) (until sim.Time) {
	for _, n := range nodes {
		if end := v.Hindrance(n).DiskUntil; end > 0 {
			until = max(until, end.Add(m.Duration))
		}
	}
	return until
}

// standingOf returns the faults of the worker n, without its excuse.
func (m *Monitor) standingOf(v sim.View, n sim.NodeID) (s standing) {
	isSlow := func(n sim.NodeID) bool { return v.Up(n) && classify.MayBeLate(v, n) }
	s.isSlow = isSlow(n) || slices.ContainsFunc(m.Grantors, isSlow)
	for _, g := range m.Grantors {
		for _, link := range [][2]sim.NodeID{{n, g}, {g, n}} {
			s.cuts <<= 1
			if v.IsCut(link[0], link[1]) {
				s.cuts |= 1
			} else if v.LinkCondition(link[0], link[1]) != sim.Sound {
				s.isSlow = true
			}
		}
	}
	if s.cuts == 0 && v.Stalled(n) > v.Now() { // a segment was lost several times
		s.isSlow = true
	}
	return s
}
