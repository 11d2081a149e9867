package main

import (
	"go/ast"
	"slices"
	"strings"
)

// layer lists the packages of the module that those in and below a directory may import. The most specific layer
// counts.
type layer struct {
	dir string
	// imports lists directories; one that ends in "/..." stands for itself and all below it.
	imports []string
}

// forMachines are the packages of which machines are made.
var forMachines = []string{"sim", "sim/printable", "sim/recipe", "sim/rules", "sim/wal", "sim/wire", "sim/words"}

// forTools lists the imports of packages that work with runs of any system. forSystems lists those of the built-in
// systems: the harness, and nothing that is closed to the systems of users.
var (
	forTools = []string{"sim/...", "nemesis", "checker", "checker/reference", "scenarios/harness",
		"scenarios/internal/clients/calls",
		"scenarios/internal/cases/edition", "scenarios/internal/clients/attempts", "scenarios/internal/cases/layout",
		"scenarios/internal/clients/pacing", "scenarios/internal/clients/checklist",
		"scenarios/internal/cases/recorded"}
	forSystems = append([]string{"scenarios/internal/plans/faultplan", "scenarios/internal/builtin/locks",
		"scenarios/internal/cases/experiment"}, forTools...)
)

// forSearches lists the imports of packages that run many variants of a case.
var forSearches = append([]string{"scenarios/internal/faults/interruptions", "scenarios/internal/observe/programio",
	"scenarios/internal/failure/pool", "scenarios/internal/failure/caseedit", "scenarios/internal/cases/places",
	"scenarios/internal/failure/cost", "scenarios/internal/observe/copies", "scenarios/internal/faults/classify"},
	forTools...)

// forReports lists the further imports of packages that describe the steps of a run.
var forReports = []string{"scenarios/internal/observe/changes", "scenarios/internal/observe/programio",
	"scenarios/internal/observe/lease", "scenarios/internal/faults/classify", "scenarios/internal/clients/maintenance",
	"scenarios/internal/observe/raftrules"}

