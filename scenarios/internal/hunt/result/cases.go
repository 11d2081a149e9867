package result

import (
	"fmt"
	"slices"

	"schism/sim/printable"
)

// This file accounts for the saved cases that have not tested their bugs.

// SkippedCase is a file of the corpus that a hunt has not replayed.
type SkippedCase struct {
	// File has slashes.
	File, Reason string
	// IsChosen is set unless the user has left the case out on purpose, by the choice of scenarios or of a shard.
	IsChosen bool
}

// Skip records a chosen case that cannot be replayed, which leaves the hunt without a verdict. The reason is a clause:
// "its name does not end in .txtar".
func (r *Result) Skip(file, reason string) {
	r.Skipped = append(r.Skipped, SkippedCase{File: file, Reason: reason, IsChosen: true})
}

// LeaveOut records a case that was not chosen. The reason completes the words "3 saved cases": "of other shards".
func (r *Result) LeaveOut(file, reason string) {
	r.Skipped = append(r.Skipped, SkippedCase{File: file, Reason: reason})
}

// skipsChosenCase reports whether a case was skipped although the user has not left it out.
func (r *Result) skipsChosenCase() bool {
	return slices.ContainsFunc(r.Skipped, func(s SkippedCase) bool { return s.IsChosen })
}

// untestedCases returns the clauses of the verdict that count the weakened and the skipped cases.
func (r *Result) untestedCases() (clauses []string) {
	add := func(n int, state string) {
		if n > 0 {
			clauses = append(clauses, printable.Count(n, "saved case")+printable.Plural(n, " is ", " are ")+state)
		}
	}
	add(r.weakenedCases(), "weakened")
	add(len(r.Skipped), "skipped")
	return clauses
}

func (r *Result) weakenedCases() (n int) {
	for _, c := range r.Checks {
		if c.File != "" && c.Status() == Weakened {
			n++
		}
	}
	return n
}

// gapsOfCases returns a line for each chosen case that was skipped or has a caveat. The cases that were not chosen may
// be hundreds, so they are only counted.
func (r *Result) gapsOfCases() (lines []string) {
	var reasons []string
	counts := map[string]int{}
	for _, s := range r.Skipped {
		if s.IsChosen {
			lines = append(lines, fmt.Sprintf("the case %s: %s", s.File, s.Reason))
			continue
		}
		reasons = appendNew(reasons, s.Reason)
		counts[s.Reason]++
	}
	for _, reason := range reasons {
		lines = append(lines, printable.Count(counts[reason], "saved case")+" "+reason)
	}

	for _, c := range r.Checks {
		if c.Caveat != "" {
			lines = append(lines, fmt.Sprintf("a part of the case %s: %s", c.File, c.Caveat))
		}
	}
	return lines
}
