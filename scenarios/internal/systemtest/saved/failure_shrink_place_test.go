//go:build expensive

package saved

import (
	"testing"

	"schism/scenarios"
	"schism/sim"
)

// twoPanics panics when it gets a request, in another line if it is the only server.
type twoPanics struct{ isAlone bool }

func (p twoPanics) Step(_ sim.Time, ev sim.Event, _ *sim.Effects) {
	if ev.Kind == sim.Receive && p.isAlone {
		panic("alone")
	}
	if ev.Kind == sim.Receive {
		panic("in a cluster")
	}
}

func TestShrinkingKeepsThePlaceOfAPanic(t *testing.T) {
	s := scenarios.Hosting(scenarios.Scenario{Name: "panics", Servers: 3, Clients: 1}, scenarios.System{
		Server:  func(_ sim.NodeID, all []sim.NodeID) sim.Machine { return twoPanics{len(all) == 1} },
		Service: scenarios.KV(1)})
	c, err := scenarios.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 200, Workers: 1})
	if err != nil {
		t.Fatal(err)
	}
	got, want := small.Case.Settled.Violations[0], c.Settled.Violations[0]
	if got.Place != want.Place || small.To.Servers != 2 {
		t.Errorf("got %q with %d servers, want %q with 2", got.Detail, small.To.Servers, want.Detail)
	}
}
