package gotest

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/hunt"
)

// savedCase is a case in the folder of a package, with its results in this call.
type savedCase struct {
	*caseFile
	// file is its path from the current directory.
	file string
	// targets holds one for each need. A case without needs has a lostHold if the line of its hold is gone.
	targets  []target
	lostHold *target
	// twin is another known failure that covers this one and stands for it, or nil.
	twin *savedCase

	// gone names the test or function that does not exist any more, or is "".
	gone string
	// leftOut is the reason for which the call does not ask for its variants, and unchecked the reason for which they
	// say nothing although it does, followed by the remedy. Each may be "".
	leftOut, unchecked string
	// missingVariables holds the names of its variables that the call does not set.
	missingVariables []string

	evidence
	// isRenewed is set once -save has replaced its file.
	isRenewed bool
}

// caseDir returns the folder for the cases of the package, as a path from the current directory if it is below that.
func (s *suite) caseDir() string {
	dir := filepath.Join(s.pkg.Dir, "testdata", "schism")
	current, _ := os.Getwd()
	if rel, err := filepath.Rel(current, dir); err == nil && filepath.IsLocal(rel) {
		return rel
	}
	return dir
}

// readCases reads the cases of the package.
func (s *suite) readCases() error {
	dir := s.caseDir()
	if info, err := os.Stat(dir); err != nil && !errors.Is(err, fs.ErrPermission) || err == nil && !info.IsDir() {
		return nil
	}
	files, err := casefiles.List(dir)
	if err != nil {
		return err
	}
	for _, file := range files {
		c, err := readCase(file)
		if err != nil {
			return err
		}
		if c.symptom.kind == unsimulated {
			s.records = append(s.records, &record{caseFile: c, file: file})
		} else {
			s.cases = append(s.cases, &savedCase{caseFile: c, file: file})
		}
	}
	s.findMisplaced(files)
	return nil
}

func readCase(file string) (*caseFile, error) {
	data, err := casefiles.Read(file)
	if err != nil {
		return nil, err
	}
	c, err := parseCase(data)
	if err != nil {
		return nil, fmt.Errorf("%s:%w", file, err)
	}
	return c, nil
}

// findMisplaced looks for cases that are not among the listed files, since they lie in a subfolder or have another
// extension. The backup of a listed file, such as a.txtar.orig, is none.
func (s *suite) findMisplaced(listed []string) {
	const maxSize = 1 << 20
	dir := s.caseDir()
	_ = filepath.WalkDir(dir, func(file string, e fs.DirEntry, err error) error {
		if err != nil || casefiles.IsHidden(e.Name()) && e.IsDir() {
			return fs.SkipDir
		}
		info, err := e.Info()
		isListed := slices.ContainsFunc(listed, func(other string) bool { return strings.HasPrefix(file, other) })
		if err != nil || isListed || casefiles.IsHidden(e.Name()) || !e.Type().IsRegular() || info.Size() > maxSize {
			return nil
		}
		if c, err := readCase(file); err == nil {
			reason := "a case must lie directly in " + dir + ", and its name must end in " + casefiles.Extension +
				"; move or rename it"
			saved := &savedCase{caseFile: c, file: file}
			if s.asksFor(saved) {
				saved.unchecked = reason
			}
			s.misplaced = append(s.misplaced, saved)
		}
		return nil
	})
}

// findTwins gives each known failure that another one covers its twin. Two shards or branches may have saved the same
// failure. Among equal cases, the one with the shortest name stands for all.
func (s *suite) findTwins() {
	covers := func(a, b *savedCase) bool {
		return !a.fixed && !b.fixed && a.test == b.test && slices.Equal(a.flags, b.flags) &&
			s.sources.covers(a.symptom, b.symptom)
	}
	byName := func(a, b *savedCase) int { return cmp.Compare(len(b.file), len(a.file)) }
	for _, c := range slices.SortedStableFunc(slices.Values(s.cases), byName) {
		for _, other := range s.cases {
			if other != c && other.twin == nil && covers(other, c) {
				c.twin = other
			}
		}
	}
}

