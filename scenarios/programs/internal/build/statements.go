package build

import (
	"path"
	"slices"
	"strings"

	"schism/scenarios/internal/cases/sites"
)

// compiledFiles returns the files outside the standard library, as stack traces name them. The files of the main
// package come first, and those of released modules last.
func compiledFiles(packages []listed) []string {
	var own, released []string
	for _, p := range slices.Backward(packages) {
		below := strings.TrimPrefix(p.ImportPath, p.Module.Path)
		dir := strings.TrimSuffix(p.Module.Path+"@"+p.Module.Version, "@") + below
		for _, name := range p.GoFiles {
			switch {
			case p.Standard:
			case p.Module.Version == "" || !p.DepOnly:
				own = append(own, path.Join(dir, name))
			default:
				released = append(released, path.Join(dir, name))
			}
		}
	}
	return append(own, released...)
}

// Statements returns the source of b, in which cases find the statements of their stalls. It reads the user's own files
// at once, since the user may edit them during a long hunt.
func (b *Binary) Statements() *sites.Source {
	for _, file := range b.compiled {
		if !strings.Contains(file, "@") {
			b.SourceLines(file)
		}
	}
	textOf := func(file string) []byte { return []byte(strings.Join(b.SourceLines(file), "\n")) }
	return sites.OfFiles(b.compiled, textOf)
}
