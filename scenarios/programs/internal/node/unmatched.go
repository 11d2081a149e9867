package node

import (
	"regexp"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/observe/overlap"
)

// logField is a field of programs.Log whose pattern does harm if it does not fit the program's output.
type logField struct {
	name    string
	pattern func(*Patterns) *regexp.Regexp
	// check names the check that is off without a match, or is "".
	check string
	// causes lists the IDs of the violations that a correct server gets without a match.
	causes []string
}

var (
	leaderViolations   = []string{"liveness-leader", "service-leader", NotReady}
	decisionViolations = []string{"apply-order", "decision-lost", checker.ConvergenceCheck}
)

var logFields = []logField{
	{"Leads", func(p *Patterns) *regexp.Regexp { return p.Leads }, "one leader for each term", leaderViolations},
	{"Follows", func(p *Patterns) *regexp.Regexp { return p.Follows }, "", []string{overlap.ID}},
	{"Applied", func(p *Patterns) *regexp.Regexp { return p.Applied }, "equal entries on all servers",
		decisionViolations},
	{"NoOp", func(p *Patterns) *regexp.Regexp { return p.NoOp }, "", decisionViolations},
	{"Restored", func(p *Patterns) *regexp.Regexp { return p.Restored }, "", decisionViolations},
	{"State", func(p *Patterns) *regexp.Regexp { return p.State }, "equal states on all servers", nil},
	{"Members", func(p *Patterns) *regexp.Regexp { return p.Members }, "equal memberships on all servers", nil},
}

// off returns the remark for the summary of a hunt in which the field has never matched.
func (f logField) off() remark.Remark {
	field := "Log." + f.name
	return remark.Remark{Kind: remark.Unmatched, Subject: f.check, Field: field,
		Remedy: "correct " + field + ", which has matched no line"}
}

// Expect records the patterns of a program. Until one has matched a line, its check counts as off, and the violations
// that it can cause name it.
func (r *Run) Expect(p *Patterns) {
	r.Doubt(r.unmatchedCauses)
	for _, f := range logFields {
		isListed := slices.ContainsFunc(r.unmatched, func(other logField) bool { return other.name == f.name })
		if f.pattern(p) == nil || isListed {
			continue
		}
		r.unmatched = append(r.unmatched, f)
		if f.check != "" {
			harness.TurnOff(r.Run, f.off())
		}
	}
}

// noteMatches removes the fields whose patterns match the line from r.unmatched.
func (r *Run) noteMatches(p *Patterns, line string) {
	r.unmatched = slices.DeleteFunc(r.unmatched, func(f logField) bool {
		matches := match(f.pattern(p), line) != nil
		if matches {
			harness.TurnOn(r.Run, f.off())
			harness.ChecklistOf(r.Run).Witness("Log." + f.name)
		}
		return matches
	})
}

// unmatchedCauses returns a sentence about the patterns without a match that can cause a violation, or "". It does not
// advise a correction, since a cluster that never elects a leader has no match for a correct pattern either.
func (r *Run) unmatchedCauses(id string) string {
	var names []string
	for _, f := range r.unmatched {
		if slices.Contains(f.causes, id) {
			names = append(names, "Log."+f.name)
		}
	}
	if names == nil {
		return ""
	}
	return "no line of this run has matched " + strings.Join(names, " or ") +
		"; the pattern is wrong only if the logs have a line that it should match"
}
