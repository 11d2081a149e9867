//go:build expensive && nightly

package command_test

func init() { earlierLives = 1000 }

var _ = TestLivesOfEarlierFailures
