package zoo

import (
	"slices"
	"testing"

	"schism/scenarios/harness"
	"schism/sim"
)

func TestBugsFailPastViolations(t *testing.T) { testBugsPastViolations(t, 4) }

// testBugsPastViolations takes a number of bugs that break an invariant, half of them from each system.
func testBugsPastViolations(t *testing.T, count int) {
	t.Run("raft", func(t *testing.T) { testSamplePastViolations(t, plantAll(raftTables), count/2) })
	t.Run("zab", func(t *testing.T) { testSamplePastViolations(t, plantAll(zabTables), count/2) })
}

func testSamplePastViolations(t *testing.T, all []failingMutant, count int) {
	stride := len(all) / count / 2 // many bugs are only found by a judge
	tested := 0
	for i := 0; i < len(all) && tested < count; i += stride {
		m := all[i]
		if slices.Contains(slowBugs, m.bug) {
			continue
		}
		stopped := m.scenario.Run(m.seed, harness.Options{}).Violation
		if stopped == nil {
			continue
		}

		tested++
		t.Log(m.scenario.Name, stopped.ID)
		r := m.scenario.Run(m.seed, harness.Options{PastViolations: true})
		isSame := func(v *sim.Violation) bool { return v.ID == stopped.ID }
		if !slices.ContainsFunc(r.Violations, isSame) || r.Events < stopped.Seq {
			t.Errorf("%s: %d events and the violations %v, want %v", m.name(), r.Events, r.Violations, stopped)
		}
	}
	if tested < count {
		t.Errorf("only %d bugs break an invariant", tested)
	}
}
