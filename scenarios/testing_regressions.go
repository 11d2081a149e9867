package scenarios

import (
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/checkout"
	"schism/sim/printable"
)

// This file chooses the cases that a test guards although it has not asked for any: those of its scenario. A case names
// only its scenario, and a bug that is back changes its run as much as another system does. So each system of that name
// answers for the case, and no result depends on an earlier test.

// guard checks the cases in [CasesDir] that belong to the given scenarios, and reports whether one has not passed.
func (c *caseTest) guard(table []*Scenario) (hasFailed bool) {
	c.t.Helper()
	for _, s := range table {
		for _, dir := range caseDirs() {
			c.guardDir(dir, s)
		}
	}
	return c.hasFailed
}

// guardDir checks the cases of s in and below dir.
func (c *caseTest) guardDir(dir string, s *Scenario) {
	c.t.Helper()
	isOfScenario := func(name string) bool { return corpus.IsOfScenario(name, s) }
	mayBeOwn := func(file string) bool { // a damaged file that names no scenario may be of any
		names := corpus.ScenariosOfFile(file)
		return names == nil || slices.ContainsFunc(names, isOfScenario)
	}

	files, misnamed, err := corpus.CasesIn(dir, isOfScenario)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // without the directory, nothing was saved
		c.inSubtest(filepath.Dir(dir), dir, func(TB) string { return notChecked(dir, err.Error()) })
	}
	for _, m := range misnamed {
		if mayBeOwn(m.File) {
			c.inSubtest(dir, m.File, func(TB) string { return notChecked(m.File, m.Reason) })
		}
	}
	for _, file := range files {
		if mayBeOwn(file) {
			c.guardFile(dir, file, s)
		}
	}
}

// inSubtest calls check in a subtest that has the name of a file below dir. check returns the message with which that
// subtest must fail, or "". The test itself goes on either way.
func (c *caseTest) inSubtest(dir, file string, check func(TB) (failure string)) {
	c.t.Helper()
	if parent, ok := c.t.(*testing.T); ok {
		name, _ := filepath.Rel(dir, file) // the file is below dir
		parent.Run(filepath.ToSlash(name), func(t *testing.T) {
			t.Helper()
			if failure := check(t); failure != "" {
				c.hasFailed = true
				testconfig.FailCase(parent, t, printable.Log(failure))
			}
		})
		return
	}

	// A benchmark or a fuzz test has no subtests.
	failure := check(c.t)
	if failure == "" {
		return
	}
	c.hasFailed = true
	fail := func() {
		c.t.Helper()
		c.t.Errorf("%s", printable.Log(failure))
	}
	if t, canWait := c.t.(CleanupTB); canWait {
		t.Cleanup(fail)
	} else {
		fail()
	}
}

// guardFile is guardDir for one file.
func (c *caseTest) guardFile(dir, file string, s *Scenario) {
	c.t.Helper()
	k, err := corpus.ReadFor(file, s)
	if errors.Is(err, corpus.ErrOtherScenario) {
		return
	}

	c.inSubtest(dir, file, func(t TB) string {
		t.Helper()
		sub := &caseTest{t: t, flight: c.flight, drawsFaults: c.drawsFaults}
		switch {
		case err != nil:
			return notChecked(file, err.Error()+"; correct the file, or delete it")
		case k.FormerName != "":
			return sub.underProperty(k, s)
		}

		// The table of Replay and save may lack a property, so its hunt saves its regression cases.
		isOfProperty := c.drawsFaults && harness.HasProperty(s) && k.Case.Scenario.Name == s.Name
		if save, _ := testconfig.Switch("SCHISM_SAVE"); save && isOfProperty && k.Case.Regression() {
			if err := sub.saveAgain(&k.CorpusCase); err != nil {
				return "\n" + err.Error()
			}
		}
		return sub.guardOnce(&k.CorpusCase).failure
	})
}

// caseDirs returns the folders in which a test looks for cases: [CasesDir], and that folder of its package if the test
// has changed its directory.
func caseDirs() []string {
	ofPackage := filepath.Join(checkout.StartDir(), CasesDir)
	start, err := os.Stat(ofPackage)
	if current, _ := os.Stat(CasesDir); err != nil || current != nil && os.SameFile(start, current) {
		return []string{CasesDir}
	}
	return []string{ofPackage, CasesDir}
}
