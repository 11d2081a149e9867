package scenarios

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/unclaimed"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/internal/process/plaindata"
	"schism/scenarios/tool/inflight"
	"schism/sim/printable"
)

// This file checks the cases that a test guards although it has not asked for any: those of its scenario. A case names
// only its scenario, and a bug that is back changes its run as much as another system does. So each system of that name
// answers for the case, and no result depends on an earlier test.

// guardCases checks the cases in [CasesDir] that belong to the given scenarios.
func (h *testHunt) guardCases(table ...*Scenario) {
	h.t.Helper()
	if h.SkipsCases {
		return
	}

	for _, s := range table {
		for _, dir := range caseDirs() {
			h.guardDir(dir, s)
		}
	}
}

// guardDir checks the cases of s in and below dir.
func (h *testHunt) guardDir(dir string, s *Scenario) {
	h.t.Helper()
	isOfScenario := func(name string) bool { return withoutProperty(name) == withoutProperty(s.Name) }
	mayBeOwn := func(file string) bool { // a damaged file that names no scenario may be of any
		names := corpus.ScenariosOfFile(file)
		return names == nil || slices.ContainsFunc(names, isOfScenario)
	}

	files, misnamed, err := corpus.CasesIn(dir, isOfScenario)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // without the directory, nothing was saved
		h.inSubtest(filepath.Dir(dir), dir, func(TB) string { return notChecked(dir, err.Error()) })
	}
	for _, m := range misnamed {
		if mayBeOwn(m.File) {
			h.inSubtest(dir, m.File, func(TB) string { return notChecked(m.File, m.Reason) })
		}
	}
	for _, file := range files {
		if mayBeOwn(file) {
			h.guardFile(dir, file, s)
		}
	}
}

// inSubtest calls check in a subtest that has the name of a file below dir. check returns the message with which that
// subtest must fail, or "". The test itself goes on either way.
func (h *testHunt) inSubtest(dir, file string, check func(TB) (failure string)) {
	h.t.Helper()
	if parent, ok := h.t.(*testing.T); ok {
		name, _ := filepath.Rel(dir, file) // the file is below dir
		parent.Run(filepath.ToSlash(name), func(t *testing.T) {
			t.Helper()
			if failure := check(t); failure != "" {
				h.hasFailedCase = true
				testconfig.FailCase(parent, t, printable.Log(failure))
			}
		})
		return
	}

	// A benchmark or a fuzz test has no subtests.
	failure := check(h.t)
	if failure == "" {
		return
	}
	h.hasFailedCase = true
	fail := func() {
		h.t.Helper()
		h.t.Errorf("%s", printable.Log(failure))
	}
	if t, canWait := h.t.(CleanupTB); canWait {
		t.Cleanup(fail)
	} else {
		fail()
	}
}

// notChecked returns the message about a case that shows neither a violation nor its absence.
func notChecked(file, reason string) string { return "\n" + file + " is not checked: " + reason }

// guardFile is guardDir for one file.
func (h *testHunt) guardFile(dir, file string, s *Scenario) {
	h.t.Helper()
	c, formerName, err := caseFor(file, s)
	if errors.Is(err, errOtherScenario) {
		return
	}

	k := &CorpusCase{File: file, Case: c}
	h.inSubtest(dir, file, func(t TB) string {
		t.Helper()
		switch {
		case err != nil:
			return notChecked(file, strings.TrimPrefix(err.Error(), file+": ")+"; correct the file, or delete it")
		case formerName != "":
			return h.underProperty(t, k, formerName, s)
		}

		// The table of Replay and save may lack a property, so its hunt saves its regression cases.
		isOfProperty := h.s != nil && harness.HasProperty(s) && c.Scenario.Name == s.Name
		if save, _ := testconfig.Switch("SCHISM_SAVE"); save && isOfProperty && c.Regression() {
			if err := saveAgain(t, k); err != nil {
				return "\n" + err.Error()
			}
		}
		return h.guardOnce(t, k).failure
	})
}

// underProperty checks the case of another property; see [caseFor]. It returns the message with which t must fail,
// or "".
func (h *testHunt) underProperty(t TB, k *CorpusCase, formerName string, s *Scenario) (failure string) {
	t.Helper()
	switch common := h.guardOnce(t, withCommonProperties(k, formerName)); {
	case common.outcome == corpus.Regressed:
		return common.failure
	case common.failure != "" && !needsOtherProperty(k.Case, formerName): // else only its own test can check it
		return common.failure + "\nthe case is of " + formerName + "; " + afterRename
	case harness.HasProperty(s) && h.hasFaultsOf(k.Case, s):
		run := flightOfCase(h.test, k)
		inflight.Do(run, func() { failure = failureUnderProperty(k, formerName, run.Command) })
	}
	return failure
}

