package faultplan

import (
	"time"

	"schism/nemesis"
	"schism/sim"
)

// Sleepers returns a plan in which each of the first four clients in turn is paused, or cut off from all servers, for
// longer than its session lasts. times is the number of rounds.
func Sleepers(times int) nemesis.Plan {
	return PlanOf(func(p *PlanBuilder, servers, clients []sim.NodeID) {
		for i := range 4 * times {
			client := clients[i%4]
			begin := time.Duration(i)*EpisodeSlot + p.Within(CalmMin, CalmMax)
			var f nemesis.Fault = nemesis.Pause{Target: nemesis.Nodes(client)}
			if p.Chance(p.key, 25*sim.Percent) {
				f = nemesis.Split{Groups: [][]sim.NodeID{{client}, servers}}
			}
			p.At(begin, f)
			p.At(begin+p.Within(EpisodeMin, EpisodeMax), nemesis.Recover{})
		}
	})
}

// Standstills returns a plan in which the clocks of the leader repeatedly stop while it is cut off from the other
// servers and from most clients. It does not notice that, and goes on serving the last clients, readers in number,
// while the other servers elect a new leader. times is the number of repetitions.
func Standstills(times, readers int) nemesis.Plan {
	return PlanOf(func(p *PlanBuilder, _, clients []sim.NodeID) {
		writers := nemesis.Nodes(clients[:max(0, len(clients)-readers)]...)
		for i := range times {
			p.episode(i,
				nemesis.Freeze{Target: nemesis.Leader},
				nemesis.Cut{From: writers, To: nemesis.Leader},
				nemesis.Cut{From: nemesis.Leader, To: writers},
				nemesis.IsolateLeader)
		}
	})
}
