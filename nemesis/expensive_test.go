//go:build expensive

package nemesis_test

import "testing"

func TestCoresHaveEverySizeAndOthersEveryFate(t *testing.T) {
	sizes, fates := testCores(t, 40)
	if len(sizes) != 3 || sizes[3] < 5 || sizes[4] < 5 || sizes[5] < 5 {
		t.Errorf("cores by size: %v", sizes)
	}
	if len(fates) != 5 {
		t.Errorf("fates: %v", fates)
	}
}

// waitingEvery is the distance between the faults of the next test. The build tag nightly lowers it.
var waitingEvery = 6

func TestTypingErrorsAreNoticedInFaultsThatWait(t *testing.T) {
	testTypingErrors(t, waitingEvery, "30ms after leader-elected#2 ", "0s when write-pending on n3 ")
}

func TestWorldIsWholeAfterMoreDrawnSchedules(t *testing.T) { testWholeAfterDrawn(t, 2, 9) }

func TestPlainerFaultsEndOnManyPaths(t *testing.T) { testPlainerFaults(t, 20_000) }
