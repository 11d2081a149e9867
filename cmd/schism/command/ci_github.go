package command

import (
	"cmp"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/sim/printable"
)

// The bounds of GitHub's workflow commands. A step has a file of its own for its summary, and if that has more than
// 1 MiB, nothing of it is shown. Of the annotations of a step 10 are shown, of the message of each 4096 characters.
const (
	maxSummary     = 1 << 20
	maxAnnotations = 10
	maxMessage     = 4096
)

// told is a failure with the case or scenario that has it.
type told struct {
	*checked
	*failure
}

// ranked returns all failures, the most severe first.
func (g *guard) ranked() []told {
	var all []told
	for i := range g.checked {
		for j := range g.checked[i].failures {
			all = append(all, told{&g.checked[i], &g.checked[i].failures[j]})
		}
	}
	slices.SortStableFunc(all, func(a, b told) int { return cmp.Compare(b.failure.result, a.failure.result) })
	return all
}

// writeSummary writes a page in Markdown, with the failures first. If the page would be too large for
// GitHub, it has the number of the cases and failures that are left out, and if even that does not fit, it is empty.
func writeSummary(w io.Writer, g *guard) error {
	page := fmt.Sprintf("## schism: %s\n\nCommit `%s`: %s. %s in %.1f s.\n\n"+
		"| result | what | runs | seeds | violation |\n|---|---|--:|---|---|\n", g.outcome(), g.commit, g.plan(),
		printable.Count(g.runs, "run"), g.wall.Seconds())
	room := summaryRoom(g)
	page += fitting(g.summaryRows(), (room-len(page))/2, "| | and %d more | | | |\n")
	page += fitting(g.summaryParts(), room-len(page), "\nand %d more failures, for which there is no room\n") + "\n"
	if part := g.summaryChecksOff(); len(page)+len(part) <= room {
		page += part
	}
	if len(page) > room {
		return nil
	}
	_, err := io.WriteString(w, page)
	return err
}

// summaryRoom returns the greatest size of the summary, in bytes. Earlier commands of the step may have written to its
// file.
func summaryRoom(g *guard) int {
	if g.summary == "" {
		if file, err := os.Stat(os.Getenv("GITHUB_STEP_SUMMARY")); err == nil {
			return maxSummary - int(min(file.Size(), maxSummary))
		}
	}
	return maxSummary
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

// summaryRows returns a row of a table for each case and scenario, the most severe result first.
func (g *guard) summaryRows() []string {
	all := slices.Clone(g.checked)
	slices.SortStableFunc(all, func(a, b checked) int { return cmp.Compare(b.result, a.result) })
	rows := make([]string, len(all))
	for i := range all {
		c := &all[i]
		var ids []string
		for j := range c.failures {
			ids = append(ids, code(c.failures[j].id))
		}
		rows[i] = fmt.Sprintf("| %s | %s | %d | %s | %s |\n", c.result, code(cmp.Or(c.file, c.name())), c.runs, c.seeds,
			strings.Join(ids, " "))
	}
	return rows
}

// summaryParts returns the text of each failure, the most severe first.
func (g *guard) summaryParts() []string {
	var parts []string
	for _, f := range g.ranked() {
		text := printable.Text(f.block())
		if f.failure == &f.failures[len(f.failures)-1] {
			text += f.rest()
		}
		parts = append(parts, fmt.Sprintf("\n### %s: %s: %s\n\n%s", f.failure.result, code(f.name()),
			code(f.headline()), indented(text)))
	}
	return parts
}

// summaryChecksOff returns the section on the checks that were off, or "".
func (g *guard) summaryChecksOff() (text string) {
	for i, check := range g.checksOff {
		if i == 0 {
			text = "### Checks that were off\n\n"
		}
		text += indented(oneLine(check) + "\n")
	}
	return text
}

// oneLine returns text without control characters and line feeds.
func oneLine(text string) string { return lineEnds.Replace(printable.Text(text)) }

var lineEnds = strings.NewReplacer("\r", `\r`, "\n", `\n`)

// code returns text as a piece of code in Markdown, also in a table. Markdown takes none of its characters as markup.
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

// The escapes for characters that have a meaning in GitHub's workflow commands: in the message, and in a property.
var (
	annotationMessage  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	annotationProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// writeAnnotations prints a workflow command for each failure, the most severe first. GitHub then shows the failure
// beside the change. If there are too many, the last command counts the others.
func writeAnnotations(w io.Writer, g *guard) error {
	all := g.ranked()
	shown := all
	if len(all) > maxAnnotations {
		shown = all[:maxAnnotations-1]
	}
	for _, f := range shown {
		title := annotationProperty.Replace(oneLine(fmt.Sprintf("schism: %s: %s", f.name(), f.headline())))
		file := ""
		if name := cmp.Or(f.checked.file, f.failure.file); name != "" {
			file = "file=" + annotationProperty.Replace(oneLine(inWorkspace(name))) + ","
		}
		message := annotationMessage.Replace(f.message())
		if _, err := fmt.Fprintf(w, "::%s %stitle=%s::%s\n", f.level(), file, title, message); err != nil {
			return err
		}
	}
	if others := len(all) - len(shown); others > 0 {
		_, err := fmt.Fprintf(w, "::%s title=schism%%3A %d more failures::The log has their text.\n",
			all[len(shown)].level(), others)
		return err
	}
	return nil
}

// inWorkspace returns the path of a file relative to $GITHUB_WORKSPACE, where GitHub looks for the file of an
// annotation. It returns other paths unchanged.
func inWorkspace(file string) string {
	workspace := os.Getenv("GITHUB_WORKSPACE")
	relative, err := filepath.Rel(resolved(workspace), resolved(file))
	if workspace == "" || err != nil || !filepath.IsLocal(relative) {
		return file
	}
	return filepath.ToSlash(relative)
}

// resolved returns the absolute form of a path, without symbolic links if the file exists.
func resolved(path string) string {
	if absolute, err := filepath.Abs(path); err == nil {
		path = absolute
	}
	if target, err := filepath.EvalSymlinks(path); err == nil {
		return target
	}
	return path
}

// level returns the kind of the annotation for f.
func (f *failure) level() string {
	if f.result == weakened {
		return "warning"
	}
	return "error"
}

// message returns the text of an annotation, without the end of a long one.
func (f *failure) message() string {
	text := printable.Text(f.block())
	if len(text) <= maxMessage {
		return text
	}
	return strings.ToValidUTF8(text[:maxMessage-len("…\n")], "") + "…\n"
}
