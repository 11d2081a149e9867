package command

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

// shardOf returns the result of one of two shards. It has one valid run of the scenario a, until change has changed it.
func shardOf(t *testing.T, index int, change func(*huntJSON)) []byte {
	t.Helper()
	r := &huntJSON{Runs: 1, Shard: &shardJSON{Scenarios: []string{"a"}, Of: 2, Indexes: []int{index},
		Summaries: []scenarios.HuntSummary{{Scenario: "a", Runs: 1}}}}
	if change != nil {
		change(r)
	}
	data, err := json.Marshal(r)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

// withViolation makes the run of a shard fail.
func withViolation(r *huntJSON) {
	r.Violations = 1
	r.Findings = []tool.Finding{{Scenario: "a", ID: "bug"}}
	r.Shard.Summaries[0].Groups = []tool.FindingGroup{{Best: r.Findings[0], Runs: 1}}
}

func TestMergeRefusesDamagedAndForeignShards(t *testing.T) {
	groups := func(runs ...int) func(*huntJSON) {
		return func(r *huntJSON) {
			for _, n := range runs {
				r.Shard.Summaries[0].Groups = append(r.Shard.Summaries[0].Groups, tool.FindingGroup{Runs: n})
			}
		}
	}
	for i, test := range []struct {
		change func(*huntJSON)
		want   string
	}{
		{func(r *huntJSON) { r.Shard = nil }, "want the output of hunt"},
		{func(r *huntJSON) { r.Shard.Indexes = nil }, "want the output of hunt"},
		{func(r *huntJSON) { r.Shard.Summaries[0].Scenario = "b" }, "is damaged"},
		{groups(1, 1), "is damaged"},
		{groups(0), "is damaged"},
		{groups(1), "do not add up"},
		{func(r *huntJSON) { r.Runs = 2 }, "do not add up"},
		{func(r *huntJSON) { r.Shard.Scenarios = []string{"a", "b"} }, "in the scenarios"},
		{func(r *huntJSON) { r.Shard.ExpectMutants = true }, "in the scenarios"},
		{func(r *huntJSON) { r.Shard.Call = []string{"hunt", "a", "--keep-going"} }, "in --keep-going"},
		{func(r *huntJSON) { r.Shard.Call = []string{"hunt", "a", "--set", "x=1"} }, "in --set"},
		{func(r *huntJSON) { r.Shard.Call = []string{"hunt", "a", "--newer"} }, "unknown flag: --newer"},
		{func(r *huntJSON) { r.Shard.Call = []string{"list"} }, "is damaged"},
		{func(r *huntJSON) { r.Shard.Call = []string{} }, "is damaged"},
	} {
		m := merger{table: scenarios.Table{{Name: "a"}}}
		if err := m.add("1.json", shardOf(t, 1, nil)); err != nil {
			t.Fatal(err)
		}
		if err := m.add("2.json", shardOf(t, 2, test.change)); err == nil || !strings.Contains(err.Error(), test.want) {
			t.Errorf("row %d: got %v, want %s", i, err, test.want)
		}
	}
}

// TestEndOfAMergedHunt: the scenario has a mark that no run reaches, which counts only if no runs were left out.
func TestEndOfAMergedHunt(t *testing.T) {
	outOfTime := func(r *huntJSON) { r.Interrupted = true }
	crashed := func(r *huntJSON) {
		outOfTime(r)
		r.Shard.Aborted = r.Shard.Indexes
		r.Shard.Crashed = r.Shard.Indexes
	}
	failedTwice := func(r *huntJSON) { // a dead worker leaves only one finding for both runs
		crashed(r)
		withViolation(r)
		r.Runs = 2
		r.Shard.Summaries[0].Runs = 2
		r.Shard.Summaries[0].Groups[0].Runs = 2
	}
	covered := func(r *huntJSON) {
		r.Coverage = new(harness.Coverage)
		r.Code = new(tool.CodeCoverage)
	}
	keepsGoing := func(r *huntJSON) { r.Shard.Call = []string{"hunt", "a", "--keep-going"} }
	for i, test := range []struct {
		changes   []func(*huntJSON)
		end       string
		code      error
		unreached int
	}{
		{[]func(*huntJSON){nil, nil}, "complete", nil, 1},
		{[]func(*huntJSON){outOfTime, nil}, "time-limit", nil, 0},
		{[]func(*huntJSON){withViolation, nil}, "failure", exitViolation, 0},
		{[]func(*huntJSON){func(r *huntJSON) { withViolation(r); keepsGoing(r) }, keepsGoing}, "complete",
			exitViolation, 1},
		{[]func(*huntJSON){func(r *huntJSON) { outOfTime(r); r.Shard.Aborted = []int{1} }, nil}, "interrupted-shard",
			exitUnknown, 0},
		{[]func(*huntJSON){crashed, covered}, "crash", exitUnknown, 0},
		{[]func(*huntJSON){covered, failedTwice}, "crash", exitViolation, 0},
		{[]func(*huntJSON){nil}, "missing-shard", exitUnknown, 0},
		{nil, "missing-shard", exitUnknown, 0},
	} {
		var files [][]byte
		for index, change := range test.changes {
			files = append(files, shardOf(t, index+1, change))
		}
		p := &program{table: scenarios.Table{{Name: "a", Want: []string{"mark"}}}}
		out, code := merged(t, p, files...)
		var got huntJSON
		if err := json.Unmarshal(out, &got); err != nil || got.End != test.end || code != test.code ||
			len(got.Unreached) != test.unreached {
			t.Errorf("row %d: %v with the output %s", i, code, out)
		}
	}
}

func TestMergeNeedsAProfileOnlyOfShardsThatExist(t *testing.T) {
	p := &program{table: scenarios.Table{{Name: "a"}}}
	m := merger{table: p.table}
	var out strings.Builder
	if code := p.merge(t.Context(), &out, &m, huntOutput{profile: "cover.out"}); code != exitUnknown {
		t.Errorf("without shards: %v", code)
	}
	if err := m.add("1.json", shardOf(t, 1, nil)); err != nil {
		t.Fatal(err)
	}
	if err := p.merge(t.Context(), &out, &m, huntOutput{profile: "cover.out"}); err == nil || err == exitUnknown {
		t.Errorf("with a shard that has no profile: %v", err)
	}
	if code := p.merge(t.Context(), &out, &m, huntOutput{}); code != exitUnknown ||
		!strings.Contains(out.String(), "missing shards: 2") {
		t.Errorf("%v:\n%s", code, &out)
	}
}

func TestMergedCoverageSkipsColumnsThatAShardLacks(t *testing.T) {
	all := scenarios.Table{{Name: "a"}}
	states := harness.NewCoverage(all).States
	m := merger{chosen: all, results: []*huntJSON{{Coverage: &harness.Coverage{States: states[1:3],
		Rows: []harness.CoverageRow{{Fault: "crash", Times: 7, In: []int{7}}}}}}}
	if got := m.coverage(); slices.Max(got.Rows[0].In) != 7 {
		t.Errorf("got %+v", got)
	}
}
