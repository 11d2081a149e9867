package hunt

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"
)

// fake is a subject whose result is the decision for its seed. If it is restless, no two runs have the same digest.
type fake struct {
	decisions map[uint64]Decision
	restless  bool
	preflight error
	runs      uint64
}

func (*fake) Name() string                      { return "fake" }
func (f *fake) Preflight(context.Context) error { return f.preflight }
func (f *fake) NewRunner() Runner[Decision] {
	return func(_ context.Context, job Job) (Decision, uint64) {
		if f.restless {
			f.runs++
		}
		return f.decisions[job.Seed], f.runs
	}
}

// run identifies a counted run.
type run struct {
	Entry int
	Seed  uint64
}

// huntOf returns a hunt with one worker, and the runs that it will count.
func huntOf(seeds int, entries ...Entry[Decision]) (*Hunt[Decision], *[]run) {
	counted := new([]run)
	return &Hunt[Decision]{Entries: entries, Seeds: Seeds{First: 1, Step: 1, Count: seeds}, Workers: 1,
		Decide: func(r *Result[Decision]) Decision { return r.Value },
		Count:  func(r *Result[Decision]) { *counted = append(*counted, run{r.Entry, r.Seed}) },
	}, counted
}

// inTurn performs a hunt with workers that t finishes in a random order.
func inTurn(t *rapid.T, h *Hunt[Decision]) Outcome {
	s := newState(h)
	ctx := context.Background()
	running := map[int]*Result[Decision]{}
	var busy []int
	for worker := range s.running {
		running[worker] = s.take(ctx, worker)
		busy = append(busy, worker)
	}
	for len(busy) > 0 {
		i := rapid.IntRange(0, len(busy)-1).Draw(t, "worker")
		r := running[busy[i]]
		if r == nil {
			busy = slices.Delete(busy, i, i+1)
			continue
		}
		r.Value, _ = h.Entries[r.Entry].NewRunner()(ctx, Job{Seed: r.Seed})
		s.add(busy[i], r)
		running[busy[i]] = s.take(ctx, busy[i])
	}
	return s.finish(ctx)
}

func TestCountedRunsDoNotDependOnTheWorkers(t *testing.T) {
	const seeds = 60
	rapid.Check(t, func(t *rapid.T) {
		var entries []Entry[Decision]
		for range rapid.IntRange(1, 4).Draw(t, "entries") {
			// As with a mutant, the failures of an entry either end it or end the hunt.
			ending := rapid.Just(rapid.SampledFrom([]Decision{EndEntry, EndHunt}).Draw(t, "ending"))
			decisions := rapid.MapOfN(rapid.Uint64Range(1, 2*seeds), ending, 0, 3).Draw(t, "decisions")
			entries = append(entries, Entry[Decision]{Subject: &fake{decisions: decisions}})
		}
		order := rapid.SampledFrom([]Order{InRounds, BySeed, ByEntry}).Draw(t, "order")
		var want []run
		ended := make([]bool, len(entries))
		stopped := false
		for job := 0; job < seeds*len(entries) && !stopped; job++ {
			r := run{job % len(entries), uint64(1 + job/len(entries))}
			if order == ByEntry {
				r = run{job / seeds, uint64(1 + job%seeds)}
			}
			if !ended[r.Entry] {
				want = append(want, r)
				decision := entries[r.Entry].Subject.(*fake).decisions[r.Seed]
				ended[r.Entry] = decision == EndEntry
				stopped = decision == EndHunt
			}
		}
		h, got := huntOf(seeds, entries...)
		h.Order = order
		h.Workers = rapid.IntRange(1, 9).Draw(t, "workers")
		inTurn(t, h)
		if diff := cmp.Diff(want, *got); diff != "" {
			t.Errorf("-want +got:\n%s", diff)
		}
	})
}

