package programs

import (
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/sim"
)

type idleServer struct{}

func (idleServer) Step(sim.Time, sim.Event, *sim.Effects) {}

func TestOnlyACaseOfTheSameBuildSavesTheCalmRun(t *testing.T) {
	b := &blueprint{shapes: func() (string, error) { return "measured", nil }}
	var got string
	setUp := func(r *harness.Run) harness.System {
		got, _ = b.shapesFor(r)
		harness.Revise(r, shapesSetting, got, got)
		return harness.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return idleServer{} }}
	}
	y := harness.System{Build: "new", Setup: setUp}
	s := harness.Scenario{Name: "s", Servers: 1, Settle: time.Second}.WithSystem(y)

	for _, tt := range []struct{ build, recorded, want string }{
		{"new", "saved", "saved"},
		{"old", "saved", "measured"},
		{"new", unlearned, "measured"},
	} {
		c := &harness.Case{Scenario: s, Servers: 1, Build: tt.build,
			Settings: []harness.Setting{{Name: shapesSetting, Value: tt.recorded}}}
		if _, err := c.Run(harness.Options{}); err != nil || got != tt.want {
			t.Errorf("%+v: got %q, %v", tt, got, err)
		}
	}
}
