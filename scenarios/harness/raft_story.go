package harness

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/observe/raftrules"
	"schism/sim/printable"
)

// This file words the result of Raft's rules for stories and reports.

// rulesLabel is the name of the rules among the checks of a story.
const rulesLabel = "Raft's rules"

// EvidenceOf returns the messages and the restarts of an alarm in their order, with one step for each event. It is
// exported for schism's own packages only.
func EvidenceOf(a *raftrules.Alarm) (steps []CauseStep) {
	add := func(at raftrules.Moment, text string) {
		if i := slices.IndexFunc(steps, func(s CauseStep) bool { return s.Seq == at.Seq }); i >= 0 {
			steps[i].Text += "; " + text
			return
		}
		steps = append(steps, CauseStep{Seq: at.Seq, At: at.At, Text: text})
	}

	switch n := len(a.Restarts); {
	case n == 1:
		add(a.Restarts[0], fmt.Sprintf("%s restarts", a.Server))
	case n > 1:
		add(a.Restarts[0], fmt.Sprintf("%s restarts, %d times in all until %s", a.Server, n, a.Restarts[n-1].At))
	}
	for _, m := range a.Messages {
		add(m.Sent, m.String())
	}
	slices.SortFunc(steps, func(a, b CauseStep) int { return cmp.Compare(a.Seq, b.Seq) })
	return steps
}

// evidenceLines returns the evidence of an alarm as further lines of a violation's detail.
func evidenceLines(a *raftrules.Alarm) string {
	var b strings.Builder
	for _, step := range EvidenceOf(a) {
		fmt.Fprintf(&b, "\n    at %s %s", step.At, step.Text)
	}
	return b.String()
}

// describeHarm says whether a client was harmed in a run whose verdict does not include the rules yet.
func (r *Report) describeHarm() string {
	for _, v := range r.Violations {
		if promise.IsWrongAnswer(v.ID) {
			return "a client was harmed in this run: see the violation " + v.ID
		}
	}
	switch {
	case len(r.Judgements) == 0 || r.NotJudged:
		return "a client may have been harmed: the answers of this run were not judged"
	case r.Verdict == checker.Unknown:
		return "a client may have been harmed: another check of this run has no verdict"
	case r.Verdict == checker.Invalid:
		return "a client may have been harmed: this run also has the violation " + r.ID()
	}
	return "no client was harmed in this run, as far as the other checks can see"
}

// violationLines returns the violations for a report. One bug often breaks several rules, so a rule has a line only if
// it is the first violation; see ruleNotes. If the report has steps, those show the messages of that rule.
func (r *Report) violationLines(hasSteps bool) (lines []string) {
	for i, v := range r.Violations {
		detail := v.Detail
		switch alarm := r.alarmOf(v); {
		case alarm == nil:
		case i > 0:
			continue
		case hasSteps:
			detail = strings.Replace(detail, evidenceLines(alarm), "", 1)
		}
		lines = append(lines, brief.Violation(v.ID, detail, v.Seq, v.At))
	}
	return lines
}

// ruleNotes returns the lines of a report on further broken rules, and on the harm of the first.
func (r *Report) ruleNotes() (notes string) {
	var further []string
	for _, v := range r.Violations {
		if r.alarmOf(v) != nil && v.ID != r.ID() && !slices.Contains(further, v.ID) {
			further = append(further, v.ID)
		}
	}
	if further != nil {
		notes = "rules    the run also breaks " + printable.List(further) + "\n"
	}
	if BrokenRuleOf(r) != nil {
		notes += "harm     " + r.raft.harm + "\n"
	}
	return notes
}

// writeRules writes the lines of a story on the extent to which the rules were checked.
func (r *Report) writeRules(b *strings.Builder, width int) {
	if r.raft == nil {
		return
	}
	fmt.Fprintf(b, "  %-*s checked on %s\n", width, rulesLabel, printable.Count(r.raft.Judged, "message"))
	for _, gap := range r.raft.Gaps {
		fmt.Fprintf(b, "  %-*s %s\n", width, "rules off", DescribeGap(gap))
	}
}

// DescribeGap names the rules that a gap turns off, and its reason. It is exported for schism's own packages only.
func DescribeGap(gap raftrules.Gap) string {
	if gap.Premise == raftrules.Contents {
		return "the comparison of contents in log-matching, because " + gap.Reason
	}
	ids := gap.Premise.Rules()
	if len(ids) == len(raftrules.Rules) {
		return "all rules, because " + gap.Reason
	}
	return strings.ReplaceAll(printable.List(ids), raftrules.Prefix, "") + ", because " + gap.Reason
}
