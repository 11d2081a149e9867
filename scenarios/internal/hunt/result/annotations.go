package result

import (
	"cmp"
	"fmt"
	"strings"

	"schism/scenarios/internal/cases/brief"
	"schism/sim/printable"
)

// GitHub shows 10 annotations of a step, and 4096 characters of the message of each.
const (
	maxAnnotations = 10
	maxMessage     = 4096
)

// The escapes for characters that have a meaning in GitHub's workflow commands: in the message, and in a property.
var (
	annotationMessage  = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A")
	annotationProperty = strings.NewReplacer("%", "%25", "\r", "%0D", "\n", "%0A", ":", "%3A", ",", "%2C")
)

// Annotations returns a workflow command for each finding, with which GitHub shows it beside the change. If there are
// too many, the last command counts the others. inWorkspace returns the path under which GitHub finds a file.
func (r *Result) Annotations(inWorkspace func(file string) string) string {
	all, _ := r.Findings()
	shown := all
	if len(all) > maxAnnotations {
		shown = all[:maxAnnotations-1]
	}
	var b strings.Builder
	for _, f := range shown {
		file := ""
		if name := cmp.Or(f.Check.File, f.Case); name != "" {
			file = "file=" + annotationProperty.Replace(oneLine(inWorkspace(name))) + ","
		}
		title := annotationProperty.Replace(oneLine(fmt.Sprintf("schism: %s: %s", f.Check.Name(), f.summary())))
		fmt.Fprintf(&b, "::error %stitle=%s::%s\n", file, title, annotationMessage.Replace(f.message()))
	}
	if others := len(all) - len(shown); others > 0 {
		fmt.Fprintf(&b, "::error title=schism%%3A %d more findings::The summary has their text.\n", others)
	}
	return b.String()
}

// message returns the text of an annotation. A long one is cut before its command.
func (l Located) message() string {
	r := l.report()
	text := printable.Text(r.String())
	if len(text) <= maxMessage {
		return text
	}
	end := "…\n" + printable.Text(brief.Report{Command: r.Command, Label: r.Label}.String())
	return strings.ToValidUTF8(text[:max(0, maxMessage-len(end))], "") + end
}
