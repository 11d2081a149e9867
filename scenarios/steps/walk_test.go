package steps_test

import (
	"flag"
	"strconv"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/steps"
)

// These are the numbers of walks on each correct system. The build tag nightly raises them.
var machineWalks, programWalks = 10, 2

func TestWalksOnMachinesRaiseNoAlarm(t *testing.T) {
	for _, s := range machines {
		checkWalks(t, s, machineWalks, walk)
	}
}

// checkWalks makes a fixed sample of walks, unless rapid's flags ask for another.
func checkWalks(t *testing.T, s *scenarios.Scenario, n int, test func(*rapid.T, *steps.Cluster)) {
	for name, value := range map[string]string{"rapid.checks": strconv.Itoa(n), "rapid.seed": "1"} {
		if f := flag.Lookup(name); f.Value.String() == f.DefValue {
			f.Value.Set(value)
			defer f.Value.Set(f.DefValue)
		}
	}
	t.Run(s.Name, func(t *testing.T) { steps.Check(t, s, test) })
}
