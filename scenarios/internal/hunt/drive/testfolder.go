package drive

import (
	"os"
	"path/filepath"
	"slices"

	"schism/scenarios/tool/entrypoint"
	"schism/sim/printable"
)

// testFolder identifies a user's test. The names of its scenarios cannot do that: init calls them server/... in every
// test, and two services of one repository share the folder of artifacts.
type testFolder struct {
	// root is the absolute path of the project. name is the path from there to the test, with slashes, so it is the
	// same in every checkout. Both are "" if the scenarios come from no test.
	root, name string
}

// newTestFolder returns the test in a folder, which may be "".
func newTestFolder(dir string) testFolder {
	if dir == "" {
		return testFolder{}
	}
	root := entrypoint.Root(dir)

	// Without a repository, only the caller's folder joins two modules.
	if _, err := os.Stat(filepath.Join(root, ".git")); err != nil {
		caller, _ := os.Getwd()
		caller, _ = filepath.EvalSymlinks(caller)
		if below, err := filepath.Rel(caller, root); err == nil && filepath.IsLocal(below) {
			root = caller
		}
	}

	name, err := filepath.Rel(root, dir)
	if err != nil {
		return testFolder{}
	}
	return testFolder{root, filepath.ToSlash(name)}
}

// others returns the other tests of the project that have found the failure of r.
func (t testFolder) others(r *reported) []string {
	return slices.DeleteFunc(slices.Clone(r.Tests), func(name string) bool {
		return t.name == "" || name == t.name || entrypoint.File(filepath.Join(t.root, name)) == ""
	})
}

// isForeign reports whether r belongs only to other tests. The record of a test that is gone belongs to every test,
// since the user may have moved it.
func (t testFolder) isForeign(r *reported) bool {
	return len(r.Tests) > 0 && len(t.others(r)) == len(r.Tests)
}

// mayBeOfAnother reports whether r counts for this test only for lack of an owner, and the project has other tests.
// That its runs pass here then shows no fix.
func (t testFolder) mayBeOfAnother(r *reported) bool {
	return t.name != "" && !slices.Contains(r.Tests, t.name) && len(entrypoint.InProject(t.root)) > 1
}

// adopt makes this test an owner of a record in place of those that are gone. It must have repeated the case exactly.
func (t testFolder) adopt(r *reported) {
	if t.origin(r) != "" {
		r.Tests = append(t.others(r), t.name)
	}
}

// origin returns the remark on a record that this test has taken from one that is gone, or "".
func (t testFolder) origin(r *reported) string {
	if t.name == "" || len(r.Tests) == 0 || slices.Contains(r.Tests, t.name) {
		return ""
	}
	return " (of a former test in " + printable.Excerpt(r.Tests[0]) + ")"
}
