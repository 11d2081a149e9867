package result

import (
	"fmt"
	"math"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/nemesis"
)

func TestFindings(t *testing.T) {
	shrunk := func(kind Kind, needs Faults) *Failure { return shrunkTo(violation(kind, 10, 1, needs), "", "", needs) }
	aborted := func(needs Faults, faults int) *Failure {
		f := shrunk(wrongAnswer, needs)
		f.Shrunk.IsAborted = true
		f.Shrunk.Faults = faults
		return f
	}
	lost, stale := Kind{ID: "linearizability", Subkind: "lost"}, Kind{ID: "linearizability", Subkind: "stale"}
	acting := func(needs Faults, hasExit, hasRestart bool) *Failure {
		f := shrunk(wrongAnswer, needs)
		f.Shrunk.HasExit = hasExit
		f.Shrunk.HasRestart = hasRestart
		return f
	}
	with := func(f *Failure, change func(*Shrunk)) *Failure {
		change(f.Shrunk)
		return f
	}
	overwritten := func(s *Shrunk) { s.IsOverwritten = true }
	transient := func(s *Shrunk) { s.IsTransient = true }
	avoiding := func(kinds Faults) func(*Shrunk) { return func(s *Shrunk) { s.Avoidable = kinds } }
	alsoLost := func(s *Shrunk) { s.Further = []Kind{lost} }
	stuck, leaderless := Kind{ID: "liveness-answer"}, Kind{ID: "liveness-leader"}
	behind := shrunk(wrongAnswer, network)
	behind.Omitted = PowerLoss
	hangAt := func(id, place string) Kind { return Kind{ID: id, Place: place} }
	anExit := Kind{ID: "exit:main.load", Place: "log.go:7"}
	for name, test := range map[string]struct {
		failures []*Failure
		want     []string
	}{
		"runs that were not shrunk claim no needs": {
			[]*Failure{violation(wrongAnswer, 3, 1, Crash), violation(wrongAnswer, 4, 1, network)},
			[]string{"7 runs"}},
		"one hang misses several deadlines": {
			[]*Failure{violation(hangAt("liveness-leader", "a.go:1"), 3, 1, 0),
				violation(hangAt("service-lag", "a.go:1"), 4, 1, 0),
				violation(hangAt("liveness-leader", "a.go:2"), 5, 1, 0)},
			[]string{"7 runs; other runs have service-lag at a.go:1", "5 runs"}},
		"the faults of a hang do not matter, and its shrunk run is the example": {
			[]*Failure{violation(hangAt("convergence", "a.go:1"), 3, 1, 0),
				shrunk(hangAt("liveness-answer", "a.go:1"), Crash), shrunk(hangAt("liveness-write", "a.go:1"), network),
				shrunk(stuck, network)},
			[]string{"23 runs, 2 shrunk; needs a crash; other runs have convergence at a.go:1 and liveness-write at " +
				"a.go:1", "10 runs, 1 shrunk; needs a network fault"}},
		"either of two updates can be the writer of a race": {
			[]*Failure{violation(Kind{"data-race:f", "f and g", "a.go:1"}, 3, 1, 0),
				violation(Kind{"data-race:g", "f and g", "a.go:2"}, 4, 1, 0),
				violation(Kind{"data-race:h", "", "a.go:3"}, 5, 1, 0)},
			[]string{"f and g; 7 runs; other runs have data-race:g (f and g) at a.go:2", "5 runs"}},
		"subkinds differ": {
			[]*Failure{violation(lost, 3, 1, 0), violation(stale, 4, 1, 0)},
			[]string{"lost; 3 runs", "stale; 4 runs"}},
		"a single finding has all runs of its kind": {
			[]*Failure{violation(wrongAnswer, 3, 1, 0), shrunk(wrongAnswer, PowerLoss|delay),
				shrunk(wrongAnswer, PowerLoss)},
			[]string{"23 runs, 2 shrunk; needs a power loss"}},
		"several findings have only their shrunk runs": {
			[]*Failure{violation(wrongAnswer, 3, 1, 0), shrunk(wrongAnswer, PowerLoss), shrunk(wrongAnswer, 0)},
			[]string{"1 shrunk run; needs no fault", "1 shrunk run; needs a power loss",
				"not shrunk: 21 more runs with linearizability"}},
		"failures that need no restart are alike": {
			[]*Failure{shrunk(wrongAnswer, network), shrunk(wrongAnswer, delay), shrunk(wrongAnswer, duplicates),
				shrunk(wrongAnswer, clock), shrunk(wrongAnswer, Interruption), shrunk(wrongAnswer, 0)},
			[]string{"60 runs, 6 shrunk; needs no fault"}},
		"a message that is lost by default is named": {
			[]*Failure{with(shrunk(wrongAnswer, 0), func(s *Shrunk) { s.NeedsLoss = true })},
			[]string{"10 runs, 1 shrunk; needs a lost message"}},
		"a value that comes back differs from a stale read": {
			[]*Failure{with(shrunk(wrongAnswer, network), transient),
				with(shrunk(wrongAnswer, duplicates), overwritten), with(shrunk(wrongAnswer, delay), overwritten)},
			[]string{"1 shrunk run; needs a network fault", "2 shrunk runs; needs duplicate messages",
				"not shrunk: 27 more runs with linearizability"}},
		"other lasting damage may come from the bug that overwrites": {
			[]*Failure{shrunk(wrongAnswer, network), with(shrunk(wrongAnswer, delay), overwritten)},
			[]string{"20 runs, 2 shrunk; needs a delay"}},
		"after a restart, it does not matter whether a value comes back": {
			[]*Failure{shrunk(wrongAnswer, Crash), with(shrunk(wrongAnswer, Crash), overwritten)},
			[]string{"20 runs, 2 shrunk; needs a crash"}},
		"a crash and a power loss differ": {
			[]*Failure{shrunk(wrongAnswer, Crash), shrunk(wrongAnswer, PowerLoss),
				with(shrunk(wrongAnswer, PowerLoss), avoiding(PowerLoss))},
			[]string{"2 shrunk runs; needs a crash", "1 shrunk run; needs a power loss",
				"not shrunk: 27 more runs with linearizability"}},
		"faults that only silence a server are alike": {
			[]*Failure{with(shrunk(wrongAnswer, PowerLoss), avoiding(PowerLoss|Crash)), shrunk(wrongAnswer, network),
				acting(Crash, false, false), acting(diskError, true, false), acting(provocation, false, false)},
			[]string{"50 runs, 5 shrunk; needs a network fault"}},
		"a disk error that the server survives differs from bad timing": {
			[]*Failure{shrunk(wrongAnswer, clock), acting(diskError, false, false), acting(diskError, false, true)},
			[]string{"1 shrunk run; needs a wrong clock", "2 shrunk runs; needs a disk error",
				"not shrunk: 27 more runs with linearizability"}},
		"a disk error is a crash only if it stops the server": {
			[]*Failure{shrunk(wrongAnswer, Crash), acting(diskError, true, true), acting(diskError, false, true)},
			[]string{"2 shrunk runs; needs a crash", "1 shrunk run; needs a disk error",
				"not shrunk: 27 more runs with linearizability"}},
		"a server that exits may lose unsynced writes": {
			[]*Failure{acting(diskError, true, true), shrunk(wrongAnswer, PowerLoss)},
			[]string{"20 runs, 2 shrunk; needs a power loss"}},
		"a server that exits may lose nothing": {
			[]*Failure{acting(provocation, true, true), shrunk(wrongAnswer, delay)},
			[]string{"20 runs, 2 shrunk; needs a delay"}},
		"violations after the same kind of restart are alike": {
			[]*Failure{shrunk(Kind{ID: "read-your-writes"}, PowerLoss), shrunk(Kind{ID: "update-lost"}, PowerLoss),
				shrunk(Kind{ID: "monotonic-reads"}, Crash), shrunk(lost, PowerLoss|delay)},
			[]string{"30 runs, 3 shrunk; needs a power loss; other runs have update-lost and linearizability (lost)",
				"10 runs, 1 shrunk; needs a crash"}},
		"a restart that an aborted search has left joins no violations": {
			[]*Failure{shrunk(Kind{ID: "two-leaders"}, PowerLoss), aborted(PowerLoss, 9)},
			[]string{"10 runs, 1 shrunk; needs a power loss",
				"10 runs, 1 shrunk; shrinking ended early, and left a power loss"}},
		"rules that no run has broken together differ": {
			[]*Failure{shrunk(Kind{ID: "raft:one-vote"}, Crash), shrunk(Kind{ID: "raft:one-leader"}, Crash)},
			slices.Repeat([]string{"10 runs, 1 shrunk; needs a crash"}, 2)},
		"a failure behind a frequent one differs from it": {
			[]*Failure{aborted(PowerLoss|network, 9), behind},
			[]string{"1 shrunk run; needs a network fault; found without power losses",
				"1 shrunk run; shrinking ended early, and left a power loss and a network fault",
				"not shrunk: 18 more runs with linearizability"}},
		"a panic and a stuck system differ from a wrong answer": {
			[]*Failure{shrunk(wrongAnswer, Crash), shrunk(aPanic, Crash), shrunk(stuck, Crash)},
			slices.Repeat([]string{"10 runs, 1 shrunk; needs a crash"}, 3)},
		"missed deadlines are alike": {
			[]*Failure{shrunk(stuck, network), shrunk(leaderless, delay)},
			[]string{"20 runs, 2 shrunk; needs a network fault; other runs have liveness-leader"}},
		"a system that stalls without a restart also stalls with one": {
			[]*Failure{shrunk(stuck, Crash), shrunk(stuck, network), shrunk(leaderless, PowerLoss)},
			[]string{"20 runs, 2 shrunk; needs a network fault", "10 runs, 1 shrunk; needs a power loss"}},
		"a stale read and a lost update in a partition differ": {
			[]*Failure{shrunk(Kind{ID: "read-your-writes"}, network), shrunk(Kind{ID: "update-lost"}, network)},
			[]string{"10 runs, 1 shrunk; needs a network fault", "10 runs, 1 shrunk; needs a network fault"}},
		"two violations of one small run are alike": {
			[]*Failure{shrunk(lost, network), with(shrunk(stuck, delay), alsoLost)},
			[]string{"lost; 20 runs, 2 shrunk; needs a network fault; other runs have liveness-answer"}},
		"two violations of one small run differ if their triggers do": {
			[]*Failure{shrunk(lost, Crash), with(shrunk(stale, delay), alsoLost)},
			[]string{"lost; 10 runs, 1 shrunk; needs a crash", "stale; 10 runs, 1 shrunk; needs a delay"}},
		"two violations of one large run prove nothing": {
			[]*Failure{shrunk(lost, network), with(aborted(network, 40), alsoLost)},
			[]string{"lost; 10 runs, 1 shrunk; needs a network fault",
				"10 runs, 1 shrunk; shrinking ended early, and left a network fault"}},
		"an exit at one place is one finding whatever it needs": {
			[]*Failure{shrunk(anExit, PowerLoss), shrunk(anExit, Crash)},
			[]string{"20 runs, 2 shrunk; needs a power loss"}},
		"aborted searches are alike": {
			[]*Failure{aborted(PowerLoss|network, 9), aborted(Crash|network, 12), aborted(network, 30)},
			[]string{"30 runs, 3 shrunk; shrinking ended early, and left a network fault"}},
		"the places of a panic differ": {
			[]*Failure{violation(Kind{ID: aPanic.ID, Place: "log.go:7"}, 3, 1, 0),
				violation(Kind{ID: aPanic.ID, Place: "log.go:9"}, 4, 1, 0)},
			[]string{"3 runs", "4 runs"}},
		"a panic is one finding whatever it needs": {
			[]*Failure{shrunk(aPanic, Crash), shrunk(aPanic, duplicates)},
			[]string{"20 runs, 2 shrunk; needs a crash"}},
		"an aborted search joins a finding that explains it": {
			[]*Failure{aborted(clock|PowerLoss, 2), shrunk(wrongAnswer, PowerLoss)},
			[]string{"20 runs, 2 shrunk; needs a power loss"}},
		"many faults are explained by none": {
			[]*Failure{aborted(clock|Crash, 40), shrunk(wrongAnswer, 0)},
			[]string{"20 runs, 2 shrunk; needs no fault"}},
		"an aborted search claims no needs": {
			[]*Failure{aborted(PowerLoss, 1), shrunk(wrongAnswer, 0)},
			[]string{"1 shrunk run; needs no fault", "1 shrunk run; shrinking ended early, and left a power loss",
				"not shrunk: 18 more runs with linearizability"}},
	} {
		r := new(Result)
		for i, f := range test.failures {
			r.Checks = append(r.Checks, &Check{Scenario: fmt.Sprint(i), Failures: []*Failure{f}})
		}
		var got []string
		findings, rests := r.Findings()
		for _, f := range findings {
			got = append(got, f.facts())
		}
		for _, rest := range rests {
			got = append(got, rest.String())
		}
		if diff := cmp.Diff(test.want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", name, diff)
		}
	}
}

