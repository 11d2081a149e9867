//go:build expensive && nightly

package rapidtest_test

import (
	"testing"

	"schism/scenarios"
)

// TestGeneratorsFindBugsAsOftenAsSeeds counts the failures of the built-in scenarios with a bug. It leaves out those in
// which nearly every run fails, since they would hide a difference.
func TestGeneratorsFindBugsAsOftenAsSeeds(t *testing.T) {
	const runs = 100
	bySeeds, byGenerators := 0, 0
	for _, s := range scenarios.All {
		if !s.Mutant() {
			continue
		}
		runner, found := scenarios.NewRunner(s), 0
		for seed := range uint64(runs) {
			found += min(1, len(runner.Run(seed+1, scenarios.Options{}).Violations))
		}
		if found > runs*3/4 {
			continue
		}
		bySeeds += found
		for i := range runs {
			r, err := composed(s).Example(i).Run(scenarios.Options{})
			if err != nil {
				t.Fatal(err)
			}
			byGenerators += min(1, len(r.Violations))
		}
	}
	if t.Logf("generators find %d failures, seeds %d", byGenerators, bySeeds); bySeeds < 100 ||
		10*byGenerators < 8*bySeeds {
		t.Error("want at least 100 by seeds, and 0.8 times as many by generators")
	}
}
