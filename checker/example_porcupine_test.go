package checker_test

import (
	"fmt"
	"strings"

	"github.com/anishathalye/porcupine"

	"schism/checker"
	"schism/sim"
)

// timedOut is the output with which counter takes an operation that has no reply.
const timedOut = -1

// counter adds its input, and returns the sum.
var counter = porcupine.Model{
	Init: func() any { return 0 },
	Step: func(state, input, output any) (bool, any) {
		sum := state.(int) + input.(int)
		return output == sum || output == timedOut, sum
	},
}

// additions is a history in which c1 adds 5 and gets no reply. Then c2 adds 1, and gets 6.
var additions = []sim.Op{
	{Client: sim.Client(1), Process: 0, Input: 5, Outcome: sim.Unknown, CallSeq: 1, ReturnSeq: sim.StillOpen},
	{Client: sim.Client(2), Process: 1, Input: 1, Output: 6, Outcome: sim.OK, CallSeq: 2, ReturnSeq: 3},
}

func ExampleSpecOf() {
	withStandIn := checker.SpecOf[int, int](counter, timedOut)
	fmt.Println(checker.Judge(withStandIn, additions, checker.DefaultBudget).Verdict)

	without := checker.SpecOf[int, int](counter)
	fmt.Println(checker.Judge(without, additions, checker.DefaultBudget).Verdict)
	// Output:
	// valid
	// unknown
}

// The reply 6 is right only if the log also has the unanswered operation.
func ExampleJudgeApplied() {
	spec := checker.SpecOf[int, int](counter)
	log := []checker.AppliedOp{{Op: 0, Output: 5}, {Op: 1, Output: 6}}
	fmt.Println(checker.JudgeApplied(spec, additions, log, checker.DefaultBudget).Verdict)
	fmt.Println(checker.JudgeApplied(spec, additions, log[1:], checker.DefaultBudget).Verdict)
	// Output:
	// valid
	// invalid
}

func ExampleOperations() {
	fmt.Println(porcupine.CheckOperations(counter, checker.Operations(additions, timedOut)))
	// Output: true
}

func ExampleReplyOf() {
	fmt.Println(checker.ReplyOf(&additions[1]))
	// Output: 6
}

// A judge has reached its verdict by rules of its own, and names the model with which porcupine can draw the history.
func ExampleOfferVisualization() {
	report := checker.Passed("sums", len(additions))
	checker.OfferVisualization(&report, checker.SpecOf[int, int](counter, timedOut), additions, checker.VisualBudget)

	var page strings.Builder
	err := report.Visualize(&page, []checker.Note{{Seq: 2, Kind: "faults", Text: "crash n1"}})
	fmt.Println(strings.Contains(page.String(), "crash n1"), err)
	// Output: true <nil>
}
