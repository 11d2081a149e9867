package drive

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/maintenance"
	"schism/scenarios/internal/plans/usual"
	"schism/scenarios/internal/systemtest/toys"
	"schism/sim"
)

// repeatedSeeds returns the seeds that a hunt runs twice.
func repeatedSeeds(t *testing.T, o HuntOptions) (seeds []uint64) {
	s, runs := toys.HalfRepeating(), 0
	s.System.Client = func(sim.NodeID, []sim.NodeID, []string) sim.Machine {
		runs++
		return toys.Thrower(fmt.Sprint(runs))
	}
	o.Workers, o.KeepGoing = 1, true
	for _, f := range HuntAll(t.Context(), []*harness.Scenario{s}, o).Findings {
		seeds = append(seeds, f.Seed)
	}
	return seeds
}

func TestPartsOfAHuntRepeatTheSameRunsAsTheWhole(t *testing.T) {
	seeds := harness.Seeds{First: 100, Last: 599}
	want := repeatedSeeds(t, HuntOptions{Seeds: seeds})
	if len(want) != 11 || want[0] != seeds.First {
		t.Fatalf("seeds %v are repeated, want the first and 10 others", want)
	}
	var shards, tasks []uint64
	for i := range 5 {
		shards = append(shards, repeatedSeeds(t,
			HuntOptions{Seeds: seeds, Shard: harness.Shard{Index: i + 1, Of: 5}})...)
		tasks = append(tasks, repeatedSeeds(t, HuntOptions{Seeds: seeds.After(100*i, 100), NoRepeat: i > 0})...)
	}
	slices.Sort(shards)
	if diff := cmp.Diff(want, shards) + cmp.Diff(want, tasks); diff != "" {
		t.Errorf("-whole +parts:\n%s", diff)
	}
}

func TestHuntRepeatsFewFirstRunsOfPrograms(t *testing.T) {
	machine, program := new(harness.Scenario),
		&harness.Scenario{System: harness.System{Protocol: harness.Protocol{Goroutines: true}}}
	all := []*harness.Scenario{program, machine, program, program, machine}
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
	y := harness.System{Sizes: []int{3}, Service: harness.KV(1),
		Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return nil }}
	y.Protocol.Goroutines = true
	y.Protocol.Deployment.Operator = maintenance.Requests{
		{Name: "add", Disrupts: true, Adds: true, Within: time.Second},
		{Name: "remove", Disrupts: true, Removes: true, Within: time.Second},
		{Name: "snapshot", Within: time.Second},
	}
	all := usual.Usual("s", y)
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
