//go:build expensive && nightly

package systemtest

var _ = TestRunsFromDrawnStatesAreValid
var _ = TestStatesOfRunsAreAccepted
var _ = TestTableFollowsTheElectionRule

func init() {
	*statesHarvested = 400
	*statesRuns = 5_000
	statesAreThorough = true
}
