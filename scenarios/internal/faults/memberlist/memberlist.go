// Package memberlist holds the terms in which a system with forced member lists shows its servers to the monitor of
// package forced. They are apart from that monitor, since a system imports none of its observers.
package memberlist

import (
	"strings"

	"schism/checker"
	"schism/sim"
)

// Entry identifies an entry of a log. The zero value stands for one that the monitor has not seen.
type Entry struct {
	// Stamp is the name by which a reply refers to the entry. Two clusters may give one stamp to different entries.
	Stamp uint64
	// Operation is a digest of the request. It is the same in all entries that a client's retries have made.
	Operation sim.Digest
	// Session, if not 0, is the position of the entry that has opened the operation's session.
	Session      int
	OpensSession bool
}

// Removed is the reason with which an old member exits when it reaches a forced server, if its system does so.
const Removed = "a forced server has removed this member"

// RemovedByChange is that reason in a run without a forced list.
const RemovedByChange = "the cluster has removed this member, and takes its name back only with a new disk"

// IsRemoval reports whether the reason for an exit is one of those two.
func IsRemoval(reason string) bool { return reason == Removed || reason == RemovedByChange }

// Replica is the log of a server.
type Replica interface {
	checker.Replica
	// Follows returns the leader from which the server takes entries, even before it serves, or 0.
	Follows() sim.NodeID
}

// WithRole returns a text such as "n1, n2, n3:learner", in which the members without a vote have the given role.
func WithRole(members, voters checker.ServerSet, role string) string {
	var names []string
	for rest := members; rest != 0; rest &= rest - 1 {
		lowest := rest & -rest
		name := lowest.String()
		if voters&lowest == 0 {
			name += ":" + role
		}
		names = append(names, name)
	}
	return strings.Join(names, ", ")
}
