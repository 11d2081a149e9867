package scenarios

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/failure/unclaimed"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/sim/printable"
)

// This file checks the cases that a test guards although it has not asked for any: those of its scenario. A case names
// only its scenario, and a bug that is back changes its run as much as another system does. So each system of that name
// runs the case, and no result depends on an earlier test.

// guardCases checks the cases in [CasesDir] that belong to the given scenarios.
func (h *testHunt) guardCases(table ...*Scenario) {
	h.t.Helper()
	if h.SkipsCases || len(table) == 0 {
		return
	}

	failures := ""
	for _, s := range table {
		for _, dir := range caseDirs() {
			failures += h.guardDir(dir, s)
		}
	}

	// rapid panics if it is started in a test that has failed, so the test either ends now or fails at its end.
	switch t, canWait := h.t.(CleanupTB); {
	case failures == "":
	case canWait && h.SeedsGiven && h.Seeds.Count() == 1: // the user has come to see that seed
		t.Cleanup(func() {
			t.Helper()
			t.Errorf("%s", printable.Log(failures))
		})
	default:
		h.t.Fatalf("%s", printable.Log(failures))
	}
}

// guardDir checks the cases of s in and below dir. It returns the message with which the test must fail, or "".
func (h *testHunt) guardDir(dir string, s *Scenario) (failures string) {
	h.t.Helper()
	isOfScenario := func(name string) bool { return withoutProperty(name) == withoutProperty(s.Name) }
	mayBeOwn := func(file string) bool { // a damaged file that names no scenario may be of any
		names := scenariosOfFile(file)
		return names == nil || slices.ContainsFunc(names, isOfScenario)
	}

	files, misnamed, err := casesIn(dir, isOfScenario)
	if err != nil && !errors.Is(err, fs.ErrNotExist) { // without the directory, nothing was saved
		return notChecked(dir, err.Error())
	}
	for _, m := range misnamed {
		if mayBeOwn(m.File) {
			failures += notChecked(m.File, m.Reason)
		}
	}
	for _, file := range files {
		if mayBeOwn(file) {
			failures += h.guardFile(file, s)
		}
	}
	return failures
}

// notChecked returns the message about a case that shows neither a violation nor its absence.
func notChecked(file, reason string) string { return "\n" + file + " is not checked: " + reason }

// guardFile is guardDir for one file.
func (h *testHunt) guardFile(file string, s *Scenario) (failure string) {
	h.t.Helper()
	c, formerName, err := caseFor(file, s)
	k := &CorpusCase{File: file, Case: c}
	switch {
	case errors.Is(err, errOtherScenario):
		return ""
	case err != nil:
		return notChecked(file, strings.TrimPrefix(err.Error(), file+": ")+"; correct the file, or delete it")
	case formerName != "":
		return h.underProperty(k, formerName, s)
	}

	// The table of Replay and save may lack a property, so its hunt saves its regression cases.
	isOfProperty := h.s != nil && harness.HasProperty(s) && c.Scenario.Name == s.Name
	if save, _ := testconfig.Switch("SCHISM_SAVE"); save && isOfProperty && c.Regression() {
		if err := saveAgain(k); err != nil {
			return "\n" + err.Error()
		}
	}

	run := flightOfCase(h.test, k)
	inflight.Do(run, func() { _, failure = h.guardCase(k, run.Command) })
	return failure
}

// underProperty is guardFile for the case of another property; see [caseFor].
func (h *testHunt) underProperty(k *CorpusCase, formerName string, s *Scenario) (failure string) {
	run := flightOfCase(h.test, k)
	inflight.Do(run, func() {
		outcome, text := h.guardCase(withCommonProperties(k, formerName), run.Command)
		switch {
		case outcome == corpus.Regressed:
			failure = text
		case text != "" && !needsOtherProperty(k.Case, formerName): // else only its own test can check it
			failure = text + "\nthe case is of " + formerName + "; " + afterRename
		case harness.HasProperty(s) && h.hasFaultsOf(k.Case, s):
			failure = failureUnderProperty(k, formerName, run.Command)
		}
	})
	return failure
}

// guardCase checks the case, and returns its outcome, and the message with which the test must fail or "". The command
// replay repeats the check.
func (h *testHunt) guardCase(k *CorpusCase, replay string) (corpus.Outcome, string) {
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

	key := sharingKey(k)
	if earlier, hasPassed := passedCases.Load(key); hasPassed && haveOneCode(earlier.(*Scenario), k.Case.Scenario) {
		return corpus.Passed, ""
	}
	outcome, text := h.reviewCase(k, replay)
	if key != "" && outcome == corpus.Passed {
		passedCases.Store(key, k.Case.Scenario)
	}
	return outcome, text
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
func (h *testHunt) reviewCase(k *CorpusCase, replay string) (corpus.Outcome, string) {
	ctx := context.Background()
	if end, isBounded := testconfig.Deadline(h.t); isBounded {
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
		logPass(h.t, review, r)
		return review.Outcome, ""
	case review.Outcome == corpus.Regressed:
		run := fmt.Sprint(corpus.Absolute(k.File), r.Report.ID(), r.Report.Digest)
		if test, _ := reportedIn.LoadOrStore(run, h.t.Name()); test != h.t.Name() {
			return review.Outcome, fmt.Sprintf("\n%s fails, as reported in %s", k.File, test)
		}
		return review.Outcome, reportOfCase(k, r, replay, twoSystems)
	}
	return review.Outcome, "\n" + strings.TrimPrefix(failureOfReview(review, r, replay), "\n")
}
