//go:build expensive

package systemtest

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// calls are operations of a client that is a machine of its own.
type calls = scenarios.Clients[scenarios.Call[string], string, string]

func TestIncompleteSystemsAreRefused(t *testing.T) {
	server := func(sim.NodeID, []sim.NodeID) sim.Machine { return echo{} }
	ping := func(func(int) int, string) string { return "ping" }
	parse := func(string) (c scenarios.Call[string], err error) { return c, nil }
	machine := func(sim.NodeID, []sim.NodeID, scenarios.Script[scenarios.Call[string], string, string]) sim.Machine {
		return nil
	}
	none := func([]scenarios.Call[string], sim.Chooser, sim.NodeID) []scenarios.Call[string] { return nil }
	for _, c := range []struct {
		clients int
		y       scenarios.System
		want    string
	}{
		{2, scenarios.System{}, "needs Server"},
		{-2, scenarios.System{Server: server}, "-2 Clients"},
		{2, scenarios.System{Server: server}, "needs a Service or a Client"},
		{0, scenarios.System{Server: server, Service: scenarios.KV(1)}, "needs Clients"},
		{2, scenarios.System{Server: server, Service: scenarios.ServiceOf[string, string]{}}, "needs Op or Draw"},
		{2, scenarios.System{Server: server, Service: scenarios.ServiceOf[int, string]{
			Op: func(func(int) int, string) int { return 0 }}}, "needs Parse"},
		{2, scenarios.System{Server: server, Service: scenarios.ServiceOf[string, string]{Op: ping, PerClient: -1}},
			"PerClient"},
		{2, scenarios.System{Server: server, Service: scenarios.ServiceOf[string, string]{
			Op: ping, Pause: -time.Second}}, "must not be negative"},
		{2, scenarios.System{Server: server, Service: calls{Parse: parse, Machine: machine}}, "needs Draw or Recipe"},
		{2, scenarios.System{Server: server, Service: calls{Draw: none, Parse: parse, Machine: machine,
			Probes: []scenarios.Call[string]{{}}}}, "needs Writes and Input"},
	} {
		if got := refusal(c.clients, c.y); !strings.Contains(got, c.want) {
			t.Errorf("the refusal is %q, want %q", got, c.want)
		}
		y := scenarios.System{Setup: func(*scenarios.Run) scenarios.System { return c.y }}
		if got := refusal(c.clients, y); !strings.Contains(got, c.want) {
			t.Errorf("from Setup, the refusal is %q, want %q", got, c.want)
		}
	}
}

// refusal returns the text with which a scenario of the system y panics, before its first event at the latest.
func refusal(clients int, y scenarios.System) (text string) {
	defer func() {
		if wrong := recover(); wrong != nil {
			text = fmt.Sprint(wrong)
		}
	}()
	s := scenarios.Hosting(scenarios.Scenario{Name: "test/incomplete", Servers: 1, Clients: clients}, y)
	return "none: " + s.Run(1, scenarios.Options{}).Verdict.String()
}

// TestServersAloneAreASystem runs the usual scenarios of a system that has only the required part.
func TestServersAloneAreASystem(t *testing.T) {
	for _, s := range scenarios.Usual("alone", scenarios.System{
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return echo{} },
	}) {
		if r := s.Run(1, scenarios.Options{}); r.Verdict != checker.Valid || r.Events == 0 {
			t.Errorf("%s: %v after %d events: %v", s.Name, r.Verdict, r.Events, r.Violations)
		}
	}
}
