package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"

	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/cases/remark"
)

// maxListed is the number of findings that text lists one by one. A user's own check may have very many IDs.
const maxListed = 20

// Text returns the result for a terminal or a log. People read those from the end, so the figures come first, then the
// report of each finding, and the verdict is the last line.
func (r *Result) Text() string {
	return r.text(func(f *Finding) string {
		report := f.reportAfterFirst()
		if r.IsCI || report.Width <= LogWidth { // only the variable COLUMNS makes a report wider
			report = forLog(report)
		}
		return indented(report.String() + f.otherRuns() + f.firstWayPast())
	}, "\n")
}

// ShortText is Text without the Statistics, and with the gaps of [Result.Gaps].
func (r *Result) ShortText() string {
	short := *r
	short.Figures = slices.DeleteFunc(slices.Clone(r.Figures), func(line string) bool {
		return slices.Contains(r.Statistics, line)
	})
	short.Charts = slices.DeleteFunc(slices.Clone(r.Charts), func(c Chart) bool { return c.IsDetail })
	short.ChecksOff = r.withoutUnclaimed()
	return short.Text()
}

// Summary is Text with only the headline of each report. It is for a test whose subtests have shown the reports.
func (r *Result) Summary() string {
	return r.text(func(f *Finding) string { return indented(brief.Report{Headline: f.Headline}.String()) }, "")
}

// text returns the result with the lines of body below the heading of each finding. gap stands around the findings.
func (r *Result) text(body func(*Finding) string, gap string) string {
	findings, rests := r.Findings()
	again := r.Again
	if len(findings) > 0 {
		again = "" // each finding has its own command
	}
	var b strings.Builder
	b.WriteString(r.work(again) + r.Notes() + r.allGaps())
	for _, f := range findings[:min(len(findings), maxListed)] {
		b.WriteString(gap + r.heading(f) + body(f))
	}
	if len(findings) > 0 {
		b.WriteString(gap)
	}
	if more := len(findings) - maxListed; more > 0 {
		fmt.Fprintf(&b, "… and %d more\n", more)
	}
	for _, rest := range rests {
		b.WriteString(oneLine(rest.String()) + "\n" + indented(r.runsOfRest(rest)))
	}
	return b.String() + lines("", r.remarks()) + r.lastLines()
}

// report returns the report of a failure. That of a failure without a story has no violation and no steps.
func (l Located) report() brief.Report {
	r := l.Account
	if stored := cmp.Or(l.Brief, l.Report); r.Headline == "" && stored != "" {
		r.Notes = stored // it begins with the headline
	} else {
		r.Headline = oneLine(l.Headline)
		if r.Violations == nil {
			r.Violations = l.Violations
		}
	}
	r.Notes += l.Text
	r.Command = l.Command
	// The word "replay" promises that the command fails in the same way. A single run does not if the problem is one of
	// many runs together, or a difference between two.
	if l.Check.File == "" && (!l.HasSeed || l.ID == notDeterministic) {
		r.Label = "inspect"
	}
	return r
}

// notDeterministic is the ID of a run that differs from its repetition.
const notDeterministic = "not-deterministic"

// Work returns the lines with the figures, the command that repeats the hunt, and its page.
func (r *Result) Work() string { return r.work(r.Again) }

// work is Work with the given command, which may be "".
func (r *Result) work(again string) string {
	text := r.sweepsText() + r.chartsText() + lines("", r.Figures)
	if again != "" {
		text += "again   " + again + "\n"
	}
	if r.Index != "" {
		text += "page    " + r.Index + "\n"
	}
	return text
}

// Notes returns the lines with the guarantees, the known findings and the notices.
func (r *Result) Notes() string {
	return r.Guarantees.text() + lines("", r.Known) + lines("notice: ", r.Notices)
}

// Gaps returns the lines on what was not tested. The checks that are off share one line, which says how to turn them
// on. After a pass, it leaves out the checks of claims that the test has not made.
func (r *Result) Gaps() string {
	short := *r
	short.ChecksOff = r.withoutUnclaimed()
	return short.allGaps()
}

// withoutUnclaimed returns r.ChecksOff without the unclaimed checks. They stay beside a finding, since one of them may
// show its cause.
func (r *Result) withoutUnclaimed() []remark.Remark {
	if findings, _ := r.Findings(); len(findings) > 0 {
		return r.ChecksOff
	}
	isUnclaimed := func(check remark.Remark) bool { return check.Kind == remark.Unclaimed }
	return slices.DeleteFunc(slices.Clone(r.ChecksOff), isUnclaimed)
}

// allGaps is Gaps with all checks that are off.
func (r *Result) allGaps() string {
	gaps := slices.Concat(r.gapsOfCases(), r.NotTested)
	var off []string
	for _, check := range r.ChecksOff {
		if check.Remedy != "" {
			check.Subject += " (" + check.Remedy + ")"
		}
		off = append(off, check.Subject)
	}
	text := ""
	if len(gaps) > 0 {
		text = "not tested:\n" + lines("  ", gaps)
	}
	if len(off) > 0 {
		text += "checks off: " + strings.Join(off, "; ") + "\n"
	}
	return text
}

// lines returns each text on a line that begins with prefix.
func lines(prefix string, texts []string) string {
	var b strings.Builder
	for _, text := range texts {
		b.WriteString(prefix + text + "\n")
	}
	return b.String()
}

// text returns the table with aligned columns, or "" if t is nil.
func (t *Table) text() string {
	if t == nil {
		return ""
	}
	var b strings.Builder
	b.WriteString(oneLine(t.Title) + ":\n")
	columns := tabwriter.NewWriter(&b, 0, 0, 2, ' ', 0)
	for _, row := range slices.Concat([][]string{t.Header}, t.Rows) {
		for _, cell := range row {
			fmt.Fprint(columns, "\t", strings.ReplaceAll(oneLine(cell), "\t", " "))
		}
		fmt.Fprintln(columns)
	}
	columns.Flush()
	return b.String() + lines("", t.Below)
}
