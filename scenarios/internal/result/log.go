package result

import (
	"unicode/utf8"

	"schism/scenarios/internal/brief"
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
// If it is too long, the claims move to lines above it, and then as many of its last clauses as must.
func (r *Result) lastLines() string {
	if sentence := r.Sentence(); r.fits(sentence) {
		return sentence + "\n"
	}

	clauses := r.clauses(nil)
	kept := len(clauses)
	for kept > 1 && !r.fits(r.sentenceOf(clauses[:kept])) {
		kept--
	}
	return lines("", r.Claims) + lines("", clauses[kept:]) + r.sentenceOf(clauses[:kept]) + "\n"
}

// forLog returns a report that leaves room for its indentation, if it breaks its own lines.
func forLog(report brief.Report) brief.Report {
	report.Width = min(report.Width, LogWidth-len(indentation))
	return report
}
