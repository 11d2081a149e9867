//go:build expensive

package systemtest

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/testdata/caspaxos"
)

// TestSmallRunsFindAForgottenPromise takes ranges of 100 seeds, which a test has by default.
func TestSmallRunsFindAForgottenPromise(t *testing.T) {
	const ranges, seeds = 10, 100
	small := scenarios.Table{caspaxos.Table.Must("caspaxos/small")}
	found := 0
	for i := range uint64(ranges) {
		o := scenarios.HuntOptions{Seeds: scenarios.Seeds{First: i*seeds + 1, Last: (i + 1) * seeds}}
		if f := scenarios.HuntAll(t.Context(), small, o).First(); f != nil && f.ID == "linearizability" {
			found++
		}
	}
	if found < ranges-1 {
		t.Errorf("%d of %d ranges of seeds have found the mistake", found, ranges)
	}
}
