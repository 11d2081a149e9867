package harness

import (
	"schism/nemesis"
	"schism/sim"
)

// ForkPoint is the event after which a repeated run departs from the original. It is exported for schism's own packages
// only.
type ForkPoint struct {
	// After is the number of events that both runs have in common.
	After uint64
	// Next makes the random choices after the fork point.
	Next sim.Chooser
	// Calm leaves out the faults after the fork point, except recoveries; see gate.
	Calm bool
	// HasSkipped is set once Calm has left out a fault, in the run or in a further one that its report rests on.
	// Otherwise the report is the same as without Calm.
	HasSkipped bool

	chooser *sim.Switch
	passed  bool
	// original is the point of which this one is a copy, or nil.
	original *ForkPoint
}

// copyWith returns the point for a further run of the same continuation, in which next makes the later choices.
func (t *ForkPoint) copyWith(next sim.Chooser) *ForkPoint {
	return &ForkPoint{After: t.After, Next: next, Calm: t.Calm, original: t}
}

// wait runs w up to the fork point, and lets t.Next make the choices from there on.
func (t *ForkPoint) wait(w *sim.World) {
	for v := w.View(); v.Seq() < t.After && w.Step(); {
	}
	t.chooser.To(t.Next)
	t.passed = true
}

// gate makes faults do nothing after the fork point if t.Calm is set. faults are in order of time. Recoveries still
// happen. So do all faults after the recovery of a core: they hit only servers outside of the core, of which nothing is
// required.
func (t *ForkPoint) gate(faults []sim.Planned) {
	for i := range faults {
		f := &faults[i]
		if _, ends := f.Do.(nemesis.Core); ends || !t.Calm {
			return
		}
		if f.Do != sim.Action(nemesis.Recover{}) {
			f.Do = gated{f.Do, t}
		}
	}
}

// gated is a fault that does nothing after the fork point.
type gated struct {
	sim.Action
	point *ForkPoint
}

// DiskTime implements [sim.Rewinder].
func (g gated) DiskTime() (sim.Time, bool) { return diskTime(g.Action) }

// Apply implements [sim.Action].
func (g gated) Apply(f sim.Faults) {
	if !g.point.passed {
		g.Action.Apply(f)
		return
	}
	for t := g.point; t != nil; t = t.original {
		t.HasSkipped = true
	}
}
