package scenarios

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faultplan"
	"schism/sim"
)

// Usual returns the usual scenarios for the system y: calm, split-2-3, split-2-2-1, isolate-leader, one-way, bridge,
// ring, crash-storm, clock-skew, swarm, which has many kinds of faults at once, and dense and aimed, which have fast
// clients and the faults of [nemesis.Dense] and [nemesis.Aimed]. Their names begin with name, as in "name/calm".
//
// Usual leaves out the scenarios and the kinds of faults that take away what y.Assumes lists. The
// scenarios have five servers, or the numbers in y.Sizes. They have four clients, or none if y describes none.
func Usual(name string, y System) []*Scenario {
	clients := usualClients
	if y.Service == nil && y.Client == nil && y.Setup == nil {
		clients = 0
	}
	var all []*harness.Scenario
	for _, o := range []faultplan.Template{faultplan.Calm, faultplan.SplitTwoThree, faultplan.SplitThreeWays,
		faultplan.IsolateLeader, faultplan.OneWay, faultplan.Bridge, faultplan.Ring, faultplan.CrashStorm,
		faultplan.ClockSkew} {
		if o.Clients = clients; o.Budget.Takes&y.Assumes == 0 {
			all = append(all, Hosting(harness.Scenario(o), y))
		}
	}
	kinds := nemesis.Common()
	if len(y.Protocol.States) > 0 {
		kinds = append(kinds, nemesis.KindStateCrash, nemesis.KindStateIsolate, nemesis.KindStatePause)
	}
	if len(y.Protocol.Provocations) > 0 {
		kinds = append(kinds, nemesis.KindProvoke)
	}
	swarm := y.Protocol.Faults(slices.DeleteFunc(kinds, func(k nemesis.Kind) bool { return k.Takes()&y.Assumes != 0 }))
	all = append(all, Hosting(harness.Scenario{
		Name: "swarm", Servers: 5, Clients: clients,
		Doc:  "Random faults (partitions, crashes, wrong clocks and more), many at once, a new mix in each run",
		Plan: nemesis.Swarm(swarm), Swarm: &swarm, Budget: faultplan.CommonFaults,
		HealAt: 30 * time.Second, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
	}, y))
	for _, o := range []faultplan.Template{faultplan.Dense(swarm), faultplan.Aimed(swarm)} {
		o.Clients = clients
		all = append(all, Hosting(harness.Scenario(o), y))
	}
	if o := faultplan.Startup(y.Startup); y.Startup > 0 && o.Budget.Takes&y.Assumes == 0 {
		o.Clients = clients
		all = append(all, Hosting(harness.Scenario(o), y))
	}
	for _, s := range all {
		s.Weight = weightOf(s)
		s.Name, s.Plan = name+"/"+s.Name, fitting(s.Plan)
		if len(y.Sizes) > 0 {
			s.Servers = y.Sizes[0]
		}
	}
	return all
}

// usualClients is the number of clients of the usual scenarios.
const usualClients = 4

// fitting returns the plan without servers that the run does not have.
func fitting(plan nemesis.Plan) nemesis.Plan {
	return func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		there := func(nodes []sim.NodeID) []sim.NodeID {
			return slices.DeleteFunc(slices.Clone(nodes), func(n sim.NodeID) bool {
				return !n.IsClient() && !slices.Contains(servers, n)
			})
		}
		s := plan(c, servers, clients)
		for i := range s {
			switch f := s[i].Do.(type) {
			case nemesis.Split:
				groups := make([][]sim.NodeID, 0, len(f.Groups))
				for _, g := range f.Groups {
					if g = there(g); len(g) > 0 {
						groups = append(groups, g)
					}
				}
				if s[i].Do = (nemesis.Split{Groups: groups}); len(groups) < 2 {
					s[i].Do = nemesis.Heal{} // the run has too few servers for this split
				}
			case nemesis.Bridge:
				f.Over.Nodes = there(f.Over.Nodes)
				s[i].Do = f
			case nemesis.Ring:
				f.Of.Nodes = there(f.Of.Nodes)
				s[i].Do = f
			}
		}
		return s
	}
}
