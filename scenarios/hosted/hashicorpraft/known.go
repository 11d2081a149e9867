package hashicorpraft

import (
	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

const unreported = "a bug of the libraries with no public report that we know of"

// known lists the violations that the libraries in go.mod cause with any state machine.
var known = []scenarios.KnownFinding{
	{ID: "liveness-leader", Subkind: checker.Stuck, Marks: []string{markReconfigures}, If: abstainerBlocks,
		Reason: unreported},
}

// abstainerBlocks reports whether, since the last election, a server that does not campaign has refused its vote for a
// shorter log. The library logs the abstention only once, so that may be older than the election.
func abstainerBlocks(r *scenarios.Report, _ *sim.Violation) (blocks bool) {
	abstains := map[sim.NodeID]bool{}
	for _, m := range r.Reached {
		switch m.Mark {
		case sim.MarkLeaderElected:
			blocks = false
			delete(abstains, m.Node)
		case markAbstains:
			abstains[m.Node] = true
		case markRejects:
			blocks = blocks || abstains[m.Node]
		}
	}
	return blocks
}
