package writegap

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/scenarios/internal/observe/phases"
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
		op := sim.Op{Input: input, Call: sim.Time(call * 1e9), Return: sim.Time(end * 1e9), Outcome: outcomes[outcome]}
		op.CallSeq = uint64(op.Call)
		op.ReturnSeq = uint64(op.Return)
		if outcome == "open" {
			op.Outcome = sim.Unknown
			op.Return = sim.Never
			op.ReturnSeq = sim.StillOpen
		}
		history = append(history, op)
	}
	return history
}

func TestLongest(t *testing.T) {
	const s = sim.Time(time.Second)
	const onlyScript = "; only the script's writes were tried"
	script := Run{IsScript: true, ShowsLeaders: true}
	for _, tt := range []struct {
		name, history string
		run           Run
		want          string
	}{
		{"no write", "probe 1 9 ok", Run{}, Gap{}.String()},
		{"idle between successes", "put 1 1.5 ok; put 30 30.25 ok", Run{}, "at most 28.75s, from 1.5s to 30.25s"},
		{"steady writes", "put 1 1.5 ok; put 2 5 ok", Run{Until: 9 * s, Pause: UsualPause},
			"3.5s, from 1.5s to 5s; measured with writes every 100ms"},
		{"steady writes end first", "put 1 1.5 ok; put 2 5 failed; probe 19 20 ok",
			Run{Until: 9 * s, Pause: UsualPause},
			"at most 18.5s, from 1.5s to 20s; measured with writes every 100ms"},
		{"others succeed", "put 1 5 unknown; put 2 4 ok; put 2 3 ok; put 5 6 ok", Run{Until: 9 * s},
			"at most 3s, from 0s to 3s"},
		{"after the recovery", "put 0 1 ok; put 3 3 ok; put 29 30 ok", Run{Until: 2 * s}, "at most 2s, from 1s to 3s"},
		{"quick refusals", "put 1 1 failed; put 2 2 failed; probe 3 3 failed", Run{},
			"never ended, from 0s to the end of the run at 1m0s"},
		{"the clients finish", "put 1 2 ok", Run{Until: 9 * s}, "at most 2s, from 0s to 2s"},
		{"open at the end", "put 1 59 ok; put 59 0 open", Run{}, "never ended, from 59s to the end of the run at 1m0s"},
		{"open at a violation", "put 1 59 ok; put 59 0 open", Run{IsCutShort: true}, "at most 59s, from 0s to 59s"},
		{"long open at a violation", "put 1 2 ok; put 50 0 open", Run{IsCutShort: true},
			"never ended, from 2s to the end of the run at 1m0s"},
		{"a slow start", "put 0 6 ok; put 10 11 ok", Run{FirstFault: 8 * s}, "at most 3s, from 8s to 11s"},
		{"all before the fault", "put 0 6 ok", Run{FirstFault: 8 * s}, Gap{}.String()},
		{"no fault", "put 0 6 ok; put 5 7 ok; put 8 8.5 ok", Run{FirstFault: sim.Never},
			"at most 1.5s, from 7s to 8.5s"},
		{"no fault and no success", "put 1 0 open", Run{FirstFault: sim.Never},
			"never ended, from 0s to the end of the run at 1m0s"},

		{"a script", "put 1 1.5 ok; put 30 30.25 ok", script, "500ms, from 1s to 1.5s" + onlyScript},
		{"the next call in the event of a success", "put 1 2 ok; put 2 5 ok", script, "3s, from 2s to 5s" + onlyScript},
		{"a failed write", "put 1 4 unknown; put 30 31 ok; probe 40 41 ok", script, "3s, from 1s to 4s" + onlyScript},
		{"a failed write without leaders", "put 1 4 unknown; put 30 31 ok", Run{IsScript: true},
			"at most 30s, from 1s to 31s" + onlyScript},
		{"a probe begins none", "put 1 2 ok; probe 3 9 failed; probe 9 20 ok", script,
			"1s, from 1s to 2s" + onlyScript},
		{"a probe ends one", "put 1 0 open; probe 9 20 ok", script, "19s, from 1s to 20s" + onlyScript},
		{"a script without a success", "put 1 4 unknown", script,
			"3s, from 1s to 4s; no write succeeded later" + onlyScript},
	} {
		t.Run(tt.name, func(t *testing.T) {
			run := tt.run
			run.End = 60 * s
			for _, op := range historyOf(t, tt.history) {
				if op.Input == "probe" {
					run.Probes = append(run.Probes, op)
				} else {
					run.Writes = append(run.Writes, op)
				}
			}
			if got := run.Longest(); got.String() != tt.want {
				t.Errorf("got %v, want %s", got, tt.want)
			}
		})
	}
}

func TestOutageIsAtLeastTheTimeWithoutALeader(t *testing.T) {
	const s = sim.Time(time.Second)
	for _, tt := range []struct {
		history string
		vacancy phases.Vacancy
		want    time.Duration
	}{
		{"put 5 5 failed; put 30 31 ok", phases.Vacancy{From: 2 * s, To: 22 * s}, 20 * time.Second},
		{"put 5 9 ok", phases.Vacancy{From: 2 * s, To: 3 * s}, 4 * time.Second},
		{"put 5 5 failed", phases.Vacancy{From: 2 * s, To: 60 * s, EndsWithoutLeader: true}, Never},
		{"put 5 6 ok", phases.Vacancy{From: 2 * s, To: 60 * s, EndsWithoutLeader: true}, 58 * time.Second},
	} {
		run := Run{Writes: historyOf(t, tt.history), FirstFault: 2 * s, End: 60 * s, IsScript: true, ShowsLeaders: true}
		if got := run.AtLeast(run.Longest(), tt.vacancy); got.Length != tt.want {
			t.Errorf("%s with %v: got %v, want %v", tt.history, tt.vacancy, got, tt.want)
		}
	}
}

func TestOutagesThatNeverEndRankAboveAllOthers(t *testing.T) {
	var sum Tally
	for seed, length := range []time.Duration{time.Second, Never, time.Hour, Never, 2 * time.Second} {
		sum.Add(TallyOf(uint64(seed), Gap{Length: length}, Timing{}, 0, nil))
	}
	d := sum.Outage
	if d.Median.Round(time.Hour) != time.Hour || d.P90 != Never || d.Worst != Never || d.Seed != 1 ||
		d.Counts[Never] != 2 || !slices.Equal(d.Counts.Bars(2, time.Hour), []int{2, 1}) {
		t.Errorf("%+v", d)
	}
}

func TestTallyIgnoresTheOrderOfRuns(t *testing.T) {
	lengths := []time.Duration{0, 3 * time.Second, time.Second, 3 * time.Second}
	for first := range lengths {
		var sum Tally
		for i := range lengths {
			seed := (first + i) % len(lengths)
			sum.Add(TallyOf(uint64(seed), Gap{Length: lengths[seed], To: lengths[seed]}, Timing{}, 0, nil))
		}
		if want := "3s, from 0s to 3s (seed 1); 1s in the best of 3 runs"; sum.String() != want {
			t.Errorf("from seed %d on: got %v, want %s", first, sum, want)
		}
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
			sum.Add(TallyOf(uint64(seed), Gap{Length: time.Duration(n)}, Timing{}, 0, nil))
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
	newer := TallyOf(1, Gap{Length: 2 * time.Second}, Timing{}, 0, []time.Duration{time.Millisecond})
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
