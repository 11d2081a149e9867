package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/brief"
	"schism/sim/printable"
)

// This file lists the failing runs that have no report of their own. Findings are coarse, and a run that was not shrunk
// is in its finding only because it has the same violation. So any of these runs may show another bug.

// maxOtherScenarios is the number of scenarios without a saved run for which a finding or a [Rest] gives a command.
const maxOtherScenarios = 5

// otherRuns returns a line for each saved run of the finding but its example, and for a run of each other scenario.
func (f *Finding) otherRuns() string {
	var b strings.Builder
	shown := []Located{f.Located}
	for _, l := range f.Members {
		if l.Case != "" && l.Case != f.Case {
			b.WriteString(l.alsoLine())
			shown = append(shown, l)
		}
	}
	return b.String() + otherScenarios(f.Members, shown) + f.otherCases()
}

// runsOfRest returns a line for a run of rest in each scenario that has no saved run of its kind.
func (r *Result) runsOfRest(rest Rest) string {
	var unsaved, saved []Located
	for _, l := range r.failures() {
		switch {
		case !l.isViolation() || l.Kind != rest.Kind:
		case l.Shrunk != nil:
			saved = append(saved, l)
		default:
			unsaved = append(unsaved, l)
		}
	}
	return otherScenarios(unsaved, saved)
}

// otherScenarios returns a line for the first of the failures in each scenario that none of shown belongs to. A run
// that was too slow to shrink comes first. It has a line even in such a scenario, since it was chosen as a likely other
// bug.
func otherScenarios(failures, shown []Located) string {
	failures = slices.Clone(failures)
	slices.SortStableFunc(failures, func(a, b Located) int { return trueFirst(a.IsTooSlow, b.IsTooSlow) })
	var others []Located
	for _, l := range failures {
		isOfScenario := func(other Located) bool { return other.Check.Scenario == l.Check.Scenario }
		isShown := slices.Contains(shown, l) || !l.IsTooSlow && slices.ContainsFunc(shown, isOfScenario)
		isOfRuns := l.Check.File == "" && l.Runs > 0
		if isOfRuns && !isShown && !slices.ContainsFunc(others, isOfScenario) {
			others = append(others, l)
		}
	}

	var b strings.Builder
	listed := min(len(others), maxOtherScenarios)
	for _, l := range others[:listed] {
		b.WriteString(l.alsoLine())
	}
	if more := len(others) - listed; more > 0 {
		fmt.Fprintf(&b, "also     in %s\n", printable.Count(more, "more scenario"))
	}
	return b.String()
}

// alsoLine returns the line for a failure without a report. Its message or its needs may be the only sign of another
// bug.
func (l Located) alsoLine() string {
	const maxMessage = 80
	message := l.Headline
	if violations := l.report().Violations; len(violations) > 0 {
		message = strings.TrimSuffix(brief.Message(violations[0]), ";")
	}
	if runes := []rune(message); len(runes) > maxMessage {
		message = string(runes[:maxMessage-1]) + "…"
	}

	if l.IsTooSlow {
		message += " (too slow to shrink)"
	} else if needs := l.needs(); needs != "" {
		message += " (" + needs + ")"
	}
	return fmt.Sprintf("also     %s: %s\n", oneLine(message), oneLine(cmp.Or(l.Command, l.Case, l.subject())))
}
