//go:build expensive

package saved

import "runtime/debug"

// These tests allocate much and keep little, so Go's default would spend much of their time on garbage collection.
func init() { debug.SetGCPercent(600) }
