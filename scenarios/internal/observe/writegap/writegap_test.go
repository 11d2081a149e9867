package writegap

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/sim"
)

// historyOf parses operations such as "put 1 2.5 ok", whose times are seconds.
func historyOf(t *testing.T, text string) (history []sim.Op) {
	outcomes := map[string]sim.Outcome{"ok": sim.OK, "failed": sim.Failed, "unknown": sim.Unknown}
	for line := range strings.SplitSeq(text, ";") {
		var input, outcome string
		var call, end float64
		if _, err := fmt.Sscan(line, &input, &call, &end, &outcome); err != nil {
			t.Fatal(err)
		}
		history = append(history, sim.Op{Input: input, Call: sim.Time(call * 1e9), Return: sim.Time(end * 1e9),
			Outcome: outcomes[outcome]})
	}
	return history
}

func TestLongest(t *testing.T) {
	for _, tt := range []struct{ name, history, want string }{
		{"no write", "get 1 9 unknown", Gap{}.String()},
		{"idle between successes", "put 1 1.5 ok; put 30 30.25 ok", "500ms, from 1s to 1.5s"},
		{"idle after a failure", "put 1 4 unknown; get 9 9.125 ok; put 30 31 ok",
			"4s, from 1s to 31s except for 26s in which no client tried"},
		{"slow read", "get 1 1.5 ok; put 1.5 1.75 ok", "750ms, from 1s to 1.75s"},
		{"quick refusals", "put 1 1 failed; put 2 2 failed; put 3 3 failed", "2s, from 1s to 3s; none succeeded later"},
		{"others succeed", "put 1 9 unknown; put 2 7 ok; put 2 3 ok", "4s, from 3s to 7s"},
		{"stuck in a read", "put 1 4 unknown; get 4 7 unknown; put 7 8 ok", "7s, from 1s to 8s"},
		{"only reads around", "get 0 3 unknown; put 3 4 failed; get 9 20 unknown",
			"15s, from 0s to 20s except for 5s in which no client tried; none succeeded later"},
		{"all wait for reads", "put 1 1.25 ok; get 2 5 ok; put 5 5.5 ok", "3.5s, from 2s to 5.5s"},
		{"another client writes at once", "get 1 3 failed; put 1.125 4 ok", "2.875s, from 1.125s to 4s"},
		{"others are served", "get 1 4 failed; get 2 2 ok; get 3.5 3.5 ok; put 4 4 ok", "1.5s, from 2s to 3.5s"},
		{"open at the end", "put 1 2 ok; put 50 999 unknown", "10s, from 50s to 1m0s; none succeeded later"},
	} {
		isWrite := func(input any) bool { return input == "put" }
		if got := Longest(historyOf(t, tt.history), isWrite, sim.Time(time.Minute), Pause); got.String() != tt.want {
			t.Errorf("%s: got %v, want %s", tt.name, got, tt.want)
		}
	}
}

func TestTallyIgnoresTheOrderOfRuns(t *testing.T) {
	lengths := []time.Duration{0, 3 * time.Second, time.Second, 3 * time.Second}
	for first := range lengths {
		var sum Tally
		for i := range lengths {
			seed := (first + i) % len(lengths)
			sum.Add(TallyOf(uint64(seed), Gap{Length: lengths[seed], To: lengths[seed]}, Timing{}, nil))
		}
		if want := "3s, from 0s to 3s (seed 1); 1s in the best of 3 runs"; sum.String() != want {
			t.Errorf("from seed %d on: got %v, want %s", first, sum, want)
		}
	}
}

func TestWithoutStart(t *testing.T) {
	isWrite := func(input any) bool { return input == "put" }
	for _, tt := range []struct{ name, history, want string }{
		{"slow start", "put 0 6 ok; put 5 7 ok", "1s, from 6s to 7s; not counting the start, until 6s"},
		{"later outage", "put 0 1 ok; put 2 9 ok; put 10 11 ok", "7s, from 2s to 9s"},
		{"one write", "put 0 6 ok", "6s, from 0s to 6s"},
		{"no success", "put 0 6 unknown", "6s, from 0s to 6s; none succeeded later"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			history := historyOf(t, tt.history)
			longest := Longest(history, isWrite, sim.MaxTime, Pause)
			if got := WithoutStart(longest, history, isWrite, sim.MaxTime, Pause).String(); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestWithoutStartCountsIdleTimeAsLongestDoes(t *testing.T) {
	isWrite := func(any) bool { return true }
	const later = "put 20 21 failed; put 24 25 failed; put 28 29 ok"
	history := historyOf(t, "put 0 20 ok; "+later)
	got := WithoutStart(Longest(history, isWrite, sim.MaxTime, 4*Pause), history, isWrite, sim.MaxTime, 4*Pause)
	if want := Longest(historyOf(t, later), isWrite, sim.MaxTime, 4*Pause); got.Length != want.Length {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestLatencyCountsOnlySuccessfulWrites(t *testing.T) {
	history := historyOf(t, "put 0 4 ok; put 1 9 failed; put 2 3 ok; put 3 5 ok")
	got := TimingOf(Latencies(history), 0, 0)
	if want := (Timing{Median: 2 * time.Second, Slowest: 4 * time.Second}); got != want {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestPercentilesAreWithinOnePercent(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		var sum Tally
		var lengths []time.Duration
		for seed, n := range rapid.SliceOfN(rapid.Int64Range(1, int64(time.Hour)), 1, 200).Draw(t, "lengths") {
			lengths = append(lengths, time.Duration(n))
			sum.Add(TallyOf(uint64(seed), Gap{Length: time.Duration(n)}, Timing{}, nil))
		}

		slices.Sort(lengths)
		for percent, got := range map[int]time.Duration{50: sum.Outage.Median, 90: sum.Outage.P90} {
			if want := lengths[(len(lengths)*percent+99)/100-1]; (got - want).Abs() > want/100 {
				t.Errorf("%d %%: got %v, want %v", percent, got, want)
			}
		}
		if sum.Outage.Worst != lengths[len(lengths)-1] || sum.Outage.Seed != sum.Seed {
			t.Errorf("the worst is %v in seed %d", sum.Outage.Worst, sum.Outage.Seed)
		}
	})
}

func TestHistogramDoesNotGrowWithItsCounts(t *testing.T) {
	var h Histogram
	for d := time.Second; d < 2*time.Second; d += 10 * time.Microsecond {
		h.Add(HistogramOf(d))
	}
	if len(h) > 65 || h.Count() != 100_000 {
		t.Errorf("%d entries count %d durations", len(h), h.Count())
	}
}

func TestOlderShardLeavesNoPercentiles(t *testing.T) {
	older := Tally{Runs: 2, Least: time.Second, Worst: Gap{Length: 3 * time.Second}, Seed: 7}
	newer := TallyOf(1, Gap{Length: 2 * time.Second}, Timing{}, []time.Duration{time.Millisecond})
	for _, order := range [][]Tally{{older, newer, newer}, {newer, older, newer}, {newer, newer, older}} {
		var sum Tally
		for _, part := range order {
			sum.Add(part)
		}
		want := older
		want.Runs = 4
		if diff := cmp.Diff(want, sum); diff != "" {
			t.Error(diff)
		}
	}
}
