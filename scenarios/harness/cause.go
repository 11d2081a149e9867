package harness

import (
	"fmt"
	"path"
	"regexp"
	"slices"
	"strings"

	"schism/checker/reference"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// CauseStep is one of the few steps with which the report of a violation begins.
type CauseStep struct {
	Seq uint64   `json:"event"`
	At  sim.Time `json:"at"`
	// Text is a sentence about the step, with the values that matter.
	Text string `json:"text"`
	// Fault is set if the step is a fault, and not one that only undoes others.
	Fault bool `json:"fault,omitempty"`
}

// PassingRun is a run that differs from a failing one in a single fault, and has no violation. It is exported for
// schism's own packages only.
type PassingRun struct {
	// Without is the line of the schedule that the run lacks. Instead is the fault in its place, or "".
	Without, Instead string
	// Text is a sentence about the difference and its effect.
	Text string
	// Moments is the timeline of the run.
	Moments []TimelineEvent
}

// Causes repeats the run and returns the events that led to its first violation. It returns nil if there is no
// violation, or if the run cannot be repeated from its seed or its case.
func (r *Report) Causes() *Slice {
	if len(r.Violations) == 0 || !r.Seeded && r.of == nil {
		return nil
	}
	c := r.of
	if c != nil && c.Settled == r && c.Needed != nil {
		return c.Needed
	}
	if r.Seeded {
		c = DrawCase(r.Scenario, r.Seed, sim.NewSeeded(r.Seed))
	}
	if r.isPast {
		c = Continuing(c)
	}
	again, causes, err := c.Explain()
	endsEarlier := r.isPassedExit() || r.isKept()
	if err != nil || again.Digest != r.Digest && !endsEarlier || again.ID() != r.ID() {
		return nil
	}
	return causes
}

// Headline returns a plain sentence without a final period that says what has happened in the first violation, or "" if
// there is none: "An acknowledged write was lost in a power failure". causes may be nil. Then the sentence follows from
// the ID and the subkind alone, and names no fault. Headline is exported for schism's own packages only.
func (r *Report) Headline(causes *Slice) string {
	if cause := SitesCauseOf(r); cause != "" && len(r.Violations) > 0 {
		return strings.ToUpper(cause[:1]) + cause[1:]
	}
	if causes != nil && causes.Headline != "" {
		return causes.Headline
	}
	if len(r.Violations) == 0 {
		return ""
	}
	v := r.Violations[0]
	if r.account != nil && r.account.Headline != "" {
		return r.account.Headline
	}
	text := reference.Headline(idAtPlace(v), v.Subkind)
	if _, builtIn := reference.Find(v.ID); builtIn && !strings.Contains(v.ID, ":") {
		text = r.Scenario.System.Protocol.inOwnTerms(text)
	}
	switch {
	case v.Place == "":
		return text
	case programio.MayComeFromHang(v.ID, v.Subkind):
		return text + ", with a hang at " + v.Place
	}
	return text + " at " + v.Place
}

// idAtPlace returns the ID of v with the function that its stack has at v.Place. That differs from the function in the
// ID if a program has ended in the hook of a logger, since the place is then the call of the logger.
func idAtPlace(v *sim.Violation) string {
	kind, _, hasFunction := strings.Cut(v.ID, ":")
	if !hasFunction || !slices.Contains([]string{"exit", "panic"}, kind) {
		return v.ID
	}
	for line := range strings.Lines(v.Detail) {
		words := strings.Fields(line) // such as "at main.load (store/store.go:31)"
		if len(words) == 3 && words[0] == "at" && path.Base(strings.Trim(words[2], "()")) == v.Place {
			return kind + ":" + words[1]
		}
	}
	return v.ID
}

// BriefOf returns the report of the failing run r, without a command. causes may be nil; then the report has no steps.
// BriefOf is exported for schism's own packages only.
func BriefOf(r *Report, causes *Slice) (b brief.Report) {
	if len(r.Violations) == 0 {
		return b
	}
	b.Headline = r.Headline(causes)
	b.Violations = r.violationLines(causes != nil)
	b.Notes = r.ruleNotes()
	if entry, found := ReferenceOf(r); found {
		b.Rule = entry.Rule
	}
	if r.Known != nil {
		b.Notes += "known    " + r.Known.Reason + "\n"
	}
	for _, text := range r.failureNotices() {
		b.Notes += "notice   " + text + "\n"
	}
	if causes == nil {
		return b
	}
	b.Width = causes.Width
	for _, step := range causes.Cause {
		b.Steps = append(b.Steps, fmt.Sprintf("at %s %s", step.At, step.Text))
	}
	if causes.Passing != nil {
		b.Passing = causes.Passing.Text
	}
	return b
}

// Opening returns the text of [BriefOf]. It is exported for schism's own packages only.
func (r *Report) Opening(causes *Slice) string { return BriefOf(r, causes).String() }

// ReferenceOf returns the entry of the first violation in r. It is exported for schism's own packages only.
func ReferenceOf(r *Report) (reference.Entry, bool) {
	if len(r.Violations) == 0 {
		return reference.Entry{}, false
	}
	return r.Scenario.System.Protocol.Reference(r.Violations[0].ID)
}

// Reference returns the entry of a violation ID in the terms of the protocol. It is exported for schism's own packages
// only.
func (p *Protocol) Reference(id string) (reference.Entry, bool) {
	e, found := reference.Find(id)
	if p.Deployment.FromFlags && e.ID == "exit:" { // such a test has none of the rule's exceptions
		e.Rule = "A node must not exit."
	} else if p.Lease == 0 && e.ID == "exit:" { // the rest of the rule is about workers with a lease
		e.Rule = "A program must not exit, except after SIGTERM or a disk error. To allow other exits, set " +
			"Log.Exits or Program.MayExit."
	}
	e.Rule = p.inOwnTerms(e.Rule)
	return e, found
}

// reignWord matches the word "reign" with its indefinite article, but not as a part of an ID.
var reignWord = regexp.MustCompile(`(^| )(a )?reign(s?\b)`)

// inOwnTerms returns a text of a generic check with the protocol's name for a reign.
func (p *Protocol) inOwnTerms(text string) string {
	if p.Reign == "" {
		return text
	}
	return reignWord.ReplaceAllStringFunc(text, func(match string) string {
		if strings.ContainsAny(p.Reign[:1], "aeio") {
			match = strings.Replace(match, "a ", "an ", 1)
		}
		return strings.Replace(match, "reign", p.Reign, 1)
	})
}

// ownViolation completes a violation of the run itself, in the terms of the protocol. A violation without a step is
// about the end of the run.
func (r *Report) ownViolation(v *sim.Violation) metViolation {
	if _, builtIn := reference.Find(v.ID); builtIn && !strings.Contains(v.ID, ":") {
		v.Detail = r.Scenario.System.Protocol.inOwnTerms(v.Detail)
	}
	if v.Seq == 0 {
		v.At = r.End
		v.Seq = r.Events
	}
	return metViolation{Violation: v, source: ofRun}
}
