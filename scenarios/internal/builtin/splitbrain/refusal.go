package splitbrain

import "schism/sim"

// WhyNotLeader returns the reason why a server of Raft has refused a request. leader is the hint in its reply, or 0.
func WhyNotLeader(leader sim.NodeID) string {
	if leader == 0 {
		return "it is not the leader, and knows of none"
	}
	return "it is not the leader, and refers to " + leader.String()
}
