package zoo

import (
	"context"
	"flag"
	"fmt"
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/explain"
	"schism/scenarios/internal/failure/shrink"
)

var (
	flagShrink  = flag.Bool("schism.shrink", false, "shrink the failures of all mutants, which takes minutes")
	flagWithout = flag.String("schism.without", "", "leave out these steps of the shrinker, or these guesses")
	flagFrugal  = flag.Bool("schism.frugal", false, "shrink with the search for expensive runs")
	flagSample  = flag.Int("schism.sample", 0, "shrink only every n-th mutant, within the default budget of a test")
)

// The size to which 95 % of the failures must shrink within shrinkEvents, which take about 10 CPU seconds.
const (
	shrinkEvents  = 20_000_000
	smallFaults   = 3
	smallOps      = 5
	smallEvents   = explain.MaxSliceLines
	nearlyPercent = 95
)

// TestFailuresOfMutantsShrink shrinks the failure of each mutant and prints the size that is left, and then the table
// of the steps. 95 % must have at most 3 faults, 5 operations, and 30 lines in the explanation.
func TestFailuresOfMutantsShrink(t *testing.T) {
	if !*flagShrink {
		t.Skip("ask for it by -schism.shrink")
	}
	small, all := 0, failingMutants()
	table := &shrink.Table{Without: strings.Fields(*flagWithout), Frugal: *flagFrugal}
	tried := 0
	for i, m := range all {
		if *flagSample > 0 && i%*flagSample != 0 {
			continue
		}
		t.Run(m.name(), func(t *testing.T) {
			tried++
			if m.shrinks(t, table) {
				small++
			}
		})
	}
	fmt.Printf("%v%d of %d are small\n", table, small, tried)
	if tried == len(all) && 100*small < nearlyPercent*len(all) {
		t.Errorf("%d of %d failures are small, want %d %%", small, len(all), nearlyPercent)
	}
}

// shrinks shrinks the failure of the mutant, and reports whether the result is small enough.
func (m *failingMutant) shrinks(t *testing.T, table *shrink.Table) bool {
	c, err := harness.CaseOf(m.scenario, m.seed)
	if err != nil {
		t.Fatal(err)
	}
	budget := shrink.ShrinkOptions{Events: shrinkEvents}
	if *flagSample > 0 {
		budget = shrink.Budget(m.scenario)
	}
	s, err := table.Shrink(context.Background(), c, budget)
	if err != nil {
		t.Fatal(err)
	}
	_, slice, err := s.Case.Explain()
	if err != nil {
		t.Fatal(err)
	}
	events := len(slice.Lines) + slice.Left
	small := s.To.Faults <= smallFaults && s.To.Ops <= smallOps && events <= smallEvents
	verdict, done := "LARGE", ""
	if small {
		verdict = "small"
	}
	if !s.Done {
		done = ", not done"
	}
	fmt.Printf("%s %s (%s seed %d %s): %v, %d of which matter%s\n", verdict, m.name(), m.scenario.Name, m.seed,
		c.Expect, s, events, done)
	if !small {
		fmt.Printf("%s%s", s.Case.Workload, s.Case.Schedule)
	}
	return small
}
