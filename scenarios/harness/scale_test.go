package harness

import (
	"slices"
	"testing"

	"schism/scenarios/internal/faults/timescale"
	"schism/sim"
)

func TestScaleIsMeasuredOnlyForAScenarioThatHasNone(t *testing.T) {
	measure := func() timescale.Scale { return timescale.Scale{Factor: 4} }
	for _, tt := range []struct {
		name     string
		scenario Scenario
		want     int
	}{
		{"no scale yet", Scenario{tools: Tools{Scale: measure}}, 4},
		{"the scale of a case", Scenario{tools: Tools{Scale: measure}, scale: 2}, 2},
		{"a scenario of the user", Scenario{}, 1},
	} {
		rigWant(t, tt.name, tt.scenario.scaled().factor(), tt.want)
	}
}

func TestKnownLeaderStillClaimsToLead(t *testing.T) {
	v := rigWorld{}.view(t)
	for _, tt := range []struct {
		name          string
		latest        sim.NodeID
		leads, infers bool
		holders       []int
		want          sim.NodeID
	}{
		{"it leads", sim.Server(2), true, true, []int{1, 2}, sim.Server(2)},
		{"it has stepped down", sim.Server(2), false, true, []int{1, 2}, 0},
		{"the values show it", 0, false, true, []int{1, 2}, sim.Server(1)},
		{"no inference", 0, false, false, []int{1, 2}, 0},
		{"hidden values", 0, false, true, nil, 0},
	} {
		h := &host{tale: *newNarrator(false), infersLeader: tt.infers}
		h.tale.leader = tt.latest
		h.tale.roles[1].Leads = tt.leads
		h.stage.copies = rigCopies(v, slices.Repeat([][]int{tt.holders}, 4)...)
		rigWant(t, tt.name, h.knownLeader(v), tt.want)
	}
}
