package situations

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/maintenance"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file has the plans for a system with an operator's requests.

// Maintenance is the name of the scenario whose faults aim at the requests.
const Maintenance = "maintenance"

var aimedAtRequests = situation{name: Maintenance, servers: 1, draw: (*planBuilder).maintenance, isPlain: true,
	doc: "Servers crash, stall and are cut off during the operator's requests, and just after them"}

// WithRequests returns a plan that adds the operator's requests to the faults of another one. They are drawn after
// those faults, which therefore stay as they are. A run without faults gets no requests.
func WithRequests(y *harness.System, plan nemesis.Plan, healAt time.Duration) nemesis.Plan {
	if len(y.Protocol.Deployment.Operator) == 0 {
		return plan
	}
	return func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		faults := plan(c, servers, clients)
		p := newPlanBuilder(c, y, servers, min(healAt, time.Duration(harness.LastInstant(faults))))
		if p.End <= start {
			return faults
		}
		p.scatterRequests(slices.ContainsFunc(faults, losesServers))
		all := slices.Concat(faults, p.Schedule)
		all.Sort()
		return all
	}
}

// losesServers reports whether an entry takes servers away for good.
func losesServers(e nemesis.Entry) bool {
	switch do, _ := classify.Fault(e.Do); do.(type) {
	case nemesis.Core, nemesis.CrashForever:
		return true
	}
	return false
}

// scatterRequests draws requests at random times. Most runs get none that disrupts, since those turn the checks of
// availability off, and change the leader that the other faults have aimed at. After a change of the members or of the
// number of replicas, the servers that are lost for good might be needed, so such runs never get one.
func (p *planBuilder) scatterRequests(losesServers bool) {
	mayDisrupt := p.OneIn(3) && !losesServers
	requests := p.someRequests(mayDisrupt)
	if len(requests) == 0 {
		return
	}
	for range oneOf(p, 0, 2, 5, 12) {
		r := oneOf(p, requests...)
		n := oneOf(p, p.servers...)
		t := p.Within(start, p.End)
		p.request(at(t), r, n)
		if r.NeedsReversal() {
			absence := p.Within(500*ms, 4000*ms)
			p.reverse(r, t+absence, n)
			if r.Removes && p.OneIn(2) {
				p.requestForRemoved(n, t, absence)
			}
		}
	}
}

// requestForRemoved draws requests for the server n, which is removed at the time t, within the length of its absence.
// The other servers keep some state about a former member, which independent draws would seldom touch.
func (p *planBuilder) requestForRemoved(n sim.NodeID, t, absence time.Duration) {
	requests := p.system.Protocol.Deployment.Operator.Where(maintenance.Request.StandsAlone)
	if len(requests) == 0 {
		return
	}
	for range oneOf(p, 1, 2, 3) {
		p.request(at(t+p.Within(absence/4, absence)), oneOf(p, requests...), n)
	}
}

// someRequests draws the requests that a run sends by its own choice: all of them, or in half of the runs one. A run
// with a single kind repeats it often enough for two to meet. Reversals are left to reverse.
func (p *planBuilder) someRequests(mayDisrupt bool) maintenance.Requests {
	requests := p.system.Protocol.Deployment.Operator.Where(func(r maintenance.Request) bool {
		isPossible := !r.Removes || maintenance.MayBeRemoved(len(p.servers)) > 0
		return isPossible && !r.IsReversal() && (mayDisrupt || !r.Disrupts)
	})
	if len(requests) > 1 && p.OneIn(2) {
		return maintenance.Requests{oneOf(p, requests...)}
	}
	return requests
}

// request adds a request for the server n. Unlike Add, it ignores System.Assumes: the test has listed the request.
func (p *planBuilder) request(when sim.Trigger, r maintenance.Request, n sim.NodeID) {
	if when.After < p.End {
		p.Schedule = append(p.Schedule, nemesis.Entry{When: when, Do: nemesis.Provoke{Target: nodes(n), What: r.Name}})
	}
}

// reverse draws a request that reverses an earlier one for the server n at the time t, if the system has one, and
// returns it. The operator repeats it a while later, since the first may fail.
func (p *planBuilder) reverse(earlier maintenance.Request, t time.Duration, n sim.NodeID) (r maintenance.Request,
	ok bool) {
	reversals := p.system.Protocol.Deployment.Operator.Reversals(earlier)
	if len(reversals) == 0 {
		return r, false
	}
	r = oneOf(p, reversals...)
	p.request(at(t), r, n)
	p.request(at(t+2500*ms), r, n)
	return r, true
}

// maintenance draws rounds of one request and a fault that is aimed at it. One run in eight has no faults, since
// requests can also do harm by themselves. A third of the others have only stalls without a crash: a race between a
// request and the clients needs a system that keeps working, and a crash could hide its damage. In a cluster,
// a third of the rest only take away the server for which a request is sent.
func (p *planBuilder) maintenance() {
	requests := p.someRequests(true)
	if len(requests) == 0 { // the only request removes a server, and this run has too few
		p.blackouts()
		return
	}
	isCalm := p.OneIn(8)
	strike := p.strikeRequest
	leastRound := time.Duration(0)
	switch {
	case isCalm:
	case p.OneIn(3):
		strike = p.overtakeRequest
	case p.minority() > 0 && p.OneIn(3):
		strike = p.missRequest
		leastRound = 3000 * ms // two absences at once could cost the quorum
	default:
		p.conditions()
	}
	round := max(leastRound, oneOf(p, 1500*ms, 700*ms, 3000*ms))
	for t := start + p.Within(500*ms, 1500*ms); t < p.End-time.Second; t += p.Within(round/2, round*3/2) {
		r := oneOf(p, requests...)
		n := oneOf(p, p.servers...)
		p.request(at(t), r, n)
		if p.OneIn(4) { // two requests overlap
			other := oneOf(p, requests...)
			p.request(at(t+p.Within(0, oneOf(p, 5*ms, 100*ms))), other, oneOf(p, n, n, oneOf(p, p.servers...)))
		}
		if !isCalm && (!r.NeedsReversal() || p.OneIn(2)) { // it must often succeed, or nothing would be reversed
			strike(r, n, t)
		}
		if !r.NeedsReversal() {
			continue
		}
		t += p.Within(800*ms, 2500*ms)
		if reversal, ok := p.reverse(r, t, n); ok && !isCalm {
			strike(reversal, n, t)
		}
	}
}

