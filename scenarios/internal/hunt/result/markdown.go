package result

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

// Markdown returns the result as Markdown of at most room bytes. If all of it would be larger, it has the numbers of
// the findings and the checks that are left out. If even the verdict does not fit, it is empty.
func (r *Result) Markdown(room int) string {
	head := fmt.Sprintf("## schism: %s\n\n**%s**\n", r.VerdictWord(), r.Sentence()) + bullets("", r.remarks())
	if len(head)+leastRoom > room {
		return ""
	}
	room -= len(head)
	take := func(text string) string {
		if len(text) > room {
			return ""
		}
		room -= len(text)
		return text
	}
	findings, rests := r.Findings()
	var entries, counts []string
	for i, f := range findings {
		entries = append(entries, f.markdown(i+1))
	}
	for _, rest := range rests {
		counts = append(counts, rest.String())
	}
	found := take(fitting(entries, room/2, "\nand %d more findings, for which there is no room\n"))
	found += take(bullets("", counts))
	for _, rest := range rests {
		found += take(codeBlock(r.runsOfRest(rest)))
	}
	notes := take(r.Guarantees.markdown()) + take(bullets("Known findings", r.Known)) +
		take(bullets("Notices", r.Notices))
	gaps := take(bullets("Not tested", r.notTested()))
	work := take(folded("Figures", bullets("", slices.Concat(r.plan(), r.Figures))+
		codeBlock(r.sweepsText()+r.chartsText()+r.Again)))
	const header = "\n| result | what | runs | seeds | violation |\n|---|---|--:|---|---|\n"
	rows := fitting(r.rows(), room-len(header)-leastRoom, "| | and %d more | | | |\n")
	checks := take(folded("Cases and scenarios", header+rows))
	return head + found + notes + checks + work + gaps
}

// leastRoom suffices for a line that counts omissions, and for the frame of a folded section.
const leastRoom = 150

// plan returns a line with the commit and its seeds, if there are any.
func (r *Result) plan() []string {
	switch {
	case r.Commit != "":
		return []string{"commit " + r.Commit + ": " + r.Plan}
	case r.Plan != "":
		return []string{r.Plan}
	}
	return nil
}

// markdown returns the section of the finding with the given number.
func (f *Finding) markdown(number int) string {
	title, _ := f.titles()
	text := fmt.Sprintf("\n### %d. %s\n\n", number, prose(title))
	text += fmt.Sprintf("%s: %s: %s", f.label(), code(f.subject()), code(cmp.Or(f.Title, f.ID)))
	if facts := f.facts(); facts != "" {
		text += " (" + prose(facts) + ")"
	}
	return text + "\n" + codeBlock(f.report().String()+f.otherRuns()+f.firstWayPast())
}

// rows returns a row of a table for each check, the most severe first.
func (r *Result) rows() []string {
	checks := slices.Clone(r.Checks)
	slices.SortStableFunc(checks, func(a, b *Check) int { return cmp.Compare(b.Status(), a.Status()) })
	rows := make([]string, len(checks))
	for i, c := range checks {
		var ids []string
		for _, f := range c.Failures {
			ids = appendNew(ids, code(f.ID))
		}
		rows[i] = fmt.Sprintf("| %s | %s | %d | %s | %s |\n", c.Status(), code(cmp.Or(c.File, c.Scenario)), c.Runs,
			c.Seeds, strings.Join(ids, " "))
	}
	return rows
}

// markdown returns the section with the table, or "" if t is nil.
func (t *Table) markdown() string {
	if t == nil {
		return ""
	}
	row := func(cells []string) (text string) {
		for _, cell := range cells {
			text += "| " + prose(cell) + " "
		}
		return text + "|\n"
	}
	text := "\n### " + prose(capitalized(t.Title)) + "\n\n"
	text += row(t.Header) + strings.Repeat("|---", len(t.Header)) + "|\n"
	for _, cells := range t.Rows {
		text += row(cells)
	}
	return text + codeBlock(strings.Join(t.Below, "\n"))
}

// fitting returns the texts that fit into room bytes, in their order. The line others counts those that do not.
func fitting(texts []string, room int, others string) string {
	room -= len(others) + 10 // for the number
	var b strings.Builder
	left := 0
	for _, text := range texts {
		if b.Len()+len(text) > room {
			left++
			continue
		}
		b.WriteString(text)
	}
	if left > 0 {
		fmt.Fprintf(&b, others, left)
	}
	return b.String()
}

// bullets returns a list under a heading, which may be "". It returns "" if there are no items.
func bullets(heading string, items []string) string {
	if len(items) == 0 {
		return ""
	}
	var b strings.Builder
	if heading != "" {
		b.WriteString("\n### " + heading + "\n")
	}
	b.WriteString("\n")
	for _, item := range items {
		b.WriteString("- " + prose(item) + "\n")
	}
	return b.String()
}

// folded returns a section that is hidden until the reader opens it, or "" if it has no body.
func folded(title, body string) string {
	if body == "" {
		return ""
	}
	return "\n<details><summary>" + title + "</summary>\n" + body + "\n</details>\n"
}

// codeBlock returns text as a block of code, or "" if it is empty. The fence is longer than any in the text.
func codeBlock(text string) string {
	if text == "" {
		return ""
	}
	fence := "```"
	for strings.Contains(text, fence) {
		fence += "`"
	}
	return "\n" + fence + "\n" + strings.TrimSuffix(printable.Text(text), "\n") + "\n" + fence + "\n"
}

// harmless matches lines of which GitHub takes no part as markup, and linked those parts of such lines that it would
// still turn into a link, an emoji or a list.
var (
	harmless = lazyregexp.New(`^(?:[\pL\pN][\pL\pN ,.;:()%/=+'"…-]*)?$`)
	linked   = lazyregexp.New(`(?i)://|www\.|:[\w+-]+:|^\d+[.)]( |$)`)
)

// prose returns a line as it is if Markdown shows it so, and else as a piece of code.
func prose(text string) string {
	if harmless.MatchString(text) && !linked.MatchString(text) {
		return text
	}
	return code(text)
}

// code returns text as a piece of code, also in a table. Markdown takes none of its characters as markup.
func code(text string) string {
	text = oneLine(text)
	if !strings.ContainsAny(text, "`|\\") {
		return "`" + text + "`"
	}
	var b strings.Builder
	for _, r := range text {
		if r > ' ' && r < '0' || r > '9' && r < 'A' || r > 'Z' && r < 'a' || r > 'z' && r < 0x7f {
			fmt.Fprintf(&b, "&#%d;", r)
		} else {
			b.WriteRune(r)
		}
	}
	return "<code>" + b.String() + "</code>"
}
