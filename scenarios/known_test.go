package scenarios_test

import (
	"slices"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

func TestKnownFindingCoversItsSecondOpinion(t *testing.T) {
	knowing := func(id string) *scenarios.Scenario {
		known := scenarios.KnownFinding{ID: id, Reason: "reads are local"}
		return scenarios.Table{scenarios.Must("etcd/serializable-reads")}.WithKnown(known)[0]
	}
	isSecond := func(v *sim.Violation) bool { return v.ID == "linearizability" }
	for seed := uint64(1); seed <= 30; seed++ {
		r := knowing("fresh-reads").Run(seed, scenarios.Options{})
		if !slices.ContainsFunc(r.Violations, isSecond) {
			continue
		}
		if r.Known == nil || r.ID() != "fresh-reads" {
			t.Errorf("seed %d: %s is not known", seed, r.ID())
		}
		if r := knowing("linearizability").Run(seed, scenarios.Options{}); r.Known != nil {
			t.Errorf("seed %d: a finding for the second opinion covers the first", seed)
		}
		return
	}
	t.Fatal("no run has a second opinion")
}
