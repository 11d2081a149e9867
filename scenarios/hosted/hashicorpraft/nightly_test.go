//go:build expensive && nightly && linux

package hashicorpraft

func init() {
	*runs = 14
	repeatEvery = 1
}

var _ = TestRunsAreValidAndRepeat
