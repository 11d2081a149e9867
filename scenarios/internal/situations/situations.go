// Package situations has the plans that steer any replicated system into the situations in which consensus fails. They
// need no view of the servers, and assume neither a throughput nor a timeout: most faults wait for an event that the
// world sees from outside, such as an acknowledged write, and each run draws its own durations.
package situations

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faultplan"
)

// The faults of all scenarios happen from start to heal.
const (
	start = 200 * time.Millisecond
	heal  = 12 * time.Second
)

// A situation is a plan with the conditions under which it makes sense.
type situation struct {
	name, doc string
	// needs lists the assumptions that the plan must break. It leaves out its other faults if the system needs that.
	needs nemesis.Takes
	// servers is the smallest cluster in which the situation can arise.
	servers int
	draw    func(p *plot)
}

var situations = []situation{
	{"new-leaders", "Each new leader fails, so that servers with different logs compete in election after election",
		nemesis.TakesDelivery, 2, (*plot).newLeaders},
	{"blackout", "The power fails everywhere just after a write is acknowledged, and the leader returns last",
		nemesis.TakesProcesses, 1, (*plot).blackouts},
	{"far-behind", "A server misses many writes, is disturbed while it catches up, and may then lead",
		nemesis.TakesDelivery, 3, (*plot).farBehind},
	{"late-votes", "A server votes for one side, restarts, and then gets the late messages of the other side",
		nemesis.TakesDelivery | nemesis.TakesLatency, 3, (*plot).lateVotes},
	{"bare-quorum", "After other faults, as many servers fail as a quorum allows: each of the rest is needed",
		nemesis.TakesProcesses, 3, (*plot).bareQuorum},
}

var stalls = situation{"stalls", "Goroutines stop at random lines for up to seconds, and processes may crash there",
	nemesis.TakesSpeed, 1, (*plot).stalls}

// For returns the templates of the situations that can arise in the system y.
func For(y *harness.System) (templates []faultplan.Template) {
	all := situations
	if y.Protocol.Goroutines {
		all = append(slices.Clip(all), stalls)
	}
	for _, s := range all {
		if s.needs&y.Assumes == 0 && (len(y.Sizes) == 0 || slices.Max(y.Sizes) >= s.servers) {
			templates = append(templates, s.template(y))
		}
	}
	return templates
}

// takes lists the assumptions that the plans can break.
var takes = faultplan.Network.Takes | faultplan.SlowDisks.Takes | nemesis.TakesDiskSuccess | nemesis.TakesSpeed |
	nemesis.TakesCause

func (s situation) template(y *harness.System) faultplan.Template {
	network := faultplan.LAN
	// A program sees a loss as a long delay, which can cause an election and so cure a server that is stuck. So only
	// the plan loses its packets.
	if y.Protocol.Goroutines {
		network.Loss, network.Tail, network.TailMax = 0, 0, 0
	}
	return faultplan.Template{
		Name: s.name, Doc: s.doc, Servers: 5, Clients: 5, Pace: 3, Busy: true,
		Plan: planOf(y, s), Budget: nemesis.Budget{Takes: takes &^ y.Assumes},
		HealAt: heal, Settle: 2 * time.Minute, Network: network, Disk: faultplan.SSD,
	}
}
