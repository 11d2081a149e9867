package command

import (
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios"
	"schism/scenarios/tool"
	"schism/scenarios/tool/entrypoint"
	"schism/sim/lazyregexp"
	"schism/sim/printable"
)

// findUnread adds a failure without a verdict for each directory below the current one that has cases of the chosen
// scenarios, and is not the corpus. A job that starts in the wrong directory would otherwise pass without its
// regression cases.
func (g *guard) findUnread() {
	if !g.searchCases {
		return
	}
	_ = filepath.WalkDir(".", func(dir string, d fs.DirEntry, err error) error {
		if err != nil || !d.IsDir() {
			return nil // a directory that cannot be read has no cases for this job
		}
		if dir != "." && ignored.MatchString(d.Name()) || resolved(dir) == resolved(g.artifacts) {
			return fs.SkipDir
		}
		if g.corpus != "" && resolved(dir) == resolved(g.corpus) {
			return nil
		}
		if n := g.countCases(dir); n > 0 && !g.isOfOtherTest(dir) {
			dir = filepath.ToSlash(dir)
			headline := fmt.Sprintf("%s has %s of this table; --corpus %s replays them, and --corpus '' none", dir,
				printable.Count(n, "saved case"), shellWord(dir))
			c := &checked{File: dir}
			c.Fail(tool.NewProblem(unknown, "not replayed", headline, g.again("replay", dir)))
			g.Checks = append(g.Checks, c)
		}
		return nil
	})
}

// isOfOtherTest reports whether the cases in a directory belong to another test, whose scenarios may have the same
// names. That is the nearest test around the directory. If that one also lies around the test of g, as at the root of a
// repository, it owns only its testdata.
func (g *guard) isOfOtherTest(dir string) bool {
	dir = resolved(dir)
	near := entrypoint.Near(dir)
	if g.testDir == "" || len(near) != 1 || near[0] == g.testDir {
		return false
	}
	owned := near[0]
	if isWithin(g.testDir, owned) {
		owned = filepath.Join(owned, "testdata")
	}
	return isWithin(dir, owned)
}

// isWithin reports whether a path is the directory dir, or lies below it.
func isWithin(path, dir string) bool {
	below, err := filepath.Rel(dir, path)
	return err == nil && filepath.IsLocal(below)
}

// ignored matches the names of directories that are not searched, much as the go command ignores them.
var ignored = lazyregexp.New(`^[._]|^(vendor|node_modules)$`)

// countCases returns the number of cases of the chosen scenarios in dir. It leaves out the files that save, shrink and
// failing tests drop outside of a corpus: failures, and those cases in the current directory or among artifacts that
// guard against nothing.
func (g *guard) countCases(dir string) (n int) {
	files, _ := scenarios.CaseFiles(dir)
	corpus := filepath.Base(dir) == "cases" || slices.Contains(strings.Split(filepath.ToSlash(dir), "/"), "testdata")
	isDropped := dir == "." || isArtifact(dir) // a test saves its passing run in a subfolder of its artifacts
	for _, file := range files {
		c, err := g.table.ReadCase(file)
		if err != nil || c.FailedIn != "" || isOfPage(c.Scenario) || !g.selects(c.Scenario.Name) {
			continue
		}
		if corpus || c.Regression() || c.Expect == scenarios.Clean && !isDropped {
			n++
		}
	}
	return n
}
