package harness

import (
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios/internal/cases/remark"
	"schism/sim"
)

func TestChecksAreListedAsOffUntilTheSystemHasTheirParts(t *testing.T) {
	failover, leaders, views, service := failoverOff, leadersOff, viewsOff, availabilityOff
	for _, tt := range []struct {
		name    string
		servers int
		y       System
		want    []remark.Remark
	}{
		{"a cluster", 3, System{}, []remark.Remark{failover, leaders, views, service}},
		{"one server", 1, System{}, nil},
		{"whole programs", 3, System{Protocol: Protocol{Goroutines: true}}, []remark.Remark{failover}},
		{"safety only", 3, System{SafetyOnly: true}, []remark.Remark{recoveryOff, leaders, views, service}},
		{"a server may be down", 3, System{Availability: checker.Availability{MayBeDown: 1}},
			[]remark.Remark{leaders, views, service}},
		{"a bare quorum serves", 3, System{Availability: checker.Availability{BareQuorum: true}},
			[]remark.Remark{leaders, views, service}},
		{"logs", 3, System{Replica: rigReplica}, []remark.Remark{failover, service}},
		{"states", 3, System{Eventual: Eventual{State: func(sim.Machine) []string { return nil }}},
			[]remark.Remark{failover, service}},
		{"decisions", 3, System{Decisions: checker.Decisions{Of: func(sim.Machine) []checker.Decision { return nil }}},
			[]remark.Remark{failover, leaders, service}},
	} {
		h := rigRunner(&Scenario{Servers: tt.servers, System: tt.y}).Host
		h.prepare(&Options{})
		got, want := remark.Texts(h.Run.checksOff), remark.Texts(tt.want)
		if !slices.Equal(slices.Sorted(slices.Values(got)), slices.Sorted(slices.Values(want))) {
			t.Errorf("%s: these checks are off: %q, want %q", tt.name, got, want)
		}
	}
}

func TestRemarksKeepTheirKindsWhateverTheirWords(t *testing.T) {
	s := rigScenario()
	s.System.Setup = func(r *Run) (parts System) {
		Notify(r, remark.HushedWrite, "any words")
		r.Notice("plain")
		r.CheckOff(forcedOff.String())
		rigWant(t, "the words of a forced restart count as one", IsForced(r), false)
		return parts
	}
	r := s.Run(1, Options{})
	want := []remark.Remark{{Kind: remark.HushedWrite, Subject: "any words"}, {Subject: "plain"}}
	if got := NoticesIn(r); !slices.Equal(got, want) || r.ChecksOff[0] != forcedOff.String() {
		t.Errorf("got the notices %+v, and the checks %q", got, r.ChecksOff)
	}
}
