//go:build expensive && nightly

package command_test

func init() { machineLives, programLives = 1000, 30 }