func TestEachRunIsInOneShard(t *testing.T) {
	entries := []Entry[Decision]{{Subject: &fake{}}, {Subject: &fake{}, IsIndivisible: true},
		{Subject: &fake{}, IsIndivisible: true}}
	for index, want := range map[int]string{ // order: the cases are independent
		1: "[{0 1} {1 1} {1 2}]", 2: "[{0 2} {2 1} {2 2}]", 3: "[]",
	} {
		h, counted := huntOf(2, entries...)
		h.Shard = Shard{index, 3}
		h.Run(t.Context())
		if got := fmt.Sprint(*counted); got != want {
			t.Errorf("shard %d has %s, want %s", index, got, want)
		}
	}
}

func TestRotatedShardsBeginWithDifferentSeeds(t *testing.T) {
	for shard := range 3 {
		for seeds := range 8 {
			h, got := huntOf(seeds, slices.Repeat([]Entry[Decision]{{Subject: &fake{}}}, 4)...)
			h.Order = ByEntry
			h.Shard = Shard{shard + 1, 3}
			h.Rotates = true
			h.Run(t.Context())
			var want []run
			for entry := range h.Entries {
				for seed := range seeds {
					if (entry+seed)%3 == shard {
						want = append(want, run{entry, uint64(1 + seed)})
					}
				}
			}
			if !slices.Equal(*got, want) {
				t.Errorf("shard %d of %d seeds has %v, want %v", shard+1, seeds, *got, want)
			}
		}
	}
}

func TestFailedPreflightPreventsAllRuns(t *testing.T) {
	wrong := errors.New("wrong port")
	h, counted := huntOf(5, Entry[Decision]{Subject: &fake{}}, Entry[Decision]{Subject: &fake{preflight: wrong}})
	if o := h.Run(t.Context()); o.Err != wrong || o.Failed != 1 || len(*counted) > 0 {
		t.Errorf("%+v after the runs %v", o, *counted)
	}
}

func TestRepeatedRunsShowADifference(t *testing.T) {
	for _, restless := range []bool{false, true} {
		h, _ := huntOf(2*repeatEvery-1, Entry[Decision]{Subject: &fake{restless: restless}, RepeatsFirst: true})
		var differing, want []uint64
		h.Count = func(r *Result[Decision]) {
			if r.Differs {
				differing = append(differing, r.Seed)
			}
			if restless && (r.Seed == 1 || Repeats("fake", r.Seed)) {
				want = append(want, r.Seed)
			}
		}
		h.Run(t.Context())
		if !slices.Equal(differing, want) || restless && len(want) < 2 {
			t.Errorf("restless %v: the seeds %v differ, want %v", restless, differing, want)
		}
	}
}

func TestTimeLimitAllowsTheFirstRun(t *testing.T) {
	ctx, cancel := context.WithDeadline(t.Context(), time.Unix(0, 0))
	defer cancel()
	h, counted := huntOf(5, Entry[Decision]{Subject: &fake{}})
	if o := h.Run(ctx); !o.Interrupted || len(*counted) != 1 {
		t.Errorf("%+v after the runs %v", o, *counted)
	}
	h, counted = huntOf(5, slices.Repeat([]Entry[Decision]{{Subject: &fake{}}}, 3)...)
	h.RunsEachEntry = true
	if o := h.Run(ctx); !o.Interrupted || fmt.Sprint(*counted) != "[{0 1} {1 1} {2 1}]" {
		t.Errorf("%+v after the runs %v", o, *counted)
	}
}

func TestSlowRunsOfLightEntriesComeLate(t *testing.T) {
	s := newTimeShares([]int{1, 1, 10}, 1)
	var order []int
	for range 8 {
		i, _ := s.next(0, func(int) bool { return true })
		s.charge(0, time.Second)
		order = append(order, i)
	}
	if slices.Min(order) != 2 {
		t.Errorf("the first runs are those of the entries %v, want only the heavy one", order)
	}
}

