package situations

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
)

// This file has the ordinary events in the life of a cluster that the other plans are too short or too abrupt for.

// LongOutage is the name of the scenario in which a server is away for minutes.
const LongOutage = "long-outage"

var (
	longOutage = situation{name: LongOutage, needs: nemesis.TakesProcesses, servers: 3, isPlain: true,
		draw: (*planBuilder).longOutage, length: 140 * time.Second,
		doc: "A server is down or cut off for more than two minutes, so that its peers give up on it"}
	hungDisk = situation{name: "hung-disk", needs: nemesis.TakesDiskSpeed, servers: 1, isPlain: true,
		draw: (*planBuilder).hungDisk,
		doc:  "The syncs of some servers hang for seconds; then the disks work again, or the power fails"}
	fullDisk = situation{name: "full-disk", needs: nemesis.TakesDiskSuccess | nemesis.TakesProcesses, servers: 1,
		draw: (*planBuilder).fullDisk, isPlain: true,
		doc: "Disks fill up, so that writes are cut short; the servers continue with room again, and then restart"}
)

// lifeEvents returns the ordinary events that the servers of y allow.
func lifeEvents(y *harness.System) []situation {
	if y.Protocol.Goroutines {
		return []situation{longOutage, rollingRestart, hungDisk, fullDisk}
	}
	return []situation{longOutage, hungDisk}
}

// longOutage keeps one server away until the end of the faults. Sessions, leases, reconnection backoffs and the
// retention of logs often have limits of one or two minutes.
func (p *planBuilder) longOutage() {
	begin := p.Within(2*time.Second, 15*time.Second)
	away := oneOf(p, nodes(oneOf(p, p.servers...)), nemesis.Leader)
	if p.system.Assumes&nemesis.TakesDelivery == 0 && p.OneIn(2) {
		p.Add(at(begin), nemesis.Isolate{Target: away})
	} else {
		p.Add(at(begin), p.crash(away))
	}
}

// hungDisk lets the syncs of the leader, of one server or of all followers hang for longer than an election takes. A
// server whose heartbeats do not wait for its disk keeps its role meanwhile. The loss of power shows whether a write
// was acknowledged without the syncs.
func (p *planBuilder) hungDisk() {
	begin := p.Within(1000*ms, 3000*ms)
	end := begin + p.Within(3000*ms, 6000*ms)
	hung := nemesis.StallDisk{Target: nodes(oneOf(p, p.servers...))}
	if len(p.servers) > 1 {
		hung.Target = oneOf(p, nemesis.Leader, nemesis.Leader, hung.Target, nemesis.Followers)
	}
	// The goroutine of a program blocks in its sync by itself.
	hung.Blocking = !p.system.Protocol.Goroutines && p.system.Assumes&nemesis.TakesSpeed == 0 && p.OneIn(2)
	p.Add(at(begin), hung)
	if p.OneIn(2) {
		p.Add(at(end-ms), nemesis.Crash{Target: nemesis.All, Loss: p.loss(totalLoss)})
		p.Add(at(end+restartDelay), nemesis.Restart{Target: nemesis.All})
	}
	p.Add(at(end), nemesis.ResetDisk{Target: nemesis.All})
}

// fullDisk draws rounds in which the disks of one server or of all fill up. No other fault stores a part of a write and
// then reports an error. A server that continues may append to that part, which only its next start reveals, so each
// round ends with a restart. That also cures a server which has seen the lack of space, and waits for its operator.
func (p *planBuilder) fullDisk() {
	for t := p.Within(500*ms, 2000*ms); t < p.End-5*time.Second; t += p.Within(1000*ms, 2500*ms) {
		full := oneOf(p, nodes(oneOf(p, p.servers...)), nemesis.All)
		// Space is used in pages, and a write of several pages may find room for some of them.
		p.Add(at(t), nemesis.FillDisk{Target: full, Free: oneOf[int64](p, 1, 4096, 16384), In: p.Within(ms, 500*ms)})
		t += p.Within(600*ms, 3000*ms)
		p.Add(at(t), nemesis.ResetDisk{Target: nemesis.All})
		t += p.Within(300*ms, 1500*ms)
		p.Add(at(t), nemesis.Crash{Target: full})
		p.Add(at(t+100*ms), nemesis.Restart{Target: nemesis.All})
	}
}
