package checker

import "schism/sim"

// Decisions is a view of a replicated log that assumes nothing about its protocol: each server lists the values that
// it has decided or applied, and their positions. Unlike a [Replica], it allows logs with holes, values that are
// proposed again in later ballots, and any number of leaders. [Agreement] checks it.
type Decisions struct {
	// Of returns the decisions of a server since it last started, oldest first, including those that it has read back
	// from its disk. The list must only grow. Of is called after every step, so return a slice that the server keeps.
	Of func(m sim.Machine) []Decision
	// Partial is set if servers may omit decisions: they learn them only on demand, or the list comes from log lines
	// that do not cover snapshots. Then only the values and states at equal positions are compared.
	Partial bool
}

// Decision records that a server has decided or applied a value at a position.
type Decision struct {
	Kind DecisionKind
	// Position is the slot, instance or index. Positions may start at 0 and need not be consecutive.
	Position Position
	// Value identifies the command, or the whole batch, at Position. It must be the same text on every server and for
	// both Decided and Applied, so leave out the ballot. Restored and Hashed have no value.
	Value string
	// State is a digest of the state machine after Applied, Restored or Hashed; 0 is not compared.
	State sim.Digest
}

// DecisionKind is the kind of a [Decision]. A system may report Decided, Applied or both.
type DecisionKind uint8

// The kinds of decisions.
const (
	// Decided means that the server has learned the final value of the position. It may be reported in any order, and
	// more than once.
	Decided DecisionKind = iota
	// Applied means that the server has executed the value. All servers apply the same positions, in ascending order.
	Applied
	// Restored means that the server has loaded a state, from its disk or from a peer, that covers all positions up to
	// and including this one.
	Restored
	// Hashed reports only the State after this position, for a server that computes it apart from applying.
	Hashed
)

// InvalidView is the ID of the violation of a view, such as a [Replica] or [Decisions], that breaks its own contract
// or panics. It points to an error in the view, and not necessarily in the protocol.
const InvalidView = "invalid-view"

// ConvergenceCheck is the ID of the violation of servers that still differ long after the last fault and operation.
const ConvergenceCheck = "convergence"
