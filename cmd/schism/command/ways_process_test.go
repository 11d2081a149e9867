//go:build unix

package command

import (
	"os"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

// spinner is a machine whose first step never ends.
type spinner struct{}

func (spinner) Step(sim.Time, sim.Event, *sim.Effects) {
	for n := 0; ; n++ {
	}
}

func TestMachineWithABuildIsCheckedForHangs(t *testing.T) {
	if os.Getenv("WAY_IN") != "" {
		s := unjudged("a", constant{})
		s.System.Build = "v1.4.2"
		s.System.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return spinner{} }
		os.Args = []string{os.Args[0], "hunt", "a", "--seeds=7"}
		Main(scenarios.Hosting(*s, s.System))
	}

	// The limit of CPU time ends a hang that is not noticed.
	const env = "ulimit -c 0; ulimit -t 10; WAY_IN=main SCHISM_HANG=200ms SCHISM_WATCH=0 "
	expect(t, t.TempDir(), env+`"$TEST" -test.run `+t.Name(), 3, "seed 7")
}
