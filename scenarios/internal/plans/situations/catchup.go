package situations

import (
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
)

// farBehind draws rounds in which one server misses the writes of some seconds. While it catches up, it or the leader
// fails. Then it may be made to lead, since clients see only the state of a leader in many systems. Half of the runs
// keep their leader instead: a new one would also cure a server that the old one has stopped serving.
func (p *planBuilder) farBehind() {
	p.conditions()
	promotes := p.OneIn(2)
	round := oneOf(p, 3600*ms, 2400*ms)
	if promotes {
		round = 5500 * ms
	}
	n := oneOf(p, p.servers...)
	for begin := start + p.Within(0, 1000*ms); begin+min(round*3/4, 3000*ms) < p.End; begin += round {
		if promotes {
			n = oneOf(p, p.servers...)
		}
		back := begin + p.Within(round*3/10, round*11/20)
		p.absence(n, begin, back)
		// Its first write after the return is a snapshot, or the first of the missing entries.
		c := p.chain(sim.Trigger{State: sim.StateWrote, On: n, Since: back + 5*ms, Nth: oneOf(p, 1, 1, 2, 3, 5, 8)},
			back+3000*ms)
		if p.system.Protocol.Goroutines && p.OneIn(4) {
			p.truncateTransfers(n, back)
		} else {
			p.disturb(c, n, back)
		}
		if promotes {
			p.promote(c, n)
		}
	}
}

// absence keeps the server n away from begin to back, and lets the others shorten their logs meanwhile.
func (p *planBuilder) absence(n sim.NodeID, begin, back time.Duration) {
	switch p.Index(5) {
	case 0: // a leader also collects entries that conflict with the snapshot
		p.Add(at(begin), nemesis.Isolate{Target: nodes(n)})
	case 1, 2: // or entries that the next leader commits without its knowledge
		p.Add(at(begin), nemesis.Deafen{Target: nodes(n)})
		p.Add(at(begin+p.Within(ms, 300*ms)), nemesis.Isolate{Target: nodes(n)})
	case 3:
		p.Add(at(begin), nemesis.Isolate{Target: nodes(n)})
		fallthrough
	case 4: // attempts to reach it fail at once, so there are many
		p.Add(at(begin), p.crash(nodes(n)))
		p.Add(at(back-50*ms), nemesis.Restart{Target: nodes(n)})
	}
	if r, ok := p.system.Protocol.Deployment.Operator.Named(harness.TakeSnapshot); ok {
		for _, other := range p.others(n) {
			p.request(at(back-400*ms), r, other) // unlike a machine, a program needs some time for it
		}
	} else if p.provokes(harness.TakeSnapshot) {
		p.Add(at(back-200*ms), nemesis.Provoke{Target: nodes(p.others(n)...), What: harness.TakeSnapshot})
	}
	p.Add(at(back), mendAll)
}

// disturb may interrupt the server n while it catches up, which it can from the time back on.
func (p *planBuilder) disturb(c *chain, n sim.NodeID, back time.Duration) {
	soon := oneOf(p, 0, p.Within(0, 20*ms), p.Within(20*ms, 400*ms))
	switch p.Index(11) {
	case 1:
		c.then(soon, p.crash(nodes(n)))
		c.then(p.Within(ms, 100*ms), nemesis.Restart{Target: nodes(n)})
	case 2, 5, 6:
		p.crashAtEachWrite(n, back)
		c.then(400 * ms)
	case 7, 8:
		p.breakEachExchange(n, back)
	case 9, 10:
		p.straggle(back, 300*ms, n)
	case 3: // the sender gives up, and another one may begin
		c.then(soon, nemesis.Hold{From: nemesis.All, To: nodes(n)}, nemesis.Isolate{Target: nemesis.Leader})
		c.then(p.Within(300*ms, 1200*ms), nemesis.Heal{})
	case 4: // the sender does not learn of the success
		c.then(soon, nemesis.Mute{Target: nodes(n)}, nemesis.ResetChannels{A: nodes(n), B: nemesis.All})
		c.then(p.Within(20*ms, 600*ms), mendAll)
	}
}

// truncateTransfers ends connections to the server n inside some of the messages that it gets from the time back on. A
// reset at a drawn time would not do: a transfer that is written in one instant arrives whole or not at all.
func (p *planBuilder) truncateTransfers(n sim.NodeID, back time.Duration) {
	p.Add(at(back), nemesis.AddRule{Action: sim.RuleTruncate, From: nodes(p.others(n)...), To: nodes(n),
		Share: sim.Always, For: 2500 * ms})
}

// crashAtEachWrite crashes the server n at its first write after the time back, at the second one after that, and so
// on. Each life gets a little further, so the crashes sweep over the steps of its recovery and of the installation of a
// snapshot.
func (p *planBuilder) crashAtEachWrite(n sim.NodeID, back time.Duration) {
	write := sim.Trigger{State: oneOf(p, sim.StateWrote, sim.StateSynced), On: n, Since: back + 5*ms}
	for step := range 8 {
		write.Nth += 1 + step
		c := p.chain(write, back+1500*ms)
		c.then(0, p.crash(nodes(n)))
		c.then(5*ms, nemesis.Restart{Target: nodes(n)})
	}
}

// breakEachExchange slows the messages to or from the server n, and interrupts it after two delays, then after three,
// and so on. So a transfer of any number of round trips fails at least once while it is in flight. A reset of the
// connections allows an immediate retry, and a crash does not.
func (p *planBuilder) breakEachExchange(n sim.NodeID, back time.Duration) {
	const delay, longest = 40 * ms, 7
	down := oneOf(p, 0, 2*delay)
	c := p.chain(at(back), p.End)
	rule := nemesis.AddRule{Action: sim.RuleDelay, From: nemesis.All, To: nodes(n), Share: sim.Always, Delay: delay,
		For: delay*longest*(longest+1)/2 + down*longest}
	if p.OneIn(2) { // the sender does not learn of the success, and repeats the transfer
		rule.From, rule.To = rule.To, rule.From
	}
	c.then(0, rule)
	for delays := time.Duration(2); delays <= longest; delays++ {
		after := delays*delay - p.Within(0, delay)
		if down == 0 {
			c.then(after, nemesis.ResetChannels{A: nodes(n), B: nemesis.All})
		} else {
			c.then(after, nemesis.Crash{Target: nodes(n)})
			c.then(down, nemesis.Restart{Target: nodes(n)})
		}
	}
}

// promote makes n the likely next leader: for a moment it is the only follower that gets entries, and then the leader
// is isolated.
func (p *planBuilder) promote(c *chain, n sim.NodeID) {
	others := nodes(p.others(n)...)
	c.then(p.Within(50*ms, 800*ms), nemesis.Cut{From: others, To: others})
	if p.OneIn(3) { // it begins with the state on its disk
		c.then(p.Within(150*ms, 400*ms), p.crash(nemesis.All))
		c.then(5*ms, nemesis.Restart{Target: nemesis.All})
		c.then(p.Within(0, 1500*ms), mendAll)
		return
	}
	c.then(p.Within(150*ms, 400*ms), mendAll)
	c.then(ms, nemesis.Isolate{Target: nemesis.Leader})
	c.then(p.Within(1000*ms, 2200*ms), mendAll)
}
