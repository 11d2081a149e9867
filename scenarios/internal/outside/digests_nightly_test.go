//go:build expensive && nightly

package outside

func init() { printedSeeds = digestSeeds }

var _ = TestEqualDigestsInOtherProcesses
var _ = TestEqualDigestsWithTheRaceDetector
var _ = TestEqualDigestsInWebAssembly
