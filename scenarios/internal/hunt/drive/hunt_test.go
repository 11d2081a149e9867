package drive

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/internal/hunt/result"
	"schism/scenarios/internal/hunt/triage"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/internal/systemtest/toys"
	"schism/scenarios/tool/ending"
	"schism/sim"
)

// comparedHunts is the number of hunts that the next test draws by default. The nightly tests raise it.
var comparedHunts = "25"

// TestHuntDoesNotDependOnTheWorkers: the report is the same as with a single worker, whichever worker finishes first.
// Its first violation is the first one by seed.
func TestHuntDoesNotDependOnTheWorkers(t *testing.T) {
	isSet := false
	flag.Visit(func(f *flag.Flag) { isSet = isSet || f.Name == "rapid.checks" })
	if !isSet {
		checks := flag.Lookup("rapid.checks")
		checks.Value.Set(comparedHunts)
		t.Cleanup(func() { checks.Value.Set(checks.DefValue) })
	}

	mutant := toys.Dice("mutant", 30)
	mutant.Finds = []string{"zero"}
	rapid.Check(t, func(t *rapid.T) {
		sides := rapid.SampledFrom([]int{10, 300}).Draw(t, "sides")
		all := []*harness.Scenario{toys.Dice("a", sides), mutant, toys.Dice("never", 1<<30), toys.Dice("b", 3*sides)}
		o := HuntOptions{KeepGoing: rapid.Bool().Draw(t, "keep going"), Workers: 1,
			ExpectMutants: rapid.Bool().Draw(t, "expect mutants")}
		o.Seeds.First = rapid.Uint64Range(1, 1000).Draw(t, "first seed")
		o.Seeds.Last = o.Seeds.First + 200
		want := HuntAll(context.Background(), all, o)
		o.Workers = rapid.IntRange(2, 9).Draw(t, "workers")
		got := HuntAll(context.Background(), all, o)
		if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(huntreport.HuntReport{}, "Wall"),
			cmpopts.IgnoreFields(huntreport.Tally{}, "Scenario", "Spent")); diff != "" {
			t.Errorf("-one worker +several:\n%s", diff)
		}
		if first := firstZero(all, o); got.First() == nil && first != nil || first != nil && *got.First() != *first {
			t.Errorf("the first violation is %v, want %v", got.First(), first)
		}
	})
}

func TestHuntRecordsTheTimeOfEachFailingRun(t *testing.T) {
	o := HuntOptions{Seeds: harness.Seeds{First: 1, Last: 40}, KeepGoing: true, Workers: 2,
		runTimes: map[triage.RunKey]time.Duration{}}
	r := HuntAll(t.Context(), []*harness.Scenario{toys.Dice("a", 10)}, o)
	if r.Violations == 0 || len(o.runTimes) != r.Violations {
		t.Errorf("%d violations have the times %v", r.Violations, o.runTimes)
	}
	for _, f := range r.Findings {
		if _, isKnown := o.runTimes[triage.RunKey{Scenario: "a", Seed: f.Seed}]; !isKnown {
			t.Errorf("seed %d has no time", f.Seed)
		}
	}
}

// TestMutantsAreMissedAfterEnoughRuns: a mutant is missed once it has had enough runs, however the hunt has ended.
func TestMutantsAreMissedAfterEnoughRuns(t *testing.T) {
	mutant := toys.Dice("mutant", 1<<30)
	mutant.Finds = []string{"zero"}
	for _, test := range []struct {
		runs, stopAfter int
		missed          bool
	}{
		{huntreport.MutantRuns - 1, 0, false}, {huntreport.MutantRuns, 0, true},
		{3 * huntreport.MutantRuns, 2 * huntreport.MutantRuns, true},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		o := HuntOptions{Seeds: harness.Seeds{First: 1, Last: uint64(test.runs)}, Workers: 1, ExpectMutants: true}
		o.Progress = func(done, _ int, _ *huntreport.HuntReport) {
			if done == test.stopAfter {
				cancel()
			}
		}
		r := HuntAll(ctx, []*harness.Scenario{mutant}, o)
		if missed := len(r.Missed) > 0; missed != test.missed || len(r.Missed)+len(r.Pending) != 1 ||
			(r.Verdict() == checker.Valid) == missed {
			t.Errorf("%d of %d runs: missed %v, pending %v, %v", r.Runs, test.runs, r.Missed, r.Pending, r.Verdict())
		}
	}
}

