//go:build expensive && nightly

package systemtest

import (
	"testing"

	"schism/scenarios"
)

func init() {
	*procedureCount = 10_000
	*savedProcedures = 200
	drawnSchedules = 100
	lastGeneratedScript = 500
	continuedRuns = 300
	observedScenarios = scenarios.All
}

var _ = TestCorrectProceduresAreValid
var _ = TestSavedProceduresPass
var _ = TestManyGeneratedScriptsAreValid
var _ = TestAContinuedRunIsThatOfItsCase
var _ = TestDrawnSchedulesAreAccepted
var _ = TestCorrectServersAreNotBlamedWithoutObservers

func TestServersThatAlwaysAnswerAreLiveInManyRuns(t *testing.T) { huntEcho(t, 150) }
