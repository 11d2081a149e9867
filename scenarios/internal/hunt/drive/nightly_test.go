//go:build expensive && nightly

package drive

func init() { comparedHunts = "100" }

var _ = TestHuntDoesNotDependOnTheWorkers