// layers is the dependency law. It does not apply to tests, whose imports do not become imports of the package.
var layers = []layer{
	{"sim", []string{"sim/printable"}},
	{"sim/wal", []string{"sim"}},
	{"sim/digest", nil},
	{"sim/recipe", []string{"sim"}},
	{"sim/wire", nil},
	{"sim/words", []string{"sim/printable"}},
	{"sim/printable", nil},
	{"sim/rules", nil},
	{"sim/simtest", []string{"sim", "sim/wal"}},
	{"raft", append([]string{"raft/..."}, forMachines...)},
	{"raft/mvcc", []string{"raft/kvapi", "sim/digest", "sim/rules", "sim/wire"}},
	{"zab", append([]string{"zab/..."}, forMachines...)},
	{"zab/ztree", []string{"zab/zkapi", "sim/digest", "sim/rules", "sim/wire"}},
	{"nemesis", []string{"sim", "sim/printable"}},
	{"checker", []string{"sim", "sim/printable", "checker/...", "raft/kvapi", "zab/zkapi"}},
	{"scenarios", []string{"sim/...", "raft/...", "zab/...", "nemesis/...", "checker/...", "scenarios/..."}},
	{"scenarios/harness", []string{"sim/...", "nemesis", "checker", "checker/reference",
		"scenarios/internal/clients/calls",
		"scenarios/internal/clients/maintenance", "scenarios/internal/cases/places",
		"scenarios/internal/clients/checklist",
		"scenarios/internal/observe/missed", "scenarios/internal/cases/casefiles", "scenarios/internal/faults/classify",
		"scenarios/internal/observe/changes", "scenarios/internal/observe/cover", "scenarios/internal/observe/stall",
		"checker/model", "scenarios/internal/observe/lease", "scenarios/internal/faults/interruptions",
		"scenarios/internal/observe/copies", "scenarios/internal/clients/promise", "scenarios/internal/cases/edition",
		"scenarios/internal/cases/layout", "scenarios/internal/cases/experiment", "scenarios/internal/observe/leftover",
		"scenarios/internal/process/ownpanic", "scenarios/internal/cases/brief", "scenarios/internal/clients/attempts",
		"scenarios/internal/observe/expense", "scenarios/internal/observe/overlap", "scenarios/internal/cases/recorded",
		"scenarios/internal/observe/proofs",
		"scenarios/internal/observe/writegap", "scenarios/internal/observe/raftrules",
		"scenarios/internal/faults/sweep", "scenarios/internal/faults/timescale",
		"scenarios/internal/observe/isolation"}},
	{"scenarios/internal/cases/experiment",
		[]string{"sim", "sim/printable", "nemesis", "scenarios/internal/cases/casefiles",
			"scenarios/internal/faults/classify"}},
	{"scenarios/internal/observe/leftover", []string{"sim", "nemesis", "scenarios/internal/faults/classify"}},
	{"scenarios/internal/faults/timescale", []string{"nemesis", "scenarios/internal/faults/classify"}},
	{"scenarios/internal/observe/overlap", []string{"sim", "scenarios/internal/faults/classify"}},
	{"scenarios/internal/observe/isolation", []string{"sim"}},
	{"scenarios/internal/cases/edition", nil},
	{"scenarios/internal/clients/pacing", nil},
	{"scenarios/internal/observe/proofs", nil},
	{"scenarios/internal/cases/recorded", nil},
	{"scenarios/internal/cases/layout", []string{"sim"}},
	{"scenarios/internal/clients/attempts", []string{"sim", "checker/model"}},
	{"scenarios/internal/faults/sweep", []string{"sim", "sim/printable", "scenarios/internal/observe/programio"}},
	{"scenarios/internal/clients/promise", []string{"sim", "sim/printable", "nemesis", "checker", "checker/model",
		"scenarios/internal/faults/classify"}},
	{"scenarios/internal/hunt/survey", append([]string{"scenarios/inflight", "scenarios/internal/hunt",
		"scenarios/internal/clients/promise", "scenarios/internal/hunt/result", "scenarios/internal/plans/situations",
		"scenarios/internal/failure/waypast", "scenarios/internal/faults/classify"}, forTools...)},
	{"scenarios/internal/observe/lease", []string{"sim", "checker", "scenarios/internal/faults/classify"}},
	{"scenarios/internal/plans/deployment", []string{"sim", "nemesis", "scenarios/harness",
		"scenarios/internal/plans/faultplan", "scenarios/internal/observe/lease"}},
	{"scenarios/internal/observe/copies", []string{"sim", "checker", "scenarios/internal/observe/programio"}},
	{"scenarios/inflight", []string{"sim/printable", "scenarios/internal/observe/stall", "scenarios/wholefile",
		"scenarios/internal/process/checkout", "scenarios/entrypoint", "scenarios/internal/process/ownpanic",
		"scenarios/internal/observe/expense", "scenarios/internal/process/handover",
		"scenarios/internal/process/waiting"}},
	{"scenarios/internal/process/handover", nil},
	{"scenarios/internal/process/waiting", nil},
	{"scenarios/internal/process/ownpanic", nil},
	{"scenarios/internal/cases/casefiles", nil},
	{"scenarios/internal/cases/sites", nil},
	{"scenarios/internal/cases/places",
		[]string{"sim", "sim/printable", "nemesis", "scenarios/internal/faults/classify",
			"scenarios/internal/cases/sites"}},
	{"scenarios/internal/cases/brief", nil},
	{"scenarios/internal/clients/calls", []string{"sim", "nemesis", "scenarios/internal/faults/classify"}},
	{"scenarios/internal/clients/checklist", []string{"nemesis", "checker", "scenarios/internal/clients/promise",
		"scenarios/internal/observe/lease", "scenarios/internal/observe/overlap",
		"scenarios/internal/observe/raftrules"}},
	{"scenarios/internal/clients/maintenance", []string{"sim", "nemesis", "scenarios/internal/faults/classify"}},
	{"scenarios/internal/faults/classify", []string{"sim", "nemesis"}},
	{"scenarios/internal/process/checkout", []string{"sim/printable"}},
	{"scenarios/internal/observe/stall", nil},
	{"scenarios/internal/observe/writegap", []string{"sim"}},
	{"scenarios/internal/observe/raftrules", []string{"sim"}},
	{"scenarios/internal/observe/expense", []string{"sim", "sim/printable", "scenarios/internal/cases/brief"}},
	{"scenarios/services", []string{"sim/...", "checker/...", "scenarios/harness", "scenarios/internal/clients/padding",
		"scenarios/internal/clients/checklist",
		"scenarios/internal/cases/edition", "scenarios/internal/clients/promise", "scenarios/internal/cases/recorded"}},
	{"scenarios/internal/clients/padding", []string{"sim", "checker/model"}},
	{"scenarios/internal/observe/readback", []string{"sim", "checker/model", "scenarios/harness"}},
	{"scenarios/internal/failure/waypast",
		append([]string{"scenarios/inflight", "scenarios/internal/clients/promise",
			"scenarios/internal/faults/classify"},
			forTools...)},
	{"scenarios/internal/clients/objects", []string{"checker/model"}},
	{"scenarios/internal/observe/missed",
		[]string{"sim", "sim/printable", "nemesis", "scenarios/internal/faults/classify"}},
	{"scenarios/internal/plans/faultplan", []string{"sim", "nemesis", "scenarios/harness"}},
	{"scenarios/internal/plans/situations", []string{"sim", "nemesis", "scenarios/harness",
		"scenarios/internal/plans/faultplan", "scenarios/internal/faults/sweep", "scenarios/internal/cases/edition",
		"scenarios/internal/clients/maintenance", "scenarios/internal/faults/classify",
		"scenarios/internal/observe/copies"}},
	{"scenarios/internal/builtin/locks", []string{"sim", "sim/recipe", "checker", "scenarios/harness",
		"scenarios/internal/cases/recorded"}},
	{"scenarios/internal/hunt/result", []string{"sim/printable", "nemesis", "scenarios/wholefile",
		"scenarios/internal/clients/promise",
		"scenarios/internal/cases/brief", "scenarios/internal/observe/raftrules",
		"scenarios/internal/faults/classify", "scenarios/ending"}},
	{"scenarios/internal/hunt/triage", append([]string{"scenarios/inflight", "scenarios/internal/hunt/result",
		"scenarios/internal/failure/shrink", "scenarios/internal/faults/classify"}, forTools...)},
	{"scenarios/internal/hunt", []string{"sim/digest"}},
	{"scenarios/internal/hunt/masking", []string{"scenarios/internal/faults/classify"}},
	{"scenarios/internal/failure/pool", []string{"sim", "nemesis", "scenarios/harness"}},
	{"scenarios/internal/failure/caseedit", append([]string{"scenarios/internal/observe/programio",
		"scenarios/internal/faults/classify"}, forTools...)},
	{"scenarios/internal/faults/interruptions", []string{"sim", "sim/printable"}},
	{"scenarios/internal/failure/cost", forTools},
	{"scenarios/internal/plans/calibrate", append([]string{"scenarios/internal/observe/expense"}, forTools...)},
	{"scenarios/internal/hunt/testconfig", forTools},
	{"scenarios/internal/failure/shrink", append([]string{"scenarios/internal/observe/expense"}, forSearches...)},
	{"scenarios/internal/observe/programio", []string{"sim", "scenarios/internal/faults/interruptions"}},
	{"scenarios/internal/observe/changes", []string{"sim", "checker"}},
	{"scenarios/internal/failure/explain", slices.Concat(forReports, forSearches)},
	{"scenarios/internal/failure/regression", forSearches},
	{"scenarios/internal/builtin/fields", nil},
	{"scenarios/internal/observe/cover", nil},
	{"scenarios/internal/builtin/kvcheck", []string{"sim", "raft/...", "checker/kvspec",
		"scenarios/internal/builtin/fields"}},
	{"scenarios/internal/builtin/zkcheck", []string{"sim", "zab", "zab/zkapi", "zab/zkserver", "checker/zkspec",
		"scenarios/internal/builtin/fields"}},
	{"scenarios/internal/builtin/raftkv", append([]string{"raft/...", "checker/kvspec",
		"scenarios/internal/builtin/tuning", "scenarios/internal/faults/classify",
		"scenarios/internal/builtin/kvcheck"}, forSystems...)},
	{"scenarios/internal/builtin/zabzk", append([]string{"zab/...", "checker/zkspec",
		"scenarios/internal/builtin/tuning",
		"scenarios/internal/builtin/zkcheck"}, forSystems...)},
	{"scenarios/internal/builtin/splitbrain", []string{"sim", "checker", "raft/...", "zab/..."}},
	{"scenarios/internal/builtin/tuning", []string{"raft/...", "zab/...", "scenarios/internal/builtin/splitbrain"}},
	{"scenarios/internal/builtin/updatedelete", append([]string{"raft/...", "zab/...",
		"scenarios/internal/builtin/raftkv",
		"scenarios/internal/builtin/zabzk", "scenarios/internal/builtin/splitbrain"}, forSystems...)},
	{"scenarios/examples", append([]string{"nemesis", "checker", "scenarios"}, forMachines...)},
	{"scenarios/recording", slices.Concat(forReports, forTools, []string{"scenarios/internal/failure/explain",
		"scenarios/internal/cases/brief"})},
	{"scenarios/programs", append([]string{"scenarios/programs/...", "scenarios/internal/observe/cover",
		"checker/model", "scenarios/internal/observe/lease", "scenarios/internal/plans/deployment",
		"scenarios/internal/clients/promise", "scenarios/internal/clients/maintenance",
		"scenarios/internal/cases/sites",
		"scenarios/internal/process/ownpanic", "scenarios/internal/observe/expense",
		"scenarios/internal/process/debugger",
		"scenarios/services", "scenarios/internal/clients/padding", "scenarios/internal/observe/programio",
		"scenarios/internal/plans/calibrate", "scenarios/internal/process/handover",
		"scenarios/internal/process/waiting",
		"scenarios/internal/observe/proofs",
		"scenarios/cachedir", "scenarios/gotool", "scenarios/internal/observe/raftrules",
		"scenarios/internal/faults/classify", "scenarios/internal/observe/overlap", "scenarios/internal/faults/sweep",
		"scenarios/internal/observe/copies", "scenarios/internal/faults/interruptions"}, forTools...)},
	{"scenarios/programs/gotest", append([]string{"scenarios/programs/internal/...", "scenarios/internal/hunt",
		"scenarios/internal/observe/cover", "scenarios/wholefile", "scenarios/internal/faults/interruptions",
		"scenarios/internal/cases/casefiles", "scenarios/internal/cases/sites", "scenarios/gotool"},
		forTools...)},
	{"scenarios/programs/internal/maelstrom", append([]string{"scenarios/programs/internal/...", "checker/model",
		"checker/txn", "scenarios/internal/observe/programio", "scenarios/internal/faults/interruptions",
		"scenarios/internal/faults/classify", "scenarios/internal/observe/raftrules",
		"scenarios/internal/cases/experiment"}, forTools...)},
	{"scenarios/programs/internal/guest", []string{"scenarios/programs/internal/guest/..."}},
	{"scenarios/lesson", append([]string{"scenarios/recording", "scenarios/internal/builtin/raftkv",
		"scenarios/internal/faults/classify", "scenarios/internal/cases/pagename",
		"scenarios/internal/builtin/zabzk", "scenarios/internal/builtin/splitbrain", "scenarios/lesson/...",
		"scenarios/internal/builtin/tuning", "raft/...", "zab/..."}, forSystems...)},
	{"scenarios/page", []string{"scenarios/lesson", "scenarios/recording"}},
	{"scenarios/internal/cases/pagename", nil},
	{"scenarios/wholefile", nil},
	{"scenarios/entrypoint", nil},
	{"scenarios/cachedir", nil},
	{"scenarios/gotool", nil},
	{"scenarios/ending", nil},
	{"scenarios/internal/process/debugger", []string{"sim"}},
	{"cmd", []string{"sim/...", "raft/...", "zab/...", "nemesis/...", "checker/...", "scenarios/..."}},
	{"cmd/schism", []string{"cmd/schism/command", "cmd/schism/engine", "scenarios"}},
	{"cmd/schism/engine", []string{"nemesis", "scenarios", "scenarios/lesson", "scenarios/recording"}},
	{"cmd/schism/command", []string{"sim/...", "checker/...", "scenarios/...", "cmd/schism/mutation",
		"nemesis", "cmd/internal/..."}},
	{"cmd/internal/dist", []string{"cmd/internal/container"}},
	{"cmd/internal/container", []string{"cmd/internal/child"}},
	{"cmd/internal/forward", []string{"cmd/internal/child", "scenarios/entrypoint", "scenarios/cachedir",
		"scenarios/gotool"}},
	{"cmd/tidy", nil},
}

