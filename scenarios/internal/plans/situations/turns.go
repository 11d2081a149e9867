package situations

import (
	"slices"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/copies"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
)

// promises reports whether the system promises to serve while some of its servers are down.
func promises(y *harness.System) bool {
	return y.Availability.MayBeDown > 0 || y.Availability.BareQuorum
}

// OwesFailover reports whether a run of the system fails if it accepts no write without one server.
func OwesFailover(y *harness.System) bool { return promises(y) && !y.SafetyOnly }

// EachLoss returns a turn for each server, beginning with the server first.
func EachLoss(y *harness.System, c sim.Chooser, servers []sim.NodeID, first sim.NodeID) nemesis.Schedule {
	p := newPlanBuilder(c, y, servers, 0)
	for i := 0; i < len(servers) && p.mayBeDown() > 0; i++ {
		p.turn(i+1, nodes(servers[(first.Number()-1+i)%len(servers)]), false)
	}
	return p.Schedule
}

// EndInTurns makes the runs of a template end with turns; see [nemesis.MarkTurn]. Under the promise to survive a
// minority, two turns make each server part of a bare quorum. Without it, half of the runs of a program whose log does
// not show its state have one turn, so that a second leader is read.
func EndInTurns(t faultplan.Template, y *harness.System) faultplan.Template {
	isUnseen := y.Protocol.Goroutines && y.Decisions.Of == nil
	if y.SafetyOnly || t.HealAt == 0 || !promises(y) && !isUnseen {
		return t
	}
	plan := t.Plan
	t.Budget.Takes |= (nemesis.TakesDelivery | nemesis.TakesProcesses) &^ y.Assumes
	t.Plan = func(c sim.Chooser, servers, clients []sim.NodeID) nemesis.Schedule {
		s := plan(c, servers, clients)
		if slices.ContainsFunc(s, hasEnding) {
			return s
		}
		p := newPlanBuilder(c, y, servers, 0)
		switch {
		case p.mayBeDown() > 0:
			p.turn(1, nemesis.Minority, false)
			p.turn(2, nemesis.Minority, false)
			// A write without an answer may take effect at any time. So the server that has wrongly applied one is
			// exposed only if another server is read after it.
			if t.Name == ShortTerms {
				p.turn(3, nemesis.Minority, false)
			}
		case isUnseen && p.minority() > 0 && p.OneIn(2):
			p.turn(1, nemesis.Minority, false)
		}
		return append(p.Schedule, s...)
	}
	return t
}

// hasEnding reports whether e belongs to a turn, or begins an ending in which some servers never return.
func hasEnding(e nemesis.Entry) bool {
	_, isCore := e.Do.(nemesis.Core)
	return isCore || e.When.Mark == nemesis.MarkTurn
}

// mayBeDown returns the promise of the system for the servers of the run.
func (p *planBuilder) mayBeDown() int {
	largest := defaultServers
	if len(p.system.Sizes) > 0 {
		largest = slices.Max(p.system.Sizes)
	}
	return copies.MayBeDown(p.system.Availability, len(p.servers), largest)
}

// turn takes servers down in the n-th turn. A cut keeps the state in their memory, which a restart might repair, so it
// is the default. But it will not do for a system that needs less than a majority: no consistent system can tell a
// server that is cut off from one that is down, and serve on both sides.
func (p *planBuilder) turn(n int, down nemesis.Target, prefersCrash bool) {
	canCut := p.system.Assumes&nemesis.TakesDelivery == 0 && p.mayBeDown() <= p.minority()
	canCrash := p.system.Assumes&nemesis.TakesProcesses == 0
	when := sim.Trigger{Mark: nemesis.MarkTurn, Nth: n}
	switch {
	case canCrash && (prefersCrash || !canCut):
		p.Schedule = append(p.Schedule, nemesis.Entry{When: when, Do: p.crash(down)})
	case canCut:
		p.Schedule = append(p.Schedule, nemesis.Entry{When: when, Do: nemesis.Isolate{Target: down}})
	}
}

// failover takes each server down in a turn of its own, together with as many of its neighbours as may be down.
func (p *planBuilder) failover() {
	order := p.shuffled()
	prefersCrash := !p.OneIn(3)
	for i := range order {
		if down := slices.Concat(order, order)[i : i+p.mayBeDown()]; len(down) > 0 {
			p.turn(i+1, nodes(down...), prefersCrash)
		}
	}
}