func topLevel(test string) string {
	top, _, _ := strings.Cut(test, "/")
	return top
}

// isOfTest reports whether c is a case of the test of f. Once its test is gone, it is one of any test that may be the
// renamed one.
func (s *suite) isOfTest(c *savedCase, f *finding) bool {
	if c.test == f.test.name {
		return true
	}
	top := topLevel(c.test)
	subtest := strings.TrimPrefix(f.test.name, topLevel(f.test.name))
	return !c.symptom.isCounted && c.test == top+subtest && top != togetherName && s.sources.Function(top) == nil
}

// knownCases returns the known failures that f is. A regression case with its symptom overrules them.
func (s *suite) knownCases(f *finding) (known []*savedCase) {
	for _, c := range s.cases {
		if !f.status.isFailure() || !s.isOfTest(c, f) || !s.sources.matches(c.symptom, f) {
			continue
		}
		if c.fixed || c == s.shownCase {
			return nil
		}
		if c.twin == nil {
			known = append(known, c)
		}
	}
	return known
}

// resembles reports whether f may be the failure of c in another form. Once the line of a symptom has changed, each
// failure of that kind may be.
func (s *suite) resembles(c *savedCase, f *finding) bool {
	y := c.symptom
	if c.test != f.test.name || y.kind != f.kind {
		return false
	}
	isAlike := y.message.covers(f.message) || y.message.resembles(f.message)
	return isAlike && s.sources.isAt(y, f) || !s.sources.hasLineOf(y)
}

// prepareCase returns the test that runs the variants of c. If there is none, it gives c the reason. names lists the
// package's tests.
//
// A regression case gets a further build for the flags that the call lacks, and runs even without its variables, since
// it may still show its bug. A known failure guards nothing, so it is left out unless -case names it.
func (s *suite) prepareCase(ctx context.Context, c *savedCase, names []string) *test {
	forBuild, variables := s.missingFlags(c.flags)
	if !c.fixed && (variables != nil || forBuild != nil && c != s.shownCase) {
		c.leftOut = "it needs " + strings.Join(slices.Concat(forBuild, envFlags(variables)), " ")
		return nil
	}
	c.missingVariables = variables

	base, err := s.withBuildFlags(forBuild)
	var o *options
	if err == nil {
		o, err = base.withFlags(c.flags)
	}
	if err != nil {
		c.unchecked = "it has a wrong flag: " + err.Error() + "; correct that line of the file"
		return nil
	}
	if o.caseBuild != "" {
		b := s.buildFor(ctx, base)
		if b.err != nil {
			c.unchecked = "its tests do not build or start with " + o.caseBuild + "; repair the error above"
			return nil
		}
		names = b.names
	}
	if top := topLevel(c.test); !slices.Contains(names, top) && (top != togetherName || names == nil) {
		s.explainAbsence(c, top, o.caseBuild)
		return nil
	}

	t := s.testOfCase(c, o)
	s.builtFor(t).sources.findTargets(c)
	for _, target := range c.targets {
		if target.lines == nil && c.fixed { // the fix of a known failure may have removed it
			c.gone = "the function " + target.Function
			return nil
		}
	}
	s.narrowTargets(ctx, t)
	return t
}

// testOfCase returns the test that runs the variants of c with the given options.
func (s *suite) testOfCase(c *savedCase, o *options) *test {
	t := &test{name: topLevel(c.test), skip: c.skip, saved: c, options: o}
	if o.together {
		t.name = togetherName
	}
	t.run = cmp.Or(c.run, exactly(t.name))
	// The value of -skip in a replay begins with that of the case.
	if skip, _ := s.skip.restrict(t.name); strings.HasPrefix(skip, c.skip) {
		t.skip = skip
	} else if skip != "" {
		t.skip = c.skip + "|" + skip
	}
	return t
}

