// Package classify answers the questions that the public types leave to each caller: which fault an action is, to
// which kind and class that fault belongs, whether a node is a server, and whether a system is in trouble.
package classify

import (
	"schism/nemesis"
	"schism/sim"
)

// Fault returns the fault of an action without a [nemesis.Before] around it, or nil if the action is no fault. From
// the time expiry on, the action has no effect. That is sim.Never if there was no Before.
func Fault(a sim.Action) (fault nemesis.Fault, expiry sim.Time) {
	if b, ok := a.(nemesis.Before); ok {
		return b.Do, sim.Time(b.At)
	}
	fault, _ = a.(nemesis.Fault)
	return fault, sim.Never
}

// IsServer reports whether id names a server under test. It is false for a client, for a dependency such as the
// servers' database, and for the zero ID, which names no node.
func IsServer(id sim.NodeID) bool { return id != 0 && !id.IsClient() }
