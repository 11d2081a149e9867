package faultplan

import (
	"time"

	"schism/nemesis"
	"schism/sim"
)

// PowerCuts takes the power from all servers at once: what counts is what their disks have.
var PowerCuts = Template{
	Name: "power-cuts", Servers: 5, Clients: 4,
	Doc:    "All servers lose power at once, among partitions and crashes, and a last time before the end",
	Plan:   powerCuts(25 * time.Second),
	Budget: LateAppliers,
	HealAt: 25 * time.Second, Settle: time.Minute, Network: LAN, Disk: SSD,
}

// powerCuts returns a plan of partitions and crashes, in which all servers lose their power three times, and once more
// two seconds before the recovery at the time until. They start again one after the other.
func powerCuts(until time.Duration) nemesis.Plan {
	plan := nemesis.Swarm(nemesis.SwarmConfig{
		Start: time.Second, Until: until - 3*time.Second, MaxFor: 3 * time.Second,
		Kinds: []nemesis.Kind{nemesis.KindHalves, nemesis.KindCrash, nemesis.KindSlowTasks},
	})
	return Plotted(until, func(p *PlanBuilder, servers, clients []sim.NodeID) {
		p.schedule = plan(p.Chooser, servers, clients)
		for i := range 4 {
			at := time.Duration(i)*until/4 + p.Within(time.Second, until/4-2*time.Second)
			if i == 3 {
				at = until - 2*time.Second
			}
			p.At(at, nemesis.Crash{Target: nemesis.All, Loss: sim.PowerLoss{Drop: sim.Always}})
			for _, n := range servers {
				p.At(at+p.Within(10*time.Millisecond, time.Second), nemesis.Restart{Target: nemesis.Nodes(n)})
			}
		}
		p.schedule.Sort()
	})
}