// TestOrder hides a bug that needs a partition behind a frequent one that needs a power loss. Shrinking arrives at the
// frequent one whenever the run has a power loss.
func TestOrder(t *testing.T) {
	const all = PowerLoss | Crash | network
	for name, test := range map[string]struct {
		// other is a run that has failed by the hidden bug.
		other Run
		want  []string
	}{
		"a run lacks the fault": {Run{Seed: 9, Faults: network},
			[]string{"case 1", "often 1", "panics 2", "rarely 9"}},
		"a run fails without the fault": {Run{Seed: 9, Faults: all},
			[]string{"case 1", "often 1", "panics 2", "rarely 9 without a power loss", "once 4"}},
	} {
		rare := violation(wrongAnswer, 2, 3, all)
		rare.Others = []Run{test.other}
		r := &Result{Checks: []*Check{
			{Scenario: "rarely", Failures: []*Failure{rare}},
			{Scenario: "once", Failures: []*Failure{violation(wrongAnswer, 1, 4, all), violation(aPanic, 1, 5, all)}},
			{Scenario: "often", Failures: []*Failure{violation(wrongAnswer, 50, 1, all)}},
			{Scenario: "panics", Failures: []*Failure{violation(aPanic, 9, 2, all)}},
			{File: "case.txtar", Failures: []*Failure{violation(wrongAnswer, 0, 1, 0)}},
		}}
		before := runsOf(r.failures())
		order := r.NewOrder(func(_ *Check, f *Failure) bool { return f.Seed == 9 && f.Without.Faults&network == 0 })
		var got []string
		for next, found := order.Next(); found; next, found = order.Next() {
			text := fmt.Sprint(next.Check.Name(), " ", next.Seed)
			if !next.Without.IsZero() {
				text += " without " + next.Without.String()
			}
			got = append(got, text)
			shrunkTo(next.Failure, "", "", (next.Faults &^ next.Without.Faults &^ Crash).MostSpecific())
		}
		if len(got) != 5 || !slices.Equal(got[:len(test.want)], test.want) || runsOf(r.failures()) != before {
			t.Errorf("%s: got %q with %d runs, want %q with %d", name, got, runsOf(r.failures()), test.want, before)
		}
	}
}

