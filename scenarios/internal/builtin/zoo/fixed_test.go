//go:build expensive

package zoo

import (
	"testing"

	"schism/scenarios"
)

// fixedEvery is the distance between the bugs of TestShrunkCasesPassOnceFixed. The build tag nightly lowers it.
var fixedEvery = 40

// TestShrunkCasesPassOnceFixed shrinks the failures of a sample of the bugs, or of all with -schism.shrink. Without the
// bug, the case and all its variants must pass.
func TestShrunkCasesPassOnceFixed(t *testing.T) {
	for i, m := range failingMutants() {
		// The offset leaves the two bugs with the longest runs to the night.
		if (i+8)%fixedEvery != 0 && !*flagShrink {
			continue
		}
		t.Run(m.name(), func(t *testing.T) {
			m.skipIfSlowToStudy(t)
			// A mutant has a new System. Like the fixed one, it must count as built in, whose cases record no checks.
			m.scenario.System.Protocol.Deployment.IsBuiltIn = true
			c, err := scenarios.CaseOf(m.scenario, m.seed)
			if err != nil {
				t.Fatal(err)
			}
			small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 1000, Events: 1_000_000})
			if err != nil {
				t.Fatal(err)
			}
			k := scenarios.CorpusCase{Case: small.Case}
			k.Case.Scenario = scenarios.Must(m.scenario.Name)
			r, err := k.Accept(t.Context())
			if err != nil {
				t.Fatalf("%v\n%s%s", err, k.Case.Schedule, k.Case.Workload)
			}
			if r.Status != scenarios.CasePassed {
				t.Errorf("%s: %v\n%.1500s", r.Summary(), r.Report.Violations, r.Run.Text())
			}
		})
	}
}
