package situations

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/clients/maintenance"
	"schism/sim"
)

// RollingRestart is the name of the scenario in which the servers restart gracefully.
const RollingRestart = "rolling-restart"

var rollingRestart = situation{name: RollingRestart, needs: nemesis.TakesCause, servers: 1,
	draw: (*planBuilder).rollingRestart, length: 14 * time.Second, isPlain: true,
	doc: "One server after the other gets SIGTERM and restarts, with or without time to catch up"}

// rollingRestart stops each server gracefully. A careful operator waits until the previous server has started again,
// and then a little longer. A careless one stops the next server while the previous one is still shutting down. A
// single server is stopped three times, so that its runs try as many states as those of a small cluster.
//
// Each state in which a server gets the signal has its typical bug. A busy server acknowledges a write after its last
// flush, and an idle one waits for a connection that sends nothing. A stalled server drops the backlog of a worker, and
// one within an operator's request closes its store during a compaction.
func (p *planBuilder) rollingRestart() {
	begin := p.Within(1000*ms, 4000*ms)
	isAlone := len(p.servers) == 1
	isCareful := isAlone || !p.OneIn(3)
	wait := oneOf(p, 2000*ms, 1000*ms, 100*ms)
	order := p.shuffled()
	if isAlone {
		order = slices.Repeat(order, 3)
	}

	when := at(begin)
	for i, n := range order {
		p.stop(when, n)
		if !isCareful {
			when.After += p.Within(20*ms, 400*ms)
			continue
		}
		when = sim.Trigger{State: sim.StateStarted, On: n, Since: begin, After: p.Within(wait/2, wait)}
		if isAlone && i > 0 {
			when.Nth = i + 1
		}
	}
}

// stop draws the state in which the server n gets SIGTERM, soon after the trigger: stalled, within an operator's
// request, or in its ordinary work. Whether the clients are busy or idle is a setting of the run.
func (p *planBuilder) stop(when sim.Trigger, n sim.NodeID) {
	last := p.End - 2*time.Second
	requests := p.system.Protocol.Deployment.Operator.Where(maintenance.Request.StandsAlone)

	var lead time.Duration
	switch {
	case len(requests) > 0 && p.OneIn(3):
		lead = p.requestBeforeStop(when, last, oneOf(p, requests...), n)
	case p.Assumes&nemesis.TakesSpeed == 0 && p.OneIn(2):
		lead = p.stallBeforeStop(when, last, n)
	}
	p.chain(when, last).then(lead, nemesis.Provoke{Target: nodes(n), What: sigterm})
}

// stallBeforeStop draws stalls behind which work piles up, and returns the time from the trigger to SIGTERM. The stalls
// outlast that time. A large program needs many to hit a worker, whereas in a small one they would stop all work.
func (p *planBuilder) stallBeforeStop(when sim.Trigger, last time.Duration, n sim.NodeID) time.Duration {
	lead := p.Within(300*ms, 900*ms)
	for range oneOf(p, 2, 6, 24) {
		stall := sim.Stall{Draw: p.Index(1e6), For: lead + p.Within(100*ms, 1000*ms)}
		p.addBefore(when, last, nemesis.StallGoroutine{Target: nodes(n), Stall: stall})
	}
	// One stall after the other could use up the time that a correct server allows for its own shutdown.
	p.chain(when, last).then(lead+time.Second, nemesis.Recover{})
	return lead
}

// requestBeforeStop adds the request r, and returns the time from the trigger to SIGTERM. Most requests take only
// milliseconds, so half of them get a stall that keeps them open; see stallInRequest.
func (p *planBuilder) requestBeforeStop(when sim.Trigger, last time.Duration, r maintenance.Request,
	n sim.NodeID) time.Duration {
	request := nemesis.Provoke{Target: nodes(n), What: r.Name}
	if p.Assumes&nemesis.TakesSpeed != 0 || p.OneIn(2) {
		p.addBefore(when, last, request)
		return p.Within(5*ms, 40*ms)
	}

	stall := sim.Stall{Draw: 1 + p.Index(oneOf(p, 4, 16, 64)), NewAfter: 300 * ms, For: p.Within(700*ms, 1500*ms)}
	c := p.chain(when, last)
	c.then(0, nemesis.StallGoroutine{Target: nodes(n), Stall: stall})
	c.then(stall.NewAfter, request)
	return stall.NewAfter + p.Within(40*ms, 150*ms)
}
