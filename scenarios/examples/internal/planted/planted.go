// Package planted runs the examples and their planted bugs, for the tests of the examples.
package planted

import (
	"time"

	"schism/nemesis"
	"schism/scenarios"
)

// maxSeeds is the number of runs within which a planted bug must be found.
const maxSeeds = 200

// Find returns the first run of y, in the named scenario of [scenarios.Usual], that has the violation.
func Find(t scenarios.TB, y scenarios.System, scenario, violation string) *scenarios.Report {
	t.Helper()
	runner := scenarios.NewRunner(usual(t, y, scenario))
	for seed := uint64(1); seed <= maxSeeds; seed++ {
		r := runner.Run(seed, scenarios.Options{})
		for _, v := range r.Violations {
			if v.ID == violation {
				return r
			}
		}
	}
	t.Fatalf("no %s in %d runs of %s", violation, maxSeeds, scenario)
	return nil
}

// Run returns a run of y with the given faults, which must end within 30 s.
func Run(t scenarios.TB, y scenarios.System, faults string) *scenarios.Report {
	t.Helper()
	schedule, err := nemesis.ParseSchedule(faults)
	if err != nil {
		t.Fatalf("%v", err)
	}
	s := usual(t, y, "calm")
	s.Plan, s.HealAt = nemesis.Script(schedule), 30*time.Second
	return s.Run(1, scenarios.Options{})
}

// usual returns the named scenario for y.
func usual(t scenarios.TB, y scenarios.System, name string) *scenarios.Scenario {
	t.Helper()
	s, err := scenarios.Table(scenarios.Usual("planted", y)).Find("planted/" + name)
	if err != nil {
		t.Fatalf("%v", err)
	}
	return s
}
