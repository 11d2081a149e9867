//go:build expensive && nightly && linux

package command_test

func init() { programLives = 30 }

var _ = TestLivesOfCasesOfPrograms