// firstZero returns the first violation by seed that o does not expect.
func firstZero(all []*harness.Scenario, o HuntOptions) *huntreport.Finding {
	for i := range o.Seeds.Count() {
		for _, s := range all {
			r := s.Run(o.Seeds.At(i), harness.Options{})
			if r.ID() == "zero" && !(o.ExpectMutants && s.Mutant()) {
				return &huntreport.Finding{Scenario: s.Name, Seed: r.Seed, ID: "zero"}
			}
		}
	}
	return nil
}

func TestHuntAllMakesTheTrialRun(t *testing.T) {
	good, bad := toys.Dice("good", 1<<30), toys.Dice("bad", 1<<30)
	good.System.Trial = func(*harness.Scenario) ([]string, error) {
		return []string{"a warning of the good trial"}, nil
	}
	bad.System.Trial = func(*harness.Scenario) ([]string, error) { return nil, errors.New("wrong port") }
	var warnings strings.Builder
	r := HuntAll(t.Context(), []*harness.Scenario{good, bad},
		HuntOptions{Seeds: harness.Seeds{First: 1, Last: 3}, Warnings: &warnings})
	if r.Runs > 0 || r.Verdict() != checker.Unknown || r.TrialError == nil || r.Tallies[1].NoVerdict != "wrong port" {
		t.Errorf("%d runs, %v, %v, %+v", r.Runs, r.Verdict(), r.TrialError, r.Tallies)
	}
	if _, wasWarned := warned.LoadAndDelete("a warning of the good trial"); !wasWarned || warnings.Len() == 0 {
		t.Errorf("the warnings are %q", warnings.String())
	}
}

// unjudgeable returns a scenario none of whose runs has a verdict.
func unjudgeable() *harness.Scenario {
	s := toys.Dice("unknown", 2)
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		return []checker.Report{checker.NotTold("zero", "no answer")}
	}
	return s
}

func TestWhichRunsEndAHunt(t *testing.T) {
	failing := func(finds string, isKnown bool) *harness.Scenario {
		s := toys.Dice("always", 1)
		s.Finds = strings.Fields(finds)
		if isKnown {
			s.Known = []harness.KnownFinding{{ID: "zero", Reason: "open"}}
		}
		return s
	}
	for name, test := range map[string]struct {
		s    *harness.Scenario
		o    HuntOptions
		want string // the runs, the violations, the mutants, the known runs and the end
	}{
		"valid":             {toys.Dice("never", 1<<30), HuntOptions{}, "3 0 0 0 complete"},
		"unknown":           {unjudgeable(), HuntOptions{}, "3 0 0 0 complete"},
		"new":               {failing("", false), HuntOptions{}, "1 1 0 0 failure"},
		"keep going":        {failing("", false), HuntOptions{KeepGoing: true}, "3 3 0 0 complete"},
		"known":             {failing("", true), HuntOptions{}, "3 0 0 3 complete"},
		"unexpected mutant": {failing("zero", false), HuntOptions{}, "1 1 0 0 failure"},
		"another bug":       {failing("one", false), HuntOptions{ExpectMutants: true}, "1 1 0 0 failure"},
		"known mutant":      {failing("zero", true), HuntOptions{ExpectMutants: true}, "1 0 1 0 complete"},
	} {
		test.o.Seeds = harness.Seeds{First: 1, Last: 3}
		test.o.Workers = 1
		r := HuntAll(t.Context(), []*harness.Scenario{test.s}, test.o)
		if got := fmt.Sprint(r.Runs, r.Violations, r.Mutants, r.Known, r.End); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
		if len(r.Samples) != r.Violations+r.Unknown {
			t.Errorf("%s: %d samples", name, len(r.Samples))
		}
	}
}

func TestOnlyACancellationThatLeavesOutRunsIsAnInterrupt(t *testing.T) {
	all := []*harness.Scenario{toys.Dice("never", 1<<30)}
	for last, want := range map[uint64]ending.Reason{1: ending.Complete, 2: ending.Interrupt} {
		ctx, cancel := context.WithCancel(t.Context())
		o := HuntOptions{Seeds: harness.Seeds{First: 1, Last: last}, Workers: 1}
		o.Progress = func(int, int, *huntreport.HuntReport) { cancel() }
		if r := HuntAll(ctx, all, o); r.End != want {
			t.Errorf("with %d seeds: got %v, want %v", last, r.End, want)
		}
		cancel()
	}
	ctx, cancel := context.WithDeadline(t.Context(), time.Unix(0, 0))
	defer cancel()
	late := HuntAll(ctx, all, HuntOptions{Seeds: harness.Seeds{First: 1, Last: 2}, Workers: 1})
	if late.End != ending.TimeLimit {
		t.Errorf("after a deadline: got %v", late.End)
	}
}

