package harness

import (
	"testing"

	"schism/checker"
	"schism/sim"
)

func TestRestartsCountOnlyIncarnationsThatHaveBegun(t *testing.T) {
	for faults, want := range map[string]int{
		"":                           0,
		"1s crash n1":                0,
		"1s crash n1\n2s restart n1": 1,
		"1s crash n1\n2s restart n1\n3s crash n1": 1,
	} {
		rigWant(t, faults, restarts(rigWorld{faults: faults}.view(t)), want)
	}
	world := NewRunner(rigScenario()).World(sim.NewSeeded(1), Options{})
	rigWant(t, "before the first start", restarts(world.View()), 0)
}

func TestJudgedIsTheFailedCheckOfTheFirstViolation(t *testing.T) {
	r := &Report{Violations: []*sim.Violation{{ID: "convergence"}}, Judgements: []Judgement{
		{Report: checker.Report{Check: "convergence", Verdict: checker.Valid, Reason: "it has passed"}},
		{Report: checker.Report{Check: "other", Verdict: checker.Invalid, Reason: "another check"}},
		{Report: checker.Report{Check: "convergence", Verdict: checker.Invalid, Reason: "the cause"}},
	}}
	rigWant(t, "the judgement", r.Judged().Reason, "the cause")
}
