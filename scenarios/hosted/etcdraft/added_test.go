package etcdraft

import (
	"strings"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

// objection is an invariant that no run keeps.
type objection struct{}

func (objection) Observe(sim.View, *sim.StepInfo) error { return sim.Violatef("mine", "planted") }

func TestAddedObserverRunsAndItsCaseNeedsIt(t *testing.T) {
	s := *Table.Must("etcdraft/calm")
	s.System.Observers = func() []sim.Observer { return []sim.Observer{objection{}} }
	c, err := scenarios.CaseOf(&s, 1)
	if err != nil || c.Expect != "mine" {
		t.Fatalf("got %s and %v", c.Expect, err)
	}

	c.Scenario = Table.Must(s.Name)
	if err := c.Settle(); err == nil || !strings.Contains(err.Error(), "added:System.Observers") {
		t.Errorf("saving the case without its observer: got %v", err)
	}
}
