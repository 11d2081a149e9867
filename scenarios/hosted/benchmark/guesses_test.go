//go:build expensive && linux

package main

import (
	"flag"
	"fmt"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/explain"
)

var flagExplain = flag.Bool("schism.explain", false, "print the reports that need the guesses in -schism.without")

func TestReportsOfProgramsWithoutGuesses(t *testing.T) {
	if !*flagExplain {
		t.Skip("ask for it by -schism.explain")
	}
	changed := 0
	for _, s := range subjects {
		for _, m := range s.mistakes {
			c := failingRun(t, target{s, m})
			if with, without := reportOf(t, c), reportOf(t, c, strings.Fields(*flagWithout)...); with != without {
				fmt.Printf("=== %s/%s\n%s--- without\n%s", s.name, m.name, with, without)
				changed++
			}
		}
	}
	fmt.Printf("%d reports of whole programs have changed\n", changed)
}

// failingRun returns a run of the regression case that shows a mistake. These cases are small, so it counts as shrunk.
func failingRun(t *testing.T, planted target) *scenarios.Case {
	saved, err := mustTable(t, planted).ReadCase(caseFile(planted))
	if err != nil {
		t.Fatal(err)
	}
	r, err := (&scenarios.CorpusCase{Case: saved}).Check(t.Context(), false)
	if err != nil {
		t.Fatal(err)
	}
	c := caseedit.Inputs(r.Run)
	c.Guard = &harness.Guard{Violation: r.Report.ID(), Original: caseedit.Inputs(c)}
	return c
}

func reportOf(t *testing.T, c *scenarios.Case, without ...string) string {
	r, slice, err := explain.Without(c, without...)
	if err != nil {
		t.Fatal(err)
	}
	return r.Opening(slice) + slice.String()
}