// explainAbsence gives c the reason for which the binary lacks its top-level test. caseBuild is that of its
// options.
func (s *suite) explainAbsence(c *savedCase, top, caseBuild string) {
	lines := s.sources.Function(top)
	if lines == nil {
		c.gone = "the test " + top
		return
	}
	switch file := path.Base(lines[0].File); {
	case slices.Contains(s.cgoFiles(), file):
		c.unchecked = file + " needs cgo; let that file build without cgo, or delete the case"
	case caseBuild != "":
		c.unchecked = "the build with " + caseBuild + " lacks " + top + `; correct the lines "flag" of the file`
	case slices.Contains(testFiles(s.pkg), file) && !s.race: // the list does not heed the tag race
		c.unchecked = "the binary does not list " + top + " as a test; " + `correct the line "test" of the file`
	default:
		c.leftOut = "the build tags leave out " + file
	}
}

// asksFor reports whether the flags that select tests and runs ask for the variants of c. If not, it gives c the
// reason.
func (s *suite) asksFor(c *savedCase) bool {
	switch {
	case s.listPattern != nil:
		c.leftOut = "-list runs nothing"
	case s.isReplay:
		c.leftOut = "-seed replays one run"
	case !selects(s.run, s.skip, c.test):
		c.leftOut = "-run or -skip leaves out " + c.test
	}
	return c.leftOut == ""
}

// selectCases returns the tests that run the variants of the selected cases.
func (s *suite) selectCases(ctx context.Context, names []string) (tests []*test) {
	for _, c := range s.cases {
		if c.twin != nil || !s.asksFor(c) {
			continue
		}
		if t := s.prepareCase(ctx, c, names); t != nil {
			t.host = s.hostOf(c)
			tests = append(tests, t)
		}
	}
	return tests
}

// hostOf returns the test that reports the results of the variants of c. If the call has none, as for a failure of
// TestMain under -together, it adds one that gets no seeds.
func (s *suite) hostOf(c *savedCase) *test {
	name := topLevel(c.test)
	if i := slices.IndexFunc(s.tests, func(t *test) bool { return s.together || t.name == name }); i >= 0 {
		return s.tests[i]
	}
	host := &test{name: name}
	host.stopped.Store(true)
	s.tests = append(s.tests, host)
	return host
}

// selectShownCase makes the variants of the case that -case names the only test.
func (s *suite) selectShownCase(ctx context.Context, names []string) error {
	want, err := os.Stat(s.caseName)
	if err != nil {
		return err
	}
	isWanted := func(file string) bool {
		info, err := os.Stat(file)
		return err == nil && os.SameFile(info, want)
	}
	if slices.ContainsFunc(s.records, func(r *record) bool { return isWanted(r.file) }) {
		return fmt.Errorf("%s has no variants, since it only records a test that is not simulated", s.caseName)
	}
	i := slices.IndexFunc(s.cases, func(c *savedCase) bool { return isWanted(c.file) })
	if i < 0 {
		return fmt.Errorf("%s is no case in %s", s.caseName, s.caseDir())
	}
	c := s.cases[i]
	s.shownCase = c
	t := s.prepareCase(ctx, c, names)
	if t == nil {
		return fmt.Errorf("%s cannot run: %s", c.file, cmp.Or(c.leftOut, c.unchecked, c.gone+" is gone"))
	}
	s.tests = []*test{t}
	if s.seeds.Count() == 0 {
		s.seeds = harness.Seeds{First: 1, Last: uint64(c.variants)}
	}
	return nil
}

// runVariants runs the tests of cases. Each case is in one shard, and -time does not shorten it.
func (s *suite) runVariants(ctx context.Context, tests []*test) *counter {
	c := s.newCounter(ctx, tests)
	c.Seeds = hunt.Seeds{First: 1, Step: 1, Count: maxVariants}
	for i, t := range tests {
		c.Entries[i].IsIndivisible = true
		c.Entries[i].RepeatsFirst = false
		c.Entries[i].MaxRuns = t.saved.variants
	}
	c.Run(ctx)
	for _, t := range tests {
		if t.saved.tried == 0 {
			t.saved.leftOut = "another shard runs it, or -failfast has ended the call"
		}
	}
	return c
}
