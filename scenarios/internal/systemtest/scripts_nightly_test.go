//go:build expensive && nightly

package systemtest

func init() { *scriptRuns = 5000 }

var _ = TestScripts
