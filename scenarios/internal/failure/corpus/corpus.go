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

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/cases/constants"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/tool/wholefile"
	"schism/sim"
	"schism/sim/printable"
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

// CaseStatus is the outcome of checking a saved case.
type CaseStatus string

// The outcomes of [CorpusCase.Check].
const (
	// CasePassed means that all runs of the case are valid, as it expects.
	CasePassed CaseStatus = "passed"
	// CaseWeakened means that a regression case passes, but may no longer reach its bug.
	CaseWeakened CaseStatus = "weakened"
	// CaseReproduced means that the case of a failure fails exactly as it was saved. If another simulator has saved
	// it, a run or a variant with its violation is enough.
	CaseReproduced CaseStatus = "reproduced"
	// CaseRegressed means that a run has a violation, although the case expects none. That run may be a variant.
	CaseRegressed CaseStatus = "regression"
	// CaseStale means that the run differs from the saved one, and that this counts as a failure.
	CaseStale CaseStatus = "stale"
	// CaseUnknown means that a run of a regression case has no verdict, or that a failure which another simulator has
	// saved is not reproduced.
	CaseUnknown CaseStatus = "unknown"
)

// CaseResult is the result of [CorpusCase.Check].
type CaseResult struct {
	Status CaseStatus
	// Run is the run on which the status rests: the case itself, or a variant of a regression case that is not valid.
	// Report is its report, with a story. Runs is the number of all runs that were checked.
	Run    *harness.Case
	Report *harness.Report
	Runs   int
	// Mismatches lists the differences between the case's own run and the saved one; see [harness.Case.Drift].
	// Weaknesses lists the reasons why a regression case is weakened.
	Mismatches, Weaknesses []string
	// excusesPlanted is set if the violations in Scenario.Finds do not count; see [SetShared].
	excusesPlanted bool
	// fitted is the case without its unclaimed faults, or nil if it has run as saved. lostFaults names them.
	fitted     *harness.Case
	lostFaults string
	// unrepeatable is set if Report has a violation although the system is not deterministic.
	unrepeatable *harness.Unrepeatable
	// replaced is the number of variants without a verdict, which Runs does not count.
	replaced int
	// caveats lists the parts that the runs have not tested, although they do not weaken the case.
	caveats []string
	// values lists the settings of a failing variant that the case does not fix.
	values []constants.Constant
	// lostConstants lists the constants of the case that its test no longer has.
	lostConstants []constants.Constant
	// hasFormerValues is set if the test no longer has these values.
	hasFormerValues bool
	// simulatorRemark is the result of [SimulatorRemarkOf]. If it is set for a saved failure, conclusion is too.
	simulatorRemark, conclusion string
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
func (k *CorpusCase) Check(ctx context.Context, strict bool) (*CaseResult, error) {
	review := k.Review()
	review.Strict = strict
	return review.Check(ctx)
}

// status returns the status of the case c, whose result is r.
func (r *CaseResult) status(c *harness.Case, strict bool) CaseStatus {
	switch verdict := r.verdict(c); {
	case verdict == checker.Invalid && (c.Expect == harness.Clean || c.Expect == ""):
		return CaseRegressed
	case verdict == checker.Unknown && (c.Regression() || r.simulatorRemark != ""):
		return CaseUnknown
	case len(r.Mismatches) > 0 && (strict || !c.Regression()):
		return CaseStale
	case verdict == checker.Unknown:
		return CaseUnknown
	case verdict == checker.Invalid:
		return CaseReproduced
	case len(r.Weaknesses) > 0:
		return CaseWeakened
	}
	return CasePassed
}

// verdict returns the verdict of r.Report as far as it concerns the case c. A known finding does not count against a
// regression case.
func (r *CaseResult) verdict(c *harness.Case) checker.Verdict {
	if c.Regression() && (r.Report.Known != nil || r.excusesPlanted && c.Scenario.Found(r.Report)) {
		return checker.Valid
	}
	return r.Report.Verdict
}

// validRuns returns the clauses on the runs of a case that has passed: "42 runs are valid".
func (r *CaseResult) validRuns() string {
	text := printable.Count(r.Runs, "run") + printable.Plural(r.Runs, " is valid", " are valid")
	if r.replaced > 0 {
		text += fmt.Sprintf(", and %d more had no verdict", r.replaced)
	}
	return strings.Join(append([]string{text}, r.caveats...), "; ")
}

// Summary returns one line about the result of the case c, such as "regression: linearizability is back".
//
// A violation "is back" only if c itself has it. The variants are so many that almost any bug of the system fails one
// of them, often with the same ID. But after a change of the code, the bug of c may fail only a variant, too.
func (r *CaseResult) Summary(c *harness.Case) string {
	switch {
	case r.conclusion != "":
		return r.conclusion
	case r.unrepeatable != nil:
		return r.outcome(c) + "; the system is not deterministic, so a replay may pass"
	}

	text := r.outcome(c)
	if r.verdict(c) == checker.Valid && (c.Regression() || r.Status == CaseStale) {
		text += MovedLinesSuffix(c)
	}
	if r.simulatorRemark != "" {
		text += "; " + r.simulatorRemark
	}
	return text
}

// outcome is Summary without a remark.
func (r *CaseResult) outcome(c *harness.Case) string {
	where := ""
	if IsOfVariant(r, c) {
		where = " in a variant of the case"
	}
	joint := ", with"
	for _, value := range r.values {
		where += joint + " the setting " + printable.Excerpt(value.String())
		joint = " and"
	}
	id := r.Report.ID()
	switch {
	case r.Status == CaseRegressed && c.Guard == nil:
		return "violation: " + id + ", and the case expects none"
	case r.Status == CaseRegressed && r.hasFormerValues:
		return "violation: " + id + where + ", which the test no longer has; if that former configuration need not " +
			"work, " + regression.DeleteConstants(r.values...)
	case r.Status == CaseRegressed && IsOfVariant(r, c):
		return "violation: " + id + where + ", but not in the case itself; this may be another bug"
	case r.Status == CaseRegressed && c.Guard.Violation == id:
		return "regression: " + id + " is back"
	case r.Status == CaseRegressed:
		return "regression: " + id + "; the case guards against " + c.Guard.Violation
	case r.Status == CaseUnknown:
		return "no verdict" + where + ": " + r.Report.Reasons()
	case r.Status == CaseReproduced:
		return "fails as saved: " + id
	case len(r.Weaknesses) > 0:
		return "weakened: " + r.Weaknesses[0]
	case r.Status == CaseStale && len(r.Mismatches) > 0:
		return "stale: " + r.Mismatches[0]
	case c.Regression():
		return "passed: " + r.validRuns() + "; the case guards against " + c.Guard.Violation
	}
	return "passed"
}

// Accept makes the case expect the result that its run has now, and then checks it. The case of a failure whose run is
// clean becomes a regression case. Accept does not write the file; see [harness.Case.Rewrite]. It returns an
// error with the necessary edit if a regression case is weakened, or notes a constant that its test no longer has. It
// also does so if the run is clean, but the stored operations do not name a field that their type has gained.
//
// If another simulator has saved the case, Accept only records today's run, and keeps the expected result and the
// guard. It returns an error if the result has changed.
func (k *CorpusCase) Accept(ctx context.Context) (*CaseResult, error) { return k.Review().Accept(ctx) }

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

// DivergenceOf returns the first difference between two runs of the failing case of r, with the usual causes, as whole
// lines. It returns "" unless such runs have differed.
func DivergenceOf(r *CaseResult) string {
	if r.unrepeatable == nil {
		return ""
	}
	return strings.TrimSuffix(r.unrepeatable.Text, "\n") + "\n"
}

// CaveatsOf lists the parts that the runs of r have not tested, although they do not weaken the case.
func CaveatsOf(r *CaseResult) []string { return r.caveats }
