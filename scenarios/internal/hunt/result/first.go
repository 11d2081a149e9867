package result

import (
	"fmt"
	"slices"

	"schism/scenarios/internal/cases/brief"
)

// This file is about the failures that are saved or reported before their hunt is over.

// FirstReport returns the text with which a failure is printed at once. Its heading differs from that of a finding,
// since the result will list the finding again.
func (l Located) FirstReport() string {
	report := indented(forLog(l.report()).String())
	return fmt.Sprintf("\nfirst failure: %s\n%s\n", oneLine(l.subject()+": "+l.ID), report)
}

// Adopt makes a failure that was handled during the hunt the example of its kind in its scenario. The checks have
// already counted its run.
func (l Located) Adopt(checks []*Check) {
	for _, c := range checks {
		i := slices.IndexFunc(c.Failures, func(f *Failure) bool { return f.Kind == l.Kind && f.HasSeed })
		if c.File != "" || c.Scenario != l.Check.Scenario || i < 0 {
			continue
		}

		counted := c.Failures[i]
		runs := append([]Run{counted.Run}, counted.Others...)
		l.Others = slices.DeleteFunc(runs, func(r Run) bool { return r.Seed == l.Seed })
		l.Runs = counted.Runs
		c.Failures[i] = l.Failure
	}
}

// AdoptDraft is like [Located.Adopt] for a failure that has only a draft of its case. It returns false, and does
// nothing, if a finding of that kind has a case already.
func (r *Result) AdoptDraft(l Located) bool {
	findings, _ := r.Findings()
	if slices.ContainsFunc(findings, func(f *Finding) bool { return f.hasKind(l.Kind) && f.Case != "" }) {
		return false
	}
	l.Adopt(r.Checks)
	return true
}

// reportAfterFirst returns the report of a finding for a log, which may already have its steps.
func (f *Finding) reportAfterFirst() brief.Report {
	r := f.report()
	if !f.IsPrinted || f.Account.Headline == "" {
		return r
	}
	r = r.WithoutSteps("see the first failure above")
	r.Violations = nil
	r.Notes += f.Text
	return r
}
