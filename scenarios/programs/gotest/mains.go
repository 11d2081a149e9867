package gotest

import (
	"go/ast"
	"go/parser"
	"go/token"
	"io/fs"
	"path"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/sites"
	"schism/sim/lazyregexp"
)

// mainPackage is a program that a module can build.
type mainPackage struct {
	// source is its folder or its only file, relative to the module.
	source string
	// names lists the names that its binary may have.
	names []string
}

var majorVersion = lazyregexp.New(`/v\d+$`)

// binaryName returns the name that the go command gives to the binary of an import path or a file.
func binaryName(source string) string {
	return strings.TrimSuffix(path.Base(majorVersion.ReplaceAllString(source, "")), ".go")
}

// findMains returns the programs of a module. A folder with one function main is a program, which is named after the
// folder or after the file of that function. In a folder with several, as courses have, each such file is a program.
func findMains(module fs.FS, modulePath string) (all []mainPackage) {
	_ = fs.WalkDir(module, ".", func(dir string, e fs.DirEntry, err error) error {
		if err != nil || !e.IsDir() {
			return nil
		}
		_, err = fs.Stat(module, path.Join(dir, "go.mod"))
		if name := e.Name(); dir != "." && (err == nil || name == "vendor" || strings.HasPrefix(name, ".")) {
			return fs.SkipDir
		}
		files := mainFiles(module, dir)
		if len(files) == 1 {
			all = append(all, mainPackage{dir, []string{binaryName(path.Join(modulePath, dir)), binaryName(files[0])}})
			return nil
		}
		for _, file := range files {
			all = append(all, mainPackage{file, []string{binaryName(file)}})
		}
		return nil
	})
	return all
}

// mainFiles returns the files of a folder that declare the function main of a main package.
func mainFiles(module fs.FS, dir string) (files []string) {
	isMain := func(d ast.Decl) bool { return sites.NameOf(d) == "main" }
	entries, _ := fs.ReadDir(module, dir)
	for _, e := range entries {
		file := path.Join(dir, e.Name())
		if path.Ext(file) != ".go" || strings.HasSuffix(file, "_test.go") {
			continue
		}
		text, _ := fs.ReadFile(module, file)
		if !strings.Contains(string(text), "package main") { // parsing all files of a large module would take long
			continue
		}
		// A file with a syntax error still counts, so that the user gets the message of the compiler.
		syntax, _ := parser.ParseFile(token.NewFileSet(), file, text, parser.SkipObjectResolution)
		if syntax.Name.Name == "main" && slices.ContainsFunc(syntax.Decls, isMain) {
			files = append(files, file)
		}
	}
	return files
}

// bestMains returns the sources of those programs that the file with the given path is most likely to be. They have its
// name, and share the most folders with the end of its path: for ../b/server, that is b/server and not a/server.
func bestMains(all []mainPackage, file string) (best []string) {
	highest := 0
	for _, m := range all {
		if !slices.Contains(m.names, path.Base(file)) {
			continue
		}
		// The binary may lie beside its folder or file, or within its folder.
		fit := 1 + max(sharedFolders(path.Dir(file), path.Dir(m.source)), sharedFolders(path.Dir(file), m.source))
		if fit > highest {
			best = nil
			highest = fit
		}
		if fit == highest {
			best = append(best, m.source)
		}
	}
	return best
}

// sharedFolders returns the number of elements with which two paths both end.
func sharedFolders(a, b string) (n int) {
	for b != "." && path.Base(a) == path.Base(b) {
		a = path.Dir(a)
		b = path.Dir(b)
		n++
	}
	return n
}
