package nemesis

import (
	"time"

	"schism/sim"
)

// A Fault does something to a world, or undoes it. Every fault is a [sim.Action].
//
// Faults are plain values. What they name is looked up when they are applied, in the world as it is then; naming
// nodes that do not exist does nothing, so that a smaller configuration can run the schedule of a larger one.
//
// A valid fault reads back from its text as what it is. It keeps these rules, which [ParseFault] enforces:
//
//  1. A duration is at most [sim.MaxTime], and negative only in Before; but JumpWall.By and SlewWall.By are up to
//     10,000 days in either direction. A number is never negative except a drift; a ratio is at most [sim.Always].
//  2. Min is at most Max.
//  3. A Split has a group.
//  4. The kind of message of a rule, and its action, and what a Provoke is about, are single words.
type Fault interface {
	// Apply lets the fault happen at once.
	Apply(sim.Faults)
	// String returns the fault on one line, as [ParseFault] reads it.
	String() string
	// Takes returns what the fault takes from the system; nothing if it only undoes others.
	Takes() Takes
	// Plainer returns faults to try in the place of this one, the plainest first: each does less, or can be said in
	// fewer words. However often one is put in the place of the one before, there is an end.
	Plainer() []Fault
}

// Before is a fault that does nothing from the instant At on. It bounds faults that wait for a mark, which may be
// passed at any time: nothing may break a world that has recovered.
type Before struct {
	// At counts from the start of the run, in true time.
	At time.Duration
	// Do is the fault, which is not itself a Before.
	Do Fault
}

// Apply implements [Fault].
func (b Before) Apply(f sim.Faults) {
	if f.Now() < sim.Time(b.At) {
		b.Do.Apply(f)
	}
}

// DiskTime implements [sim.Rewinder].
func (b Before) DiskTime() (sim.Time, bool) {
	if r, ok := b.Do.(sim.Rewinder); ok {
		return r.DiskTime()
	}
	return 0, false
}

// String returns "before 40s crash leader".
func (b Before) String() string { return "before " + b.At.String() + " " + b.Do.String() }

// Takes implements [Fault].
func (b Before) Takes() Takes { return b.Do.Takes() }

// Plainer implements [Fault]: the fault without a bound, or a plainer one with it.
func (b Before) Plainer() []Fault {
	list := []Fault{b.Do}
	for _, p := range b.Do.Plainer() {
		list = append(list, Before{b.At, p})
	}
	return list
}