// TestJobOrder: each job that is needed is handed out exactly once, and the jobs of one entry in order.
func TestJobOrder(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		entries := rapid.IntRange(1, 5).Draw(t, "entries")
		seeds := rapid.IntRange(0, 50).Draw(t, "seeds")
		order := newJobOrder(entries, seeds, rapid.IntRange(1, 10).Draw(t, "widest"))
		finished := make([]int, entries) // by entry, the number of its seeds that were needed
		for i := range finished {
			finished[i] = seeds
		}
		var got []int
		for {
			lowest := order.lowest()
			job, ok := order.next()
			if !ok {
				break
			}
			if job < lowest {
				t.Fatalf("job %d comes although the lowest is %d", job, lowest)
			}
			got = append(got, job)
			switch i := job % entries; rapid.IntRange(0, 20).Draw(t, "event") {
			case 0:
				order.stopAt = min(order.stopAt, job+1)
			case 1:
				finished[i] = order.taken[i]
				if left := order.finish(i); left != seeds-finished[i] {
					t.Fatalf("%d jobs are left out, want %d", left, seeds-finished[i])
				}
			}
		}
		for i := range entries {
			for seed := range finished[i] {
				if job := seed*entries + i; job < order.stopAt && !slices.Contains(got, job) {
					t.Fatalf("job %d is missing in %v", job, got)
				}
			}
			last := -1
			for _, job := range got {
				if job%entries != i {
					continue
				}
				if job <= last {
					t.Fatalf("job %d comes after job %d", job, last)
				}
				last = job
			}
		}
	})
}

func TestTimeIsSharedByWeightWhateverARunCosts(t *testing.T) {
	const workers, total = 3, 100 * time.Second
	costs := []time.Duration{time.Millisecond, 150 * time.Millisecond, 7 * time.Millisecond, time.Millisecond}
	s := newTimeShares([]int{0, 1, 8, 50}, workers)
	spent := make([]time.Duration, len(costs))
	for sum, run := time.Duration(0), 0; sum < total; run++ {
		i, _ := s.next(run%workers, func(i int) bool { return i != 3 }) // the last entry has no seeds
		s.charge(run%workers, costs[i])
		spent[i] += costs[i]
		sum += costs[i]
	}
	for i, want := range []time.Duration{total / 10, total / 10, total * 8 / 10, 0} {
		if (spent[i] - want).Abs() > want/20 {
			t.Errorf("entry %d got %v, want %v", i, spent[i], want)
		}
	}
}

func TestHigherWeightCatchesUpAndLowerOneOwesNothing(t *testing.T) {
	s := newTimeShares([]int{1, 9}, 1)
	runsOfFirst := func() (runs int) {
		for range 100 {
			i, _ := s.next(0, func(int) bool { return true })
			s.charge(0, time.Second)
			runs += 1 - i
		}
		return runs
	}
	for _, tt := range []struct{ weight, want int }{{1, 10}, {9, 90}, {9, 50}, {1, 10}} {
		s.reweigh(0, tt.weight)
		if got := runsOfFirst(); got < tt.want-1 || got > tt.want+1 {
			t.Errorf("with the weight %d, the entry has got %d of 100 runs, want %d", tt.weight, got, tt.want)
		}
	}
}

func TestWeightFollowsTheRunsOfAnEntry(t *testing.T) {
	var asked []int
	weightAfter := func(runs int) int {
		asked = append(asked, runs)
		return 10 * runs
	}
	h, _ := huntOf(3, Entry[Decision]{Subject: &fake{}}, Entry[Decision]{Subject: &fake{}, WeightAfter: weightAfter})
	h.SharesTime = true
	h.Workers = 1
	s := newState(h)
	s.clock.start(t.Context(), 0)
	h.work(s, 0)
	if got := fmt.Sprint(asked, s.shares.weights); got != "[1 2 3] [0 30]" {
		t.Errorf("the runs and the last weights are %s", got)
	}
}

func TestOneSeedInFiftyIsRepeatedWhateverTheStep(t *testing.T) {
	const count, want = 50_000, 50_000 / repeatEvery
	for _, step := range []uint64{1, 2, 3, 25, 50, 64, 100} {
		got := 0
		for i := range uint64(count) {
			if Repeats("raft/kv/dense", 7+i*step) {
				got++
			}
		}
		if got < want*85/100 || got > want*115/100 {
			t.Errorf("step %d: %d of %d seeds are repeated, want about %d", step, got, count, want)
		}
	}
}

func TestFirstRunIsRepeatedOnlyOnRequest(t *testing.T) {
	h, _ := huntOf(1, Entry[Decision]{Subject: &fake{restless: true}})
	h.Count = func(r *Result[Decision]) {
		if r.Differs || Repeats("fake", r.Seed) {
			t.Errorf("the seed %d was repeated", r.Seed)
		}
	}
	h.Run(t.Context())
}

