package maelstrom

import (
	"debug/buildinfo"
	"fmt"
	gobuild "go/build"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/build"
	"schism/scenarios/tool/gotool"
)

// Source returns the folder or the Go file with the node's main package. bin is the value of Maelstrom's flag --bin,
// which may also name the node's binary, whether that exists or not.
//
// Maelstrom runs a binary, but schism must compile the node itself. So a binary only says which main package is meant.
// If it exists, its line table has the folder, and its build information has the import path. Otherwise there is only
// its name, which "go build" and "go install" take from the package.
func Source(bin string) (string, error) {
	info, err := os.Stat(bin)
	switch {
	case err == nil && (info.IsDir() || filepath.Ext(bin) == ".go"):
		return bin, nil
	case err != nil && filepath.Ext(bin) == ".go":
		return "", err
	case err != nil && slices.Contains(otherLanguages, filepath.Ext(bin)):
		return "", notGo(bin)
	case err != nil:
		return guessSource(bin)
	}

	built, err := buildinfo.ReadFile(bin)
	if err != nil {
		return "", notGo(bin)
	}
	if source := recordedSource(bin, built.Path); source != "" {
		return source, nil
	}
	if built.Path == fromFiles {
		return guessSource(bin)
	}

	found := mainPackages(filepath.Dir(bin), func(p mainPackage) bool { return p.importPath == built.Path })
	if len(found) == 0 {
		return "", fmt.Errorf("%s was built from the package %s, which is not in or below this folder; %s", bin,
			built.Path, nameTheFolder)
	}
	return choose(bin, found)
}

// otherLanguages lists the extensions of scripts and archives that are no Go program.
var otherLanguages = []string{".rb", ".py", ".js", ".ts", ".clj", ".jar", ".sh"}

const nameTheFolder = "give --bin the node's folder or Go file"

func notGo(bin string) error {
	return fmt.Errorf("%s is not a Go program, and schism can simulate only nodes that are written in Go; "+
		"if it starts such a node, %s", bin, nameTheFolder)
}

// guessSource is findByName, but does not stray into Maelstrom's own demos. Courses run their commands in Maelstrom's
// folder, where a correct demo has the name of the first exercise.
func guessSource(bin string) (string, error) {
	isDemo := func(dir string) bool { return strings.HasPrefix(importPathOf(dir), "github.com/jepsen-io/maelstrom/") }
	source, err := findByName(bin)
	if err == nil && isDemo(source) && !isDemo(".") && !isDemo(filepath.Dir(bin)) {
		return "", fmt.Errorf("only Maelstrom's own demo %s has the name of %s; build your node first, or %s", source,
			bin, nameTheFolder)
	}
	return source, err
}

// findByName returns the main package whose binary has the name of bin. If there is none, the binary may have got its
// name from the flag -o. The main package is then that in its folder or in the current one, or has a similar name.
func findByName(bin string) (string, error) {
	name := strings.TrimSuffix(filepath.Base(bin), ".exe")
	found := mainPackages(filepath.Dir(bin), func(p mainPackage) bool {
		return path.Base(p.importPath) == name || filepath.Base(p.dir) == name
	})
	if len(found) > 0 {
		return choose(bin, found)
	}
	for _, dir := range []string{filepath.Dir(bin), "."} {
		if isMain(dir) {
			return dir, nil
		}
	}
	for _, dir := range mainPackages(filepath.Dir(bin), func(mainPackage) bool { return true }) {
		found = append(found, programsIn(dir)...)
	}
	found = slices.DeleteFunc(found, func(source string) bool { return !endAlike(filepath.Base(source), name) })
	if len(found) > 0 {
		return choose(bin, found)
	}
	return "", fmt.Errorf("no main package in or below this folder has the name of %s; %s", bin, nameTheFolder)
}

