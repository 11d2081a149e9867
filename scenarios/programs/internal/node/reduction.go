package node

// This file follows the requests that take redundancy away until another request undoes them, such as one that lowers
// the number of replicas. The operator does not know which servers keep their copies meanwhile, so no single server
// owes an answer or must catch up, and none may be taken down in a turn.

// reduction is the state of one such request. The zero value means that the request has no effect on the cluster.
type reduction struct {
	// isActive is set if the request may have taken effect since it was last undone.
	isActive bool
	// isLate is set for good by an attempt with an unknown outcome, which can take effect after any undoing.
	isLate bool
	// isOpen is isLate without the errors that are probably refusals.
	isOpen bool
}

// beginReduction records the start of a request, if it is one that another undoes, or the one that undoes it. The two
// can take effect in either order if they overlap, so the undoing then does not count.
func (m *Maintenance) beginReduction(f *flight) {
	for _, other := range m.open { // order: only sets flags
		if other.Name == f.Undoes {
			f.isOvertaken = true
		}
		if other.Undoes == f.Name {
			other.isOvertaken = true
		}
	}
}

// endReduction records the end of a request; see beginReduction.
func (m *Maintenance) endReduction(f *flight, succeeded bool) {
	switch {
	case f.IsUndone:
		r := m.reductions[f.Name]
		m.reductions[f.Name] = reduction{isActive: r.isActive || succeeded, isLate: r.isLate || f.isInDoubt,
			isOpen: r.isOpen || f.isOpen}
	case f.Undoes != "" && succeeded && !f.isOvertaken:
		r := m.reductions[f.Undoes]
		r.isActive = false
		m.reductions[f.Undoes] = r
	}
}

// isReduced reports whether the cluster may lack some of its redundancy because of a request.
func (m *Maintenance) isReduced() bool {
	if m == nil {
		return false
	}
	for _, f := range m.open { // order: any match will do
		if f.IsUndone {
			return true
		}
	}
	for _, r := range m.reductions { // order: any match will do
		if r.isActive || r.isLate {
			return true
		}
	}
	return false
}

// isProbablyReduced is isReduced once all requests have ended, if the probable refusals are such.
func (m *Maintenance) isProbablyReduced() bool {
	for _, r := range m.reductions { // order: any match will do
		if r.isActive || r.isOpen {
			return true
		}
	}
	return false
}
