//go:build expensive && unix

package zoo

import (
	"cmp"
	"context"
	"flag"
	"maps"
	"math"
	"regexp"
	"runtime/debug"
	"slices"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/tool"
)

var (
	flagWeights = flag.Duration("schism.weights", 0,
		"run each of the hardest bugs in each scenario for this CPU time, and print weights for the scenarios")
	flagHardest = flag.Duration("schism.hardest", 0,
		"hunt for each of the hardest bugs in all scenarios for up to this CPU time, and print the median time")
	flagEqual = flag.Bool("schism.equal", false, "with -schism.hardest, give each scenario the same number of seeds")
	flagSkip  = flag.String("schism.skip", "^$", "leave out the scenarios that match this regular expression")
	flagFirst = flag.Uint64("schism.first", 1_000_001, "the first seed of -schism.weights and -schism.hardest")
)

// hardestCount is the number of bugs on which hunts are measured.
const hardestCount = 30

// spreadBug is a bug that is planted in all scenarios of its system.
type spreadBug struct {
	// own is the scenario that the table of the bug names.
	name, own string
	scenarios []*harness.Scenario
}

// hardestBugs returns the bugs that take the most CPU time in their own scenarios, according to zooFile.
func hardestBugs(t *testing.T) []spreadBug {
	zoo := readZoo(t)
	all := append(spreadAll(raftTables), spreadAll(zabTables)...)
	slices.SortStableFunc(all, func(a, b spreadBug) int {
		return cmp.Compare(zoo[b.name].Milliseconds[1], zoo[a.name].Milliseconds[1])
	})
	return all[:hardestCount]
}

// spreadAll plants each bug of the tables in all scenarios of its system that have no bug of their own.
func spreadAll[Setup any](tables []mutantTable[Setup]) (all []spreadBug) {
	skip := regexp.MustCompile(*flagSkip)
	overZAB := func(scenario string) bool { return scenarios.Must(scenario).System.Protocol.Reign == "epoch" }
	for _, table := range tables {
		for _, m := range table.mutants {
			bug := spreadBug{name: mutantName(m.id, m.bug), own: m.scenario}
			for _, s := range scenarios.All {
				if !s.Mutant() && overZAB(s.Name) == overZAB(m.scenario) && !skip.MatchString(s.Name) {
					m.scenario = s.Name
					bug.scenarios = append(bug.scenarios, m.mutated())
				}
			}
			all = append(all, bug)
		}
	}
	return all
}

// TestWeights measures the weights of the built-in scenarios. Each bug has pointsPerBug points, which the scenarios
// share in proportion to their finds per CPU second. The weight of a scenario is the sum of its points, at least 1.
// For a bug's own scenario, zooFile has a more precise rate. Livelocks are left out, since their runs take seconds.
func TestWeights(t *testing.T) {
	if *flagWeights == 0 {
		t.Skip("ask for it by -schism.weights 200ms")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(tool.HuntGCPercent))
	const pointsPerBug = 10
	points, zoo := map[string]float64{}, readZoo(t)
	for _, bug := range hardestBugs(t) {
		if zoo[bug.name].Check == harness.Livelock {
			continue
		}
		t.Run(bug.name, func(t *testing.T) {
			sum := 1000 * math.Ln2 / float64(zoo[bug.name].Milliseconds[1])
			rates := map[string]float64{bug.own: sum}
			for _, s := range bug.scenarios {
				if rate := findsPerSecond(t, s); rate > 0 && s.Name != bug.own {
					rates[s.Name], sum = rate, sum+rate
				}
			}
			for _, name := range slices.Sorted(maps.Keys(rates)) {
				t.Logf("%s: %.1f finds/s", name, rates[name])
				points[name] += pointsPerBug * rates[name] / sum
			}
		})
	}
	for _, name := range slices.Sorted(maps.Keys(points)) {
		if weight := math.Round(points[name]); weight > 1 {
			t.Logf("%q: %.0f,", name, weight)
		}
	}
}

// findsPerSecond returns the number of invalid runs of s per CPU second. It stops early once the rate is evidently
// high.
func findsPerSecond(t *testing.T, s *harness.Scenario) float64 {
	const enough = 8
	runner, start, finds := harness.NewRunner(s), cpuTime(t), 0
	for seed := *flagFirst; finds < enough && cpuTime(t)-start < *flagWeights; seed++ {
		o := harness.Options{NoDigest: true, Budget: harness.QuickBudget}
		if runner.Run(seed, o).Verdict == checker.Invalid {
			finds++
		}
	}
	return float64(finds) / (cpuTime(t) - start).Seconds()
}

// TestHardest measures the CPU time that a hunt of all scenarios of a system takes to find each of the hardest bugs.
func TestHardest(t *testing.T) {
	if *flagHardest == 0 {
		t.Skip("ask for it by -schism.hardest 10s")
	}
	defer debug.SetGCPercent(debug.SetGCPercent(tool.HuntGCPercent))
	var times []int64
	for _, bug := range hardestBugs(t) {
		ctx, cancel := context.WithCancel(t.Context())
		start := cpuTime(t)
		r := scenarios.HuntAll(ctx, bug.scenarios, scenarios.HuntOptions{
			Seeds: harness.Seeds{First: *flagFirst, Last: *flagFirst + 100_000}, Workers: 1, ShareTime: !*flagEqual,
			Progress: func(_, _ int, soFar *scenarios.HuntReport) {
				if soFar.Violations > 0 || cpuTime(t)-start > *flagHardest {
					cancel()
				}
			}})
		cancel()
		times = append(times, (cpuTime(t) - start).Milliseconds())
		t.Logf("%6d ms  %.50s: %v", times[len(times)-1], bug.name, r.First())
	}
	t.Logf("quartiles: %v ms", quartiles(times))
}
