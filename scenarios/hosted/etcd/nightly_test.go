//go:build expensive && nightly && linux

package etcd

func init() { repeatEvery = 1 }

var _ = TestRunsAreValidAndRepeat
