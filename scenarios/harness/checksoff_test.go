package harness

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestChecksAreListedAsOffUntilTheSystemHasTheirParts(t *testing.T) {
	const failover, leaders, views, service = failoverOff, leadersOff, viewsOff, availabilityOff
	for _, tt := range []struct {
		name    string
		servers int
		y       System
		want    []string
	}{
		{"a cluster", 3, System{}, []string{failover, leaders, views, service}},
		{"one server", 1, System{}, nil},
		{"whole programs", 3, System{Protocol: Protocol{Goroutines: true}}, []string{failover}},
		{"safety only", 3, System{SafetyOnly: true}, []string{recoveryOff, leaders, views, service}},
		{"a server may be down", 3, System{Availability: checker.Availability{MayBeDown: 1}},
			[]string{leaders, views, service}},
		{"a bare quorum serves", 3, System{Availability: checker.Availability{BareQuorum: true}},
			[]string{leaders, views, service}},
		{"logs", 3, System{Replica: rigReplica}, []string{failover, service}},
		{"states", 3, System{Eventual: Eventual{State: func(sim.Machine) []string { return nil }}},
			[]string{failover, service}},
		{"decisions", 3, System{Decisions: checker.Decisions{Of: func(sim.Machine) []checker.Decision { return nil }}},
			[]string{failover, leaders, service}},
	} {
		h := rigRunner(&Scenario{Servers: tt.servers, System: tt.y}).Host
		h.prepare(&Options{})
		slices.Sort(h.Run.checksOff)
		slices.Sort(tt.want)
		if !slices.Equal(h.Run.checksOff, tt.want) {
			t.Errorf("%s: these checks are off: %q, want %q", tt.name, h.Run.checksOff, tt.want)
		}
	}
}
