package rapidtest_test

import (
	"fmt"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/rapidtest"
)

// A test passes this scenario and this generator to CheckCases. The property minorityIsFrozen is in quorum_test.go.
func Example() {
	s := scenarios.Must("raft/kv/split-2-3").WithProperty("minority-frozen", minorityIsFrozen)
	s.System.Sizes = []int{3, 4, 5, 6, 7}
	cases := rapid.Custom(func(t *rapid.T) *scenarios.Case {
		c := rapidtest.Case(s).Draw(t, "case")
		c.Schedule = rapidtest.ScheduleOf(c, rapidtest.Partition(c)).Draw(t, "schedule")
		return c
	})
	report, err := cases.Example(1).Run(scenarios.Options{})
	if err != nil {
		fmt.Println(err)
		return
	}
	fmt.Println(report.Judgements[0].Name, report.Judgements[0].Verdict)
	// Output: minority-frozen valid
}
