package drive

import (
	"slices"
	"strings"
	"testing"
	"time"

	"schism/scenarios/harness"
)

func TestAdviceOnTimeFollowsTheShares(t *testing.T) {
	light := pace{runs: 1, spent: time.Second, perRun: time.Second, weight: 1}
	heavy := pace{runs: 10, spent: 10 * time.Second, perRun: time.Second, weight: 10}
	prepared := light
	prepared.spent = 11 * time.Second
	everyLine := light
	everyLine.weightAfter = func(runs int) int {
		if runs < 8 {
			return 4
		}
		return 1
	}

	for _, test := range []struct {
		name            string
		paces           []pace
		workers, shards int
		want            string
	}{
		{"weights", []pace{light, heavy, light}, 1, 1, "at most 1 run; about --time 5m would give each of them 20"},
		{"workers", []pace{light, heavy, light}, 8, 1, "--time 38s "},
		{"shards", []pace{light, heavy, light}, 1, 4, "--time 75s would give each of them 20 over the 4 shards"},
		{"a preparation counts once", []pace{prepared}, 1, 1, "only 1 run; about --time 38s would give it 20"},
		{"every-line begins with more weight", []pace{light, everyLine}, 1, 1, "--time 58s "},
		{"one cheap run", []pace{{runs: 1, weight: 1}, {runs: 1, perRun: 2 * time.Second, weight: 3}}, 1, 1, " 95s "},
		{"half have enough", []pace{light, heavy}, 1, 1, ""},
		{"the shards have enough", []pace{light}, 1, 10, ""},
		{"no scenario", nil, 1, 1, ""},
	} {
		t.Run(test.name, func(t *testing.T) {
			got := timeAdvice(test.paces, test.workers, test.shards)
			if !strings.Contains(got, test.want) || (got == "") != (test.want == "") {
				t.Errorf("got %q, want %q", got, test.want)
			}
		})
	}
}

func TestOnlyAPassingCIAdvisesMoreTime(t *testing.T) {
	for _, test := range []struct {
		name, scenario string
		change         func(*Plan)
		want           bool
	}{
		{"a pass", "raft/kv/calm", func(*Plan) {}, true},
		{"a planted bug", "raft/kv/split-brain", func(*Plan) {}, false},
		{"a number of seeds", "raft/kv/calm", func(p *Plan) { p.Hunt.ShareTime = false }, false},
		{"hunt", "raft/kv/calm", func(p *Plan) { p.Result.IsCI = false }, false},
		{"a failure", "raft/kv/calm", func(p *Plan) { p.Result.HasFailedTest = true }, false},
	} {
		t.Run(test.name, func(t *testing.T) {
			plan := NewPlan(BuiltIn)
			plan.Result.IsCI = true
			plan.Hunt = &HuntOptions{Seeds: harness.Seeds{First: 1, Last: 1}, ShareTime: true, ExpectMutants: true}
			test.change(plan)

			r := Run(t.Context(), []*harness.Scenario{BuiltIn.Must(test.scenario)}, plan)
			isAdvice := func(gap string) bool { return strings.Contains(gap, "--time") }
			if slices.ContainsFunc(r.NotTested, isAdvice) != test.want {
				t.Errorf("the gaps are %q", r.NotTested)
			}
		})
	}
}
