package expense

import (
	"time"

	"schism/sim"
)

// A run that misses a deadline for progress is repeated, to tell a stuck system from a slow one. The run itself waits
// in an observer meanwhile, and the reruns can take many times as long as it does. So they count as its CPU time.

// rerunCost holds the CPU time of reruns. own is the part of it in the simulator's thread, which they share with the
// run itself.
type rerunCost struct{ all, own time.Duration }

// add adds the cost so far of the rerun with the meter m, which may be nil.
func (c *rerunCost) add(m *Meter) {
	if m != nil && m.account != nil {
		u := m.account.Usage()
		c.all += u.total()
		c.own += u.Own
	}
}

// StartRerun returns the observer for a rerun of the run. watch is the extra observer of the run itself, or nil. If the
// observer ends the rerun, the result of that is void, and the meter has a [Meter.Reason].
func (m *Meter) StartRerun(watch sim.Observer) sim.Observer {
	m.rerun = NewMeter("a rerun of " + m.name)
	i, _ := watch.(*interruption)
	return rerunObserver{m, i}
}

// EndRerun is called once the world of a rerun is closed.
func (m *Meter) EndRerun() {
	m.reruns.add(m.rerun)
	m.rerun = nil
}

type rerunObserver struct {
	of *Meter
	// interruption is nil if the run cannot be interrupted.
	interruption *interruption
}

// Observe implements [sim.Observer].
func (o rerunObserver) Observe(v sim.View, _ *sim.StepInfo) error {
	m := o.of
	m.rerun.Check(v) // it cannot reach the limit before m does
	if o.interruption != nil && o.interruption.isOver() {
		m.reason = interrupted
	}
	if m.check() {
		return Abort(m.reason)
	}
	return nil
}
