package harness

import (
	"testing"

	"schism/sim"
)

func TestDecisionsAreAddedToTheMomentOfTheirOwnStep(t *testing.T) {
	server := rigMachine(func(_ sim.Event, out *sim.Effects) { out.Decide("it is alone", "lead") })
	for _, tt := range []struct {
		name string
		// The moment with the index turnAt belongs to the event turn. The only step of the run is the event 1.
		turn   uint64
		turnAt int
		want   string
	}{
		{"the moment of the step", 1, 0, "n1 leads: it is alone -> lead"},
		{"the moment of another step", 2, 0, "n1 leads"},
		{"the step has no moment", 1, 1, "n1 leads"},
	} {
		tale := &narrator{turn: tt.turn, turnAt: tt.turnAt, moments: []TimelineEvent{{Text: "n1 leads"}}}
		result := sim.NewWorld(sim.Config{Servers: 1, NewServer: func(sim.NodeID) sim.Machine { return server },
			Chooser: sim.NewSeeded(1), Limit: rigSecond, Trace: &reasons{tale: tale}}).Run()
		rigWant(t, tt.name+": the violation", result.Violation, nil)
		rigWant(t, tt.name, tale.moments[0].Text, tt.want)
	}
}