func TestOrderServesWrongAnswersBeforeASecondExitOfOneLine(t *testing.T) {
	exit := func(message string) Kind { return Kind{ID: "exit:main.main", Subkind: message, Place: "main.go:7"} }
	r := &Result{Checks: []*Check{{Scenario: "s", Failures: []*Failure{violation(exit("EOF"), 50, 1, Crash),
		violation(exit("bad record"), 30, 2, Crash), violation(wrongAnswer, 1, 3, Crash)}}}}
	order := r.NewOrder(func(*Check, *Failure) bool { return false })
	var seeds []uint64
	for next, found := order.Next(); found; next, found = order.Next() {
		seeds = append(seeds, next.Seed)
		shrunkTo(next.Failure, "", "", Crash)
	}
	if !slices.Equal(seeds, []uint64{1, 3, 2}) {
		t.Errorf("got the seeds %v", seeds)
	}
}

func TestOrderPrefersARunWithoutAnyRestart(t *testing.T) {
	f := violation(wrongAnswer, 3, 1, PowerLoss|Crash)
	f.Others = []Run{{Seed: 2, Faults: diskError}, {Seed: 3, Faults: network}}
	r := &Result{Checks: []*Check{{Scenario: "s", Failures: []*Failure{f}}}}
	order := r.NewOrder(func(*Check, *Failure) bool { return false })
	first, _ := order.Next()
	shrunkTo(first.Failure, "", "", PowerLoss)
	if next, _ := order.Next(); next.Seed != 3 {
		t.Errorf("got the seed %d", next.Seed)
	}
}

