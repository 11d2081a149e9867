package scenarios

import (
	"bytes"
	"fmt"
	"os"
	"path/filepath"
	"strings"

	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/caseedit"
)

// CaseFilesBelow returns the case files in the subdirectories of dir, which [CaseFiles] leaves out. It is exported for
// schism's own packages only.
func CaseFilesBelow(dir string) []string { return casefiles.ListBelow(dir) }

// finder has the methods of [Table] that find scenarios by their names.
type finder interface {
	Find(name string) (*Scenario, error)
	Must(name string) *Scenario
	ReadCase(name string) (*Case, error)
}

// FileIn returns the file for the accepted case in a directory. That has the name of the case's own file, unless the
// case of another failure has taken that name. A number is then added. exists is set if the file is an earlier copy.
//
// Names alone do not tell failures apart: two bugs can break the same rule in the same scenario and seed.
func (v *caseReview) FileIn(dir string, t finder) (file string, exists bool) {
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

// isSameCase reports whether two cases make the same runs, and guard against the same violation. b may be nil.
func isSameCase(a, b *Case) bool {
	if b == nil || !bytes.Equal(caseedit.Inputs(a).Text(), caseedit.Inputs(b).Text()) {
		return false
	}
	if a.Guard == nil {
		return true
	}
	return b.Guard != nil && a.Guard.Violation == b.Guard.Violation &&
		(a.Guard.Original == nil || isSameCase(a.Guard.Original, b.Guard.Original))
}
