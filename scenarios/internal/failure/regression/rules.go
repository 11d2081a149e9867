package regression

import (
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/doubt"
	"schism/scenarios/internal/clients/checklist"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim"
)

// This file judges the runs of a case that guards against a broken rule of Raft. A rule is direct evidence: a run that
// has checked and kept it is free of the bug, whatever else fails in it. And a valid run in which the rule was off
// shows nothing.

// KeepsRule reports whether the run r has checked the rule id throughout, and has not broken it.
//
// Another violation may have ended the run before the rule was at stake, as a panic does at the restart that precedes
// a second vote. So such a run counts only if it has waited for progress after its last fault.
func KeepsRule(r *harness.Report, id string) bool {
	isOn := len(r.Checklist.Lacks(id, []checklist.Check{{Name: id}})) == 0
	if !isOn || HasViolation(r, id) {
		return false
	}
	v := r.Violation
	return v == nil || strings.HasPrefix(v.ID, "liveness-") && v.At >= harness.LastInstant(r.Schedule)
}

// HasViolation reports whether any violation of r has the given ID.
func HasViolation(r *harness.Report, id string) bool {
	return slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == id })
}

// noteCleared counts a run that was judged, and lacks the guarded violation.
func (r *Result) noteCleared(report *harness.Report) {
	if !r.isAtOriginal && (!raftrules.IsRule(r.guarded) || KeepsRule(report, r.guarded)) {
		r.Cleared++
	}
}

// Unchecked returns a doubt if too few runs of c have checked the rule that it guards against to show a fix.
func (r *Result) Unchecked(c *harness.Case) []doubt.Doubt {
	if !raftrules.IsRule(r.guarded) || r.Cleared >= variants(c)/2 {
		return nil
	}
	return []doubt.Doubt{{Kind: doubt.RuleOff, Subject: r.guarded, Count: r.Cleared, Total: r.judged + r.unjudged}}
}
