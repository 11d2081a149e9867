// Package newlogs finds the log statements that were added to a program, and marks them for the patched runtime. The
// runtime then hushes them: they print, but do not change the schedule of a run.
//
// The package sees syntax only, so it recognizes a log statement by the name of its function. A wrong guess does no
// harm: a hushed statement keeps its other effects, and callers discard a build that does not repeat the earlier run.
//
// The replay of a saved run hushes new log statements in four stages:
//
//  1. build/revision.go finds the earlier source, in the cache or in Git.
//  2. newlogs aligns the calls of each function with their earlier versions. It encloses each new log statement in two
//     calls of the runtime, and moves no line. build/hush.go compiles the result through the overlay.
//  3. Between these calls, the goroutine keeps the turn. overlay/hooks/runtime/hush.txt restores the random numbers
//     afterwards, and overlay/hush.go keeps the statement away from locks, pools and lazy initialization.
//  4. harness.Hushed makes one run, and discards the build unless that run has the saved digest and result.
//
// A hushed statement in a very short function can keep the compiler from inlining that function. This may move the lags
// that the seed draws, but not those that a shrunk case lists.
package newlogs

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"maps"
	"path"
	"slices"
	"strings"
)

// Files maps the names of Go files to their text. A name begins with the import path: "example.org/kv/store.go".
type Files map[string]string

// file is a parsed element of [Files].
type file struct {
	name, text string
	syntax     *ast.File
	// added lists its new log statements.
	added []ast.Stmt
}

// offset returns the index of a position in the text. Each file has its own set of positions, which begin at 1.
func offset(p token.Pos) int { return int(p) - 1 }

// parseChanged returns those of files that differ from other. It leaves out a package that other lacks, since such a
// package may only have moved there from the module cache. It also leaves out a file with a syntax error.
func parseChanged(files, other Files) (changed []*file) {
	inOther := map[string]bool{}
	for name := range other { // order: fills a map
		inOther[path.Dir(name)] = true
	}

	for _, name := range slices.Sorted(maps.Keys(files)) {
		if files[name] == other[name] || !inOther[path.Dir(name)] {
			continue
		}
		syntax, err := parser.ParseFile(token.NewFileSet(), name, files[name], parser.SkipObjectResolution)
		if err == nil {
			changed = append(changed, &file{name: name, text: files[name], syntax: syntax})
		}
	}
	return changed
}

// Statements holds the new log statements of a program.
type Statements struct{ files []*file }

// Find returns the log statements that now has and earlier lacks. A statement that has moved, or whose arguments have
// changed, is not new, since the earlier run has had its scheduling points.
func Find(earlier, now Files) Statements {
	files := parseChanged(now, earlier)
	s := selector{isOld: matchActions(parseChanged(earlier, now), files), helpers: findHelpers(files)}
	for _, f := range files {
		f.added = s.selectIn(f.syntax)
	}
	return Statements{slices.DeleteFunc(files, func(f *file) bool { return len(f.added) == 0 })}
}

// Places returns the first line of each statement, such as "store.go:31".
func (s Statements) Places() (places []string) {
	for _, f := range s.files {
		for _, statement := range f.added {
			line := 1 + strings.Count(f.text[:offset(statement.Pos())], "\n")
			places = append(places, fmt.Sprint(path.Base(f.name), ":", line))
		}
	}
	return slices.Compact(places)
}

// The additions to a file. None of them moves a line. The functions are in overlay/hooks/runtime/hush.txt.
const (
	importRuntime = `; import schismRuntime "runtime"`
	begin         = "schismRuntime.SimBeginHush()"
	end           = "schismRuntime.SimEndHush()"
)

// Hushed returns the files that have new statements, with these hushed.
func (s Statements) Hushed() Files { return s.rewrite(false) }

// Skipped is like Hushed, but the statements do not run, apart from those that declare a variable.
func (s Statements) Skipped() Files { return s.rewrite(true) }

func (s Statements) rewrite(skips bool) Files {
	files := Files{}
	for _, f := range s.files {
		var b strings.Builder
		copied := 0
		insert := func(at token.Pos, text string) {
			b.WriteString(f.text[copied:offset(at)] + text)
			copied = offset(at)
		}

		insert(f.syntax.Name.End(), importRuntime)
		for _, statement := range f.added {
			before, after := enclosure(statement, skips)
			insert(statement.Pos(), before)
			insert(statement.End(), after)
		}
		files[f.name] = b.String() + f.text[copied:]
	}
	return files
}

// enclosure returns the text around a new statement. It has no closure, which would change the caller that a logger
// prints, and the names of the function's other closures.
func enclosure(s ast.Stmt, skips bool) (before, after string) {
	// The runtime checks that a hushed statement releases its locks, so these two share one enclosure.
	switch {
	case locks(s):
		return begin + "; ", ""
	case unlocks(s):
		return "", "; " + end
	}

	before, after = begin+"; ", "; "+end
	if _, isDeferred := s.(*ast.DeferStmt); isDeferred {
		// The arguments are evaluated now, and the call follows later. Deferred calls run in reverse order.
		before, after = "defer "+end+"; "+before, after+"; defer "+begin
	}
	if skips && declaredBy(s) == nil {
		before, after = "if false { "+before, after+" }"
	}
	return before, after
}
