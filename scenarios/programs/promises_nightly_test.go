//go:build expensive && nightly && linux

package programs_test

import "testing"

func TestFlushingServerKeepsItsPromisesInThousandRuns(t *testing.T) {
	testFlushingServerPasses(t, 1000)
}
