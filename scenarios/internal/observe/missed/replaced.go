package missed

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file finds the faults that end an earlier one as a side effect. A link or a disk has one set of properties, so
// "links all loss 1%" also ends "links all latency 100ms".

// noteReplaced sets Fault.Ends of the latest fault. It must see each fault, and each end of one.
func (m *Tracker) noteReplaced(v sim.View) {
	before := m.profiles
	m.profiles = slices.DeleteFunc(v.Holdings(), func(h sim.Holding) bool { return !h.IsProfile() })
	isEnd := len(v.Applied()) == m.applied // the end of a duration is not listed
	m.applied = len(v.Applied())
	f := m.find(m.applied - 1)
	if isEnd || f == nil {
		return
	}
	later, _ := classify.Fault(f.what)
	if later == nil || later.Takes() == 0 { // its purpose is to end a fault
		return
	}

	// The later fault need not hold what it has replaced: "links all loss 1%" may set the configured properties.
	for _, h := range before {
		earlier := m.find(h.Fault)
		if earlier == nil || f.Ends != nil || slices.Contains(m.profiles, h) {
			continue
		}
		if first, _ := classify.Fault(earlier.what); nemesis.OmitsProperty(later, first) {
			f.Ends = earlier
		}
	}
}

// find returns the fault with an index in sim.Result.Applied, or nil.
func (m *Tracker) find(applied int) *Fault {
	if applied < 0 || applied >= len(m.byApplied) {
		return nil
	}
	return m.byApplied[applied]
}
