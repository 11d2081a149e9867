package tuning

import (
	"fmt"

	"schism/checker"
)

// DescribeGap names two groups that can decide without each other under q. It returns "" if there are none, which is
// exactly when Raft is safe with q. No check relies on it.
func DescribeGap(q checker.Quorums) string {
	election, commit := q.Sizes()
	first := func(n int) checker.ServerSet { return 1<<n - 1 }
	electors := first(election)
	switch {
	case election+commit <= q.Servers:
		return fmt.Sprintf("{%v} can elect a leader while {%v} can commit, and the two groups do not overlap",
			electors, first(commit)<<election)
	case 2*election <= q.Servers:
		return fmt.Sprintf("{%v} and {%v} can each elect a leader of one term, and the two groups do not overlap",
			electors, electors<<election)
	}
	return ""
}
