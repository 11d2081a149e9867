//go:build expensive && nightly && linux

package gotest

func init() { replayedSeeds = 30 }

var _ = TestReplayedSeedsSurviveNewLogStatements
