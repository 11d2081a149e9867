package harness

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/internal/cases/pagename"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/faults/classify"
	"schism/sim/printable"
)

// This file applies the list of package recorded to a run.

// Has reports whether the run r has the correction with the given name, which package recorded must list, and records
// the answer as a setting. It leaves the random numbers of all other settings in place. Call it while the run is set
// up. It is exported for schism's own packages only.
func Has(r *Run, correction string) bool {
	row, _ := recorded.Find(correction)
	if row.Corrected == "" {
		panic(fmt.Sprintf("harness: package recorded lists no correction %q", correction))
	}
	return Revise(r, row.Name, row.Absent, row.Corrected) == row.Corrected
}

// keepsFormer reports whether the run r has the former default of a setting. It answers for every correction: a new
// run has today's default, the setting of a case wins, and otherwise the level of the case decides. A default without
// a level, such as one of an edition or of a user's [Revise], is today's only for a new file.
func (r *Run) keepsFormer(name string) bool {
	if !r.predates(name) {
		return false
	}
	if since := recorded.LevelOf(name); since > 0 {
		return levelOf(r.given) < since
	}
	return !r.isOfNewFile
}

// need is keepsFormer for a setting that can affect the run r. The result of its case names such a correction if the
// run lacks it, and a new file records such a default.
func (r *Run) need(name string) (keepsFormer bool) {
	keepsFormer = r.keepsFormer(name)
	if keepsFormer && recorded.LevelOf(name) > 0 && !slices.Contains(r.lacking, name) {
		r.lacking = append(r.lacking, name)
	}
	if r.isOfNewFile {
		r.defaults = append(r.defaults, name)
	}
	return keepsFormer
}

// rule returns the value of a correction in the run r.
func (r *Run) rule(name string) string {
	if value, isGiven := valueOf(r.given, name); isGiven {
		return value
	}
	row, _ := recorded.Find(name)
	if r.keepsFormer(name) {
		return row.Absent
	}
	return row.Corrected
}

// follows reports whether the run r has a correction that it needs. Unlike [Has], it records no setting.
func (r *Run) follows(name string) bool {
	r.need(name)
	row, _ := recorded.Find(name)
	return r.rule(name) == row.Corrected
}

// rule is [Run.rule] for the run of c.
func (c *Case) rule(name string) string {
	r := Run{runState: runState{given: c.Settings, replays: true}}
	return r.rule(name)
}

// levelOf returns the level that the settings of a case name, or 0. checkRecorded refuses an unknown one.
func levelOf(settings []Setting) recorded.Level {
	value, _ := valueOf(settings, recorded.RulesLevel)
	level, _ := strconv.Atoi(value)
	return recorded.Level(level)
}

// valueOf returns the value of the setting with the given name, if there is one.
func valueOf(settings []Setting, name string) (value string, has bool) {
	if at := slices.IndexFunc(settings, func(s Setting) bool { return s.Name == name }); at >= 0 {
		return settings[at].Value, true
	}
	return "", false
}

// noticeFormerRules warns if r, the run of c, has had other rules than a new run, although it is not the saved run for
// which the case keeps them. lacking lists the corrections that the run has needed and lacks.
func (c *Case) noticeFormerRules(r *Report, lacking []string) {
	isExact := r.Digest == c.Digest && r.ID() == c.Expect
	if _, isOfPage := pagename.Parse(c.Scenario.Name); !c.isOfFile || isExact || isOfPage {
		return
	}

	isDrawn := levelOf(c.Settings) > 0 && c.Digest != 0 && c.states(recorded.AsWritten, "false")
	switch {
	case len(lacking) > 0:
		r.formerRules = fmt.Sprintf(`the case has the rules of an earlier release, and lacks %s %s; for today's `+
			`rules, give it the line "setting %s %d"`, printable.Plural(len(lacking), "the correction",
			"the corrections"), printable.List(slices.Sorted(slices.Values(lacking))), recorded.RulesLevel,
			recorded.Latest)
	case isDrawn && (c.Guard == nil || classify.HasCalls(c.Schedule)):
		r.formerRules = fmt.Sprintf(`the case has the rules for drawn faults; if you have written its faults, give `+
			`its setting %s the value true`, recorded.AsWritten)
	default:
		return
	}
	r.Notices = append(r.Notices, r.formerRules)
	r.warnings = append(r.warnings, r.formerRules)
}

// withdrawFormerRules removes that warning from the timeline of a run that is being saved, and so is exact from now on.
func (r *Report) withdrawFormerRules() {
	isWarning := func(text string) bool { return text == r.formerRules }
	r.Notices = slices.DeleteFunc(r.Notices, isWarning)
	r.warnings = slices.DeleteFunc(r.warnings, isWarning)
}

// FormerRulesOf returns the sentence that names the corrections which the run r of a case has lacked, or "". It is
// exported for schism's own packages only.
func FormerRulesOf(r *Report) string { return r.formerRules }

// checkRecorded returns an error if the case of r gives a setting of schism a value that this release does not have.
// It must follow the setup, since a test may use such a name for a setting of its own, with other values.
func (r *Run) checkRecorded() error {
	for _, s := range r.given {
		row, _ := recorded.Find(s.Name)
		isAllowed := row.Values == nil || slices.Contains(row.Values, s.Value)
		if isAllowed || slices.Contains(r.offers[s.Name].values, s.Value) {
			continue
		}

		last := len(row.Values) - 1
		return fmt.Errorf("setting %s: want %s or %s, not %q", s.Name, strings.Join(row.Values[:last], ", "),
			row.Values[last], s.Value)
	}
	return nil
}