// guarded is the result of a case in a test.
type guarded struct {
	outcome corpus.Outcome
	// failure is the message with which the test must fail, or "".
	failure string
	// test is the name of the test that has checked the case.
	test string
}

// sharedResults maps the key of a case and its system to a function that returns its result, which it computes once.
var sharedResults sync.Map

// guardOnce checks a case, unless another test has done so on a system that is certain to behave alike.
func (h *testHunt) guardOnce(t TB, k *CorpusCase) guarded {
	t.Helper()
	check := func() guarded {
		t.Helper()
		g := guarded{test: t.Name()}
		run := flightOfCase(h.test, k)
		inflight.Do(run, func() { g.outcome, g.failure = guardCase(t, k, run.Command) })
		return g
	}

	key, isPlain := keyOfCase(k)
	if !isPlain {
		return check()
	}
	once, _ := sharedResults.LoadOrStore(key, sync.OnceValue(check))
	g := once.(func() guarded)()
	switch {
	case g.test == t.Name():
	case g.failure != "":
		g.failure = asReportedIn(k, g.test)
	default:
		logf(t, "%s has passed on the same system in %s", k.File, g.test)
	}
	return g
}

// asReportedIn returns the message about a case whose report another test has printed.
func asReportedIn(k *CorpusCase, test string) string {
	return fmt.Sprintf("\n%s fails, as reported in %s", k.File, test)
}

// keyOfCase identifies a case with its system. It returns false if that has a function of the user's.
func keyOfCase(k *CorpusCase) (plaindata.Key, bool) {
	declareBuiltIn()
	return plaindata.KeyOf([]any{corpus.Absolute(k.File), string(k.Case.Text()), harness.Essence(k.Case.Scenario)})
}

// guardCase checks the case, and returns its outcome, and the message with which the test must fail or "". The command
// replay repeats the check.
func guardCase(t TB, k *CorpusCase, replay string) (corpus.Outcome, string) {
	c := k.Case

	// A review fits only regression cases. Any other passing case keeps its faults only in the system that saved it.
	fitted, removed := unclaimed.Fit(c)
	if removed != nil && c.Expect == harness.Clean && !c.Regression() && !repeats(c) {
		if own, err := fitted.Run(Options{}); err == nil && own.ID() == harness.Clean {
			return corpus.NoVerdict, notChecked(k.File, "it does not repeat its saved run, and passes without "+
				removed[0]+", which this system does not claim to survive; give this system a name of its own, or "+
				"delete that fault from the case\nreplay   "+replay)
		}
		k.Case = fitted
	}

	return reviewCase(t, k, replay)
}

// repeats reports whether c has its saved run, or its saved result if another simulator has made that run.
func repeats(c *Case) bool {
	r, err := c.Run(Options{})
	return err == nil && (r.Digest == c.Digest || harness.IsOfOtherSimulator(c) && r.ID() == c.Expect)
}

// twoSystems follows the report of a case that has failed in a test which has not asked for it.
const twoSystems = "notice   each system with this name runs the case; if this one is meant to differ,\n" +
	"         give it a name of its own, or state the difference in System.Assumes or Scenario.Finds\n"

// reportedIn maps each failing run of a case to the test that has printed its report.
var reportedIn sync.Map

// reviewCase makes the runs for guardCase.
func reviewCase(t TB, k *CorpusCase, replay string) (corpus.Outcome, string) {
	ctx := context.Background()
	if end, isBounded := testconfig.Deadline(t); isBounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(end)/2) // the test's own runs follow
		defer cancel()
	}

	review := k.Review()
	corpus.SetShared(review)
	review.Concludes = true
	r, err := review.Check(ctx)
	switch {
	case err != nil && ctx.Err() != nil:
		return review.Outcome, notChecked(k.File, "half of the test's remaining time has passed; raise -timeout")
	case err != nil:
		return review.Outcome, notChecked(k.File, strings.TrimPrefix(err.Error(), k.File+": ")+"\nreplay   "+replay)
	case review.Effects().Guard == corpus.Pass:
		logPass(t, review, r)
		return review.Outcome, ""
	case review.Outcome == corpus.Regressed:
		run := fmt.Sprint(corpus.Absolute(k.File), r.Report.ID(), r.Report.Digest)
		if test, _ := reportedIn.LoadOrStore(run, t.Name()); test != t.Name() {
			return review.Outcome, asReportedIn(k, test.(string))
		}
		if _, isPlain := keyOfCase(k); isPlain && k.Case.Scenario.System.Protocol.Deployment.IsBuiltIn {
			return review.Outcome, reportOfCase(k, r, replay, "")
		}
		return review.Outcome, reportOfCase(k, r, replay, twoSystems)
	}
	return review.Outcome, "\n" + strings.TrimPrefix(failureOfReview(review, r, replay), "\n")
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
