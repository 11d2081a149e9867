//go:build expensive && linux

package programs_test

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/programs"
)

// The commit 4f72ea8c has saved these cases. Never save them again: they show that the cases of users still guard.
func TestFrozenCasesCatchTheirBugs(t *testing.T) {
	for _, tt := range []struct {
		name           string
		planted, fixed programs.Cluster
	}{
		{"lease-ignore-loss", workers("-bug=ignore-loss"), workers("-bug=")},
		{"lease-no-expiry", workers("-bug=no-expiry"), workers("-bug=")},
		{"queue-early-removal", journalQueue("early-removal"), journalQueue("")},
		{"queue-sequence-reset", journalQueue("sequence-reset"), journalQueue("")},
	} {
		t.Run(tt.name, func(t *testing.T) {
			proveGuard(t, tt.name, scenarios.Usual("example", tt.planted.System(t)),
				scenarios.Usual("example", tt.fixed.System(t)))
		})
	}
}

// proveGuard checks that a regression case fails in the scenarios with its bug, and passes in those without it.
func proveGuard(t *testing.T, name string, planted, fixed scenarios.Table) {
	t.Helper()
	file := "testdata/frozen/" + name + ".txtar"
	check := func(table scenarios.Table) (*scenarios.Case, *scenarios.CaseResult) {
		c, err := table.ReadCase(file)
		if err != nil {
			t.Fatal(err)
		}
		result, err := (&scenarios.CorpusCase{File: file, Case: c}).Check(t.Context(), false)
		if err != nil {
			t.Fatal(err)
		}
		return c, result
	}

	if c, r := check(planted); r.Status != scenarios.CaseRegressed || r.Report.ID() != c.Guard.Violation {
		t.Error("with the bug: ", r.Summary())
	}
	if _, r := check(fixed); r.Status != scenarios.CasePassed {
		t.Error("without the bug: ", r.Summary())
	}
}
