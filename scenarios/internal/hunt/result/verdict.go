package result

import (
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/tool/ending"
	"schism/sim/printable"
)

// The exit codes of the subcommands that hunt. They never change.
const (
	exitValid       = 0
	exitViolation   = 1
	exitUnknown     = 3
	exitStale       = 4
	exitInterrupted = 130
)

// status returns the most severe status that counts for the verdict. A hunt without runs proves nothing, and neither
// does one that has ended prematurely. A violation stands, however the hunt has ended.
func (r *Result) status() Status {
	worst := Passed
	if r.Runs() == 0 && !r.HasNoShare || r.OwesRuns || r.End.IsPremature() || r.skipsChosenCase() {
		worst = Unknown
	}
	for _, c := range r.Checks {
		// A hunt with a time limit may not get to every scenario. It says so, and passes unless it OwesRuns.
		if status := c.Status(); status != Unfinished || r.IsCI {
			worst = max(worst, status)
		}
	}
	return worst
}

// Runs returns the number of all runs, those of the saved cases included.
func (r *Result) Runs() (runs int) {
	for _, c := range r.Checks {
		runs += c.Runs
	}
	return runs
}

// freshRuns returns the number of the runs with new seeds.
func (r *Result) freshRuns() (runs int) {
	for _, c := range r.Checks {
		if c.File == "" {
			runs += c.Runs
		}
	}
	return runs
}

// ExitCode returns the exit code of the subcommand that has the result r.
func (r *Result) ExitCode() int {
	if r.End == ending.Interrupt {
		return exitInterrupted
	}
	return r.codeOfChecks()
}

// codeOfChecks returns the exit code that r has unless it was interrupted.
func (r *Result) codeOfChecks() int {
	switch r.status() {
	case Failed, Open:
		return exitViolation
	case Stale:
		if r.End == ending.Timeout { // the missing runs may have a violation, so saving the case is not enough
			return exitUnknown
		}
		return exitStale
	case Unknown, Unfinished, Weakened:
		return exitUnknown
	}
	return exitValid
}

// VerdictWord returns the verdict as one word: "valid", "unknown" or "invalid". The subcommand ci calls the last of
// these "failed", and also has the words "stale" and "interrupted".
func (r *Result) VerdictWord() string {
	switch code := r.codeOfChecks(); {
	case r.IsCI && r.End == ending.Interrupt:
		return "interrupted"
	case code == exitViolation && r.IsCI:
		return "failed"
	case code == exitViolation:
		return "invalid"
	case code == exitStale:
		return "stale"
	case code == exitUnknown:
		return "unknown"
	case r.HasFailedTest:
		return "failed"
	}
	return "valid"
}

// Sentence returns the verdict in one sentence: "3 findings in 110 of 380 runs; 1 saved case has regressed: failed".
func (r *Result) Sentence() string { return r.sentenceOf(r.clauses(r.Claims)) }

func (r *Result) sentenceOf(clauses []string) string {
	return strings.Join(clauses, "; ") + ": " + r.VerdictWord()
}

