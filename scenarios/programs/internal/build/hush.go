package build

import (
	"context"
	"fmt"
	"go/parser"
	"go/token"
	"io"
	"maps"
	"path"
	"path/filepath"
	"slices"
	"strconv"
	"strings"

	"schism/scenarios/programs/internal/newlogs"
)

// NewLogs holds the log statements that a binary has, and an earlier source has not.
type NewLogs struct {
	newlogs.Statements
	plain   *Binary
	earlier newlogs.Files
}

// NewLogs returns the log statements that were added since the source with an identity, or nil if it finds none. The
// identity may be any text. A binary with counters has none, since the go command adds those to the files on disk.
func (b *Binary) NewLogs(identity string) *NewLogs {
	if b.revision == nil || b.Cover {
		return nil
	}

	earlier := b.earlierSource(identity)
	statements := newlogs.Find(earlier, b.revision.files)
	if len(statements.Places()) == 0 {
		return nil
	}
	return &NewLogs{statements, b, earlier}
}

// Build builds the program with the given files, a result of n.Hushed or n.Skipped.
func (n *NewLogs) Build(ctx context.Context, files newlogs.Files, w io.Writer) (*Binary, error) {
	s := n.plain.source
	s.hush = &hushedFiles{n, files}
	return WithContext(ctx, s, w)
}

// hushedFiles holds the differences between a build for new log statements and the plain one.
type hushedFiles struct {
	*NewLogs
	files newlogs.Files
}

// addTo adds the files of h to an overlay.
func (h *hushedFiles) addTo(o *ownOverlay) error {
	for _, name := range slices.Sorted(maps.Keys(h.files)) {
		file := filepath.Join(h.plain.revision.dirs[path.Dir(name)], path.Base(name))
		if _, err := o.write(file, h.files[name]); err != nil {
			return err
		}
	}
	return nil
}

// linkFlags returns the addition to -ldflags, which tells the runtime and the kernel about the earlier source.
func (h *hushedFiles) linkFlags(packages []listed) string {
	flags := " -X runtime.simNewPackages=," + strings.Join(h.newPackages(packages), ",") + ","
	if h.plain.source.Test {
		flags += " -X internal/schism/kernel.movedLines=" + newlogs.MovedLines(h.earlier, h.plain.revision.files)
	}
	return flags
}

// newPackages returns the packages that only new imports link in, as the names of their functions spell them.
func (h *hushedFiles) newPackages(packages []listed) (added []string) {
	before, after := importsOf(h.earlier), importsOf(h.plain.revision.files)
	main := packages[len(packages)-1].ImportPath
	isImported := map[string]bool{main: true}
	wasImported := map[string]bool{main: true}
	for _, p := range slices.Backward(packages) { // each package comes before its imports
		for _, imported := range p.Imports {
			edge := [2]string{p.folderName(), plainPath(imported)}
			isNew := after[edge] && !before[edge]
			isImported[imported] = isImported[imported] || isImported[p.ImportPath]
			wasImported[imported] = wasImported[imported] || (wasImported[p.ImportPath] && !isNew)
		}

		if isImported[p.ImportPath] && !wasImported[p.ImportPath] {
			dir, base := path.Split(plainPath(p.ImportPath))
			added = append(added, dir+strings.ReplaceAll(base, ".", "%2e"))
		}
	}
	return added
}

// importsOf returns the pairs of a package and one of its imports.
func importsOf(files newlogs.Files) map[[2]string]bool {
	edges := map[[2]string]bool{}
	for name, text := range files { // order: fills a map
		syntax, err := parser.ParseFile(token.NewFileSet(), name, text, parser.ImportsOnly)
		if err != nil {
			continue
		}
		for _, spec := range syntax.Imports {
			imported, _ := strconv.Unquote(spec.Path.Value)
			edges[[2]string{path.Dir(name), imported}] = true
		}
	}
	return edges
}

// ListPlaces returns the first few places of new log statements, for a message.
func ListPlaces(places []string) string {
	const most = 5
	if len(places) > most {
		return fmt.Sprintf("%s and %d more", strings.Join(places[:most], ", "), len(places)-most)
	}
	return strings.Join(places, ", ")
}
