//go:build expensive && nightly && linux

package steps_test

func init() {
	machineWalks, programWalks = 1000, 50
	mostStepBytes = 32 << 20
}

var _ = TestWalksOnMachinesRaiseNoAlarm
var _ = TestWalksOnProgramsRaiseNoAlarm
var _ = TestCaseOfAnySizeIsRefusedOrCanBeRead
