//go:build expensive

package scenarios_test

import (
	"testing"

	"schism/scenarios"
)

// TestEveryScenarioReachesItsMarks runs the correct systems with enough seeds that Hunt requires all their marks.
func TestEveryScenarioReachesItsMarks(t *testing.T) {
	for _, s := range scenarios.All {
		if s.Mutant() {
			continue
		}
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			scenarios.Hunt(t, s, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 30}))
		})
	}
}

func TestCasesOfEveryScenarioReplay(t *testing.T) { testRoundTrips(t, 1) }
