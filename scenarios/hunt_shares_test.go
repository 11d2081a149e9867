package scenarios

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/harness"
)

func TestTimeIsSharedByWeightWhateverARunCosts(t *testing.T) {
	const workers, total = 3, 100 * time.Second
	costs := []time.Duration{time.Millisecond, 150 * time.Millisecond, 7 * time.Millisecond, time.Millisecond}
	s := newTimeShares([]*harness.Scenario{{}, {Weight: 1}, {Weight: 8}, {Weight: 50}}, workers)
	spent := make([]time.Duration, len(costs))
	for sum, run := time.Duration(0), 0; sum < total; run++ {
		i, _ := s.next(run%workers, func(i int) bool { return i != 3 }) // the last scenario has no seeds
		s.charge(run%workers, costs[i])
		spent[i] += costs[i]
		sum += costs[i]
	}
	for i, want := range []time.Duration{total / 10, total / 10, total * 8 / 10, 0} {
		if (spent[i] - want).Abs() > want/20 {
			t.Errorf("scenario %d got %v, want %v", i, spent[i], want)
		}
	}
}

func TestCompleteHuntIsTheSameWithSharedTime(t *testing.T) {
	heavy := *Must("zab/zk/canary")
	heavy.Weight = 20
	all := []*harness.Scenario{Must("raft/kv/canary"), &heavy}
	o := HuntOptions{Seeds: Seeds{First: 1, Last: 12}, Workers: 3, KeepGoing: true}
	want := HuntAll(t.Context(), all, o)
	o.ShareTime = true
	got := HuntAll(t.Context(), all, o)
	if d := cmp.Diff(want.Findings, got.Findings); d != "" || got.Events != want.Events || got.Interrupted {
		t.Errorf("%d events, want %d; interrupted %v (-want +got):\n%s", got.Events, want.Events, got.Interrupted, d)
	}

	o.KeepGoing, o.Workers = false, 1
	got = HuntAll(t.Context(), all, o)
	if got.Violations != 1 || !slices.Contains(want.Findings, *got.First()) {
		t.Errorf("without KeepGoing: %v", got.Findings)
	}
}

func TestWeightsBelongToScenarios(t *testing.T) {
	for name, weight := range weights { // order: the checks are independent
		if s, err := Find(name); err != nil || s.Weight < weight {
			t.Errorf("%s does not have the weight %d: %v", name, weight, err)
		}
	}
}
