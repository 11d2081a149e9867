// Package subkind names the ways in which a history can be inconsistent; see sim.Violation.Subkind.
//
// The shrinker keeps the subkind, and a known finding may require one. So there are few of them, and each stands for
// another class of bugs. A stale read and a reordered write, for example, are often two views of one bug, and share
// the subkind Order. Users' known findings hold these words, which must never change.
//
// [Lost] and [Diverged] occur only if the workload has transactions, or if its level is weaker than linearizable. A
// replicated state machine also has the subkind "retry", for a request that was applied twice.
package subkind

const (
	// Unwritten is a reply with a value that no operation can have written, such as a corrupted one.
	Unwritten = "unwritten"
	// Duplicate is an element that a reply shows, or a queue delivers, more often than it was written.
	Duplicate = "duplicate"
	// Malformed is a reply that its operation cannot have in any state, such as a position that is no number.
	Malformed = "malformed"
	// Total is a read of a bank whose balances do not add up.
	Total = "total"
	// Lost is an acknowledged update that the final state lacks.
	Lost = "lost"
	// Diverged is a final state that differs between servers.
	Diverged = "diverged"
	// Order is every other inconsistency: no order of the operations that the level allows explains their replies.
	Order = "order"
)
