//go:build expensive && nightly && linux

package programs_test

import (
	"testing"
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
var _ = TestProbesRepeatUnderTheCollector
var _ = TestTrialRefusesMisreadReplies
var _ = TestEveryLineFindsALostWriteBehindAFailedFirstStart
