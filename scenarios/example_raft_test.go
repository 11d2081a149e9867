package scenarios_test

import (
	"fmt"

	"schism/scenarios"
)

// The same partition of a Raft: the old leader and the server on its side refuse writes, and the other three elect a
// leader and go on.
func ExampleMust() {
	report := scenarios.Must("raft/kv/split-2-3").Run(1, scenarios.Options{Story: true})
	for _, event := range report.Moments {
		fmt.Println(event.At, event.Text)
	}
	fmt.Println(report.Verdict)
	// Output:
	// 0.334555s n5 leads term 1
	// 2.741690s split leader+1 | rest: {n1 n5} | {n2 n3 n4}
	// 3.071658s n4 leads term 2, while n5 still believes that it leads term 1
	// 3.464871s c1 asks n5: put z 1.6
	// 3.473257s n1 and n5 have "put z 1.6": 2 of 5, 1 short of a majority
	// 3.934555s n5 has not heard from a quorum, and no longer leads term 1
	// 3.934555s n5 cannot finish a write of c1: it has lost the leadership, so the outcome is unknown
	// 3.984555s n1, which reaches 2 of 5 servers, refuses a write of c1: it is not the leader, and refers to n5
	// 3.984555s n5, which reaches 2 of 5 servers, refuses a write of c1: it is not the leader, and knows of none
	// 4.434555s n2 refuses a write of c1: it is not the leader, and refers to n4
	// 4.452607s n2, n3 and n4 have "put z 1.6": 3 of 5
	// 4.454553s n4, which reaches 3 of 5 servers, acknowledges a write of c1: committed; the store is at revision 6
	// 5.045095s c2 asks n4: txn {version z > 0; version x > 0} then {delete z; put x 2.7} else {get z}
	// 5.053252s n2, n3 and n4 have "txn {version z > 0; version x > 0} then {delete z; put x 2.7} else {get z}": 3 of 5
	// 5.061785s n4, which reaches 3 of 5 servers, acknowledges a write of c2: committed; its conditions did not hold
	// 6.121565s recover
	// 6.175606s n1 removes entries that its leader does not have
	// 6.177771s n5 removes entries that its leader does not have
	// valid
}