// strikeRequest draws a fault for the request r, which is sent for the server n at the time t. The server that does
// the work is n, or often the leader.
func (p *planBuilder) strikeRequest(r maintenance.Request, n sim.NodeID, t time.Duration) {
	if p.minority() > 0 && p.OneIn(5) {
		p.missRequest(r, n, t)
		return
	}

	const patience = 1000 * ms
	worker := oneOf(p, nodes(n), nodes(n), nemesis.Leader)
	soon := oneOf(p, 0, p.Within(0, 10*ms), p.Within(0, 60*ms), p.Within(0, 400*ms))
	inFlight := p.chain(sim.Trigger{State: r.InFlight(), Since: t}, t+patience)
	switch p.Index(10) {
	case 0, 1:
		inFlight.reboot(soon, oneOf(p, worker, worker, nemesis.All))
	case 2, 3: // between two steps of a procedure on the disk
		step := sim.Trigger{State: oneOf(p, sim.StateWrote, sim.StateSynced), On: n, Since: t,
			Nth: 1 + p.Index(oneOf(p, 3, 8))}
		p.chain(step, t+patience).reboot(0, nodes(n))
	case 4: // the result may not be durable yet
		p.chain(sim.Trigger{Mark: r.Succeeded(), Since: t}, t+patience).reboot(soon, oneOf(p, nemesis.All, worker))
	case 5, 6: // clients' operations overtake the procedure
		p.stallRequest(n, t)
	case 7:
		inFlight.then(soon, nemesis.Pause{Target: worker})
		inFlight.then(p.Within(100*ms, 1500*ms), nemesis.Resume{Target: nemesis.All})
	default:
		if len(p.servers) == 1 {
			p.stallRequest(n, t)
			return
		}
		// The request spreads to some servers only, or passes by one that is away.
		if p.OneIn(3) {
			inFlight = p.chain(at(max(start, t-p.Within(0, 1000*ms))), p.End)
			worker = nodes(oneOf(p, p.servers...))
		}
		inFlight.then(soon, oneOf[nemesis.Fault](p, nemesis.Isolate{Target: worker}, nemesis.Deafen{Target: worker}))
		inFlight.then(p.Within(500*ms, 2000*ms), mendAll)
	}
}

// missRequest makes the server n unreachable from before the time t of its request until the others have likely given
// up on it. The request then takes its error path under a healthy leader, as a transfer to a dead server does.
func (p *planBuilder) missRequest(_ maintenance.Request, n sim.NodeID, t time.Duration) {
	away := at(max(start, t-p.Within(50*ms, 1000*ms)))
	back := at(t + p.Within(1000*ms, 2500*ms))
	if p.system.Assumes&nemesis.TakesProcesses == 0 && p.OneIn(2) {
		p.Add(away, nemesis.Crash{Target: nodes(n)})
		p.Add(back, nemesis.Restart{Target: nodes(n)})
		return
	}
	p.Add(away, nemesis.Isolate{Target: nodes(n)})
	p.Add(back, mendAll)
}

// reboot adds a crash of the target after the duration d, and a restart soon after it.
func (c *chain) reboot(d time.Duration, target nemesis.Target) {
	c.then(d, c.crash(target))
	c.then(c.Within(5*ms, 300*ms), nemesis.Restart{Target: nemesis.All})
}

// stallRequest draws a stall for a request that is sent for the server n at the time t. It may end in a crash.
func (p *planBuilder) stallRequest(n sim.NodeID, t time.Duration) {
	crashes := p.OneIn(2) && p.system.Assumes&nemesis.TakesProcesses == 0
	p.stallInRequest(nodes(n), t, sim.Stall{Draw: 1 + p.Index(oneOf(p, 8, 32, 128)),
		For: p.Within(50*ms, oneOf(p, 300*ms, 1200*ms)), Crash: crashes})
}

// overtakeRequest draws stalls that last for long enough that clients' operations, background work and timeouts
// overtake the request. The plan does not know how many places the request has, so it spreads several stalls evenly
// over a drawn number of them. In a cluster, any server may have a part in the work.
func (p *planBuilder) overtakeRequest(_ maintenance.Request, n sim.NodeID, t time.Duration) {
	const stalls = 5
	target := oneOf(p, nodes(n), nemesis.All, nodes(oneOf(p, p.servers...)))
	stride := oneOf(p, 4, 8, 16, 32)
	first := 1 + p.Index(stride)
	for i := range stalls {
		p.stallInRequest(target, t, sim.Stall{Draw: first + i*stride, For: p.Within(300*ms, 2000*ms)})
	}
}

// stallInRequest adds the stall s at one of the places that a process begins to pass at the time t of a request. A draw
// among all places would seldom hit the request, whose code has a few dozen of a program's hundreds or thousands.
func (p *planBuilder) stallInRequest(target nemesis.Target, t time.Duration, s sim.Stall) {
	s.NewAfter = min(t-start, 300*ms)
	p.Add(at(t-s.NewAfter), nemesis.StallGoroutine{Target: target, Stall: s})
}
