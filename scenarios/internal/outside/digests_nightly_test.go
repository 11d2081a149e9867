//go:build expensive && nightly

package outside

func init() {
	localSample = sample{seeds: 3, nth: 1}
	childSample = localSample
}

var _ = TestEqualDigestsAloneAndInABatch
var _ = TestEqualDigestsInOtherProcesses
var _ = TestEqualDigestsWithTheRaceDetector
var _ = TestEqualDigestsInWebAssembly