func TestOnlyTheContextInterrupts(t *testing.T) {
	cancelled, cancel := context.WithCancel(t.Context())
	cancel()
	h, counted := huntOf(5, Entry[Decision]{Subject: &fake{}})
	if o := h.Run(cancelled); !o.Interrupted || len(*counted) > 0 {
		t.Errorf("a cancelled hunt has the outcome %+v after the runs %v", o, *counted)
	}
	h.Seeds.Count = 0
	if o := h.Run(cancelled); o.Interrupted {
		t.Error("a hunt without runs to leave out is interrupted")
	}
	// A failure in a hunt that shares its time leaves out runs that come earlier in the order.
	failing := Entry[Decision]{Subject: &fake{decisions: map[uint64]Decision{2: EndHunt}}}
	h, counted = huntOf(5, failing, Entry[Decision]{Subject: &fake{}})
	h.SharesTime = true
	s := newState(h)
	for range 2 {
		r := s.take(t.Context(), 0)
		r.Value = failing.Subject.(*fake).decisions[r.Seed]
		s.add(0, r)
	}
	if r := s.take(t.Context(), 0); r != nil {
		t.Errorf("the run %+v follows the failure", r)
	}
	if o := s.finish(t.Context()); o.Interrupted || !o.Stopped {
		t.Errorf("a failed hunt has the outcome %+v after the runs %v", o, *counted)
	}
}

// TestWhichRunsCountAfterAFailure: two workers take the first runs, and the later one finishes before the earlier one
// fails. Only a hunt that shares its time among several entries counts the later run.
func TestWhichRunsCountAfterAFailure(t *testing.T) {
	for _, test := range []struct {
		entries    int
		sharesTime bool
		// early is the number of runs that are counted before the failure, and all the number in the end.
		early, all int
	}{{1, true, 0, 1}, {2, false, 0, 1}, {2, true, 1, 2}} {
		h, counted := huntOf(3, slices.Repeat([]Entry[Decision]{{Subject: &fake{}}}, test.entries)...)
		h.SharesTime = test.sharesTime
		h.Workers = 2
		s := newState(h)
		first := s.take(t.Context(), 0)
		s.add(1, s.take(t.Context(), 1))
		early := len(*counted)
		first.Value = EndHunt
		s.add(0, first)
		s.finish(t.Context())
		if early != test.early || len(*counted) != test.all {
			t.Errorf("%+v: %d runs are counted early, and in the end %v", test, early, *counted)
		}
	}
}

func TestRunsOfOneEntryCountInOrderIfTheTimeIsShared(t *testing.T) {
	h, counted := huntOf(3, Entry[Decision]{Subject: &fake{}, Weight: 100}, Entry[Decision]{Subject: &fake{}})
	h.SharesTime = true
	h.Workers = 3
	s := newState(h)
	var runs []*Result[Decision]
	for worker := range 3 {
		runs = append(runs, s.take(t.Context(), worker))
	}
	s.add(1, runs[1])
	s.add(0, runs[0])
	if got := fmt.Sprint(*counted); got != "[{0 1} {0 2}]" {
		t.Errorf("while the third run is in flight, the counted ones are %s", got)
	}
	s.add(2, runs[2])
	h.Workers = 1
	*counted = nil
	h.Run(t.Context())
	if len(*counted) != 6 {
		t.Errorf("the whole hunt has the runs %v", *counted)
	}
}

func TestJobsComeInRounds(t *testing.T) {
	order := newJobOrder(3, 8, 16)
	order.stopAt = 20
	order.finish(2)
	order.finish(2)
	var got []int
	for job, ok := order.next(); ok; job, ok = order.next() {
		got = append(got, job)
	}
	if want := []int{0, 1, 3, 4, 6, 9, 7, 10, 12, 15, 18, 13, 16, 19}; !slices.Equal(got, want) || order.needed != 2 {
		t.Errorf("got %v with %d entries left, want %v with 2", got, order.needed, want)
	}
}
