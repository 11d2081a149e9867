//go:build expensive

package scenarios_test

import (
	"testing"

	"schism/scenarios"
)

// TestCorpus replays the cases of the corpus, with all their variants. Each must pass, or reproduce the planted bug of
// its scenario.
func TestCorpus(t *testing.T) {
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
			r, err := k.Check(t.Context(), false)
			if err != nil {
				t.Fatal(err)
			}
			if r.Status != scenarios.CasePassed && (r.Status != scenarios.CaseReproduced || k.Open()) {
				t.Errorf("%s: %s\n%s", k.File, r.Summary(), r.Report.Story())
			}
		})
	}
}