// library is a module of other people, or a part of one, and where it may be imported.
type library struct {
	path string
	// dirs lists directories, each with all below it; "." is everywhere.
	dirs []string
	// testsOnly allows the library in tests only, so that users of the module do not build it.
	testsOnly bool
	// oneFile lets each of its packages be imported by one file only.
	oneFile bool
}

// libraries is the table of all that is not the project's own.
var libraries = []library{
	{path: "github.com/anishathalye/porcupine", dirs: []string{"checker"}},
	{path: "github.com/tidwall/btree", dirs: []string{"raft/mvcc"}},
	{path: "pgregory.net/rapid", dirs: []string{"."}, testsOnly: true},
	{path: "github.com/google/go-cmp", dirs: []string{"."}, testsOnly: true},
	{path: "golang.org/x/exp", dirs: []string{"scenarios", "cmd"}, oneFile: true},
	{path: "github.com/spf13/cobra", dirs: []string{"cmd"}},
	{path: "github.com/spf13/pflag", dirs: []string{"cmd"}},
	{path: "golang.org/x/sys", dirs: []string{"scenarios/programs/internal/child"}},
	{path: "golang.org/x/net/http2/hpack", dirs: []string{"scenarios/programs/internal/decode"}},
	{path: "golang.org/x/term", dirs: []string{"cmd"}},
	{path: "github.com/rogpeppe/go-internal/testscript", dirs: []string{"cmd"}, testsOnly: true},
	{path: "github.com/rogpeppe/go-internal/txtar", dirs: []string{"cmd", "scenarios"}},
}

