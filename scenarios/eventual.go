package scenarios

import "schism/scenarios/harness"

// Eventual lists the guarantees of an eventually consistent system: convergence, no lost updates, read-your-writes and
// monotonic reads. See [harness.Eventual] for its fields.
type Eventual = harness.Eventual

// SessionScope selects the operations of a client among which a session guarantee holds.
type SessionScope = harness.SessionScope

// The scopes of session guarantees.
const (
	// SameServer covers the operations of a client that one server has answered.
	SameServer = harness.SameServer
	// AnyServer covers all operations of a client.
	AnyServer = harness.AnyServer
)

// SetOp is an operation of [Set]: "add 1.2" or "read". A server answers a read with a []string of its elements, which
// it must not change afterwards, and an add with nil.
type SetOp = harness.SetOp

// Set returns a ready service: clients add unique elements to a grow-only set and read all of it. Its judge requires
// only that a read returns elements that were added, each once. System.Eventual adds the guarantees of the system.
func Set() ServiceOf[SetOp, []string] { return harness.Set() }
