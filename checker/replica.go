package checker

import "schism/sim"

// Position numbers the entries of a log, from 1 without gaps; 0 is before the first. Raft calls it an
// Index; for ZAB it is the place of a Zxid in the history.
type Position uint64

// Fact returns the entry at p as evidence; see [sim.Violatef].
func (p Position) Fact() sim.Fact { return sim.Fact{Kind: sim.FactEntry, Number: uint64(p)} }

// Replica is what split-brain checks may see of a server: its claim to lead, its vote, its log and the
// state that it has applied. An adapter for each protocol provides it. Every method is O(1), changes
// nothing and allocates nothing.
//
// The checks assume a log like those of Raft and ZAB:
//
//  1. It has no holes: EntryAt returns an entry for each position from FirstPosition to LastPosition. For any other
//     position, 0 included, it returns false.
//  2. Log matching: two logs with an entry of the same reign at the same position are equal up to there.
//  3. An entry has the same reign on every server and keeps it, even if a later leader sends it again.
//  4. An entry is committed only once a quorum holds the whole log up to it durably.
//  5. A server that claims to lead already holds all acknowledged entries.
//
// A view that breaks the first is reported as [InvalidView]. A breach of the others cannot be distinguished from a bug
// in the protocol, and is reported as a violation of [SplitBrain]. Multi-Paxos breaks all five: use [Decisions] for it.
type Replica interface {
	sim.Leader
	// FirstPosition is the lowest position that the log still holds, one more than LastPosition if it holds
	// none. Everything below was applied and compacted away, or replaced by a snapshot.
	FirstPosition() Position
	// LastPosition is the highest position of the log, whether it is durable or not.
	LastPosition() Position
	// CommittedPosition is the highest position that the server knows to be committed. It must count only
	// entries that EntryAt returns: if a library has committed entry 9 but not handed it out yet, the result is 8.
	CommittedPosition() Position
	// AppliedPosition is the highest position that the server has applied to its state.
	AppliedPosition() Position
	// EntryAt returns the reign that made the entry at p and a digest of the entry alone; false if the log
	// does not hold it.
	EntryAt(p Position) (r sim.Reign, content sim.Digest, ok bool)
	// TouchedFrom is the lowest position that the last step wrote or removed, 0 for none or if the server does
	// not keep track. The checks then notice for themselves where the reigns of entries have changed, in steps
	// that write, as is enough for protocols in which an entry is only ever replaced by one of another reign.
	TouchedFrom() Position
	// Vote is the node that the server voted for, and in which reign; no node if it did not vote in it.
	Vote() (sim.Reign, sim.NodeID)
	// StateHash returns a digest of the applied state and the position up to which it was applied.
	StateHash() (Position, sim.Digest)
}

// Adapter makes a server's machine visible as a replica. It returns nil for machines that are none.
type Adapter func(sim.Machine) Replica

// Reply is what split-brain checks need to know about the reply to an operation.
type Reply struct {
	// Position is that of the entry that the operation made or, for a read, up to which the server had
	// applied its log; 0 if the reply does not say.
	Position Position
	// Server is the node that answered.
	Server sim.NodeID
	// Leased says that the server needs no quorum for the operation, which changes nothing: one has promised it to
	// help nobody else to lead for a while.
	Leased bool
}

// Replies makes an operation's reply visible. It returns false for operations that need no quorum, such as
// reads that are allowed to be stale: nothing is checked about them.
type Replies func(input, output any) (Reply, bool)

// Described is a [Replica] that pages and stories can show in more detail.
type Described interface {
	Replica
	// EntryText returns what the entry at p does, as clients write the operation, such as "put x 2.7". It returns ""
	// for an entry that clients cannot see.
	EntryText(p Position) string
	// Follows returns the server that this one takes for the leader, itself included; 0 if it knows none.
	Follows() sim.NodeID
}

// Receiving is a [Replica] that can get the state of another server in parts, such as the chunks of a snapshot.
type Receiving interface {
	Replica
	// Received returns the position of the state that is arriving, and how many bytes of it have arrived. The position
	// is 0 if none is arriving.
	Received() (p Position, bytes int)
}