// TestOrderResetsTheSettingsOfARace hides a bug that needs no fault behind a race, which needs none either.
func TestOrderResetsTheSettingsOfARace(t *testing.T) {
	f := violation(wrongAnswer, 3, 1, 0)
	f.Others = []Run{{Seed: 2}, {Seed: 3}}
	r := &Result{Checks: []*Check{{Scenario: "calm", Failures: []*Failure{f}}}}
	order := r.NewOrder(func(_ *Check, f *Failure) bool { return f.Seed == 3 })
	race, _ := order.Next()
	shrunkTo(race.Failure, "", "", Interruption).Shrunk.Settings = []string{"lag"}
	race.Shrunk.IsTransient = true
	next, found := order.Next()
	if !found || next.Seed != 3 || next.Without.String() != "its setting of lag" {
		t.Fatalf("got %+v, want the seed 3 without lag", next.Failure)
	}
	shrunkTo(next.Failure, "", "", 0).Shrunk.IsOverwritten = true
	if findings, _ := r.Findings(); len(findings) != 2 {
		t.Errorf("want two findings:\n%s", r.Summary())
	}
	if _, found := order.Next(); found {
		t.Error("a run is tried, although none can lack the needs of the second finding")
	}
}

// TestFailingVariantIsNoRegression checks each format. The result must stay red.
func TestFailingVariantIsNoRegression(t *testing.T) {
	f := violation(wrongAnswer, 0, 9, 0)
	f.IsOfVariant = true
	r := &Result{IsCI: true, Checks: []*Check{{File: "fixed.txtar", Runs: 3, Failures: []*Failure{f}}}}
	if r.ExitCode() != exitViolation || !strings.Contains(r.Sentence(), "1 saved case fails only in a variant") {
		t.Errorf("exit code %d: %s", r.ExitCode(), r.Sentence())
	}
	for extension, text := range renderings(r) {
		want := "may be another bug"
		if extension == ".json" {
			want = `"only_variant":true`
		}
		if !strings.Contains(text, want) || strings.Contains(strings.ToLower(text), "regress") {
			t.Errorf("%s lacks %q, or names a regression:\n%s", extension, want, text)
		}
	}
}