func TestFailedTrialBlamesOnlyItsScenario(t *testing.T) {
	fails := func(*harness.Scenario) ([]string, error) { return nil, errors.New("wrong port") }
	good, bad, mutant := toys.Dice("good", 1), toys.Dice("bad", 1), toys.Dice("mutant", 1)
	good.Want = []string{"mark"}
	bad.System.Trial = fails
	mutant.System.Trial = fails
	mutant.Finds = []string{"zero"}
	o := HuntOptions{Seeds: harness.Seeds{First: 1, Last: 3}, CodeCoverage: true}
	r := HuntAll(t.Context(), []*harness.Scenario{good, mutant, bad}, o)
	if r.Tallies[0].Vacuous() || r.Tallies[1].Vacuous() || len(r.Unreached) > 0 || r.End != ending.Failure {
		t.Errorf("%+v", r)
	}
	if code := r.Result(huntreport.ResultOptions{}).ExitCode(); code != 1 {
		t.Errorf("exit code %d", code)
	}
	if r := HuntAll(t.Context(), []*harness.Scenario{good}, o); len(r.Unreached) > 0 {
		t.Errorf("a hunt that a violation has ended misses %q", r.Unreached)
	}
}

func TestShardsDivideAllButExpectedMutants(t *testing.T) {
	mutant := toys.Dice("mutant", 1<<30)
	mutant.Finds = []string{"zero"}
	for _, test := range []struct {
		o    HuntOptions
		want string
	}{
		{HuntOptions{Seeds: harness.Seeds{First: 1, Last: 4}, Shard: harness.Shard{Index: 2, Of: 2}},
			"[plain 2 mutant 2]"},
		{HuntOptions{Seeds: harness.Seeds{First: 1, Last: 4}, Shard: harness.Shard{Index: 2, Of: 2},
			ExpectMutants: true}, "[plain 2]"},
		{HuntOptions{Seeds: harness.Seeds{First: 2, Last: 1}}, "[plain 0 mutant 0]"},
	} {
		var got []any
		report := HuntAll(t.Context(), []*harness.Scenario{toys.Dice("plain", 1<<30), mutant}, test.o)
		for _, tally := range report.Tallies {
			got = append(got, tally.Scenario.Name, tally.Runs)
		}
		if fmt.Sprint(got) != test.want {
			t.Errorf("%+v: got %v, want %s", test.o, got, test.want)
		}
	}
}

func TestEntriesDependOnWhetherTheTimeIsShared(t *testing.T) {
	program := &harness.Scenario{}
	program.System.Protocol.Goroutines = true
	for _, test := range []struct {
		s    *harness.Scenario
		o    HuntOptions
		want string
	}{
		{program, HuntOptions{}, "[false true true]"},
		{program, HuntOptions{NoRepeat: true}, "[false false false]"},
		{program, HuntOptions{ShareTime: true}, "[false true true]"},
		{&harness.Scenario{}, HuntOptions{ShareTime: true}, "[true true true]"},
	} {
		if got := fmt.Sprint(test.o.repeatsFirst([]*harness.Scenario{test.s, program, program})); got != test.want {
			t.Errorf("%+v: the first runs that are repeated are %s, want %s", test.o, got, test.want)
		}
	}
	single := TableOf(usual.Usual("single", harness.System{Service: harness.KV(1), Sizes: []int{1},
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return toys.Thrower("") }}))
	all := []*harness.Scenario{single.Must("single/calm"), single.Must("single/one-way")}
	for sharesTime, want := range map[bool]int{false: 0, true: 1} {
		o := HuntOptions{ShareTime: sharesTime}
		if e := o.entries(t.Context(), all); e[0].MaxRuns != 0 || e[1].MaxRuns != want {
			t.Errorf("ShareTime %t: the bounds on the runs are %d and %d", sharesTime, e[0].MaxRuns, e[1].MaxRuns)
		}
	}
}

func TestLaterSamplesNeedOtherFaults(t *testing.T) {
	newBug := huntreport.Finding{Scenario: "store/a", ID: checker.Linearizability}
	totals := huntTotals{sampled: make(map[huntreport.Finding][]result.Faults)}
	for range firstSamples + 5 {
		totals.addSample(huntreport.Sample{Finding: newBug})
	}
	totals.addSample(huntreport.Sample{Finding: newBug, Faults: 1})
	if len(totals.samples) != firstSamples+1 {
		t.Errorf("%d samples, want %d", len(totals.samples), firstSamples+1)
	}
}
