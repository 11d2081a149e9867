//go:build expensive && linux

package main

import (
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func mustTable(t *testing.T, of target) scenarios.Table {
	t.Helper()
	table, err := of.table(of.subject.setups()...)
	if err != nil {
		t.Fatal(err)
	}
	return table
}

// A miss of the benchmark means something only if the mistake can do harm. So each has a regression case, of which some
// run fails with the mistake, and is valid without it. The variants of the case make up for a change of the build.
//
// The cases in testdata/frozen.txt are also the gate for changes of schism, since they stand for the files of users. If
// one of them misses its bug, improve the reader of older files or the variants, and never save the case again.
func TestCasesProveTheHarm(t *testing.T) {
	for _, s := range subjects {
		t.Run(s.name, func(t *testing.T) {
			control := mustTable(t, s.control())
			for _, m := range s.mistakes {
				t.Run(m.name, func(t *testing.T) { prove(t, target{s, m}, control) })
			}
		})
	}
}

// checksAllVariants also makes every run of a case without its mistake. The build tag nightly sets it.
var checksAllVariants = false

func prove(t *testing.T, planted target, control scenarios.Table) {
	file := caseFile(planted)
	c, err := mustTable(t, planted).ReadCase(file)
	if err != nil {
		t.Fatal(err)
	}
	result, err := (&scenarios.CorpusCase{File: file, Case: c}).Check(t.Context(), false)
	if err != nil {
		t.Fatal(err)
	}
	if result.Status != scenarios.CaseRegressed {
		t.Fatal("with the mistake: ", result.Summary())
	}
	t.Log(result.Summary())
	twin := *result.Run
	twin.Scenario = control.Must(c.Scenario.Name)
	report, err := twin.Run(scenarios.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}
	if report.Verdict != checker.Valid {
		t.Error("without the mistake:\n", report.Story())
	}
	if checksAllVariants {
		mustPass(t, file, control)
	}
}

func mustPass(t *testing.T, file string, control scenarios.Table) {
	c, err := control.ReadCase(file)
	if err != nil {
		t.Fatal(err)
	}
	result, err := (&scenarios.CorpusCase{File: file, Case: c}).Check(t.Context(), false)
	if err != nil {
		t.Fatal(err)
	}
	if result.Status != scenarios.CasePassed {
		t.Error("without the mistake: ", result.Summary())
	}
}

// This is the benchmark in its smallest form. The limit only ends a hunt that has lost the mistake.
func TestEasyMistakeIsFoundInBothSetups(t *testing.T) {
	var table strings.Builder
	if err := run(strings.Fields("-ranges 1 -cpu 2m raft/skipped-entries"), &table); err != nil {
		t.Fatal(err)
	}
	if !regexp.MustCompile(`hunts with a find +1 of 1 +1 of 1`).MatchString(table.String()) {
		t.Error(&table)
	}
}
