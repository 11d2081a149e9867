package scenarios_test

import (
	"testing"

	"schism/scenarios"
)

// TestCorpus replays the cases of the corpus. Each must pass, or reproduce the planted bug of its scenario.
func TestCorpus(t *testing.T) { testCorpus(t, true) }

// testCorpus checks each case. Few variants need not reach all marks of a case, so it may then count as weakened.
func testCorpus(t *testing.T, fewVariants bool) {
	all, err := scenarios.Table(scenarios.All).ReadCorpus(scenarios.CasesDir)
	if err != nil {
		t.Fatal(err)
	}
	if len(all) == 0 {
		t.Fatal("there is no case in " + scenarios.CasesDir)
	}
	for _, k := range all {
		t.Run(k.Name(), func(t *testing.T) {
			t.Parallel()
			if fewVariants {
				costly := *k.Case.Scenario
				costly.System.Cost = 100 // the number of variants is divided by it
				k.Case.Scenario = &costly
			}
			r, err := k.Check(t.Context(), false)
			if err != nil {
				t.Fatal(err)
			}
			passed := r.Status == scenarios.CasePassed || fewVariants && r.Status == scenarios.CaseWeakened
			if !passed && (r.Status != scenarios.CaseReproduced || k.Open()) {
				t.Errorf("%s: %s\n%s", k.File, r.Summary(), r.Report.Story())
			}
		})
	}
}
