// Package situations has the plans that steer any replicated system into the situations in which consensus fails. They
// need no view of the servers, and assume neither a throughput nor a timeout: most faults wait for an event that the
// world sees from outside, such as an acknowledged write, and each run draws its own durations.
package situations

import (
	"cmp"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
)

// The faults of most scenarios happen from start to heal.
const (
	start = 200 * time.Millisecond
	heal  = 12 * time.Second
)

// defaultServers is the size of the scenarios for a system that lists no sizes.
const defaultServers = 5

// A situation is a plan with the conditions under which it makes sense.
type situation struct {
	name, doc string
	// needs lists the assumptions that the plan must break. It leaves out its other faults if the system needs that.
	needs nemesis.Takes
	// servers is the smallest cluster in which the situation can arise.
	servers int
	draw    func(p *planBuilder)
	// length is the time at which the faults end, if that is not heal.
	length time.Duration
	// clients is the number of clients, if that is not 5.
	clients int
	// isPlain leaves out the faults of awaitFewCopies, which the situations of programs otherwise get.
	isPlain bool
}

// healAt returns the time at which the faults of s end.
func (s situation) healAt() time.Duration { return cmp.Or(s.length, heal) }

var situations = []situation{
	{name: "new-leaders", needs: nemesis.TakesDelivery, servers: 2, draw: (*planBuilder).newLeaders,
		doc: "Each new leader fails, so that servers with different logs compete in election after election"},
	{name: "blackout", needs: nemesis.TakesProcesses, servers: 1, draw: (*planBuilder).blackouts,
		doc: "The power fails everywhere just after a write is acknowledged, and the leader returns last"},
	{name: "far-behind", needs: nemesis.TakesDelivery, servers: 3, draw: (*planBuilder).farBehind,
		doc: "A server misses many writes, is disturbed while it catches up, and may then lead"},
	{name: "late-votes", needs: nemesis.TakesDelivery | nemesis.TakesLatency, servers: 3,
		draw: (*planBuilder).lateVotes,
		doc:  "A server votes for one side, restarts, and then gets the late messages of the other side"},
	{name: "bare-quorum", needs: nemesis.TakesProcesses, servers: 3, draw: (*planBuilder).bareQuorum,
		doc: "After other faults, as many servers fail as a quorum allows: each of the rest is needed"},
	{name: "few-copies", servers: 1, draw: (*planBuilder).fewCopies, length: 6 * time.Second, isPlain: true,
		doc: "The power fails as soon as an acknowledged value is seen to be durable on too few servers"},
}

var (
	stalls = situation{name: "stalls", needs: nemesis.TakesSpeed, servers: 1, draw: (*planBuilder).stalls,
		doc: "Goroutines stop at random lines for up to seconds, and processes may crash there"}
	shortTerms = situation{name: ShortTerms, needs: nemesis.TakesDelivery, servers: 3,
		draw: (*planBuilder).shortTerms, clients: 12, isPlain: true,
		doc: "Each leader is cut off before its first message, after a few round trips, or after some commits"}
	failover = situation{name: "failover", servers: 1, draw: (*planBuilder).failover, length: 2 * time.Second,
		isPlain: true, doc: "Each server is down in turn, and the others must accept a write"}
	small = situation{name: "small", servers: 1, draw: (*planBuilder).small, length: 8 * time.Second,
		doc: "Short runs of the smallest cluster, with late messages and quick restarts from the first instant"}
)

// For returns the templates of the situations that can arise in the system y.
func For(y *harness.System) (templates []faultplan.Template) {
	all := situations
	if OwesFailover(y) {
		all = append(slices.Clip(all), failover)
	}
	all = append(slices.Clip(all), lifeEvents(y)...)
	if y.Protocol.Goroutines {
		all = append(slices.Clip(all), shortTerms, stalls)
	}
	if len(y.Protocol.Deployment.Operator) > 0 {
		all = append(slices.Clip(all), aimedAtRequests)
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
		network.Loss = 0
		network.Tail = 0
		network.TailMax = 0
	}
	pace := 3
	if s.name == LongOutage { // the operations of fast clients would end soon after its beginning
		pace = 0
	}
	return faultplan.Template{
		Name: s.name, Doc: s.doc, Servers: defaultServers, Clients: cmp.Or(s.clients, 5), Pace: pace, Busy: true,
		Plan: planOf(y, s), Budget: nemesis.Budget{Takes: takes &^ y.Assumes},
		HealAt: s.healAt(), Settle: 2 * time.Minute, Network: network, Disk: faultplan.SSD,
	}
}
