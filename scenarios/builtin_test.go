package scenarios_test

import (
	"os"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/testconfig"
)

// TestScenarios runs every scenario with the seeds that the flags set: by default 1-5 for a swarm, and otherwise 1. A
// failure prints commands that repeat it. A mutant passes if its bug is found. If seeds or a case are named, a mutant
// is tested like any other scenario, and fails.
func TestScenarios(t *testing.T) {
	for _, s := range scenarios.All {
		t.Run(s.Name, func(t *testing.T) {
			t.Parallel()
			if s.Mutant() && !seedsNamed && os.Getenv("SCHISM_CASE") == "" {
				testMutant(t, s)
				return
			}
			testScenario(t, s)
		})
	}
}

func testScenario(t *testing.T, s *scenarios.Scenario) {
	seeds := seedsFlag
	if !seedsNamed && *flagRuns == 0 && !strings.HasSuffix(s.Name, "/swarm") {
		seeds.Last = seeds.First // TestEveryScenarioReachesItsMarks runs more
	}
	skipCases := func(c *testconfig.Config) { c.SkipsCases = true } // TestCorpus replays them
	withTime := func(c *testconfig.Config) { c.Time = *flagTime }
	scenarios.Hunt(t, s, scenarios.WithSeeds(seeds), withTime, skipCases)
}

// testMutant checks that the planted bug is found within 50 seeds.
func testMutant(t *testing.T, s *scenarios.Scenario) {
	const within = 50
	runner := scenarios.NewRunner(s)
	for seed := uint64(1); seed <= within; seed++ {
		r := runner.Run(seed, scenarios.Options{})
		if r.Verdict != checker.Invalid {
			continue
		}
		if id := r.Violations[0].ID; !slices.Contains(s.Finds, id) {
			t.Errorf("seed %d finds %s, want one of %v\n%s", seed, id, s.Finds, r.Failure())
		}
		return
	}
	t.Errorf("%d seeds do not find any of %v", within, s.Finds)
}
