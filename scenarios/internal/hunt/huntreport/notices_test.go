package huntreport

import (
	"encoding/json"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/sim"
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
	return MergeHunts([]*harness.Scenario{{Name: "store/a"}, {Name: "store/b"}}, decoded, MergeOptions{})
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

func TestWeakSpotsNeedAUserSystemWithoutAFinding(t *testing.T) {
	starved := HuntSummary{Runs: 1, Operations: Operations{Called: leastCalls, Succeeded: 1}}
	builtIn := &harness.Scenario{Name: "a"}
	builtIn.System.Protocol.Deployment.IsBuiltIn = true
	found := starved
	found.Groups = summaryWith(1, newBug).Groups
	for name, test := range map[string]struct {
		s    *harness.Scenario
		sum  HuntSummary
		want int
	}{
		"starved":        {&harness.Scenario{Name: "a"}, starved, 1},
		"built in":       {builtIn, starved, 0},
		"with a finding": {&harness.Scenario{Name: "a"}, found, 0},
		"few operations": {&harness.Scenario{Name: "a"}, HuntSummary{Runs: 1,
			Operations: Operations{Called: 9, Succeeded: 1}}, 0},
		"healthy updates": {&harness.Scenario{Name: "a"},
			HuntSummary{Runs: 1, Operations: Operations{Called: 90, Succeeded: 90,
				Updates: 90, UpdatesSucceeded: 90}}, 0},
	} {
		test.sum.Scenario = test.s.Name
		if got := MergeHunts([]*harness.Scenario{test.s}, []HuntSummary{test.sum},
			MergeOptions{}).Notices; len(got) != test.want {
			t.Errorf("%s: got the notices %q", name, got)
		}
	}
}

func TestSometimesHoldsIfItHasInAnyRun(t *testing.T) {
	sum := sometimesTally(nil).add(nil)
	if sum != nil {
		t.Errorf("runs without assertions have the tally %v", sum)
	}
	if sum = sum.add(sometimesTally{"a": true}).add(sometimesTally{"a": false}); !sum["a"] {
		t.Errorf("got %v", sum)
	}
}

func TestFaultsThatNeverFired(t *testing.T) {
	const waiting = "faults that wait for the mark "
	for _, test := range []struct {
		// applied is the number of the first entries that were applied, at 5 s of a run of 10 s.
		schedule     string
		applied      int
		isLeaderless bool
		want         string
	}{
		{"10s crash n1", 0, false, ""},
		{"11s crash n1", 0, false, "11s crash n1"},
		{"11s restart n1", 0, false, ""},
		{"0s after compacted crash n1", 0, false, waiting + "compacted"},
		{"0s after compacted crash n1", 0, true, waiting + "compacted"},
		{"0s after compacted crash n1", 1, false, ""},
		{"0s after compacted before 4s crash n1", 1, false, waiting + "compacted"},
		{"0s after compacted crash n1\n0s after compacted#2 crash n2", 1, false, "0s after compacted#2 crash n2"},
		{"0s after few-copies crash n1", 0, false, ""},
		{"0s after leader-elected crash n1", 0, false, waiting + "leader-elected"},
		{"0s after leader-elected crash n1", 0, true, ""},
		{"0s after leader-stepped-down crash n1", 0, true, ""},
		{"0s when reign-raised crash n1", 0, true, ""},
	} {
		schedule, err := nemesis.ParseSchedule(test.schedule)
		if err != nil {
			t.Fatal(err)
		}
		r := &harness.Report{Schedule: schedule, Leaderless: test.isLeaderless,
			Result: &sim.Result{End: sim.Time(10 * time.Second)}}
		for _, e := range schedule[:test.applied] {
			r.Applied = append(r.Applied, sim.AppliedFault{At: sim.Time(5 * time.Second), When: e.When})
		}
		var tally firingTally
		for range enoughPlanned {
			if never := tally.neverFired(); len(never) > 0 {
				t.Errorf("%+v: after %d runs already: %q", test, tally.Runs, never)
			}
			tally.add(firingOf(r))
		}
		if got := strings.Join(tally.neverFired(), ", "); got != test.want {
			t.Errorf("%+v: got %q", test, got)
		}
	}
}

func TestConditionHasFiredIfItHasInAnyRun(t *testing.T) {
	var tally firingTally
	for _, fired := range []bool{true, false} {
		tally.add(firingTally{Runs: 1, Conditions: []conditionTally{{Planned: enoughPlanned, Fired: fired}}})
	}
	if never := tally.neverFired(); len(never) > 0 {
		t.Errorf("got %q", never)
	}
}
