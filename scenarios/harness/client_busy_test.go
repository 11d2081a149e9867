package harness

import (
	"testing"

	"schism/scenarios/internal/cases/recorded"
	"schism/sim"
)

func TestClientsAreBusyByTheScenarioOrByASetting(t *testing.T) {
	h := &host{scenario: new(Scenario)}
	rigWant(t, "neither", h.isBusy(), false)
	h.Run.settings = []Setting{{Name: recorded.BusyClients, Value: "true"}}
	rigWant(t, "the setting", h.isBusy(), true)
	rigWant(t, "the scenario", (&host{scenario: &Scenario{Busy: true}}).isBusy(), true)
}

func TestOnlyDrawnOperationsAreSubjectToBeingBusy(t *testing.T) {
	s := &stage{busyUntil: rigSecond}
	rigWant(t, "operations of Op", rigClient(s).busyUntil(), rigSecond)
	rigWant(t, "no stage", rigClient(nil).busyUntil(), 0)
	c := rigClient(s)
	c.service.hasDraw = true
	rigWant(t, "calls of Draw", c.busyUntil(), 0)
	c = rigClient(s)
	c.player = untypePlayer[string, string](new(rigRecipe))
	rigWant(t, "a recipe", c.busyUntil(), 0)
}

func TestBusyClientAbandonsWritesDuringFaults(t *testing.T) {
	for _, tt := range []struct {
		name, event       string
		client, abandoned int
		isIdle, isHealed  bool
		want              string
	}{
		{name: "the connection is lost", event: "closed", client: 1, want: "unknown"},
		{name: "the answer is late", event: "patience", client: 3, want: "unknown, close"},
		{name: "the first two clients wait for late answers", event: "patience", client: 2},
		{name: "too many are abandoned", event: "closed", client: 1, abandoned: maxAbandoned},
		{name: "the client is not busy", event: "closed", client: 1, isIdle: true},
		{name: "the faults are over", event: "closed", client: 1, isHealed: true},
	} {
		s := &stage{view: rigWorld{}.view(t), busyUntil: 20 * rigSecond, healed: 20 * rigSecond}
		if tt.isIdle {
			s.busyUntil = 0
		}
		if tt.isHealed {
			s.healed = 10 * rigSecond
		}
		c := rigClient(s, "put x")
		c.id = sim.Client(tt.client)
		c.abandoned = tt.abandoned
		rigWant(t, tt.name, rigSteps(c, "call opened "+tt.event), tt.want)
	}
}

func TestBusyClientSkipsToItsProbesAtTheHeal(t *testing.T) {
	for _, tt := range []struct {
		name      string
		busyUntil sim.Time
		skipsLate bool
		want      int
	}{
		{"at the heal", 10 * rigSecond, true, 2},
		{"before the heal", 11 * rigSecond, true, 0},
		{"the client is not busy", 0, true, 0},
		{"a case that calls all operations", 10 * rigSecond, false, 0},
	} {
		s := &stage{view: rigWorld{}.view(t), busyUntil: tt.busyUntil}
		s.skipsLate = tt.skipsLate
		c := rigClient(s, "get x", "get x", "put x")
		c.script.NotBefore = make([]sim.Time, 1)
		c.skipRest()
		rigWant(t, tt.name, c.next, tt.want)
	}
}

func TestOnlyAProbeInAHealthyAndIdleClusterProvesTheRecovery(t *testing.T) {
	type client = readyClient
	for _, tt := range []struct {
		name   string
		world  rigWorld
		change func(*client)
		want   bool
	}{
		{name: "a write among the probes", want: true},
		{name: "a read", change: func(c *client) { c.open.reads = true }},
		{name: "no probe", change: func(c *client) { c.script.NotBefore = nil }},
		{name: "another client", change: func(c *client) { c.id = sim.Client(2) }},
		{name: "the client is not busy", change: func(c *client) { c.script.stage.busyUntil = 0 }},
		{name: "at the last fault", world: rigWorld{now: 5 * rigSecond}},
		{name: "another client is busy", world: rigWorld{isBusy: true}},
		{name: "a link is impaired", world: rigWorld{faults: "1s hold n1 -> n2"}},
		{name: "a server is still to return", world: rigWorld{faults: "1s crash n2"}},
		{name: "a server never returns", world: rigWorld{faults: "1s crash n3"}, want: true},
	} {
		c := rigClient(&stage{view: tt.world.view(t), busyUntil: 5 * rigSecond, healed: 5 * rigSecond,
			returns: func(n sim.NodeID) bool { return n != sim.Server(3) }}, "put x")
		c.script.NotBefore = make([]sim.Time, 1)
		c.open = &Request[any]{Op: "put x"}
		if tt.change != nil {
			tt.change(c)
		}
		rigWant(t, tt.name, c.provesRecovery(), tt.want)
	}
}