// programsIn returns the folder of a main package, or its files with a function main if it has several.
func programsIn(dir string) []string {
	entries, _ := os.ReadDir(dir)
	var files []string
	for _, e := range entries {
		if filepath.Ext(e.Name()) != ".go" {
			continue
		}
		file := filepath.Join(dir, e.Name())
		if text, _ := os.ReadFile(file); mainFunction.Match(text) {
			files = append(files, file)
		}
	}
	if len(files) > 1 {
		return files
	}
	return []string{dir}
}

// endAlike reports whether one name ends with all words of the other, as maelstrom-txn-c does with txn_c.go.
func endAlike(a, b string) bool {
	words := func(name string) string { return "-" + strings.ReplaceAll(strings.TrimSuffix(name, ".go"), "_", "-") }
	return strings.HasSuffix(words(a), words(b)) || strings.HasSuffix(words(b), words(a))
}

// choose returns the one folder among those found that bin stands for. Learners often copy a module with its name
// from one challenge to the next, so the folder of the binary and the current one are preferred.
func choose(bin string, found []string) (string, error) {
	for _, dir := range []string{filepath.Dir(bin), "."} {
		if i := slices.IndexFunc(found, func(other string) bool { return isSameFolder(dir, other) }); i >= 0 {
			return found[i], nil
		}
	}
	if len(found) > 1 {
		return "", fmt.Errorf("%s may be the binary of any of %s; %s", bin, strings.Join(found, ", "), nameTheFolder)
	}
	return found[0], nil
}

func isSameFolder(a, b string) bool {
	infoA, errA := os.Stat(a)
	infoB, errB := os.Stat(b)
	return errA == nil && errB == nil && os.SameFile(infoA, infoB)
}

// mainPackage is a folder with a main package. Its import path is "" outside of a module.
type mainPackage struct{ dir, importPath string }

// maxFolders bounds the search, which may begin in a home folder.
const maxFolders = 5000

// mainPackages returns the matching folders with a main package, among the folder beside and those in and below the
// current one. It skips the folders that the go command skips.
func mainPackages(beside string, matches func(mainPackage) bool) (found []string) {
	add := func(dir string) {
		isKnown := slices.ContainsFunc(found, func(other string) bool { return isSameFolder(dir, other) })
		if !isKnown && matches(mainPackage{dir, importPathOf(dir)}) && isMain(dir) {
			found = append(found, dir)
		}
	}
	folders := 0
	_ = filepath.WalkDir(".", func(dir string, d fs.DirEntry, err error) error {
		switch {
		case err != nil || !d.IsDir():
			return nil
		case dir != "." && skipped.MatchString(d.Name()):
			return fs.SkipDir
		case folders == maxFolders:
			return fs.SkipAll
		}
		folders++
		add(dir)
		return nil
	})
	add(beside)
	return found
}

var (
	skipped      = regexp.MustCompile(`^[._]|^(testdata|vendor|node_modules)$|@v\d`)
	mainFunction = regexp.MustCompile(`(?m)^func main\(`)
)

// importPathOf returns the import path of the package in dir, or "" if no module contains it.
func importPathOf(dir string) string {
	dir, _ = filepath.Abs(dir)
	for below := ""; ; {
		if module := gotool.ModulePath(dir); module != "" {
			return path.Join(module, below)
		}
		if filepath.Dir(dir) == dir {
			return ""
		}
		below = path.Join(filepath.Base(dir), below)
		dir = filepath.Dir(dir)
	}
}

func isMain(dir string) bool {
	p, _ := gobuild.ImportDir(dir, 0) // a package with a mistake still has its name
	return p.IsCommand()
}

// sourceAt describes the build of the result of [Source].
func sourceAt(source string) (build.Source, error) {
	abs, err := filepath.Abs(source)
	if filepath.Ext(source) == ".go" {
		return build.Source{Dir: filepath.Dir(abs), Package: "./" + filepath.Base(abs)}, err
	}
	if err == nil && !isMain(abs) {
		return build.Source{}, fmt.Errorf("the folder %s has no main package in Go; %s", source, nameTheFolder)
	}
	return build.Source{Dir: abs, Package: "."}, err
}
