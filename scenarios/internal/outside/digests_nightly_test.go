//go:build expensive && nightly

package outside

func init() {
	ownSample = sample{seeds: 3, nth: 1}
	printedSample = ownSample
}

var _ = TestEqualDigestsAloneAndInABatch
var _ = TestEqualDigestsInOtherProcesses
var _ = TestEqualDigestsWithTheRaceDetector
var _ = TestEqualDigestsInWebAssembly
