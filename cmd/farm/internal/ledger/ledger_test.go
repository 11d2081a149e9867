package ledger

import (
	"encoding/json"
	"errors"
	"maps"
	"math"
	"math/rand/v2"
	"slices"
	"testing"
	"time"

	"schism/scenarios"
)

// openTasks returns the open tasks in the order of their keys.
func openTasks(l *Ledger) (all []Task) {
	for _, key := range slices.Sorted(maps.Keys(l.Open)) {
		all = append(all, l.Open[key])
	}
	return all
}

// TestEachSeedCountsOnce delivers results late and repeatedly, and returns to earlier ledgers as after lost writes.
func TestEachSeedCountsOnce(t *testing.T) {
	seeds := scenarios.Seeds{First: math.MaxUint64 - 300, Last: math.MaxUint64, Step: 3}
	weight := func(seed uint64) uint64 { return rand.NewPCG(seed, 0).Uint64() }
	var want uint64
	for i := range seeds.Count() {
		want += weight(seeds.At(i))
	}
	for trial := range uint64(100) {
		random := rand.New(rand.NewPCG(trial, 0))
		l := New("build", []*scenarios.Scenario{{Name: "a"}, {Name: "b"}}, seeds, false)
		saved, err := json.Marshal(l)
		var results []*Result
		for l.Plan(4, time.Second); len(l.Open) > 0; l.Plan(1+random.IntN(8), time.Second) {
			task := openTasks(l)[random.IntN(len(l.Open))]
			r := &Result{Task: task, Spent: time.Duration(random.IntN(1000)) * time.Millisecond}
			for i := range task.Seeds.Count() {
				r.AddUnfinished(task.Seeds.At(i), "bug")
				r.Summary.Events += weight(task.Seeds.At(i))
			}
			results = append(results, r)
			l.Count(results[random.IntN(len(results))])
			switch random.IntN(10) {
			case 0:
				saved, _ = json.Marshal(l)
			case 1:
				l = new(Ledger)
				err = errors.Join(err, json.Unmarshal(saved, l))
			default:
				l.Count(r)
			}
		}
		for _, a := range l.Accounts {
			if s := a.Summary; err != nil || s.Runs != seeds.Count() || s.Events != want || len(l.Cases) != 2 {
				t.Fatalf("trial %d: %v: %+v with the cases %v", trial, err, s, l.Cases)
			}
		}
	}
}

func TestTasksFollowTheirLengthAndTheWeights(t *testing.T) {
	cost := map[string]time.Duration{"cheap": 2 * time.Millisecond, "dear": time.Second}
	l := New("build", []*scenarios.Scenario{{Name: "cheap", Weight: 3}, {Name: "dear"}},
		scenarios.Seeds{First: 1, Last: 1e9}, false)
	for round := range 50 {
		l.Plan(8, 5*time.Second)
		for _, task := range openTasks(l) {
			n := task.Seeds.Count()
			spent := time.Duration(n) * cost[task.Scenario]
			if spent > 5*time.Second || round > 5 && spent < 4*time.Second {
				t.Fatalf("round %d: %v takes %v", round, task, spent)
			}
			l.Count(&Result{Task: task, Summary: scenarios.HuntSummary{Runs: n}, Spent: spent})
		}
	}
	if ratio := l.Accounts[0].Spent.Seconds() / l.Accounts[1].Spent.Seconds(); math.Abs(ratio-3) > 0.1 {
		t.Errorf("the times have the ratio %.2f, want 3", ratio)
	}
}
