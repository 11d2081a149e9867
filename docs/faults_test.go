package docs

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"

	diff "github.com/google/go-cmp/cmp"

	"schism/nemesis"
)

// faultTables is the part of faults.md between the two comments. It comes from the examples of package nemesis.
var faultTables = regexp.MustCompile(`(?s)(<!-- examples of package nemesis -->\n).*(<!-- end of the examples -->\n)`)

// TestFaultsHaveTheirExamples compares the tables of faults.md with the examples of package nemesis.
func TestFaultsHaveTheirExamples(t *testing.T) {
	const page = "reference/faults.md"
	var b strings.Builder
	var incidents footnotes
	family := ""
	for _, e := range nemesis.Examples() {
		f, err := nemesis.ParseFault(e.Text)
		if err != nil || f.String() != e.Text {
			t.Errorf("%q is read as %v: %v", e.Text, f, err)
			continue
		}
		if e.Family != family {
			family = e.Family
			fmt.Fprintf(&b, "\n### %s\n\n", family)
			b.WriteString("| fault | effect | violates | [source](#sources) |\n|---|---|---|---|\n")
		}
		takes := ""
		if f.Takes() != 0 {
			takes = f.Takes().String()
		}
		text := strings.ReplaceAll(e.Text, "|", `\|`)
		fmt.Fprintf(&b, "| `%s` | %s | %s | %s |\n", text, e.Effect, takes, incidents.cite(e.Incident))
	}
	b.WriteString("\n### Sources\n\n")
	for i, text := range incidents {
		fmt.Fprintf(&b, "%d. %s\n", i+1, text)
	}
	text := read(t, page)
	fresh := faultTables.ReplaceAllStringFunc(text, func(all string) string {
		m := faultTables.FindStringSubmatch(all)
		return m[1] + b.String() + "\n" + m[2]
	})
	switch {
	case !strings.Contains(fresh, b.String()):
		t.Error("faults.md has no comments between which its tables stand")
	case fresh != text && os.Getenv("UPDATE_DOCS") != "":
		if err := os.WriteFile(page, []byte(fresh), 0o644); err != nil {
			t.Fatal(err)
		}
	case fresh != text:
		t.Errorf("%s is out of date (-real +page); UPDATE_DOCS=1 go test ./docs corrects it:\n%s", page,
			diff.Diff(strings.Split(fresh, "\n"), strings.Split(text, "\n")))
	}
}

// footnotes is a numbered list of texts without duplicates.
type footnotes []string

// cite adds a text to the list, and returns its number. It returns "" for an empty text.
func (f *footnotes) cite(text string) string {
	if text == "" {
		return ""
	}
	if !slices.Contains(*f, text) {
		*f = append(*f, text)
	}
	return fmt.Sprint(slices.Index(*f, text) + 1)
}
