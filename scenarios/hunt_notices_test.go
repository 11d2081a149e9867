package scenarios

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
)

// mergedReport returns the report on summaries of the scenarios store/a and store/b that have passed through JSON, as
// those of shards do.
func mergedReport(t *testing.T, summaries ...HuntSummary) *HuntReport {
	data, err := json.Marshal(summaries)
	if err != nil {
		t.Fatal(err)
	}
	var decoded []HuntSummary
	if err := json.Unmarshal(data, &decoded); err != nil {
		t.Fatal(err)
	}
	return MergeHunts([]*Scenario{{Name: "store/a"}, {Name: "store/b"}}, decoded, MergeOptions{})
}

func TestHuntNamesScenariosInWhichFewOperationsSucceed(t *testing.T) {
	const notice = "store: few operations succeeded, so these scenarios tested little: "
	for want, o := range map[string]Operations{
		"b (9 % of all)":          {Called: 200, Succeeded: 18},
		"b (10 % of the updates)": {Called: 200, Succeeded: 110, Updates: 100, UpdatesSucceeded: 10},
		"":                        {Called: 200, Succeeded: 50, Updates: 20, UpdatesSucceeded: 1},
	} {
		r := mergedReport(t,
			HuntSummary{Scenario: "store/a", Runs: 1, Operations: Operations{Called: 90, Succeeded: 90}},
			HuntSummary{Scenario: "store/b", Runs: 1, Operations: o})
		if got := strings.TrimPrefix(strings.Join(r.Notices, "\n"), notice); got != want {
			t.Errorf("%+v: got the notices %q, want %q", o, r.Notices, want)
		}
	}
}

func TestHuntNamesASometimesThatHoldsInNoRun(t *testing.T) {
	r := mergedReport(t,
		HuntSummary{Scenario: "store/a", Runs: 1, Sometimes: sometimesTally{"compacts": false, "retries": false}},
		HuntSummary{Scenario: "store/a", Runs: 1},
		HuntSummary{Scenario: "store/b", Runs: 1, Sometimes: sometimesTally{"retries": true}})
	want := []string{`store: the assertion Sometimes "compacts" has not held in any run`}
	if !slices.Equal(r.Notices, want) {
		t.Errorf("got %q, want %q", r.Notices, want)
	}
}

func TestHuntWithFewEmptyReadsAsksForMoreRuns(t *testing.T) {
	for reads, want := range map[int]string{6: "make more runs", 600: "check the requests"} {
		o := Operations{Called: reads + 5, Succeeded: 5, Updates: 5, UpdatesSucceeded: 5, Reads: reads,
			ReadyReads: reads}
		r := mergedReport(t, HuntSummary{Scenario: "store/a", Runs: 1, Operations: o})
		if got := r.Tallies[0].NoVerdict; !strings.Contains(got, want) {
			t.Errorf("%d reads: got %q, want %q in it", reads, got, want)
		}
	}
}
