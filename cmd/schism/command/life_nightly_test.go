//go:build expensive && nightly

package command_test

func init() { machineLives = 1000 }

var _ = TestLivesOfCasesOfMachines
