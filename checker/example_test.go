package checker_test

import (
	"fmt"

	"schism/checker"
	"schism/sim"
)

// register is the specification of a register that holds 0 at first. The input of an operation is "read" or the
// value to write. A write returns "ok", and a read returns the value that was written last.
var register = checker.Spec[string, string, string]{
	Init: func() string { return "0" },
	Step: func(value string, in, out *string) (next string, allowed bool) {
		if *in == "read" {
			return value, out == nil || *out == value
		}
		return *in, true
	},
}

// The read of c2 begins after the write of c1 has ended, and returns the old value.
func Example() {
	history := []sim.Op{
		{Client: sim.Client(1), Process: 0, Input: "1", Output: "ok", Outcome: sim.OK,
			CallSeq: 1, ReturnSeq: 2},
		{Client: sim.Client(2), Process: 1, Input: "read", Output: "0", Outcome: sim.OK,
			CallSeq: 3, ReturnSeq: 4},
	}
	fmt.Print(checker.Judge(&register, history, checker.DefaultBudget))
	// Output:
	// linearizability: invalid: the history: read -> 0 by c2 cannot be linearized; 2 of 2 operations show it
	//   [0.000000s … 0.000000s] c1 1 -> ok
	// > [0.000000s … 0.000000s] c2 read -> 0
	// without its reply, this order explains the others:
	//     1 -> ok; state: 1
	// it was called after `1 -> ok` had returned
}
