//go:build expensive && nightly && linux

package command_test

func init() { programDraws = 25 }

var _ = TestVerdictsOnProgramsAreTrue
