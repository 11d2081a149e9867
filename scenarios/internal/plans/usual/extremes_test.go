package usual_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/extreme"
	"schism/scenarios/internal/systemtest/toys"
	"schism/scenarios/services"
	"schism/sim"
)

// programLike returns the default scenarios of a system that counts as a whole program.
func programLike(y scenarios.System) []*scenarios.Scenario {
	y.Sizes = []int{3}
	y.Service = services.Workload{PerClient: []int{8}}.Service()
	y.Server = func(sim.NodeID, []sim.NodeID) sim.Machine { return toys.Answering{} }
	y.Protocol.Goroutines = true
	y.Protocol.Provocations = []harness.Provocation{{Name: "sigterm"}}
	y.Availability.MayBeDown = 1
	return scenarios.Usual("store", y)
}

func withoutExtremes(s *scenarios.Scenario) {
	tools := harness.ToolsOf(s)
	tools.HasExtremes = false
	s.Equip(tools, false)
}

// addedCondition returns the condition that c has beyond the plain case, and checks its faults.
func addedCondition(t *testing.T, c, plain *scenarios.Case) (condition extreme.Condition) {
	t.Helper()
	added := slices.Clone(c.Schedule)
	for _, e := range plain.Schedule {
		i := slices.IndexFunc(added, func(other nemesis.Entry) bool { return other.String() == e.String() })
		if i < 0 {
			t.Fatalf("%s has lost the fault %q", c.Scenario.Name, e)
		}
		added = slices.Delete(added, i, i+1)
	}

	if len(added) == 0 && fmt.Sprint(c.Workload) == fmt.Sprint(plain.Workload) {
		return extreme.None
	}
	if len(added) == 0 && strings.Count(fmt.Sprint(c.Workload), "write large") == 1 {
		return extreme.LargeValue
	}

	_, err := c.Names().ParseSchedule(added.String())
	s := c.Scenario
	if err != nil || s.Budget.Exceeded(added) != nil || added.Takes()&s.System.Assumes != 0 ||
		harness.LastInstant(added) > sim.Time(s.HealTime()) || fmt.Sprint(c.Workload) != fmt.Sprint(plain.Workload) {
		t.Fatalf("%s has got these faults, with the error %v:\n%s", s.Name, err, added)
	}
	return extreme.Of(added[0].Do)
}

func TestHalfOfTheRunsOfProgramsHaveOneCondition(t *testing.T) {
	counts := map[extreme.Condition]int{}
	runs := 0
	for i, y := range []scenarios.System{{TimeScale: 1}, {TimeScale: 4, Startup: 5 * time.Second}} {
		for _, s := range programLike(y) {
			plain := *s
			withoutExtremes(&plain)
			for seed := uint64(10 * i); seed < uint64(10*i+10) && harness.DrawsExtremes(s); seed++ {
				runs++
				counts[addedCondition(t, scenarios.DrawCase(s, seed, sim.NewSeeded(seed)),
					scenarios.DrawCase(&plain, seed, sim.NewSeeded(seed)))]++
			}
		}
	}

	for condition, want := range map[extreme.Condition][2]int{extreme.None: {44, 56}, extreme.SlowDisk: {20, 34},
		extreme.SlowStart: {10, 21}, extreme.LargeValue: {5, 12}} {
		if got := 100 * counts[condition] / runs; got < want[0] || got > want[1] {
			t.Errorf("%d %% of %d runs have the condition %q, want %v", got, runs, condition, want)
		}
	}
}

// conditionsOf returns the conditions among the faults of 60 seeds.
func conditionsOf(s *scenarios.Scenario) map[extreme.Condition]bool {
	conditions := map[extreme.Condition]bool{}
	for seed := range uint64(60) {
		for _, e := range s.Schedule(seed) {
			if c := extreme.Of(e.Do); c != extreme.None {
				conditions[c] = true
			}
		}
	}
	return conditions
}

func TestSlowDiskIsLeftOutWhereItWouldExcuseBugs(t *testing.T) {
	const both, onlyStart, none = "map[a slow disk:true a slow start:true]", "map[a slow start:true]", "map[]"
	table := scenarios.Table(programLike(scenarios.System{TimeScale: 1}))
	for _, tt := range []struct {
		name, scenario string
		edit           func(*scenarios.Scenario)
		want           string
	}{
		{"default", "split-2-3", func(*scenarios.Scenario) {}, both},
		{"one crash", "one-crash", func(*scenarios.Scenario) {}, both},
		{"late crash", "late-crash", func(*scenarios.Scenario) {}, both},
		{"lease", "split-2-3", func(s *scenarios.Scenario) { s.System.Protocol.Lease = time.Second }, onlyStart},
		{"budget", "split-2-3", func(s *scenarios.Scenario) { s.Budget.Takes &^= nemesis.TakesDiskSpeed }, onlyStart},
		{"machines", "split-2-3", func(s *scenarios.Scenario) { s.System.Protocol.Goroutines = false }, none},
	} {
		t.Run(tt.name, func(t *testing.T) {
			s := *table.Must("store/" + tt.scenario)
			tt.edit(&s)
			if got := fmt.Sprint(conditionsOf(&s)); got != tt.want {
				t.Errorf("got %s, want %s", got, tt.want)
			}
		})
	}
}
