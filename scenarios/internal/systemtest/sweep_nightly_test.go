//go:build expensive && nightly && linux

package systemtest

import (
	"fmt"
	"testing"

	"schism/scenarios"
)

func init() { randomSplits = 1000 }

var _ = TestSplitAtAnyInstantHasTheStepsOfARunOfTheSweep
var _ = TestClaimOfASweepHoldsForAProgram

func TestSweepsFailExactlyTheUnsafeQuorums(t *testing.T) {
	for election := 1; election <= 5; election++ {
		for commit := 1; commit <= 5; commit++ {
			s := scenarios.Must("raft/kv/calm").WithSetting("election-quorum", fmt.Sprint(election)).
				WithSetting("commit-quorum", fmt.Sprint(commit))
			code := 0
			for _, script := range []string{sweptWrite, sweptElection, sweptFailover} {
				if code == 0 {
					_, result := sweep(s.WithFaults(script), scenarios.HuntOptions{})
					code = result.ExitCode()
				}
			}
			if isSafe := 2*election > 5 && election+commit > 5; isSafe && code != 0 || !isSafe && code != 1 {
				t.Errorf("%d elect and %d commit: the exit code is %d", election, commit, code)
			}
		}
	}
}
