//go:build expensive

package zoo

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/shrink"
)

// TestShrunkCaseGetsACompleteExplanation shrinks a failure of two recipes. In the simplest run, one of them wins and
// resigns several times before the other deposes it.
func TestShrunkCaseGetsACompleteExplanation(t *testing.T) {
	all := failingMutants()
	m := all[slices.IndexFunc(all, func(m failingMutant) bool { return strings.Contains(m.bug, "a deposed winner") })]
	c, err := harness.CaseOf(m.scenario, m.seed)
	if err != nil {
		t.Fatal(err)
	}
	shrunk := func(workers int, without ...string) *shrink.Shrunk {
		o := shrink.Budget(m.scenario)
		o.Workers = workers
		table := shrink.Table{Without: without}
		s, err := table.Shrink(t.Context(), c, o)
		if err != nil {
			t.Fatal(err)
		}
		if !s.Done {
			t.Errorf("the search without %v has not ended by itself: %v", without, s)
		}
		return s
	}

	cut := shrunk(1, "wholeExplanation")
	if cut.Case.Needed.Left == 0 {
		t.Fatal("the explanation is complete without the step, so the test needs another failure")
	}
	whole := shrunk(1)
	if whole.Case.Needed.Left > 0 {
		t.Errorf("the explanation leaves out lines:\n%v", whole.Case.Needed)
	}
	if whole.To.Faults > cut.To.Faults || whole.To.Ops > cut.To.Ops || whole.To.Servers > cut.To.Servers {
		t.Errorf("the step has made the case larger: %+v instead of %+v", whole.To, cut.To)
	}
	if diff := cmp.Diff(string(whole.Case.Text()), string(shrunk(3).Case.Text())); diff != "" {
		t.Errorf("the case depends on the number of workers:\n%s", diff)
	}

	fixed := caseedit.Inputs(whole.Case)
	fixed.Scenario = scenarios.Must(m.scenario.Name)
	r, err := fixed.Run(harness.Options{})
	if err != nil {
		t.Fatal(err)
	}
	if r.Verdict != checker.Valid {
		t.Errorf("without the bug, the case is %v: %v", r.Verdict, r.Violations)
	}
}
