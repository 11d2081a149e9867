//go:build expensive

package systemtest

import (
	"errors"
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios"
	"schism/sim"
)

// stepper is a machine that is a function.
type stepper func(sim.Event, *sim.Effects)

func (s stepper) Step(_ sim.Time, ev sim.Event, out *sim.Effects) { s(ev, out) }

// oneServer returns a scenario with one server and one client of a register.
func oneServer(server stepper) *scenarios.Scenario {
	y := scenarios.System{Service: scenarios.KV(1), SafetyOnly: true,
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return server }}
	return scenarios.Hosting(scenarios.Scenario{Name: "one", Servers: 1, Clients: 1, Plan: nemesis.Script(nil)}, y)
}

// TestFailureInTheFirstEventIsReported: such a run ends before any observer has seen it.
func TestFailureInTheFirstEventIsReported(t *testing.T) {
	test := &failures{T: t}
	scenarios.Hunt(test, oneServer(func(sim.Event, *sim.Effects) { panic("the flag -id is required") }),
		scenarios.WithArtifacts(t.TempDir()))
	if !strings.Contains(test.text, "the flag -id is required") || !strings.Contains(test.text, ".html") {
		t.Errorf("want the server's message and a picture in:\n%s", test.text)
	}
}

func TestPropertySeesTheOutputsOfTheService(t *testing.T) {
	value := ""
	s := oneServer(func(ev sim.Event, out *sim.Effects) {
		if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
			if r.Op.Put {
				value = r.Op.Value
			}
			out.Send(r.Client, r.Answer(value))
		}
	})
	r := s.WithProperty("no-value", func(r *scenarios.Report) error {
		for _, op := range r.History {
			if v, _ := op.Output.(string); v != "" {
				return errors.New("a value was seen")
			}
		}
		return nil
	}).Run(1, scenarios.Options{})
	if r.ID() != "no-value" {
		t.Errorf("the run ends with %q, want no-value", r.ID())
	}
}
