package harness

import (
	"testing"
	"time"

	"schism/sim"
)

func TestScenarioMustFitItsSystem(t *testing.T) {
	server := rigScenario().System.Server
	client := func(sim.NodeID, []sim.NodeID, []string) sim.Machine { return idleMachine{} }
	for _, tt := range []struct {
		name string
		s    Scenario
		y    System
		want string
	}{
		{"no nodes need no parts", Scenario{}, System{}, ""},
		{"servers and clients", Scenario{Servers: 1, Clients: 1}, System{Server: server, Client: client}, ""},
		{"no Server", Scenario{Servers: 1}, System{}, "needs Server"},
		{"no Client", Scenario{Clients: 1}, System{}, "needs a Service or a Client"},
		{"Servers", Scenario{Servers: -1}, System{}, "negative"},
		{"Clients", Scenario{Clients: -1}, System{}, "negative"},
		{"Weight", Scenario{Weight: -1}, System{}, "negative"},
		{"Pace", Scenario{Pace: -1}, System{}, "negative"},
	} {
		rigRefuses(t, tt.name, tt.want, func() { tt.s.WithSystem(tt.y) })
	}
}

func TestServiceGetsAMinuteToSettleByDefault(t *testing.T) {
	for _, tt := range []struct {
		name string
		s    Scenario
		want time.Duration
	}{
		{"by default", Scenario{Clients: 1}, time.Minute},
		{"a time of its own", Scenario{Clients: 1, Settle: time.Second}, time.Second},
		{"a run that lasts until its limit", Scenario{Clients: 1, Whole: true}, 0},
	} {
		rigWant(t, tt.name, tt.s.WithSystem(System{Service: rigService()}).Settle, tt.want)
	}
}

func TestMutantIsFoundByTheFirstViolationOnly(t *testing.T) {
	s := &Scenario{Finds: []string{"bug"}}
	bug, other := &sim.Violation{ID: "bug"}, &sim.Violation{ID: "other"}
	rigWant(t, "no violation", s.Found(&Report{}), false)
	rigWant(t, "the first", s.Found(&Report{Violations: []*sim.Violation{bug, other}}), true)
	rigWant(t, "a later one", s.Found(&Report{Violations: []*sim.Violation{other, bug}}), false)
}
