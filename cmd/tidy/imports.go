package main

import (
	"go/ast"
	"slices"
	"strings"
)

// library is a module of other people, or a part of one, and where it may be imported.
type library struct {
	path string
	// dirs lists directories, each with all below it; "." is everywhere.
	dirs []string
	// testsOnly allows the library in tests only, so that users of the module do not build it.
	testsOnly bool
	// oneFile lets each of its packages be imported by one file only.
	oneFile bool
	// notBelow lists packages that must not depend on it, even through others.
	notBelow []string
}

// libraries is the table of all that is not the project's own.
var libraries = []library{
	{path: "github.com/anishathalye/porcupine", dirs: []string{"checker", "scenarios/replicated"}},
	{path: "github.com/tidwall/btree", dirs: []string{"raft/mvcc"}},
	{path: "pgregory.net/rapid", dirs: []string{"."}, testsOnly: true},
	{path: "github.com/google/go-cmp", dirs: []string{"."}, testsOnly: true},
	{path: "golang.org/x/exp", dirs: []string{"scenarios", "cmd"}, oneFile: true},
	{path: "github.com/spf13/cobra", dirs: []string{"cmd"}},
	{path: "github.com/spf13/pflag", dirs: []string{"cmd"}},
	// Servers often require newer versions of these three. Go then compiles again all that depends on them.
	{path: "golang.org/x/sys", dirs: []string{"scenarios/programs/internal/child"}, notBelow: []string{"scenarios"}},
	{path: "golang.org/x/net/http2/hpack", dirs: []string{"scenarios/programs/internal/decode"},
		notBelow: []string{"scenarios"}},
	{path: "golang.org/x/text", dirs: []string{"checker/textfile"}, notBelow: []string{"checker/record",
		"scenarios/harness", "scenarios/programs", "scenarios/tool/page", internal + "failure/shrink"}},
	{path: "golang.org/x/mod", dirs: []string{"cmd", "scenarios/tool/gotool"}},
	{path: "golang.org/x/tools/cover", dirs: []string{"scenarios/programs/gotest"}},
	{path: "golang.org/x/term", dirs: []string{"cmd"}},
	{path: "github.com/rogpeppe/go-internal/testscript", dirs: []string{"cmd"}, testsOnly: true},
	{path: "github.com/rogpeppe/go-internal/txtar", dirs: []string{"cmd", "scenarios"}},
}

// engine lists the names of sim with which worlds are made, run, decided, broken and recorded. The other names are
// the words in which machines and their invariants are written.
var engine = []string{
	"Config", "NewWorld", "Result", "Run", "World",
	"Exhaust", "NewExhaust", "NewPinned", "NewRecorder", "NewSeeded", "NewStrictReplay", "ParsePin",
	"Pin", "Pinned", "Recorder", "Replay",
	"Seeded",
	"Action", "AppliedFault", "ClockProfile", "Control", "DiskProfile", "Faults", "Link", "Planned", "PowerLoss",
	"Rule", "Trigger",
	"BreakSector", "Carry", "CloneDisk", "FailSync", "PowerCut", "SyncAll",
	"Diverge", "Divergence", "JSONTrace", "NewJSONTrace", "NewTextTrace", "Record", "TextTrace", "Tracer",
}

// checkImports checks the imports of f against the dependency law and the table of libraries.
func (c *checker) checkImports(f *file) {
	for _, spec := range f.syntax.Imports {
		p := importPath(spec)
		if spec.Name != nil && spec.Name.Name == "." {
			c.at(f, spec.Pos(), ruleDotImport, p)
		}
		dir, ours := c.module.inModule(p)
		switch {
		case ours && !f.test && !mayImport(f.dir, dir):
			c.at(f, spec.Pos(), ruleLayer, f.dir+" imports "+dir)
		case !ours && !isStd(p) && !mayUse(f, p):
			c.at(f, spec.Pos(), ruleThirdParty, p)
		}
	}
}

// testSupport lists the packages that are for tests, though not in test files.
var testSupport = []string{"sim/simtest", "scenarios/rapidtest", "scenarios/steps", internal + "hunt/rapidcheck"}

// libraryOf returns the library that the package with the path p belongs to, or nil.
func libraryOf(p string) *library {
	for i := range libraries {
		if within(p, libraries[i].path) {
			return &libraries[i]
		}
	}
	return nil
}

// mayUse reports whether f may import the package p of other people.
func mayUse(f *file, p string) bool {
	l := libraryOf(p)
	if l == nil || l.testsOnly && !f.test && !within(f.dir, testSupport...) {
		return false
	}
	return slices.Contains(l.dirs, ".") || within(f.dir, l.dirs...)
}

// checkOneFile finds packages that more than one file imports and only one may.
func (c *checker) checkOneFile() {
	first := map[string]*file{}
	for _, f := range c.module.files {
		if f.syntax == nil || f.nested {
			continue
		}
		for _, spec := range f.syntax.Imports {
			p := importPath(spec)
			if l := libraryOf(p); l == nil || !l.oneFile {
				continue
			}
			if first[p] == nil {
				first[p] = f
			} else {
				c.at(f, spec.Pos(), ruleOneFile, p+" is imported by "+first[p].path+" already")
			}
		}
	}
}

// checkBelow finds the imports through which a package depends on a library that must not be below it.
func (c *checker) checkBelow() {
	files := map[string][]*file{}
	for _, f := range c.module.files {
		if f.syntax != nil && !f.test && !f.nested {
			files[f.dir] = append(files[f.dir], f)
		}
	}

	for _, l := range libraries {
		for _, top := range l.notBelow {
			seen := map[string]bool{top: true}
			for queue := slices.Clone(files[top]); len(queue) > 0; queue = queue[1:] {
				f := queue[0]
				for _, spec := range f.syntax.Imports {
					p := importPath(spec)
					dir, ours := c.module.inModule(p)
					switch {
					case ours && within(dir, l.dirs...):
						c.at(f, spec.Pos(), ruleThirdParty, p+" makes "+top+" depend on "+l.path)
					case ours && !seen[dir]:
						seen[dir] = true
						queue = append(queue, files[dir]...)
					}
				}
			}
		}
	}
}

// checkEngine finds uses of the engine in protocols.
func (c *checker) checkEngine(f *file) {
	if f.test || !within(f.dir, "raft", "zab") {
		return
	}
	for n := range ast.Preorder(f.syntax) {
		if s, ok := n.(*ast.SelectorExpr); ok {
			name, isOfSim := strings.CutPrefix(f.nameOf(s), c.module.path+"/sim.")
			if isOfSim && slices.Contains(engine, name) {
				c.at(f, s.Pos(), ruleEngine, "sim."+name)
			}
		}
	}
}
