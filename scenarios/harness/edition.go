package harness

import (
	"schism/scenarios/internal/cases/edition"
	"schism/scenarios/internal/cases/recorded"
)

// Under reports that a run has a change of an edition, as all runs do.
func Under(*Run, edition.Change) bool { return true }

// Has reports that a run has a correction, unless its case turns off one that is an input.
func Has(r *Run, name string) bool {
	if _, exists := recorded.Translate(name, ""); !exists {
		return true
	}
	if name == recorded.Layout {
		return Opt(r, name, recorded.LayoutHidden, nil) == recorded.LayoutHidden
	}
	if r.predates(name) && !r.isOfNewFile {
		return false
	}
	return Record(r, name, recorded.Timetable) == recorded.Timetable
}

// Revise is [Pick] for a setting that a handwritten case takes from its test.
func Revise[T Settable](r *Run, name string, _, usual T, others ...T) T {
	if _, exists := recorded.Translate(name, ""); !exists {
		return usual
	}
	if r.predates(name) {
		others = nil
	}
	value := pickFrom(r, streamOf(r.title+" "+name), name, usual, others)
	r.settings[len(r.settings)-1].single = false
	r.revised++
	return value
}

// Version returns the latest version of a model.
func Version(_ *Run, _ string, latest int) int { return latest }

// FormerRulesOf returns the warning on the rules for drawn faults, or "".
func FormerRulesOf(r *Report) string { return r.drawnRules }
