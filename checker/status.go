package checker

import "schism/sim"

// Inspectable is a [Replica] that shows a test in steps more than its log. No check relies on it.
type Inspectable interface {
	Replica
	// Role returns the server's role in the words of its protocol, such as "candidate" or "looking". A test may call
	// it after each event, so it should allocate nothing.
	Role() string
	// Status returns a copy, which later steps of the server must not change.
	Status() Status
}

// Status holds the variables of a server that decide its elections and its replication.
type Status struct {
	// Phase is "election", "discovery", "synchronization" or "broadcast" in ZAB. Raft has none.
	Phase string
	// Vote is the server for which this one votes in its present term or election, or 0.
	Vote sim.NodeID
	// Leader is the server that this one takes for the leader, which may be itself, or 0.
	Leader sim.NodeID
	// Durable is the position up to which the log would survive a loss of power.
	Durable Position
	// Followers is a leader's view of the other servers: of all members in Raft, and of the connected ones in ZAB. It
	// is nil in any other role.
	Followers map[sim.NodeID]Progress
}

// Progress is a leader's view of one follower.
type Progress struct {
	// Match is the highest position that the follower has acknowledged. Next is Raft's next index, and 0 in ZAB.
	Match, Next Position
	// State is "probing", "replicating" or "snapshotting" in Raft. In ZAB, it passes through "registered", "promised",
	// "syncing", "accepted" and "serving".
	State string
}
