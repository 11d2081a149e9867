//go:build expensive

package zoo

import "testing"

// TestSeedsAreTheFirst checks that no seed before that of a mutant finds its bug.
func TestSeedsAreTheFirst(t *testing.T) { testFirstSeeds(t, true) }

// testFirstSeeds takes every eighth mutant if sample is set, and else the others.
func testFirstSeeds(t *testing.T, sample bool) {
	for i, m := range failingMutants() {
		if (i%8 == 0) != sample {
			continue
		}
		t.Run(m.name(), func(t *testing.T) {
			t.Parallel()
			if r := m.firstFailure(max(m.seed, 1) - 1); r != nil {
				t.Errorf("%s first fails with seed %d, not %d: %v", m.scenario.Name, r.Seed, m.seed, r.Violations)
			}
		})
	}
}
