//go:build expensive && nightly && linux

package programs_test

func init() {
	correctRaftRuns = 60
	extremeRuns = 300
}

var _ = TestPlainRaftIsCorrect
var _ = TestPlainRaftIsCorrectUnderExtremeConditions
var _ = TestRaftRulesPassACorrectServerOverHTTP
