package command_test

import (
	"os"
	"runtime/debug"
)

// These tests allocate much and keep little, so Go's default would spend much of their time on garbage collection. The
// processes of TestEachWayInTunesTheCollector must start with that default.
func init() {
	if os.Getenv("WAY_IN") == "" {
		debug.SetGCPercent(600)
	}
}
