//go:build expensive && nightly && linux

package etcd

func init() {
	*runs = 17
	repeatEvery = 1
}

var _ = TestRunsAreValidAndRepeat
