package scenarios

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"github.com/google/go-cmp/cmp/cmpopts"
	"pgregory.net/rapid"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios/ending"
	"schism/scenarios/harness"
	"schism/scenarios/internal/hunt/result"
	"schism/sim"
)

// thrower is a client whose only operation is the number that it has thrown.
type thrower string

// Step implements [sim.Machine].
func (c thrower) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind == sim.Start {
		out.Invoke(string(c))
		out.SetTimer(0, time.Millisecond, time.Millisecond)
		return
	}
	out.Return(nil, sim.OK)
}

// dice is a scenario whose only client throws a die with the given number of sides. To throw a 0 is a violation.
func dice(name string, sides int) *harness.Scenario {
	return &harness.Scenario{Name: name, Clients: 1, Settle: time.Second, Plan: nemesis.Script(nil),
		System: harness.System{
			Workload: func(c sim.Chooser, id sim.NodeID) []string {
				return []string{fmt.Sprint(c.Index(sim.Key{Decision: sim.DecideWorkload, From: id}, sides))}
			},
			Client: func(_ sim.NodeID, _ []sim.NodeID, operations []string) sim.Machine {
				return thrower(operations[0])
			},
			Judge: func(history []sim.Op, _ checker.Budget) []checker.Report {
				r := checker.Passed("zero", 1)
				if history[0].Input == "0" {
					r.Verdict = checker.Invalid
				}
				return []checker.Report{r}
			},
		}}
}

// TestHuntDoesNotDependOnTheWorkers: the report is the same as with a single worker, whichever worker finishes first.
// Its first violation is the first one by seed.
func TestHuntDoesNotDependOnTheWorkers(t *testing.T) {
	mutant := dice("mutant", 30)
	mutant.Finds = []string{"zero"}
	rapid.Check(t, func(t *rapid.T) {
		sides := rapid.SampledFrom([]int{10, 300}).Draw(t, "sides")
		all := []*harness.Scenario{dice("a", sides), mutant, dice("never", 1<<30), dice("b", 3*sides)}
		o := HuntOptions{KeepGoing: rapid.Bool().Draw(t, "keep going"), Workers: 1,
			ExpectMutants: rapid.Bool().Draw(t, "expect mutants")}
		o.Seeds.First = rapid.Uint64Range(1, 1000).Draw(t, "first seed")
		o.Seeds.Last = o.Seeds.First + 200
		want := HuntAll(context.Background(), all, o)
		o.Workers = rapid.IntRange(2, 9).Draw(t, "workers")
		got := HuntAll(context.Background(), all, o)
		if diff := cmp.Diff(want, got, cmpopts.IgnoreFields(HuntReport{}, "Wall"),
			cmpopts.IgnoreFields(Tally{}, "Scenario", "Spent")); diff != "" {
			t.Errorf("-one worker +several:\n%s", diff)
		}
		if first := firstZero(all, o); got.First() == nil && first != nil || first != nil && *got.First() != *first {
			t.Errorf("the first violation is %v, want %v", got.First(), first)
		}
	})
}

