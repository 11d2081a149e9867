package doctest

import (
	"fmt"
	"os"
	"slices"
	"strings"
	"testing"

	"schism/checker/reference"
)

// builtInOnly has the titles of the groups whose checks apply only to schism's own systems. The page lists just their
// IDs, in builtInSection.
var builtInOnly = []string{"Raft", "ZAB", "Stores like etcd's", "Stores like ZooKeeper's", "The Multi-Paxos example"}

const builtInSection = `
## The built-in systems

The following checks are written for schism's own protocols and models, and for its tests of etcd. To read the rule and
the usual causes of one of these violations, run a command such as ` + "`schism explain raft-one-vote`" + `.

| system | IDs |
|---|---|
`

// idsOf returns the IDs of a group as a list in Markdown.
func idsOf(g reference.Group) string {
	var ids []string
	for _, e := range g.Entries {
		ids = append(ids, "`"+e.ID+"`")
	}
	return strings.Join(ids, ", ")
}

// TestViolationsAreListed compares the tables of violations.md, which follow its introduction, with the reference.
func TestViolationsAreListed(t *testing.T) {
	t.Chdir(manualDir)
	const page = "reference/violations.md"
	text := read(t, page)
	introduction, _, _ := strings.Cut(text, "\n## ")
	var b strings.Builder
	b.WriteString(introduction)
	var byName strings.Builder
	for _, g := range reference.Table {
		if slices.Contains(builtInOnly, g.Title) {
			fmt.Fprintf(&byName, "| %s | %s |\n", g.Title, idsOf(g))
			continue
		}
		fmt.Fprintf(&b, "\n## %s\n\n| ID | rule |\n|---|---|\n", g.Title)
		for _, e := range g.Entries {
			// Reports replace "reign" by the protocol's own word. The page uses the word of Raft.
			fmt.Fprintf(&b, "| `%s` | %s |\n", e.ID, strings.ReplaceAll(e.Rule, "reign", "term"))
		}
	}
	b.WriteString(builtInSection + byName.String())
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
