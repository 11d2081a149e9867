package programs

import (
	"time"

	"schism/nemesis"
	"schism/sim"
)

// upgrade is the name of the provocation for Cluster.Upgrade.
const upgrade = "upgrade"

// RollingUpgrade returns a plan that moves the servers to Cluster.Upgrade, one after the other, between the times start
// and until. Add other faults with [nemesis.Merge]. A server that is down at its turn is tried again at each later
// turn.
func RollingUpgrade(start, until time.Duration) nemesis.Plan {
	return func(_ sim.Chooser, servers, _ []sim.NodeID) (s nemesis.Schedule) {
		for turn := range len(servers) + 1 {
			at := start + (until-start)*time.Duration(turn)/time.Duration(len(servers))
			s = append(s, nemesis.Entry{
				When: sim.Trigger{After: at.Truncate(time.Millisecond)},
				Do:   nemesis.Provoke{Target: nemesis.Nodes(servers[:min(turn+1, len(servers))]...), What: upgrade},
			})
		}
		return s
	}
}
