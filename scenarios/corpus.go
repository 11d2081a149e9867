package scenarios

import (
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/casefiles"
	"schism/scenarios/wholefile"
)

// CasesDir is the directory of the built-in corpus, relative to the directory of this package. Its cases are replayed
// before new seeds are tried.
const CasesDir = "testdata/cases"

// CorpusCase is a case of a corpus, with the name of its file.
type CorpusCase struct {
	File string
	Case *Case
}

// Name returns the name of the file without directory and extension.
func (k *CorpusCase) Name() string {
	return strings.TrimSuffix(filepath.Base(k.File), filepath.Ext(k.File))
}

// Replay runs the case. It returns the report, and the differences between this run and the result that the case
// expects; nil if there are none. If there are some, and a repetition of the run differs as well, the system is not
// deterministic, and Replay returns an [Unrepeatable] error. [CorpusCase.Check] also runs the variants of a regression
// case.
func (k *CorpusCase) Replay() (*Report, []string, error) {
	r, err := k.Case.Run(harness.Options{Story: true})
	if err != nil {
		return nil, nil, fmt.Errorf("%s: %w", k.File, err)
	}
	drift := k.Case.Drift(r)
	if len(drift) > 0 {
		if err := k.Case.Repeats(r); err != nil {
			return nil, nil, err
		}
	}
	return r, drift, nil
}

// KeepFailure writes the case c, which fails, to a new file in the directory dir and returns the file's name: run, then
// the violation, "raft-kv-swarm-7-raft-commit-quorum.txtar". So it never has the name of a case that guards against
// that violation. No file is replaced: if the name is taken by another text, a number is added.
func KeepFailure(c *Case, dir, run string) (string, error) {
	return wholefile.Create(dir, run+"-"+wholefile.Stem(c.Expect), harness.CaseExtension, c.Text())
}

// Open reports whether the case is kept for a bug that is not fixed yet: it expects a violation, and its scenario is
// no mutant that has to cause this violation.
func (k *CorpusCase) Open() bool {
	return k.Case.Expect != harness.Clean && !slices.Contains(k.Case.Scenario.Finds, k.Case.Expect)
}

// ReadCorpus reads all cases in a directory, in the order of their names. If there is no such directory, it returns
// no cases and no error.
func ReadCorpus(dir string) ([]CorpusCase, error) { return readCorpus(dir, Find) }

// readCorpus is ReadCorpus with a function that returns the scenario of a name.
func readCorpus(dir string, find func(name string) (*Scenario, error)) ([]CorpusCase, error) {
	files, err := CaseFiles(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var all []CorpusCase
	for _, f := range files {
		c, err := readCase(f, find)
		if err != nil {
			return nil, err
		}
		all = append(all, CorpusCase{f, c})
	}
	return all, nil
}

// CaseFiles returns the case files in a directory, sorted by name. It does not enter subdirectories, and leaves out
// hidden files, such as the lock files of editors.
func CaseFiles(dir string) ([]string, error) { return casefiles.List(dir) }

// ReadCase reads the case in the file with the given name.
func ReadCase(name string) (*Case, error) { return readCase(name, Find) }

// readCase is ReadCase with a function that returns the scenario of a name.
func readCase(name string, find func(name string) (*Scenario, error)) (*Case, error) {
	f, err := os.Stat(name)
	if err != nil {
		return nil, err
	}
	if f.Size() > harness.MaxCaseBytes {
		return nil, fmt.Errorf("%s: %d bytes, more than %d", name, f.Size(), harness.MaxCaseBytes)
	}
	data, err := os.ReadFile(name)
	if err != nil {
		return nil, err
	}
	c, err := harness.ParseCase(data, find)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return c, nil
}