// clauses returns the clauses of the verdict, with the given claims.
func (r *Result) clauses(claims []string) []string {
	findings, _ := r.Findings()
	clauses := []string{r.violations(findings)}
	add := func(n int, noun, singular, plural string) {
		if n > 0 {
			clauses = append(clauses, printable.Count(n, noun)+" "+printable.Plural(n, singular, plural))
		}
	}
	var cases, earlier [len(statusNames)]int
	var failedVariants, unknownRuns, failedScenarios, unknownScenarios int
	for _, c := range r.Checks {
		if c.IsEarlier {
			earlier[c.Status()]++
			continue
		}
		if slices.ContainsFunc(c.Failures, func(f *Failure) bool { return f.IsOfVariant }) {
			failedVariants++
			continue
		}
		if c.File != "" {
			cases[c.Status()]++
			continue
		}
		problem := Passed // the most severe one that no count of runs covers
		for _, f := range c.Failures {
			switch {
			case f.isOfTrial(): // the first clause has it
			case !f.HasSeed:
				problem = max(problem, f.Status)
			case f.Status != Failed:
				unknownRuns += f.Runs
			}
		}
		switch problem {
		case Failed:
			failedScenarios++
		case Unknown:
			unknownScenarios++
		}
	}
	add(cases[Failed], "saved case", "has regressed", "have regressed")
	add(failedVariants, "saved case", "fails only in a variant", "fail only in variants")
	add(cases[Open], "saved case", "still fails", "still fail")
	add(earlier[Open]+earlier[Failed], "earlier case", "has a violation", "have violations")
	add(earlier[Unknown]+earlier[Unfinished], "earlier case", "has no verdict", "have no verdict")
	add(cases[Stale], "saved case", "is stale", "are stale")
	clauses = append(clauses, r.untestedCases()...)
	add(cases[Unfinished], "saved case", "is not finished", "are not finished")
	add(failedScenarios, "scenario", "fails as a whole", "fail as a whole")
	add(unknownRuns, "run", "has no verdict", "have no verdict")
	add(unknownScenarios, "scenario", "has no verdict", "have no verdict")
	if cases[Unknown] > 0 { // one of these may be a whole directory, so they are not counted
		clauses = append(clauses, "not every saved case has a verdict")
	}
	clauses = slices.Concat(clauses, r.withoutRuns(), claims)
	if r.End.IsPremature() {
		clauses = append(clauses, r.End.Text())
	}
	return clauses
}

// withoutRuns returns a clause on the scenarios that the time limit has left without a run, or nil if there are none.
// Beside a violation they do not matter.
func (r *Result) withoutRuns() []string {
	var all, without int
	for _, c := range r.Checks {
		if c.File != "" {
			continue
		}
		all++
		if c.Runs == 0 {
			without++
		}
	}
	if without == 0 || r.End != ending.TimeLimit || r.codeOfChecks() == exitViolation {
		return nil
	}
	return []string{fmt.Sprintf("the time ended before %d of %s had a run", without, printable.Count(all, "scenario"))}
}

// violations returns the clause on the violations in the runs of the scenarios.
func (r *Result) violations(findings []*Finding) string {
	var failing, found int
	for _, l := range r.failures() {
		if l.isViolation() {
			failing += l.Runs
		}
	}
	for _, f := range findings {
		if f.isViolation() {
			found++
		}
	}
	all := printable.Count(r.freshRuns(), "run")
	switch {
	case found > 0:
		return fmt.Sprintf("%s in %d of %s", printable.Count(found, "finding"), failing, all)
	case r.hasFailedTrial():
		return "the trial run has failed"
	case r.KnownRuns > 0:
		return fmt.Sprintf("no new violation in %s, %d with a known one", all, r.KnownRuns)
	}
	return "no violation in " + all
}

// TrialID is the ID of the failure of a trial run.
const TrialID = "trial"

// isOfTrial reports whether f is the failure of a trial run. A violation with the same ID would have a seed.
func (f *Failure) isOfTrial() bool { return f.ID == TrialID && !f.HasSeed }

// hasFailedTrial reports whether a trial run has ended the hunt before its first seed.
func (r *Result) hasFailedTrial() bool {
	return slices.ContainsFunc(r.Checks, func(c *Check) bool {
		return c.File == "" && slices.ContainsFunc(c.Failures, (*Failure).isOfTrial)
	})
}

// Counts counts the saved cases, or else the scenarios, by their status: "2 cases, 1 passed, 1 failed".
func (r *Result) Counts(ofCases bool) string {
	var n [len(statusNames)]int
	checks, runs := 0, 0
	for _, c := range r.Checks {
		if (c.File != "") == ofCases && !c.IsEarlier {
			n[c.Status()]++
			checks++
			runs += c.Runs
		}
	}
	text := printable.Count(checks, "case")
	if !ofCases {
		text = printable.Count(runs, "run") + " of " + printable.Count(checks, "scenario")
	}
	for status, count := range n {
		switch {
		case count == 0:
		case ofCases:
			text += fmt.Sprintf(", %d %s", count, Status(status))
		default: // a bare number would seem to count runs
			text += fmt.Sprintf(", %s %s", printable.Count(count, "scenario"), Status(status))
		}
	}
	return text
}
