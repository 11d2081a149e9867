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

// TestRareEffectsOfPlantedBugsAreExpected repeats runs whose violation is too rare for the other samples. ci draws new
// seeds for each commit, so it meets these violations too, and fails unless Finds lists them.
func TestRareEffectsOfPlantedBugsAreExpected(t *testing.T) {
	for _, test := range []struct {
		scenario string
		seed     uint64
		id       string
	}{
		{"raft/kv/rebuilt", 5000187, "service-leader"},
		{"zab/zk/canary", 5000837, "panic:zab.(*Peer).handleSync"},
	} {
		t.Run(test.scenario, func(t *testing.T) {
			s := scenarios.Must(test.scenario)
			r := scenarios.NewRunner(s).Run(test.seed, scenarios.Options{})
			if r.ID() != test.id {
				t.Fatalf("got %q, want %s; if the runs have changed, record another seed", r.ID(), test.id)
			}
			if !s.Found(r) {
				t.Errorf("%s is not in %v", test.id, s.Finds)
			}
		})
	}
}
