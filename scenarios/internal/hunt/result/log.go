package result

import (
	"slices"
	"unicode/utf8"

	"schism/scenarios/internal/cases/brief"
)

// This file has the parts of the log of ci that need their own layout to fit its width. The command breaks all other
// lines at spaces.

// LogWidth is the number of columns of the log of ci.
const LogWidth = 120

// fits reports whether a line may stay as it is.
func (r *Result) fits(line string) bool { return !r.IsCI || utf8.RuneCountInString(line) <= LogWidth }

// heading returns the lines above the report of a finding.
func (r *Result) heading(f *Finding) string {
	facts := f.facts()
	if facts == "" {
		return f.Heading() + "\n"
	}
	if line := f.Heading() + " (" + facts + ")"; r.fits(line) {
		return line + "\n"
	}
	return f.Heading() + "\n  (" + facts + ")\n"
}

// lastLines returns the verdict. Scripts read the beginning and the end of the last line, so that line is never broken.
// If it is too long, the claims move to lines above it, and then as many of its last clauses as must. The counts of
// weakened and skipped cases stay, since they qualify the verdict.
func (r *Result) lastLines() string {
	if sentence := r.Sentence(); r.fits(sentence) {
		return sentence + "\n"
	}

	clauses := r.clauses(nil)
	var moved []string
	for i := len(clauses) - 1; i > 0 && !r.fits(r.sentenceOf(clauses)); i-- {
		if !slices.Contains(r.untestedCases(), clauses[i]) {
			moved = slices.Insert(moved, 0, clauses[i])
			clauses = slices.Delete(clauses, i, i+1)
		}
	}
	return lines("", r.Claims) + lines("", moved) + r.sentenceOf(clauses) + "\n"
}

// forLog returns a report that leaves room for its indentation, if it breaks its own lines.
func forLog(report brief.Report) brief.Report {
	report.Width = min(report.Width, LogWidth-len(indentation))
	return report
}
