package result

import (
	"fmt"
	"slices"
	"strings"
	"text/tabwriter"
	"unicode"
)

// maxListed is the number of findings that text lists one by one. A user's own check may have very many IDs.
const maxListed = 20

// Text returns the result for a terminal or a log. People read those from the end, so the long reports come first, and
// the last lines suffice to know what is wrong.
func (r *Result) Text() string {
	findings, _ := r.Findings()
	return reports(findings[:min(len(findings), maxListed)]) + r.Summary()
}

// Summary returns the text without the reports.
func (r *Result) Summary() string {
	var b strings.Builder
	b.WriteString(r.Work())
	b.WriteString(lines("", r.remarks()))
	b.WriteString(r.Sentence() + "\n")
	findings, rests := r.Findings()
	for i, f := range findings {
		if i == maxListed {
			fmt.Fprintf(&b, "… and %d more\n", len(findings)-i)
			break
		}
		b.WriteString(f.entry())
	}
	for _, rest := range rests {
		b.WriteString(oneLine(rest.String()) + "\n")
	}
	return b.String() + r.Notes() + r.Gaps()
}

// Work returns the lines with the figures, the command that repeats the hunt, and its page.
func (r *Result) Work() string {
	text := lines("", r.Figures)
	if r.Again != "" {
		text += "again   " + r.Again + "\n"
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

// Gaps returns the lines on what was not tested.
func (r *Result) Gaps() string {
	gaps := r.notTested()
	if len(gaps) == 0 {
		return ""
	}
	return "not tested:\n" + lines("  ", gaps)
}

// lines returns each text on a line that begins with prefix.
func lines(prefix string, texts []string) string {
	var b strings.Builder
	for _, text := range texts {
		b.WriteString(prefix + text + "\n")
	}
	return b.String()
}

// entry returns the lines of a finding in the summary.
func (f *Finding) entry() string {
	text := f.Heading()
	if facts := f.facts(); facts != "" {
		text += " (" + facts + ")"
	}
	text += "\n"
	if f.Headline != "" {
		text += "    " + oneLine(f.Headline) + "\n"
	}
	if f.Command != "" {
		text += "    replay   " + f.Command + "\n"
	}
	return text
}

// reports returns the texts and the reports of the findings. A single report is shown whole. Of several, each is cut to
// its beginning, and their notation and advice follow once.
func reports(findings []*Finding) string {
	told := slices.DeleteFunc(slices.Clone(findings), func(f *Finding) bool { return f.Report == "" })
	var b strings.Builder
	for _, f := range findings {
		text := f.Text + f.Report
		if len(told) > 1 {
			text = f.Text + f.Brief
		}
		if text != "" {
			fmt.Fprintf(&b, "%s, %s:\n%s\n", oneLine(f.Check.Name()), oneLine(f.example()), indented(text))
		}
	}
	if len(told) > 1 {
		if text := guide(told); text != "" {
			b.WriteString(text + "\n")
		}
	}
	return b.String()
}

// example names the example of a finding within its check.
func (f *Finding) example() string {
	if f.HasSeed {
		return fmt.Sprintf("seed %d", f.Seed)
	}
	return f.ID
}

// guide returns the notation of the brief reports of several findings, the advice on each of their violations, and the
// way past the first of them.
func guide(findings []*Finding) string {
	var notation, advice []string
	var advised, wayPast string
	for _, f := range findings {
		for _, line := range f.Notation {
			if !slices.ContainsFunc(notation, func(old string) bool { return shape(old) == shape(line) }) {
				notation = append(notation, line)
			}
		}
		if f.Advice != "" && !slices.Contains(advice, f.Advice) {
			advice = append(advice, f.Advice)
			advised += "about " + oneLine(f.ID) + ":\n" + indented(f.Advice)
		}
		if f.WayPast != "" && wayPast == "" {
			wayPast = "about " + oneLine(f.subject()) + ":\n" + indented(f.WayPast)
		}
	}
	if len(notation) == 0 {
		return advised + wayPast
	}
	return "notation " + strings.Join(notation, "\n         ") + "\n" + advised + wayPast
}

// shape returns a line of notation without its numbers, since "<- n1" and "<- n2" need only one explanation.
func shape(line string) string { return strings.Join(strings.FieldsFunc(line, unicode.IsDigit), "") }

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
