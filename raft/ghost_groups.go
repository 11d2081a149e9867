package raft

import (
	"fmt"

	"schism/raft/quorum"
	"schism/sim"
)

// This file names the two groups behind a conflict, if declared quorums have let them decide separately. It only words
// a violation that has been found: no check tests whether declared quorums overlap.

// electors returns the leader of the term t, and the servers that have voted for it.
func (g *Ghost) electors(leader sim.NodeID, t Term) (set quorum.Members) {
	for i := range g.shadows {
		if s := &g.shadows[i]; s.id == leader || t < Term(len(s.cast)) && s.cast[t] == leader {
			set = set.With(s.slot)
		}
	}
	return set
}

// hasDeclared reports whether the run declares its quorums.
func (g *Ghost) hasDeclared() bool { return g.configs[0].Voters.Declared != nil }

// rivalElectors returns a clause on the voters of two leaders of the term t, or "".
func (g *Ghost) rivalElectors(a, b sim.NodeID, t Term) string {
	first, second := g.electors(a, t), g.electors(b, t)
	if !g.hasDeclared() || first&second != 0 {
		return ""
	}
	return fmt.Sprintf("; their voters %s and %s do not overlap", slots(first), slots(second))
}

// unawareElectors returns a clause on the voters of a leader of the term t that lacks the committed entry i, or "".
func (g *Ghost) unawareElectors(leader sim.NodeID, t Term, i Index) string {
	voters := g.electors(leader, t)
	holders := g.holders(i) &^ voters
	if !g.hasDeclared() || !isQuorum(&g.configs[0].Membership, holders) {
		return ""
	}
	return fmt.Sprintf("; its voters %s and the commit quorum %s do not overlap", slots(voters), slots(holders))
}
