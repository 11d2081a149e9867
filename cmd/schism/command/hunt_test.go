package command

import (
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/ending"
)

func TestStoppedHuntCountsTheScenariosWithoutARun(t *testing.T) {
	for _, test := range []struct {
		runs []int
		want string
	}{
		{[]int{0, 4, 0}, "\nstopped by the time limit\nno violation in 4 runs: valid\nnot tested:\n" +
			"  2 of 3 scenarios had no run: " + scenarios.All[0].Name + ", " + scenarios.All[2].Name + "\n"},
		{[]int{1, 4, 1}, "\nstopped by the time limit\nno violation in 6 runs: valid\n"},
	} {
		r := &scenarios.HuntReport{Interrupted: true, End: ending.TimeLimit}
		for i, runs := range test.runs {
			r.Tallies = append(r.Tallies, scenarios.Tally{Scenario: scenarios.All[i], Runs: runs})
			r.Runs += runs
		}
		if out := schism.resultOf(r, "hunt", huntOutput{}).Text(); !strings.HasSuffix(out, test.want) {
			t.Errorf("after %v runs: got\n%swant %q", test.runs, out, test.want)
		}
	}
}

func TestMissedObligationsAreExplained(t *testing.T) {
	for missed := range 2 {
		tally := scenarios.Tally{Scenario: scenarios.All[0]}
		tally.Obligations = []scenarios.ObligationTally{{Obligations: checker.Obligations{Met: 9, Missed: missed}}}
		out := schism.resultOf(&scenarios.HuntReport{Tallies: []scenarios.Tally{tally}}, "hunt", huntOutput{}).Text()
		if strings.Count(out, "fails a hunt only if") != missed {
			t.Errorf("with %d missed: got\n%s", missed, out)
		}
	}
}
