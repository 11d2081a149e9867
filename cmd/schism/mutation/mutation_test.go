package mutation

import (
	"go/ast"
	"go/importer"
	"go/parser"
	"go/token"
	"go/types"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
)

const before = `package p

type node struct{ term, votes int }

func (n *node) reset()         { n.votes = 0 }
func (n *node) String() string { if n.term < 1 { return "new" }; return "old" }

func (n *node) vote(term int) bool {
	if term < n.term {
		return false
	}
	n.reset()
	if n.votes++; len(n.String()) > 3 {
		n.term = term
	}
	return true
}
`

// after is the source with all bugs. The functions that only make text are as before.
const after = `package p

type node struct{ term, votes int }

func (n *node) reset()         { if !mutated(1) { n.votes = 0 } }
func (n *node) String() string { if n.term < 1 { return "new" }; return "old" }

func (n *node) vote(term int) bool {
	if (((term < n.term || term == n.term && mutated(4))) && !mutated(3)) {
		return false
	}
	if !mutated(2) { n.reset() }
	if n.votes++; len(n.String()) > 3 {
		if !mutated(5) { n.term = term }
	}
	return true
}
`

func TestPlant(t *testing.T) {
	got, bugs, err := Plant("p/node.go", []byte(before), nil)
	if err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(after, string(got)); diff != "" {
		t.Errorf("-want +got:\n%s", diff)
	}
	var all []string
	for i := range bugs {
		all = append(all, bugs[i].String())
	}
	want := []string{
		"p/node.go:5 reset: update dropped: n.votes = 0",
		"p/node.go:12 vote: call dropped: n.reset()",
		"p/node.go:9 vote: guard skipped: term < n.term",
		"p/node.go:9 vote: bound moved by one: term < n.term",
		"p/node.go:14 vote: update dropped: n.term = term",
	}
	if diff := cmp.Diff(want, all); diff != "" {
		t.Errorf("bugs, -want +got:\n%s", diff)
	}
}

func TestEffectsAreSwappedAndFunctionsCutShort(t *testing.T) {
	got, _, err := Plant("p.go", []byte("package p\nfunc f() {\na := 1\nb := 2\nwrite(a, out)\nout.Sync(b)\n}"), nil)
	want := "package p\nfunc f() {\na := 1\nb := 2\nif mutated(1) { return }; " +
		"if mutated(2) { out.Sync(b); write(a, out) } else { if !mutated(3) { write(a, out) }\n" +
		"if !mutated(4) { out.Sync(b) } }\n}"
	if diff := cmp.Diff(want, string(got)); err != nil || diff != "" {
		t.Errorf("%v, -want +got:\n%s", err, diff)
	}
}

func TestSampleStaysWhenLinesMove(t *testing.T) {
	_, bugs, _ := Plant("a.go", []byte(before), nil)
	_, both, _ := Plant("a.go", []byte("\n"+before), bugs)
	chosen := 0
	for i, b := range bugs {
		if b.InSample(2) != both[len(bugs)+i].InSample(2) || !b.InSample(1) {
			t.Errorf("%s leaves or enters the sample", &b)
		}
		if b.InSample(2) {
			chosen++
		}
	}
	if chosen == 0 || chosen == len(bugs) {
		t.Errorf("%d of %d bugs are in a sample of each second", chosen, len(bugs))
	}
}

func TestNumbersGoOnInTheNextFile(t *testing.T) {
	_, first, _ := Plant("a.go", []byte(before), nil)
	_, both, err := Plant("b.go", []byte(before), first)
	if err != nil || len(both) != 10 || both[9].Number != 10 || both[9].File != "b.go" {
		t.Errorf("%v, %d bugs, the last is %+v", err, len(both), both[len(both)-1])
	}
}

// TestPlantedProtocolsAreValidGo type-checks a protocol with all bugs. The command mutate builds the others.
func TestPlantedProtocolsAreValidGo(t *testing.T) {
	set, bugs := token.NewFileSet(), []Bug(nil)
	var files []*ast.File
	names, err := filepath.Glob("../../../raft/quorum/*.go")
	if err != nil || len(names) == 0 {
		t.Fatal(err, names)
	}
	parse := func(name string, text []byte) {
		f, err := parser.ParseFile(set, name, text, 0)
		if err != nil {
			t.Fatal(err)
		}
		files = append(files, f)
	}
	for _, name := range names {
		if strings.HasSuffix(name, "_test.go") {
			continue
		}
		text, err := os.ReadFile(name)
		if err != nil {
			t.Fatal(err)
		}
		var changed []byte
		if changed, bugs, err = Plant(name, text, bugs); err != nil {
			t.Fatal(err)
		}
		parse(name, changed)
	}
	parse("declared.go", Declaration("quorum"))
	config := types.Config{Importer: importer.ForCompiler(set, "source", nil)}
	if _, err := config.Check("schism/raft/quorum", set, files, nil); err != nil || len(bugs) < 5 {
		t.Errorf("%d bugs: %v", len(bugs), err)
	}
}
