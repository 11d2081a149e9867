package zoo

import (
	"slices"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/variant"
)

// TestReplicaViewAloneShowsBrokenRules finds bugs of Raft by the checks of conformance that hosted systems get.
func TestReplicaViewAloneShowsBrokenRules(t *testing.T) {
	all := slices.Concat(protocolMutants, raftMutants)
	for _, c := range []struct{ mutant, scenario, finds string }{
		{"E08", "raft/kv/swarm", "elected-without-quorum"},
		{"E06", "raft/kv/bad-elections", "leader-incomplete"},
		{"D02", "raft/kv/calm", "served-without-quorum"},
	} {
		m := all[slices.IndexFunc(all, func(m raftMutant) bool { return m.id == c.mutant })]
		m.scenario = c.scenario
		s := m.mutated()
		s.System = variant.Rewired(s.System, func(y *harness.System) { y.Observers, y.Conformance = nil, nil })
		s.System.HarmOnly = false
		for seed := uint64(1); s.Run(seed, harness.Options{}).ID() != c.finds; seed++ {
			if seed == 50 {
				t.Fatalf("%s: %d seeds of %s have no %s", m.bug, seed, c.scenario, c.finds)
			}
		}
	}
}
