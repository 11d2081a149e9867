package corpus

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/internal/failure/caseedit"
)

// Finder has the methods of [schism/scenarios.Table] that find scenarios by their names.
type Finder interface {
	Find(name string) (*harness.Scenario, error)
	Must(name string) *harness.Scenario
	ReadCase(name string) (*harness.Case, error)
}

// FileIn returns the file for the accepted case in a directory. That has the name of the case's own file, unless the
// case of another failure has taken that name. A number is then added. exists is set if the file is an earlier copy.
//
// Names alone do not tell failures apart: two bugs can break the same rule in the same scenario and seed.
func (v *Review) FileIn(dir string, t Finder) (file string, exists bool) {
	source, _ := os.Stat(v.saved.File)
	asRead, _ := t.ReadCase(v.saved.File)

	file = filepath.Join(dir, filepath.Base(v.saved.File))
	extension := filepath.Ext(file)
	stem := strings.TrimSuffix(file, extension)
	for n := 2; ; n++ {
		if _, err := os.Lstat(file); err != nil {
			return file, false
		}
		if info, err := os.Stat(file); err == nil && os.SameFile(info, source) {
			return file, true
		}
		other, err := t.ReadCase(file)
		if err == nil && (isSameCase(other, v.saved.Case) || isSameCase(other, asRead)) {
			return file, true
		}
		file = fmt.Sprintf("%s-%d%s", stem, n, extension)
	}
}

// HasCopy reports whether a directory or one below it has the case c under any name, perhaps with another
// result.
func HasCopy(dir string, c *harness.Case, t Finder) bool {
	files, _ := casefiles.List(dir) // without the directory, nothing was saved
	return slices.ContainsFunc(append(files, casefiles.ListBelow(dir)...), func(file string) bool {
		other, err := t.ReadCase(file)
		return err == nil && isSameCase(withSettingsOf(other, c), withSettingsOf(c, other))
	})
}

// withSettingsOf returns a copy of c with only those of the system's settings that the other case has too. Saving a
// case renews schism's own settings, and drops those that a fix has removed.
func withSettingsOf(c, other *harness.Case) *harness.Case {
	common := caseedit.Inputs(c)
	common.Guard = c.Guard
	common.Settings = slices.DeleteFunc(common.Settings, func(s harness.Setting) bool {
		_, isOwn := recorded.Find(s.Name)
		return isOwn || !slices.ContainsFunc(other.Settings, func(o harness.Setting) bool { return o.Name == s.Name })
	})
	return common
}

// isSameCase reports whether two cases make the same runs, and guard against the same violation. b may be nil.
func isSameCase(a, b *harness.Case) bool {
	if b == nil || !bytes.Equal(caseedit.Inputs(a).Text(), caseedit.Inputs(b).Text()) {
		return false
	}
	if a.Guard == nil {
		return true
	}
	return b.Guard != nil && a.Guard.Violation == b.Guard.Violation &&
		(a.Guard.Original == nil || isSameCase(a.Guard.Original, b.Guard.Original))
}
