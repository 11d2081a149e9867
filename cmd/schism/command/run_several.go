package command

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"

	"schism/checker"
	"schism/checker/reference"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
	"schism/sim/printable"
)

// runSeveral runs each named scenario with the same seed, and prints only the timelines and the verdicts, so that the
// runs are easy to compare. As in a hunt of several scenarios, the violation of a planted bug is expected.
func (p *program) runSeveral(c *cobra.Command, names []string, seed uint64, d display) error {
	if slices.ContainsFunc(names, namesCase) {
		return errors.New("run takes only one case file; replay takes several")
	}
	if d != (display{past: d.past}) {
		return errors.New("with several scenarios, run takes only --seed, --servers, --faults, --set, --without " +
			"and --past-violations")
	}
	var chosen []*scenarios.Scenario
	for _, name := range names {
		s, err := p.find(name)
		if err != nil {
			return err
		}
		chosen = append(chosen, s)
	}
	verdict := checker.Valid
	var outlines []string
	for _, s := range chosen {
		report := s.Run(seed, d.options())
		if !isExpected(report, d) {
			verdict = verdict.And(report.Verdict)
		}
		text := outline(report, d)
		if p.experiment.isSet() {
			text += p.experimentNotes(report, d)
		}
		if missesBug(report) {
			text += "notice   " + p.adviceOnMissedBug(s, d) + "\n"
		}
		outlines = append(outlines, text)
	}
	if last := chosen[len(chosen)-1]; last.System.Timeline != nil && last.System.Protocol.Deployment.IsBuiltIn {
		film := p.again("show", d.withFlags(last.Name, "--seed", fmt.Sprint(seed), "--format", "stage", "--open")...)
		outlines = append(outlines, "film     "+film+"\n")
	}
	if err := printForPeople(c.OutOrStdout(), strings.Join(outlines, "\n")); err != nil {
		return err
	}
	return verdictCode(verdict)
}

// isExpected reports whether a run has found the planted bug of its scenario. A run that continues past that violation
// lists its consequences first.
func isExpected(r *scenarios.Report, d display) bool {
	isPlanted := func(v *sim.Violation) bool { return slices.Contains(r.Scenario.Finds, v.ID) }
	return r.Scenario.Found(r) || d.past && slices.ContainsFunc(r.Violations, isPlanted)
}

// outline returns the title, the timeline, the main results and the verdict of a run.
func outline(r *scenarios.Report, d display) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%s: %s\n", r.Scenario.Name, r.Scenario.Doc)
	answers := ""
	for _, event := range r.Moments {
		fmt.Fprintf(&b, "  t=%-11s %s\n", event.At, event.Text)
		if event.Kind == harness.MomentAnswer {
			answers += event.Text + "\n"
		}
	}
	b.WriteString(r.Scenario.System.Protocol.Guide(answers))
	// A short timeline has too few operations for a figure about the protocol.
	if r.Scenario.System.Timeline == nil {
		b.WriteString(harness.ServiceLines(r, 15))
	}
	b.WriteString(harness.OrderLines(r, 15))
	if r.SplitBrain != "" {
		fmt.Fprintf(&b, "  %-15s %s\n", "split-brain", r.SplitBrain)
	}
	for _, v := range r.Violations {
		fmt.Fprintf(&b, "VIOLATION %s\n", violationText(r, v))
	}
	fmt.Fprintf(&b, "verdict %s", strings.ToUpper(r.Verdict.String()))
	if r.Verdict == checker.Unknown {
		b.WriteString(": " + r.Reasons())
	}
	if isExpected(r, d) {
		b.WriteString(", as expected of this scenario")
	}
	return printable.Text(b.String()) + "\n"
}

// violationText returns a violation after the word VIOLATION. The introductory examples are the first output that a
// reader sees, so they have a plain sentence in the place of the evidence.
func violationText(r *scenarios.Report, v *sim.Violation) string {
	if r.Scenario.System.Timeline == nil {
		return v.Error()
	}
	return v.ID + ": " + reference.Headline(v.ID, v.Subkind)
}

// experimentNotes returns the lines that follow the outline of a user's own experiment: its notices, and for a failure
// the command that prints the whole report.
func (p *program) experimentNotes(r *scenarios.Report, d display) string {
	text := harness.BriefOf(r, nil).Notes
	for _, notice := range r.Notices {
		if !strings.Contains(text, notice) {
			text += "notice   " + notice + "\n"
		}
	}
	if len(r.Violations) > 0 {
		text += "replay   " + p.again("run", d.withFlags(r.Scenario.Name, "--seed", fmt.Sprint(r.Seed))...) + "\n"
	}
	return printable.Text(text)
}
