package sim

// Condition is how well a node or a link works.
type Condition uint8

// The conditions, from the best to the worst.
const (
	// Sound is a node or link that works as it is configured.
	Sound Condition = iota
	// Impaired is one that works, but not as configured: a slow disk, a clock that drifts, a link with a higher loss, a
	// rule about some of its messages, a held message.
	Impaired
	// Broken is one that does nothing: a node that is down or paused, a link that is cut, held or clogged.
	Broken
)

// Condition returns how well the node n works.
func (v View) Condition(n NodeID) Condition {
	p := v.w.node(n)
	switch {
	case p == nil || p.machine == nil || p.paused:
		return Broken
	case v.w.impairment(p) != "":
		return Impaired
	}
	return Sound
}

// LinkCondition returns how well the directed link works.
func (v View) LinkCondition(from, to NodeID) Condition {
	l := v.w.link(from, to)
	switch {
	case l == nil || l.cut || l.held || l.clogged > v.w.now:
		return Broken
	case l.blackhole || l.undialable || l.altered || l.withheld > 0:
		return Impaired
	}
	for i := range v.w.rules {
		r := &v.w.rules[i]
		if r.inForce(v.w.now) && r.covers(from, to) {
			return Impaired
		}
	}
	return Sound
}

// LinkProperties returns the present properties of a directed link, and those that it has without faults. It is
// exported for schism's own packages only.
func (v View) LinkProperties(from, to NodeID) (present, configured Link) {
	l := v.w.link(from, to)
	if l == nil {
		return Link{}, Link{}
	}
	return l.Link, v.w.configuredLink(from, to)
}

// DriftPPM returns the parts per million by which the clocks of n run fast, or slow if it is negative. It is exported
// for schism's own packages only.
func (v View) DriftPPM(n NodeID) int32 {
	if p := v.w.node(n); p != nil {
		return p.clock.ppm
	}
	return 0
}