func TestRemoveFrom(t *testing.T) {
	schedule, err := nemesis.ParseSchedule("1s crash n1 losing 50%\n2s isolate n2\n3s pause n3\n4s recover\n")
	if err != nil {
		t.Fatal(err)
	}
	for without, want := range map[Faults]string{
		PowerLoss: "[crash n1 isolate n2 pause n3 recover]",
		Crash:     "[isolate n2 pause n3 recover]",
		timing:    "[crash n1 losing 50% recover]",
	} {
		var got []nemesis.Fault
		for _, e := range without.RemoveFrom(schedule) {
			got = append(got, e.Do)
		}
		if fmt.Sprint(got) != want {
			t.Errorf("without %v: got %v, want %s", without, got, want)
		}
	}
}

// TestSpreadIsExactInAnyOrder adds runs one by one, and in two parts, and compares both sums with a direct count.
func TestSpreadIsExactInAnyOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		first := rapid.SampledFrom([]uint64{0, 1000, math.MaxUint64 - 500}).Draw(t, "first")
		last := rapid.SampledFrom([]uint64{first + 20, first + 500, math.MaxUint64}).Draw(t, "last")
		seeds := rapid.SliceOfN(rapid.Uint64Range(first, last), 1, 60).Draw(t, "seeds")
		outcome := func(seed uint64) Outcome { return Outcome{Kind: Kind{ID: fmt.Sprint(seed % 3)}} }
		var whole Spread
		var parts [2]Spread
		for _, seed := range seeds {
			whole.Add(SpreadOf(seed, outcome(seed)))
			parts[seed%2].Add(SpreadOf(seed, outcome(seed)))
		}
		parts[1].Add(parts[0])
		if diff := cmp.Diff(whole, parts[1]); diff != "" || whole.ranges() > maxRanges || whole.runs() != len(seeds) {
			t.Fatalf("%d ranges with %d runs\n%s", whole.ranges(), whole.runs(), diff)
		}
		for _, row := range whole.Rows {
			for i, got := range row.Runs {
				low, high := whole.seedsOf(i)
				isOther := func(seed uint64) bool { return seed < low || seed > high || outcome(seed) != row.Outcome }
				if want := len(slices.DeleteFunc(slices.Clone(seeds), isOther)); got != want {
					t.Fatalf("seeds %d-%d have %d runs with %v, want %d", low, high, got, row.Outcome, want)
				}
			}
		}
	})
}

func TestGridLeavesOutScenariosWithUncountedRuns(t *testing.T) {
	older, damaged := scenario("of an earlier release", nil), scenario("damaged", nil)
	older.Runs += 10
	damaged.Spread.Rows[0].Runs = []int{40}
	r := &Result{Checks: []*Check{older, scenario("whole", nil), damaged}}
	if g := gridOf(r, nil); len(g.rows) != 1 || g.rows[0].check.Scenario != "whole" {
		t.Errorf("got %+v", g.rows)
	}
}
