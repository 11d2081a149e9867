// Package corpus reports, shrinks and saves failing runs, and checks the saved cases.
//
// Package scenarios has aliases of most types, so users see each exported field or method. Where only schism's own
// packages need an operation, it is therefore a function.
package corpus

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/tool/wholefile"
	"schism/sim"
)

// CorpusCase is a case of a corpus, with the name of its file.
type CorpusCase struct {
	File string
	Case *harness.Case
}

// Name returns the name of the file without directory and extension.
func (k *CorpusCase) Name() string {
	return strings.TrimSuffix(filepath.Base(k.File), filepath.Ext(k.File))
}

// KeepFailure writes the case c, which fails, to a new file in the directory dir and returns the file's name: run, then
// the violation, "raft-kv-swarm-7-raft-commit-quorum.txtar". So it never has the name of a case that guards against
// that violation. No file is replaced: if the name is taken by another text, a number is added.
func KeepFailure(c *harness.Case, dir, run string) (string, error) {
	return wholefile.Create(dir, run+"-"+wholefile.Stem(c.Expect), harness.CaseExtension, c.Text())
}

// Open reports whether the case is kept for a bug that is not fixed yet: it expects a violation, and its scenario is
// no mutant that has to cause this violation.
func (k *CorpusCase) Open() bool {
	return k.Case.Expect != harness.Clean && !slices.Contains(k.Case.Scenario.Finds, k.Case.Expect)
}

// ReadCorpus is ReadCorpus with a function that returns the scenario of a name.
func ReadCorpus(dir string, find func(name string) (*harness.Scenario, error)) ([]CorpusCase, error) {
	files, err := casefiles.List(dir)
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}
	var all []CorpusCase
	for _, f := range files {
		c, err := ReadCase(f, find)
		if err != nil {
			return nil, err
		}
		all = append(all, CorpusCase{f, c})
	}
	return all, nil
}

// ReadCase is ReadCase with a function that returns the scenario of a name.
func ReadCase(name string, find func(name string) (*harness.Scenario, error)) (*harness.Case, error) {
	data, err := casefiles.Read(name)
	if err != nil {
		return nil, err
	}
	c, err := harness.ParseCase(data, find)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", name, err)
	}
	return c, nil
}

// Check replays the case as tests and the subcommands replay and ci do.
//
// A regression case is run with its own seed, and as a fixed list of variants with other seeds and times. It passes if
// all these runs are valid, whatever their digests are. With strict, it is stale if its own run has changed. Every
// other case is run once, and is stale if the run has changed.
//
// If another simulator has saved the case, only its result counts, also with strict. A saved failure is then reproduced
// if its run or a variant has its violation, and has no verdict if no run fails.
//
// [schism/scenarios.CorpusCase] describes the variants.
//
// A regression case that fails runs again without the faults that the system does not claim to survive; see
// System.Assumes. If it then passes, and such a fault has left the claim since the case was saved, it is weakened. It
// is also weakened if its operations have gained a field.
//
// Check returns an error if the case cannot be run, or if ctx ends first. It also does so if the system is not
// deterministic, unless the case expects no violation and any of its runs has one.
func (k *CorpusCase) Check(ctx context.Context, strict bool) (*Conclusion, error) {
	review := k.Review()
	review.Strict = strict
	return review.Check(ctx)
}

// Accept makes the case expect the result that its run has now, and then checks it. The case of a failure whose run is
// clean becomes a regression case. Accept does not write the file; see [harness.Case.Rewrite]. It returns an
// error with the necessary edit if a regression case is weakened, or notes a constant that its test no longer has. It
// also does so if the run is clean, but the stored operations do not name a field that their type has gained.
//
// If another simulator has saved the case, Accept only records today's run, and keeps the expected result and the
// guard. It returns an error if the result has changed.
func (k *CorpusCase) Accept(ctx context.Context) (*Conclusion, error) { return k.Review().Accept(ctx) }

// addMissingRecovery adds a recovery to the case of a failure if only its absence keeps the run from passing, and
// reports whether it has done so. Shrunk cases of schema 1 have none.
func addMissingRecovery(c *harness.Case) bool {
	if caseedit.Recovers(c) {
		return false
	}
	if r, err := c.Run(harness.Options{}); err != nil || r.ID() == c.Expect || r.ID() == harness.Clean {
		return false
	}

	recovered := caseedit.Inputs(c)
	// The file does not record the time of the violation.
	caseedit.RecoverLate(recovered, sim.Time(c.Scenario.System.Startup+c.Scenario.HealAt/4))
	if r, err := recovered.Run(harness.Options{}); err != nil || r.ID() != harness.Clean {
		return false
	}
	c.Schedule = recovered.Schedule
	return true
}
