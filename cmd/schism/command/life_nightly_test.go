//go:build expensive && nightly

package command_test

func init() { machineLives, programLives, earlierLives = 1000, 30, 1000 }
