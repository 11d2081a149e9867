package etcdraft

import (
	"slices"
	"testing"

	"schism/scenarios"
)

// The commit 4f72ea8c has saved these cases. Never save them again: they show that the cases of users still guard.
func TestFrozenCasesCatchTheirBugs(t *testing.T) {
	for _, id := range []string{"commit-without-quorum", "dual-serve"} {
		t.Run(id, func(t *testing.T) {
			m := mistakes[slices.IndexFunc(mistakes, func(m mistake) bool { return m.id == id })]
			healthy := Table.Must("etcdraft/" + m.scenario)
			proveGuard(t, id, scenarios.Table{scenarios.Hosting(*healthy, m.mistaken(healthy.System))}, Table)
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
