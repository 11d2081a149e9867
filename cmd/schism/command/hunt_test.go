package command

import (
	"io"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
	"schism/scenarios/tool/ending"
)

func TestStoppedHuntCountsTheScenariosWithoutARun(t *testing.T) {
	for _, test := range []struct {
		runs []int
		want string
	}{
		{[]int{0, 4, 0}, "\nnot tested:\n  2 of 3 scenarios had no run: " + scenarios.All[0].Name + ", " +
			scenarios.All[2].Name + "\nstopped by the time limit\n" +
			"no violation in 4 runs; the time ended before 2 of 3 scenarios had a run: unknown\n"},
		{[]int{1, 4, 1}, "\nstopped by the time limit\nno violation in 6 runs: valid\n"},
	} {
		r := &scenarios.HuntReport{Interrupted: true, End: ending.TimeLimit}
		for i, runs := range test.runs {
			r.Tallies = append(r.Tallies, tool.Tally{Scenario: scenarios.All[i], Runs: runs})
			r.Runs += runs
		}
		if out := schism.resultOf(r, "hunt").Text(); !strings.HasSuffix(out, test.want) {
			t.Errorf("after %v runs: got\n%swant %q", test.runs, out, test.want)
		}
	}
}

func TestHuntThatStopsAtAFailureHasOneLineOnTheRest(t *testing.T) {
	for _, test := range []struct {
		end  ending.Reason
		want []string
	}{
		{ending.Failure, []string{"1 of 2 scenarios had no run before the failure"}},
		{ending.Complete, []string{"1 of 2 scenarios had no run: raft/kv/canary",
			"not found yet: the known bug of raft/kv/canary (0 seeds; a rare bug takes up to 200)"}},
	} {
		t.Run(test.end.String(), func(t *testing.T) {
			r := &scenarios.HuntReport{End: test.end, Pending: []string{"raft/kv/canary"}, Tallies: []tool.Tally{
				{Scenario: scenarios.Must("raft/kv/calm"), Runs: 1}, {Scenario: scenarios.Must("raft/kv/canary")}}}
			if got := schism.resultOf(r, "hunt").NotTested; !slices.Equal(got, test.want) {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestScenarioWithoutARunLeavesNoVerdict(t *testing.T) {
	for _, test := range []struct {
		runs int
		end  ending.Reason
		want checker.Verdict
	}{
		{0, ending.TimeLimit, checker.Unknown},
		{1, ending.TimeLimit, checker.Valid},
		{0, ending.Pending, checker.Valid},
	} {
		r := &scenarios.HuntReport{End: test.end, Runs: 1 + test.runs,
			Tallies: []tool.Tally{{Scenario: scenarios.All[0], Runs: 1},
				{Scenario: scenarios.All[1], Runs: test.runs}}}
		result := schism.resultOf(r, "hunt")
		if r.Verdict() != test.want || exitOf(result) != verdictCode(test.want) {
			t.Errorf("%+v: got %v and\n%s", test, r.Verdict(), result.Text())
		}
	}
}

func TestMissedObligationsAreExplained(t *testing.T) {
	for missed := range 2 {
		tally := tool.Tally{Scenario: scenarios.All[0]}
		tally.Obligations = []tool.ObligationTally{{Obligations: checker.Obligations{Met: 9, Missed: missed}}}
		out := schism.resultOf(&scenarios.HuntReport{Tallies: []tool.Tally{tally}}, "hunt").Text()
		if strings.Count(out, "fails a hunt only if") != missed {
			t.Errorf("with %d missed: got\n%s", missed, out)
		}
	}
}

func TestHuntPrintsOnlyWhatItsFlagsAskFor(t *testing.T) {
	outcome := "valid"
	p := newProgram(scenarios.Table{dictated("a", &outcome), dictated("b", &outcome)}, "mine")
	for args, want := range map[string]string{
		"a --seeds 1":               "",
		"a --seeds 2-3":             "",
		"a --seeds 2":               "only the seed",
		"all --seeds 1":             "plan:",
		"all --seeds 1 --json":      "",
		"all --seeds 1 --shard 1/1": "",
	} {
		out := string(outputOf(t.Context(), p, "hunt "+args))
		for _, text := range []string{"only the seed", "plan:"} {
			if strings.Contains(out, text) != (text == want) {
				t.Errorf("%s: got\n%s", args, out)
			}
		}
	}
}

// failsOnce is a writer whose first write fails.
type failsOnce struct{ hasFailed bool }

func (w *failsOnce) Write(p []byte) (int, error) {
	if w.hasFailed {
		return len(p), nil
	}
	w.hasFailed = true
	return 0, io.ErrShortWrite
}

func TestTablesFollowOnlyAResultThatWasWritten(t *testing.T) {
	r := &scenarios.HuntReport{Coverage: new(harness.Coverage)}
	result := new(scenarios.Result)
	if err := (huntOutput{margins: true}).write(new(failsOnce), r, result, nil); err == nil {
		t.Error("the error of the first write is lost")
	}
	var out strings.Builder
	if err := (huntOutput{}).write(&out, new(scenarios.HuntReport), result, nil); err != nil ||
		out.String() != result.Summary() {
		t.Errorf("without flags: %v:\n%s", err, &out)
	}
}

func TestHuntRefusesItsFlagsBeforeItLooksForAScenario(t *testing.T) {
	root := (&program{name: "schism"}).newRoot()
	root.SetArgs(strings.Fields("hunt server/calm --shrink-time 1s"))
	// The error for an unknown scenario would start the build of the user's test.
	if err := root.Execute(); err == nil || !strings.Contains(err.Error(), "needs --artifacts") {
		t.Errorf("got %v", err)
	}
}
