//go:build expensive && nightly

package replicated_test

import "testing"

func init() { takesTurns = false }

var _ = TestBugsAreFoundShrunkAndReplayed
var _ = TestClassicBugsNeedNoFault

// TestCorrectMachinesAreValidInManyRuns makes over 3,000 runs.
func TestCorrectMachinesAreValidInManyRuns(t *testing.T) { testCorrectMachines(t, 24) }
