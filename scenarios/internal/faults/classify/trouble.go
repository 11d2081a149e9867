package classify

import (
	"slices"

	"schism/sim"
)

// This file defines trouble: the time in which a system cannot be expected to keep up with its work. A system is in
// trouble while it has a faulty node or a faulty link. Its nodes are its servers and their dependencies. The clients do
// not count, since no server needs them to save an update or to renew a lease.

// HasFaultyNode reports whether a server or a dependency is down, paused or impaired. The nodes in `exempt`, which may
// be nil, do not count.
func HasFaultyNode(v sim.View, exempt map[sim.NodeID]bool) bool {
	return anyNode(v, func(n sim.NodeID) bool { return v.Condition(n) != sim.Sound && !exempt[n] })
}

// WorstHindrance combines the hindrances of all servers and dependencies.
func WorstHindrance(v sim.View) sim.Hindrance {
	worst := sim.Hindrance{Since: v.Now()}
	for _, nodes := range [...][]sim.NodeID{v.Servers(), v.Dependencies()} {
		for _, n := range nodes {
			h := v.Hindrance(n)
			worst.IsActive = worst.IsActive || h.IsActive
			worst.Since = min(worst.Since, h.Since)
			worst.DiskUntil = max(worst.DiskUntil, h.DiskUntil)
			worst.DriftPPM = max(worst.DriftPPM, h.DriftPPM)
		}
	}
	return worst
}

// MayBeLate reports whether a fault can make the node n miss a deadline of its own, such as the end of its lease.
func MayBeLate(v sim.View, n sim.NodeID) bool {
	h := v.Hindrance(n)
	return h.IsActive || h.DriftPPM > 0
}

// HasFaultyLink reports whether a link among the servers and the dependencies is broken or impaired. An impaired link
// may deliver nothing at all, as it does under a blackhole or a rule that drops messages.
func HasFaultyLink(v sim.View) bool {
	return anyNode(v, func(from sim.NodeID) bool {
		return anyNode(v, func(to sim.NodeID) bool { return from != to && v.LinkCondition(from, to) != sim.Sound })
	})
}

// anyNode reports whether a server or a dependency meets the condition.
func anyNode(v sim.View, meets func(sim.NodeID) bool) bool {
	return slices.ContainsFunc(v.Servers(), meets) || slices.ContainsFunc(v.Dependencies(), meets)
}
