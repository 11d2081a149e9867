//go:build expensive && nightly

package scenarios_test

import (
	"testing"

	"schism/scenarios"
)

func init() { huntedEvery = 1 }

var _ = TestHuntsMakeTheSameRunsAsSeedsAlone

func TestObservingDoesNotChangeTheOtherRuns(t *testing.T) { testObserving(t, false) }

// TestHuntOfEveryScenarioPasses runs the correct systems with more seeds.
func TestHuntOfEveryScenarioPasses(t *testing.T) {
	forCorrectScenarios(t, func(t *testing.T, s *scenarios.Scenario) {
		scenarios.Hunt(t, s, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: markSeeds}))
	})
}

func TestCasesOfEveryScenarioReplay(t *testing.T) { testRoundTrips(t, 1) }
