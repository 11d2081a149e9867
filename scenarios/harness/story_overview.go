package harness

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/cases/recorded"
	"schism/sim/printable"
)

// This file words the parts of a story that the terminal and the pages share.

// OverviewOf returns the heading, the settings, the notices and the summary that the subcommand run prints for a run.
// That run needs Options.Story and Options.Audit. OverviewOf is exported for schism's own packages only.
func OverviewOf(report *Report) brief.Overview {
	r := *report
	if r.hasKnownCause() {
		r = *r.withOneViolation()
	}
	r.Brief = true
	if r.of != nil && r.of.Name() == NameOfSeed(r.of.Scenario, r.Seed) { // the case only stands in for its seed
		r.of = nil
		r.Seeded = true
	}

	notices := slices.Clone(r.Notices)
	for _, text := range r.failureNotices() {
		notices = appendNew(notices, text)
	}

	var summary strings.Builder
	r.writeResults(&summary, r.Scenario.System.Timeline != nil)
	return brief.Overview{
		Heading:  printable.Text(r.firstLine(r.shownName())),
		Title:    printable.Text(r.title()),
		Settings: printableTexts(r.unusualSettings()),
		Notices:  printableTexts(notices),
		Summary:  printable.Text(summary.String()),
		Verdict:  r.verdictLine(),
	}
}

// printableTexts applies [printable.Text] to each text. The result is never nil, so that its JSON is a list.
func printableTexts(texts []string) []string {
	result := make([]string, len(texts))
	for i, text := range texts {
		result[i] = printable.Text(text)
	}
	return result
}

// shownName names the run in a story that is printed, and not saved in its case.
func (r *Report) shownName() string {
	if r.shrunkGuard() != nil {
		return "a shrunk case of " + r.Scenario.Name
	}
	return r.heading()
}

// firstLine returns the given name of the run, followed by its size.
func (r *Report) firstLine(name string) string {
	return fmt.Sprintf("%s: %s, %s, %.0f s", name, printable.Count(r.Scenario.Servers, "server"),
		printable.Count(r.Scenario.Clients, "client"), r.Virtual.Seconds())
}

// unusualSettings returns the settings that a story lists.
func (r *Report) unusualSettings() (texts []string) {
	for _, setting := range r.Settings {
		isUnusual := setting != setting.Usual() || setting.Name == recorded.TimeScale
		if isUnusual && setting.Name != recorded.SkipLate { // the story shows the late operations
			texts = append(texts, setting.String())
		}
	}
	return texts
}

// failureNotices returns the notices that stand below a violation, because they may explain it.
func (r *Report) failureNotices() []string {
	if len(r.Violations) == 0 {
		return nil
	}
	if text := r.unclaimedFaults(); text != "" {
		return append(slices.Clip(r.warnings), text)
	}
	return r.warnings
}

// verdictLine returns the last line of a story.
func (r *Report) verdictLine() string {
	return fmt.Sprintf("verdict %s   %s, %s delivered, %d lost   digest %s", strings.ToUpper(r.Verdict.String()),
		printable.Count(r.Events, "event"), printable.Count(r.Delivered, "message"), r.Dropped, r.Digest)
}
