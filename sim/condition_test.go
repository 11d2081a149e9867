package sim_test

import (
	"testing"

	"schism/sim"
)

// worst returns the worst condition of any node or link.
func worst(v sim.View) sim.Condition {
	nodes, condition := append(v.Servers(), v.Clients()...), sim.Sound
	for _, a := range nodes {
		condition = max(condition, v.Condition(a))
		for _, b := range nodes {
			condition = max(condition, v.LinkCondition(a, b))
		}
	}
	return condition
}

func TestConditionAgreesWithImpaired(t *testing.T) {
	if got := worst(viewAfter()); got != sim.Sound {
		t.Errorf("without a fault: %d", got)
	}
	for _, c := range impairments {
		if worst(viewAfter(c.do)) == sim.Sound {
			t.Errorf("everything is sound although %s", c.says)
		}
		if got := worst(viewAfter(c.do, c.undo)); got != sim.Sound {
			t.Errorf("%s, and then not any more: %d", c.says, got)
		}
	}
}

// TestStallsEndWithTheirRun: a world that is used again must not remember the bad luck of the run before.
func TestStallsEndWithTheirRun(t *testing.T) {
	talk := func(id sim.NodeID) sim.Machine {
		return stepFunc(func(_ sim.Time, ev sim.Event, out *sim.Effects) {
			switch {
			case ev.Kind == sim.Start && id == n1:
				out.Dial(n2, 1)
			case ev.Kind == sim.Opened:
				out.SendOn(ev.Chan, &note{})
			}
		})
	}
	c := sim.Config{Servers: 2, NewServer: talk, Chooser: sim.NewSeeded(1), Limit: at(100_000),
		Peers: sim.Link{Loss: 90 * sim.Percent}}
	w := sim.NewWorld(c)
	w.Run()
	if w.View().Stalled(n1) == 0 {
		t.Fatal("no loss has stalled the channel")
	}
	c.Peers = sim.Link{}
	w.Reset(c)
	w.Run()
	if w.View().Stalled(n1) != 0 {
		t.Errorf("without losses: stalled until %v", w.View().Stalled(n1))
	}
}

func TestNodesAndLinksThatDoNothingAreBroken(t *testing.T) {
	for name, do := range map[string]func(sim.Faults){
		"crash": func(f sim.Faults) { f.Crash(n1, sim.PowerLoss{}) },
		"pause": func(f sim.Faults) { f.Pause(n1) },
	} {
		started := func(sim.Faults) {}
		if v := viewAfter(started, do); v.Condition(n1) != sim.Broken || v.Condition(n2) != sim.Sound {
			t.Errorf("%s of n1: n1 %d, n2 %d", name, v.Condition(n1), v.Condition(n2))
		}
	}
	for name, do := range map[string]func(sim.Faults){
		"cut":  func(f sim.Faults) { f.Cut(n1, n2) },
		"hold": func(f sim.Faults) { f.Hold(n1, n2) },
		"clog": func(f sim.Faults) { f.Clog(n1, n2, ms(100)) },
	} {
		if v := viewAfter(do); v.LinkCondition(n1, n2) != sim.Broken || v.LinkCondition(n2, n1) != sim.Sound {
			t.Errorf("%s from n1 to n2: %d there, %d back", name, v.LinkCondition(n1, n2), v.LinkCondition(n2, n1))
		}
	}
	if v := viewAfter(); v.Condition(9) != sim.Broken || v.LinkCondition(n1, 9) != sim.Broken {
		t.Error("a node that does not exist works")
	}
}
