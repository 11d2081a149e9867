//go:build expensive && nightly && linux

package hashicorpraft

func init() { repeatEvery = 1 }

var _ = TestRunsAreValidAndRepeat
