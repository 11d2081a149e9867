package situations

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

const ms = time.Millisecond

// planBuilder draws the schedule of one run.
type planBuilder struct {
	nemesis.Builder
	system  *harness.System
	servers []sim.NodeID
	// clients is set only in the plan of a situation.
	clients []sim.NodeID
	// ending holds the entries that follow all others.
	ending nemesis.Schedule
}

// newPlanBuilder returns a builder for faults before the time end.
func newPlanBuilder(c sim.Chooser, y *harness.System, servers []sim.NodeID, end time.Duration) *planBuilder {
	return &planBuilder{Builder: nemesis.Builder{Chooser: c, End: end, Assumes: y.Assumes}, system: y, servers: servers}
}

// planOf returns the plan of a situation for the system y.
func planOf(y *harness.System, s situation) nemesis.Plan {
	return func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		p := newPlanBuilder(c, y, servers, s.healAt())
		p.clients = clients
		p.ending = nemesis.Schedule{{When: at(s.healAt()), Do: nemesis.Recover{}}}
		if len(servers) >= s.servers {
			s.draw(p)
		} else {
			p.End = min(p.End, heal)
			p.blackouts() // the only situation for a cluster of any size
		}
		// A wrong rule for commits shows only in some situations. But the suspicion of too few copies is often wrong
		// for a machine, and its faults then undo the situation: CASPaxos would show its bug in a sixth as many runs.
		if y.Protocol.Goroutines && !s.isPlain {
			p.awaitFewCopies()
			if p.OneIn(2) {
				p.resetBeforeMends()
			}
		}
		p.Schedule.Sort()
		return append(p.Schedule, p.ending...)
	}
}

// oneOf draws one of the values. The first is the simplest.
func oneOf[T any](p *planBuilder, values ...T) T { return values[p.Index(len(values))] }

// shuffled returns the servers in a random order.
func (p *planBuilder) shuffled() []sim.NodeID {
	all := slices.Clone(p.servers)
	for i := range all {
		j := i + p.Index(len(all)-i)
		all[i], all[j] = all[j], all[i]
	}
	return all
}

// others returns the servers except n, in a random order.
func (p *planBuilder) others(n sim.NodeID) []sim.NodeID {
	return slices.DeleteFunc(p.shuffled(), func(other sim.NodeID) bool { return other == n })
}

// minority is the number of servers that a quorum can do without.
func (p *planBuilder) minority() int { return (len(p.servers) - 1) / 2 }

// sigterm is the provocation that restarts a whole program gracefully.
const sigterm = "sigterm"

// provokes reports whether the system has the named provocation.
func (p *planBuilder) provokes(name string) bool {
	return slices.ContainsFunc(p.system.Protocol.Provocations,
		func(v harness.Provocation) bool { return v.Name == name })
}

// nodes returns the target of the given nodes, in order.
func nodes(some ...sim.NodeID) nemesis.Target {
	return nemesis.Nodes(slices.Sorted(slices.Values(some))...)
}

// apart returns the fault that separates two groups.
func apart(a, b []sim.NodeID) nemesis.Fault {
	return nemesis.Split{Groups: [][]sim.NodeID{nodes(a...).Nodes, nodes(b...).Nodes}}
}

// totalLoss is the loss of power that no unsynced write survives.
var totalLoss = sim.PowerLoss{Drop: sim.Always}

// loss draws the kind of a crash, among those that the system must survive.
func (p *planBuilder) loss(kinds ...sim.PowerLoss) sim.PowerLoss {
	loss := oneOf(p, kinds...)
	if p.system.Assumes&nemesis.TakesUnsynced == 0 {
		return loss
	}
	return sim.PowerLoss{}
}

// crash draws a crash of the process or a loss of power.
func (p *planBuilder) crash(t nemesis.Target) nemesis.Fault {
	return nemesis.Crash{Target: t, Loss: p.loss(sim.PowerLoss{}, totalLoss)}
}

var mendAll = nemesis.Mend{From: nemesis.All, To: nemesis.All}

func at(t time.Duration) sim.Trigger { return sim.Trigger{After: t} }

// later returns the trigger that fires the duration d after t.
func later(t sim.Trigger, d time.Duration) sim.Trigger {
	t.After += d
	return t
}

// addBefore adds faults that happen upon a trigger, but only before the given time.
func (p *planBuilder) addBefore(when sim.Trigger, limit time.Duration, faults ...nemesis.Fault) {
	p.Chain(when, limit).Then(0, faults...)
}

// A chain is a sequence of faults, with the builder that draws them.
type chain struct {
	*planBuilder
	faults *nemesis.Chain
}

// chain begins a sequence of faults with a trigger. If the trigger does not fire before the limit, none happens.
func (p *planBuilder) chain(when sim.Trigger, limit time.Duration) *chain {
	return &chain{p, p.Chain(when, limit)}
}

