package scenarios

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/sim"
)

// halfRepeating returns a scenario in which about half of the seeds give another run each time. It is for one worker.
func halfRepeating() *Scenario {
	s, runs := dice("restless", 2), 0
	s.System.Judge = nil
	s.System.Client = func(_ sim.NodeID, _ []sim.NodeID, operations []string) sim.Machine {
		if runs++; operations[0] == "0" {
			return thrower(fmt.Sprint(runs))
		}
		return thrower("steady")
	}
	return s
}

// failures is a test that records its failures.
type failures struct {
	*testing.T
	text string
}

func (f *failures) Fatalf(format string, args ...any) { f.text += fmt.Sprintf(format, args...) }

// TestHuntAllDetectsNondeterminism also checks that Hunt fails at the same seed.
func TestHuntAllDetectsNondeterminism(t *testing.T) {
	for first := uint64(1); first < 10_000; first += 1000 {
		seeds := Seeds{First: first, Last: first + 699}
		r := HuntAll(t.Context(), Table{halfRepeating()}, HuntOptions{Seeds: seeds, Workers: 1})
		if f := r.First(); f == nil || f.ID != NotDeterministic {
			t.Errorf("seeds %v: HuntAll is %v", seeds, r.Verdict())
			continue
		}
		test := &failures{T: t}
		Hunt(test, halfRepeating(), WithSeeds(seeds))
		if want := fmt.Sprintf("seed %d: NOT DETERMINISTIC", r.First().Seed); !strings.Contains(test.text, want) {
			t.Errorf("seeds %v: Hunt fails with %q, want %q", seeds, test.text, want)
		}
	}
}

// repeatedSeeds returns the seeds that a hunt runs twice.
func repeatedSeeds(t *testing.T, o HuntOptions) (seeds []uint64) {
	s, runs := halfRepeating(), 0
	s.System.Client = func(sim.NodeID, []sim.NodeID, []string) sim.Machine {
		runs++
		return thrower(fmt.Sprint(runs))
	}
	o.Workers, o.KeepGoing = 1, true
	for _, f := range HuntAll(t.Context(), Table{s}, o).Findings {
		seeds = append(seeds, f.Seed)
	}
	return seeds
}

func TestPartsOfAHuntRepeatTheSameRunsAsTheWhole(t *testing.T) {
	seeds := Seeds{First: 100, Last: 599}
	want := repeatedSeeds(t, HuntOptions{Seeds: seeds})
	if len(want) != 11 || want[0] != seeds.First {
		t.Fatalf("seeds %v are repeated, want the first and 10 others", want)
	}
	var shards, tasks []uint64
	for i := range 5 {
		shards = append(shards, repeatedSeeds(t, HuntOptions{Seeds: seeds, Shard: Shard{Index: i + 1, Of: 5}})...)
		tasks = append(tasks, repeatedSeeds(t, HuntOptions{Seeds: seeds.After(100*i, 100), NoRepeat: i > 0})...)
	}
	slices.Sort(shards)
	if diff := cmp.Diff(want, shards) + cmp.Diff(want, tasks); diff != "" {
		t.Errorf("-whole +parts:\n%s", diff)
	}
}

func TestHuntRepeatsFewFirstRunsOfPrograms(t *testing.T) {
	machine, program := new(Scenario), &Scenario{System: System{Protocol: Protocol{Goroutines: true}}}
	all := Table{program, machine, program, program, machine}
	for o, want := range map[*HuntOptions]string{
		{}:                                "[false true true true true]",
		{ShareTime: true}:                 "[false true true true true]",
		{ShareTime: true, NoRepeat: true}: "[false false false false false]",
	} {
		if got := fmt.Sprint(o.repeatsFirst(all)); got != want {
			t.Errorf("%+v: got %s, want %s", o, got, want)
		}
	}
}

func TestHuntSparesTheHeaviestScenarioItsRepetition(t *testing.T) {
	all := withRequests(0, someRequests...)
	var repeated []string
	for i, repeats := range new(HuntOptions).repeatsFirst(all) {
		if repeats {
			repeated = append(repeated, all[i].Name)
		}
	}
	if !slices.Equal(repeated, []string{"s/stalls", "s/small"}) {
		t.Errorf("got %v", repeated)
	}
}