// TestMutantsAreMissedAfterEnoughRuns: a mutant is not missed if it had fewer runs, or if the hunt was interrupted.
func TestMutantsAreMissedAfterEnoughRuns(t *testing.T) {
	mutant := dice("mutant", 1<<30)
	mutant.Finds = []string{"zero"}
	for _, test := range []struct {
		runs, stopAfter int
		missed          bool
	}{
		{MutantRuns - 1, 0, false}, {MutantRuns, 0, true}, {3 * MutantRuns, 2 * MutantRuns, false},
	} {
		ctx, cancel := context.WithCancel(t.Context())
		defer cancel()
		o := HuntOptions{Seeds: harness.Seeds{First: 1, Last: uint64(test.runs)}, Workers: 1, ExpectMutants: true}
		o.Progress = func(done, _ int, _ *HuntReport) {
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
func firstZero(all []*harness.Scenario, o HuntOptions) *Finding {
	for i := range o.Seeds.Count() {
		for _, s := range all {
			r := s.Run(o.Seeds.At(i), harness.Options{})
			if r.ID() == "zero" && !(o.ExpectMutants && s.Mutant()) {
				return &Finding{Scenario: s.Name, Seed: r.Seed, ID: "zero"}
			}
		}
	}
	return nil
}

func TestHuntAllMakesTheTrialRun(t *testing.T) {
	good, bad := dice("good", 1<<30), dice("bad", 1<<30)
	good.System.Trial = func(*Scenario) ([]string, error) { return []string{"a warning of the good trial"}, nil }
	bad.System.Trial = func(*Scenario) ([]string, error) { return nil, errors.New("wrong port") }
	var warnings strings.Builder
	r := HuntAll(t.Context(), Table{good, bad}, HuntOptions{Seeds: Seeds{First: 1, Last: 3}, Warnings: &warnings})
	if r.Runs > 0 || r.Verdict() != checker.Unknown || r.TrialError == nil || r.Tallies[1].NoVerdict != "wrong port" {
		t.Errorf("%d runs, %v, %v, %+v", r.Runs, r.Verdict(), r.TrialError, r.Tallies)
	}
	if _, wasWarned := warned.LoadAndDelete("a warning of the good trial"); !wasWarned || warnings.Len() == 0 {
		t.Errorf("the warnings are %q", warnings.String())
	}
}

// unjudgeable returns a scenario none of whose runs has a verdict.
func unjudgeable() *Scenario {
	s := dice("unknown", 2)
	s.System.Judge = func([]sim.Op, checker.Budget) []checker.Report {
		return []checker.Report{checker.NotTold("zero", "no answer")}
	}
	return s
}

func TestWhichRunsEndAHunt(t *testing.T) {
	failing := func(finds string, isKnown bool) *Scenario {
		s := dice("always", 1)
		s.Finds = strings.Fields(finds)
		if isKnown {
			s.Known = []KnownFinding{{ID: "zero", Reason: "open"}}
		}
		return s
	}
	for name, test := range map[string]struct {
		s    *Scenario
		o    HuntOptions
		want string // the runs, the violations, the mutants, the known runs and the end
	}{
		"valid":             {dice("never", 1<<30), HuntOptions{}, "3 0 0 0 complete"},
		"unknown":           {unjudgeable(), HuntOptions{}, "3 0 0 0 complete"},
		"new":               {failing("", false), HuntOptions{}, "1 1 0 0 failure"},
		"keep going":        {failing("", false), HuntOptions{KeepGoing: true}, "3 3 0 0 complete"},
		"known":             {failing("", true), HuntOptions{}, "3 0 0 3 complete"},
		"unexpected mutant": {failing("zero", false), HuntOptions{}, "1 1 0 0 failure"},
		"another bug":       {failing("one", false), HuntOptions{ExpectMutants: true}, "1 1 0 0 failure"},
		"known mutant":      {failing("zero", true), HuntOptions{ExpectMutants: true}, "1 0 1 0 complete"},
	} {
		test.o.Seeds = Seeds{First: 1, Last: 3}
		test.o.Workers = 1
		r := HuntAll(t.Context(), Table{test.s}, test.o)
		if got := fmt.Sprint(r.Runs, r.Violations, r.Mutants, r.Known, r.End); got != test.want {
			t.Errorf("%s: got %s, want %s", name, got, test.want)
		}
		if len(r.Samples) != r.Violations+r.Unknown {
			t.Errorf("%s: %d samples", name, len(r.Samples))
		}
	}
}

func TestOnlyACancellationThatLeavesOutRunsIsAnInterrupt(t *testing.T) {
	all := Table{dice("never", 1<<30)}
	for last, want := range map[uint64]ending.Reason{1: ending.Complete, 2: ending.Interrupt} {
		ctx, cancel := context.WithCancel(t.Context())
		o := HuntOptions{Seeds: Seeds{First: 1, Last: last}, Workers: 1}
		o.Progress = func(int, int, *HuntReport) { cancel() }
		if r := HuntAll(ctx, all, o); r.End != want {
			t.Errorf("with %d seeds: got %v, want %v", last, r.End, want)
		}
		cancel()
	}
	ctx, cancel := context.WithDeadline(t.Context(), time.Unix(0, 0))
	defer cancel()
	if r := HuntAll(ctx, all, HuntOptions{Seeds: Seeds{First: 1, Last: 2}, Workers: 1}); r.End != ending.TimeLimit {
		t.Errorf("after a deadline: got %v", r.End)
	}
}

func TestFailedTrialBlamesOnlyItsScenario(t *testing.T) {
	fails := func(*Scenario) ([]string, error) { return nil, errors.New("wrong port") }
	good, bad, mutant := dice("good", 1), dice("bad", 1), dice("mutant", 1)
	good.Want = []string{"mark"}
	bad.System.Trial = fails
	mutant.System.Trial = fails
	mutant.Finds = []string{"zero"}
	o := HuntOptions{Seeds: Seeds{First: 1, Last: 3}, CodeCoverage: true}
	r := HuntAll(t.Context(), Table{good, mutant, bad}, o)
	if r.Tallies[0].Vacuous() || r.Tallies[1].Vacuous() || len(r.Unreached) > 0 || r.End != ending.Failure {
		t.Errorf("%+v", r)
	}
	if code := r.Result(ResultOptions{}).ExitCode(); code != 1 {
		t.Errorf("exit code %d", code)
	}
	if r := HuntAll(t.Context(), Table{good}, o); len(r.Unreached) > 0 {
		t.Errorf("a hunt that a violation has ended misses %q", r.Unreached)
	}
}

func TestShardsDivideAllButExpectedMutants(t *testing.T) {
	mutant := dice("mutant", 1<<30)
	mutant.Finds = []string{"zero"}
	for _, test := range []struct {
		o    HuntOptions
		want string
	}{
		{HuntOptions{Seeds: Seeds{First: 1, Last: 4}, Shard: Shard{Index: 2, Of: 2}}, "[plain 2 mutant 2]"},
		{HuntOptions{Seeds: Seeds{First: 1, Last: 4}, Shard: Shard{Index: 2, Of: 2}, ExpectMutants: true}, "[plain 2]"},
		{HuntOptions{Seeds: Seeds{First: 2, Last: 1}}, "[plain 0 mutant 0]"},
	} {
		var got []any
		for _, tally := range HuntAll(t.Context(), Table{dice("plain", 1<<30), mutant}, test.o).Tallies {
			got = append(got, tally.Scenario.Name, tally.Runs)
		}
		if fmt.Sprint(got) != test.want {
			t.Errorf("%+v: got %v, want %s", test.o, got, test.want)
		}
	}
}

func TestEntriesDependOnWhetherTheTimeIsShared(t *testing.T) {
	program := &Scenario{}
	program.System.Protocol.Goroutines = true
	for _, test := range []struct {
		s    *Scenario
		o    HuntOptions
		want string
	}{
		{program, HuntOptions{}, "[false true true]"},
		{program, HuntOptions{NoRepeat: true}, "[false false false]"},
		{program, HuntOptions{ShareTime: true}, "[false true true]"},
		{&Scenario{}, HuntOptions{ShareTime: true}, "[true true true]"},
	} {
		if got := fmt.Sprint(test.o.repeatsFirst(Table{test.s, program, program})); got != test.want {
			t.Errorf("%+v: the first runs that are repeated are %s, want %s", test.o, got, test.want)
		}
	}
	single := Table(Usual("single", System{Service: KV(1), Sizes: []int{1},
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return thrower("") }}))
	all := Table{single.Must("single/calm"), single.Must("single/one-way")}
	for sharesTime, want := range map[bool]int{false: 0, true: 1} {
		o := HuntOptions{ShareTime: sharesTime}
		if e := o.entries(t.Context(), all); e[0].MaxRuns != 0 || e[1].MaxRuns != want {
			t.Errorf("ShareTime %t: the bounds on the runs are %d and %d", sharesTime, e[0].MaxRuns, e[1].MaxRuns)
		}
	}
}

func TestLaterSamplesNeedOtherFaults(t *testing.T) {
	totals := huntTotals{sampled: make(map[Finding][]result.Faults)}
	for range firstSamples + 5 {
		totals.addSample(sample{Finding: newBug})
	}
	totals.addSample(sample{Finding: newBug, Faults: 1})
	if len(totals.samples) != firstSamples+1 {
		t.Errorf("%d samples, want %d", len(totals.samples), firstSamples+1)
	}
}