// engine lists the names of sim with which worlds are made, run, decided, broken and recorded. The other names are
// the words in which machines and their invariants are written.
var engine = []string{
	"Config", "NewWorld", "Result", "Run", "World",
	"Exhaust", "NewAlignedReplay", "NewExhaust", "NewPinned", "NewRecorder", "NewSeeded", "NewStrictReplay", "ParsePin",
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

// mayImport reports whether packages in the directory from may import the one in the directory to.
func mayImport(from, to string) bool {
	var law *layer
	for i := range layers {
		if l := &layers[i]; within(from, l.dir) && (law == nil || len(l.dir) > len(law.dir)) {
			law = l
		}
	}
	if law == nil {
		return false
	}
	return matches(to, law.imports)
}

// testSupport lists the packages that are for tests, though not in test files.
var testSupport = []string{"sim/simtest", "scenarios/rapidtest", "scenarios/steps"}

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

// checkEngine finds uses of the engine in protocols.
func (c *checker) checkEngine(f *file) {
	if f.test || !within(f.dir, "raft", "zab") {
		return
	}
	ast.Inspect(f.syntax, func(n ast.Node) bool {
		s, ok := n.(*ast.SelectorExpr)
		if !ok {
			return true
		}
		name, ok := strings.CutPrefix(f.nameOf(s), c.module.path+"/sim.")
		if ok && slices.Contains(engine, name) {
			c.at(f, s.Pos(), ruleEngine, "sim."+name)
		}
		return true
	})
}
