package sites

import (
	"io/fs"
	"maps"
	"path"
	"regexp"
	"slices"
	"strings"
	"sync"
)

// Source is the source code of one binary. It parses each package once, when that is first needed, and is safe for
// concurrent use.
type Source struct {
	// home is the package whose functions are named without an import path.
	home string
	// root begins the paths of files, and is no part of import paths.
	root string
	// own lists the packages that the user can edit, and files the files of all packages if these are known.
	own, files []string
	// read returns the lines of a package. prefix precedes the names of its functions.
	read func(pkg, prefix string) []Line
	// packages maps import paths to the functions that return their lines.
	packages sync.Map
}

// InFolders returns the source in folders, which maps paths such as root+"example.org/lib@v1.0.0" to modules.
func InFolders(folders map[string]fs.FS, root, home string) *Source {
	s := &Source{home: home, root: root, own: []string{home}}
	s.read = func(pkg, prefix string) (lines []Line) {
		// A nested module must precede the one around it.
		for _, module := range slices.Backward(slices.Sorted(maps.Keys(folders))) {
			below, ok := strings.CutPrefix(pkg+"/", s.importPath(module)+"/")
			if !ok {
				continue
			}

			dir := path.Clean(below)
			entries, _ := fs.ReadDir(folders[module], dir)
			for _, e := range entries {
				if path.Ext(e.Name()) == ".go" {
					text, _ := fs.ReadFile(folders[module], path.Join(dir, e.Name()))
					lines = append(lines, parseLines(path.Join(module, dir, e.Name()), text, prefix)...)
				}
			}
			if len(lines) > 0 {
				break
			}
		}
		return lines
	}
	return s
}

// OfFiles returns the source that consists of files with paths such as "example.org/lib@v1.0.0/store.go". The first of
// them belongs to the home package. textOf returns the text of a file.
func OfFiles(files []string, textOf func(file string) []byte) *Source {
	s := &Source{files: files}
	byPackage := map[string][]string{}
	for i, file := range files {
		pkg := s.importPath(path.Dir(file))
		if i == 0 {
			s.home = pkg
		}
		if byPackage[pkg] == nil && !strings.Contains(file, "@") {
			s.own = append(s.own, pkg)
		}
		byPackage[pkg] = append(byPackage[pkg], file)
	}

	s.read = func(pkg, prefix string) (lines []Line) {
		for _, file := range byPackage[pkg] {
			lines = append(lines, parseLines(file, textOf(file), prefix)...)
		}
		return lines
	}
	return s
}

var moduleVersion = regexp.MustCompile(`@[^/]*`)

// importPath returns the package in a directory.
func (s *Source) importPath(dir string) string {
	return moduleVersion.ReplaceAllString(strings.TrimPrefix(dir, s.root), "")
}

// linesOf returns the lines of all declarations in a package.
func (s *Source) linesOf(pkg string) []Line {
	prefix := pkg + "."
	if pkg == s.home {
		prefix = ""
	}
	read, _ := s.packages.LoadOrStore(pkg, sync.OnceValue(func() []Line { return s.read(pkg, prefix) }))
	return read.(func() []Line)()
}

// LineAt returns the line with a place such as "store.go:31" in the file with the given path.
func (s *Source) LineAt(place, file string) (_ Line, ok bool) {
	for _, line := range s.linesOf(s.importPath(path.Dir(file))) {
		if line.Place == place {
			return line, true
		}
	}
	return Line{}, false
}

// packagesFor returns the packages to which the function with the given name may belong. A dot may be a part of the
// import path too, as in gopkg.in/yaml.v3.Node.Decode.
func (s *Source) packagesFor(function string) []string {
	packages := []string{s.home}
	for i := strings.LastIndex(function, "/") + 1; i < len(function); i++ {
		if function[i] == '.' && function[:i] != s.home {
			packages = append(packages, function[:i])
		}
	}
	return packages
}

// Function returns the lines of a function, or nil if it is gone.
func (s *Source) Function(name string) []Line {
	return s.linesWhere(s.packagesFor(name), func(l Line) bool { return l.Function == name })
}

// linesWhere returns the lines of the packages for which keep is true.
func (s *Source) linesWhere(packages []string, keep func(Line) bool) (lines []Line) {
	for _, pkg := range packages {
		lines = append(lines, filter(s.linesOf(pkg), keep)...)
	}
	return lines
}

// filter returns a new slice with the lines for which keep is true.
func filter(lines []Line, keep func(Line) bool) (kept []Line) {
	for _, line := range lines {
		if keep(line) {
			kept = append(kept, line)
		}
	}
	return kept
}
