//go:build expensive && nightly && linux

package programs_test

import (
	"context"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

func init() {
	surveyRuns = manySurveyRuns
	*variations = 40
	*serviceRuns = 3
	hangSeeds = 2
	claimSeeds = 4
	correctReplicaSeeds = 3
	stuckSeeds = 2
	isNightly = true
}

// TestCorrectProgramsInManyRuns repeats the tests that take the flag -schism.runs with more seeds.
func TestCorrectProgramsInManyRuns(t *testing.T) {
	const manySeeds = 24
	sample := *seeds
	t.Cleanup(func() { *seeds = sample })
	*seeds = max(sample, manySeeds)
	t.Run("healthy", TestHealthyExamples)
	t.Run("repeat", TestRunsRepeat)
	t.Run("requests", TestHealthyServersPassWithRequests)
	t.Run("leaks", TestNothingLeaks)
	t.Run("correct", TestCorrectServersRaiseNoAlarm)
	t.Run("planted", TestProgramsThatAreCorrectOnLinuxPass)
}

var _ = TestSurveyFindsGuaranteesOfSmallServers
var _ = TestHealthyServicesPass
var _ = TestReportNamesTheRootOfAHang
var _ = TestEachClaimOfAvailabilityWithAWholeProgram
var _ = TestSafeHabitsOfMessagesRaiseNoAlarmAndHideNoBug
var _ = TestFaultyReplicasAreFoundWithoutLogPatterns
var _ = TestAStuckClusterWithOtherTrafficFailsInEachSeed
var _ = TestBugsOfMaintenanceAreFoundShrunkAndExplained
var _ = TestFailuresAreViolations
var _ = TestProbesRepeatUnderTheCollector
var _ = TestTrialRefusesMisreadReplies
var _ = TestSweepFindsALostWriteBehindAFailedFirstStart

// About one failure in five needs more runs to lose its operations, so this test asks for two of three.
func TestLongRunsShrinkInFewRuns(t *testing.T) {
	s := usual(t, unloggedRaft("unsaved-entries"), "blackout")
	failures := 0
	shrunk := 0
	for seed := uint64(1); seed <= 12 && failures < 3 && shrunk < 2; seed++ {
		if s.Run(seed, scenarios.Options{}).Verdict != checker.Invalid {
			continue
		}
		failures++
		c := scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
		small, err := scenarios.Shrink(context.Background(), c, scenarios.ShrinkOptions{Runs: 60})
		if err != nil {
			t.Fatal(err)
		}
		t.Log(small)
		if small.From.Ops < 200 || small.To.Faults > 5 {
			t.Errorf("want at most 5 faults from a long run:\n%s", small.Case.Text())
		}
		if small.Case.Workload.Ops() <= 10 {
			shrunk++
		}
	}
	if shrunk < 2 {
		t.Errorf("%d of %d failures have at most 10 operations, want 2 of 3", shrunk, failures)
	}
}
