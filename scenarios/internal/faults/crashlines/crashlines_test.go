package crashlines

import (
	"encoding/json"
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// listOf returns the list for one run whose phases begin at the times 10 and 20.
func listOf(losesPower bool, calls ...string) *List {
	return New(originsOf(runOf(calls...)), []sim.Time{10, 20}, losesPower)
}

// originsOf returns the runs with the seeds 1, 2 and so on.
func originsOf(runs ...[]programio.ChangingCall) (all []Origin) {
	for i, calls := range runs {
		all = append(all, Origin{Seed: uint64(i + 1), Calls: calls})
	}
	return all
}

// textOf prints entries, but Entry.Again only if it is set.
func textOf(entries ...any) string { return strings.ReplaceAll(fmt.Sprint(entries...), " {0 0}", "") }

// runOf returns the calls of a run. Each is written as its time, the incarnation of its process, its kind and its
// lines.
func runOf(calls ...string) (run []programio.ChangingCall) {
	for _, text := range calls {
		f := strings.Fields(text)
		at, _ := strconv.Atoi(f[0])
		incarnation, _ := strconv.Atoi(f[1])
		run = append(run, programio.ChangingCall{At: sim.Time(at), Incarnation: incarnation, Call: f[2], Lines: f[3:]})
	}
	return run
}

func TestEntries(t *testing.T) {
	for _, tt := range []struct {
		name  string
		calls []string
		want  string
	}{
		{"no calls", nil, "[]"},
		{"one pass has no later one", []string{"10 1 write a"}, "[{a  1 [{0 1}] false}]"},
		{"a phase counts anew", []string{"10 1 write a", "19 1 write a", "20 1 write a"},
			"[{a  1 [{0 1}] false} {a  1 [{0 2} {1 1}] false}]"},
		{"a process counts anew", []string{"10 1 write a", "11 2 write a"}, "[{a  1 [{0 1}] false}]"},
		{"a line that only recovery reaches", []string{"25 2 remove a"}, "[{a  1 [{1 1}] false}]"},
		{"each kind of call, with the passes of both", []string{"10 1 create a", "10 1 write a"},
			"[{a  1 [{0 1}] false} {a  1 [{0 2}] false}]"},
		{"a second kill inside a line", []string{"10 1 create a", "10 1 write a", "20 1 create a", "20 1 write a"},
			"[{a  1 [{0 1}] false} {a  1 [{0 2}] false {1 2}} {a  1 [{1 1}] false} {a  1 [{1 2}] false}]"},
		{"the callers behind a wrapper", []string{"10 1 write a wrap x main", "11 1 write a wrap y other"},
			"[{a x 1 [{0 1}] false} {a y 1 [{0 1}] false}]"},
		{"the callers of one of two wrappers", []string{"10 1 write a plain x", "10 1 write a synced y 1",
			"10 1 write a synced y 2", "10 1 write a synced z"},
			"[{a plain 1 [{0 1}] false} {a y 1 [{0 1}] false} {a z 1 [{0 1}] false} {a y 1 [{0 2}] false}]"},
		{"all lines before a second caller", []string{"10 1 write a x", "10 1 write a y", "10 1 write b x"},
			"[{a x 1 [{0 1}] false} {b  1 [{0 1}] false} {a y 1 [{0 1}] false}]"},
		{"calls before the first phase do not count", []string{"9 1 write a", "10 1 write a"},
			"[{a  1 [{0 1}] false}]"},
	} {
		if got := textOf(listOf(false, tt.calls...).Entries); got != tt.want {
			t.Errorf("%s:\ngot  %s\nwant %s", tt.name, got, tt.want)
		}
	}
}

func TestConsecutiveSeedsHaveDifferentEntries(t *testing.T) {
	l := listOf(true, "10 1 write a", "11 1 write a", "12 1 write b", "13 1 write c", "21 1 write c")
	const entries = 4 + 2 + 4
	for _, first := range []uint64{0, 1, 7, math.MaxUint64 - entries} {
		seen := map[string]bool{}
		for i := range uint64(entries) {
			seen[fmt.Sprint(l.Of(first+i))] = true
		}
		if len(seen) != entries || len(l.Entries) != entries {
			t.Errorf("the seeds from %d have %d of %d entries, want %d", first, len(seen), len(l.Entries), entries)
		}
	}
	const kills = "[{a  1 [{0 1}] false}] [{b  1 [{0 1}] false}] [{c  1 [{0 1}] false}]"
	if got := textOf(l.Of(1), l.Of(2), l.Of(3)); got != kills {
		t.Errorf("the first seeds have the entries %s", got)
	}
}

func TestLongListsBeginWithBatches(t *testing.T) {
	for _, tt := range []struct{ lines, runs, largest int }{{16, 16, 1}, {17, 8, 3}, {128, 8, 16}, {200, 13, 16}} {
		var calls []string
		for i := range tt.lines {
			calls = append(calls, fmt.Sprint("10 1 write f:", 100+i))
		}
		l := listOf(true, calls...)
		for round, losesPower := range []bool{false, true} {
			var lines []string
			largest := 0
			for i := range tt.runs {
				entries := l.Of(uint64(1 + round*tt.runs + i))
				largest = max(largest, len(entries))
				for _, e := range entries {
					if e.LosesPower == losesPower {
						lines = append(lines, e.At)
					}
				}
			}
			slices.Sort(lines)
			if !slices.Equal(lines, l.Lines) || largest != tt.largest {
				t.Errorf("%+v: round %d has up to %d entries in a run, and the lines %v", tt, round, largest, lines)
			}
		}
		if next := l.Of(uint64(1 + 2*tt.runs)); len(next) != 1 || next[0].At != "f:100" {
			t.Errorf("%+v: after the two rounds come %v", tt, next)
		}
	}
}

func TestRunsRepeatAnOriginEverySecondTime(t *testing.T) {
	l := New(originsOf(
		runOf("10 1 write a", "10 1 write b"),
		runOf("20 1 write a", "20 1 write b", "21 1 write b", "21 1 write rare"),
	), []sim.Time{10, 20}, false)
	const want = "[{a  1 [{0 1}] false} {b  2 [{1 1}] false} {rare  2 [{1 1}] false} {b  2 [{1 2}] false}]"
	if got := textOf(l.Entries); got != want {
		t.Errorf("got  %s\nwant %s", got, want)
	}
	var origins []uint64
	for seed := uint64(1); seed <= 10; seed++ {
		origins = append(origins, l.Origin(seed))
	}
	if !slices.Equal(origins, []uint64{1, 2, 2, 2, 5, 6, 7, 8, 1, 2}) || new(List).Origin(3) != 3 {
		t.Errorf("the first seeds have the origins %v", origins)
	}
}

func TestBatchesHaveOneOriginAndRareSitesComeFirst(t *testing.T) {
	var common []string
	for i := range 40 {
		common = append(common, fmt.Sprint("10 1 write f:", 100+i))
	}
	l := New(originsOf(runOf(common...), runOf(append(common, "10 1 write rare")...)),
		[]sim.Time{10}, false)
	for seed := uint64(1); seed <= batchesPerRound; seed++ {
		batch := l.Of(seed)
		if len(batch) < 5 || slices.ContainsFunc(batch, func(e Entry) bool { return e.Origin != l.Origin(seed) }) {
			t.Errorf("seed %d has the origin %d and the entries %v", seed, l.Origin(seed), batch)
		}
	}
	if next := l.Of(batchesPerRound + 1); next[0].At != "rare" || l.FirstRuns() != batchesPerRound+41 {
		t.Errorf("after the batches come %v, and the first runs are %d", next, l.FirstRuns())
	}
}

func TestTalliesJoinTheLinesWithACrash(t *testing.T) {
	l := listOf(true, "1 1 mkdir boot", "1 1 write a", "10 1 write a", "10 1 write b", "10 1 write c")
	var sum Tally
	for _, s := range []sim.Stalled{
		{Stall: sim.Stall{At: "a"}, Crashed: true},
		{Stall: sim.Stall{At: "b"}}, // a recovery has ended this stall
		{Stall: sim.Stall{At: "c"}, Crashed: true},
		{Stall: sim.Stall{At: "lock"}, Crashed: true},
	} {
		s.Call = "write"
		var stored Tally
		text, _ := json.Marshal(l.Tally([]sim.Stalled{s}, nil))
		if err := json.Unmarshal(text, &stored); err != nil {
			t.Fatal(err)
		}
		sum.Add(stored)
	}
	want := []string{"crashed at 2 of 3 lines that change files", "no crash at these lines, which change files: b",
		"not crashed at, since they change files only while the cluster forms: boot"}
	if got := append([]string{sum.Figure()}, sum.Gaps()...); !slices.Equal(got, want) {
		t.Errorf("got %q", got)
	}
	if none := listOf(true).Tally(nil, nil); none.Figure() != "" || none.Gaps() != nil {
		t.Errorf("a program without files has %q and %q", none.Figure(), none.Gaps())
	}
}

func crashAt(at, from, call string) []sim.Stalled {
	return []sim.Stalled{{Stall: sim.Stall{At: at, From: from}, Call: call, Crashed: true}}
}

func TestLineCountsAfterACrashAtEachOfItsCalls(t *testing.T) {
	l := listOf(true, "10 1 create a x", "10 1 write a x", "10 1 create a y")
	sites := [][]sim.Stalled{crashAt("a", "x", "create"), crashAt("a", "x", "write"), crashAt("a", "y", "create")}
	for last, want := range []struct{ figure, gap string }{
		{"1 of 1", "some of their callers: a"}, {"0 of 1", "some calls of"}, {"1 of 1", "some of their callers: a"},
	} {
		sum := l.Tally(slices.Delete(slices.Concat(sites...), last, last+1), nil)
		if !strings.Contains(sum.Figure(), want.figure) || !strings.Contains(fmt.Sprint(sum.Gaps()), want.gap) {
			t.Errorf("without site %d: %s, %q", last, sum.Figure(), sum.Gaps())
		}

		sum.Add(l.Tally(sites[last], nil))
		if !strings.Contains(sum.Figure(), "1 of 1") || sum.Gaps() != nil {
			t.Errorf("with all sites: %s, %q", sum.Figure(), sum.Gaps())
		}
	}
}

func TestTallyOfAnEarlierReleaseKeepsItsFigure(t *testing.T) {
	var stored Tally
	err := json.Unmarshal([]byte(`{"crashed":{"a.go:1":true,"a.go:2":false}}`), &stored)
	if err != nil || !strings.Contains(stored.Figure(), "1 of 2") {
		t.Error(stored.Figure(), err)
	}
}

func TestSitesCrashUnderEachValueThatReachesThem(t *testing.T) {
	low := []string{"limit 10"}
	both := runOf("10 1 write log", "10 1 write snapshot")
	l := New([]Origin{{1, low, both}, {2, low, both}, {9, []string{"limit 1000"}, both[:1]}}, []sim.Time{10}, true)

	var got []string
	for _, e := range l.Entries {
		got = append(got, fmt.Sprintf("%s %d %v", e.At, e.Origin, e.LosesPower))
	}
	want := []string{"log 1 false", "snapshot 2 false", "log 9 false", "log 1 true", "snapshot 2 true", "log 9 true"}
	if !slices.Equal(got, want) || l.Origin(l.Seed(1230, 2)) != 9 || l.Seed(1230, 3) != 1230 {
		t.Errorf("the entries are %q, and the third seed of a commit is %d", got, l.Seed(1230, 2))
	}

	sum := l.Tally(append(crashAt("log", "", "write"), crashAt("snapshot", "", "write")...), low)
	if gaps := sum.Gaps(); len(gaps) != 1 || !strings.HasSuffix(gaps[0], "settings: limit 1000") {
		t.Errorf("got %q", gaps)
	}
}

func TestCrashesOfTheFirstStartHaveTheirOwnBatches(t *testing.T) {
	var calls []string
	for i := range 20 {
		calls = append(calls, fmt.Sprint("10 1 write start:", i), fmt.Sprint("11 1 write put:", i),
			fmt.Sprint("21 1 write put:", i))
	}
	l := listOf(false, calls...)
	for nth := range l.FirstRound() {
		for _, e := range l.Of(l.Seed(1234, uint64(nth))) {
			if strings.HasPrefix(e.At, "start") != (nth >= batchesPerRound/2) {
				t.Errorf("run %d crashes at %s", nth, e.At)
			}
		}
	}
}
