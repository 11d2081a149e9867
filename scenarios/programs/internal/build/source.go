package build

import (
	"os"
	"path"
	"path/filepath"
	"strings"
)

// SourceLines returns the lines of a file of the program, given its name in a stack trace, such as
// "example.org/lib@v1.0.0/store.go". It returns nil for a file of the standard library, and for one that is gone.
// Each file is read once, so all runs see the same lines even if the file is edited meanwhile.
func (b *Binary) SourceLines(file string) []string {
	cached, isCached := b.sources.Load(file)
	if !isCached {
		cached, _ = b.sources.LoadOrStore(file, b.readSource(file))
	}
	return cached.([]string)
}

func (b *Binary) readSource(file string) []string {
	for module := path.Dir(file); module != path.Dir(module); module = path.Dir(module) { // the innermost one first
		folder, isModule := b.Folders[module]
		if !isModule {
			continue
		}
		text, err := os.ReadFile(filepath.Join(folder, strings.TrimPrefix(file, module)))
		if err == nil {
			return strings.Split(string(text), "\n")
		}
	}
	return nil
}