// then adds faults that happen the duration d after the previous ones.
func (c *chain) then(d time.Duration, faults ...nemesis.Fault) { c.faults.Then(d, faults...) }

// conditions draws the conditions that last for the whole run, and widen the windows of races. losses lists the
// shares of lost messages that the situation can bear.
func (p *planBuilder) conditions(losses ...sim.Ratio) {
	if disk := p.lastingDisk(); disk != (sim.DiskProfile{}) {
		p.Add(at(start), nemesis.SetDisk{Target: nemesis.All, Disk: disk})
	}
	// Slow links let clients reach a new leader before its first round trip ends, and let candidates meet.
	link := oneOf(p, sim.Link{}, sim.Link{}, faultplan.LAN, sim.Link{Min: ms, Max: 30 * ms},
		sim.Link{Min: 15 * ms, Max: 50 * ms})
	if p.OneIn(3) { // only datagrams are affected
		link.Duplicate = 20 * sim.Percent
		link.DuplicateMax = oneOf(p, 30*ms, 300*ms, 2000*ms)
	}
	// Datagrams that are lost one by one leave holes in logs, and let a server learn of a reign by any of its messages.
	// The connections of whole programs would only become slow.
	if len(losses) > 0 && !p.system.Protocol.Goroutines && p.OneIn(2) {
		link.Loss = oneOf(p, losses...)
	}
	if link != (sim.Link{}) {
		p.Add(at(start), nemesis.SetLinks{From: nemesis.All, To: nemesis.All, Link: link})
	}
	if len(p.servers) > 1 && p.OneIn(4) {
		for t := start + p.Within(0, 2000*ms); t < p.End; t += p.Within(300*ms, 2000*ms) {
			p.straggle(t, p.Within(20*ms, 100*ms), oneOf(p, p.servers...))
		}
	}
	// Connections deliver nothing twice, but a program may repeat a request whose answer a reset has lost.
	if p.system.Protocol.Goroutines && len(p.servers) > 1 && link.Max > 0 && p.OneIn(3) {
		for t := start; t < p.End; t += p.Within(20*ms, 400*ms) {
			p.Add(at(t), nemesis.ResetChannels{A: nodes(oneOf(p, p.servers...)), B: nemesis.All})
		}
	}
	if p.system.Protocol.Goroutines && len(p.servers) > 1 && p.OneIn(8) {
		p.Add(at(start), nemesis.AddRule{Action: sim.RuleTruncate, From: nemesis.All, To: nemesis.All,
			Share: sim.Always})
	}
}

// resetBeforeMends resets the connections whenever a cut ends. A connection outlasts a cut of some seconds, and then
// delivers everything in order. So without a reset, a program would never see a gap in the messages of a peer.
func (p *planBuilder) resetBeforeMends() {
	entries := p.Schedule
	p.Schedule = nil
	for _, e := range entries {
		do := e.Do
		limit := p.End
		if b, ok := do.(nemesis.Before); ok {
			do = b.Do
			limit = b.At
		}
		if _, mends := do.(nemesis.Mend); mends {
			p.addBefore(e.When, limit, nemesis.ResetChannels{A: nemesis.All, B: nemesis.All})
		}
		p.Schedule = append(p.Schedule, e)
	}
}

// straggle delays some of the messages that are sent to or by the server n in the time d from t on, for longer than
// most timeouts. The sender of a connection then opens another, so that old messages arrive after newer ones.
func (p *planBuilder) straggle(t, d time.Duration, n sim.NodeID) {
	rule := nemesis.AddRule{Action: sim.RuleDelay, From: nodes(p.others(n)...), To: nodes(n), Share: 30 * sim.Percent,
		Delay: p.Within(500*ms, 3000*ms), For: d}
	if p.OneIn(3) {
		rule.From, rule.To = rule.To, rule.From
	}
	p.addBefore(at(t), p.End-rule.Delay-d, rule)
}

// lastingDisk draws the behaviour of all disks for a whole run. Errors are rare enough for the system to work, and hit
// the writes that no plan aims at, such as those of votes and snapshots.
func (p *planBuilder) lastingDisk() sim.DiskProfile {
	var disk sim.DiskProfile
	if p.OneIn(3) {
		disk.SyncMin = 2 * ms
		disk.SyncMax = 20 * ms
	}
	if p.bearsDiskErrors() && p.OneIn(6) {
		disk.WriteError = sim.Percent
		disk.SyncError = 2 * sim.Percent
	}
	return disk
}

func (p *planBuilder) bearsDiskErrors() bool {
	return p.system.Assumes&(nemesis.TakesDiskSuccess|nemesis.TakesUnsynced) == 0
}
