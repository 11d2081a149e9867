package doctest

import (
	"fmt"
	"os"
	"strings"
	"testing"

	"schism/checker/reference"
)

// idsOf returns the IDs of a group as a list in Markdown.
func idsOf(g reference.Group) string {
	var ids []string
	for _, e := range g.Entries {
		ids = append(ids, "`"+e.ID+"`")
	}
	return strings.Join(ids, ", ")
}

// TestViolationsAreListed compares the sections of violations.md, which follow its introduction, with the reference.
func TestViolationsAreListed(t *testing.T) {
	t.Chdir(manualDir)
	const page = "reference/violations.md"
	text := read(t, page)
	introduction, _, _ := strings.Cut(text, "\n## ")
	var b strings.Builder
	b.WriteString(introduction)
	for _, g := range reference.Table {
		fmt.Fprintf(&b, "\n## %s\n\n%s\n", g.Title, idsOf(g))
	}
	switch {
	case b.String() == text:
	case os.Getenv("UPDATE_DOCS") == "":
		t.Errorf("%s is out of date; UPDATE_DOCS=1 go test ./docs/... -run Violations corrects it", page)
	default:
		if err := os.WriteFile(page, []byte(b.String()), 0o644); err != nil {
			t.Fatal(err)
		}
	}
}
