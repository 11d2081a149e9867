package scenarios

import (
	"context"
	"errors"
	"fmt"
	"os"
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

	files := guardedFiles()
	h.warnOfStrays(files, table)
	failures := ""
	for _, s := range table {
		for _, file := range files {
			failures += h.guardFile(file, s)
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

// guardFile checks the case in a file, unless it belongs to another scenario than s. It returns the message with which
// the test must fail, or "".
func (h *testHunt) guardFile(file string, s *Scenario) (failure string) {
	h.t.Helper()
	c, formerName, err := caseFor(file, s)
	k := &CorpusCase{File: file, Case: c}
	switch {
	case errors.Is(err, errOtherScenario):
		return ""
	case formerName != "":
		return h.underProperty(k, formerName, s)
	}

	// Replay and ci skip the regression cases of a property, so its hunt takes their place.
	isOfProperty := h.s != nil && harness.HasProperty(s) && scenarioOfFile(file) == s.Name
	isOnlyJudge := isOfProperty && (err != nil || c.Regression())
	if save, _ := testconfig.Switch("SCHISM_SAVE"); save && isOnlyJudge && err == nil {
		err = saveAgain(k)
	}

	outcome := corpus.Unusable
	var text string
	if err != nil {
		text = "is not replayed: " + strings.TrimPrefix(err.Error(), file+": ")
	} else {
		run := flightOfCase(h.test, k)
		inflight.Do(run, func() { outcome, text = h.guardCase(k, run.Command) })
	}

	effect := corpus.EffectsOf(outcome).Guard
	if isOnlyJudge {
		effect = corpus.EffectsOf(outcome).Replay
	}
	strict, wrongValue := testconfig.Switch("SCHISM_STRICT")
	switch {
	case outcome == corpus.Regressed:
		return text
	case effect == corpus.Pass:
	case outcome == corpus.Weakened && wrongValue != nil:
		return "\n" + wrongValue.Error()
	case outcome == corpus.Weakened && strict, effect != corpus.Warn:
		return "\n" + file + " " + text
	default:
		warnOfCase(file, text)
	}
	return ""
}

// underProperty is guardFile for the case of another property; see [caseFor].
func (h *testHunt) underProperty(k *CorpusCase, formerName string, s *Scenario) (failure string) {
	run := flightOfCase(h.test, k)
	inflight.Do(run, func() {
		outcome, text := h.guardCase(withCommonProperties(k, formerName), run.Command)
		switch {
		case outcome == corpus.Regressed:
			failure = text
		case harness.HasProperty(s) && h.hasFaultsOf(k.Case, s):
			failure = failureUnderProperty(k, formerName, run.Command)
		}
	})
	return failure
}

// guardCase checks the case, and returns its outcome with a message. The command replay repeats the check.
func (h *testHunt) guardCase(k *CorpusCase, replay string) (corpus.Outcome, string) {
	c := k.Case
	if corpus.ExpectsViolation(c) && k.Open() { // no result of its run could fail the test
		return corpus.NoVerdict, "is open: it expects " + c.Expect +
			", and guards nothing until it is saved after the fix\nreplay   " + replay
	}

	// A review fits only regression cases. Any other passing case keeps its faults only in the system that saved it.
	fitted, removed := unclaimed.Fit(c)
	if removed != nil && c.Expect == harness.Clean && !c.Regression() && !repeats(c) {
		if own, err := fitted.Run(Options{}); err == nil && own.ID() == harness.Clean {
			return corpus.NoVerdict, "does not repeat its saved run, and passes without " + removed[0] +
				", which this system does not claim to survive\nreplay   " + replay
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
	r, err := review.Check(ctx)
	hint := "\nreplay   " + replay
	switch {
	case err != nil:
		return review.Outcome, "has no verdict: " + err.Error() + hint
	case review.Outcome == corpus.Regressed:
		run := fmt.Sprint(corpus.Absolute(k.File), r.Report.ID(), r.Report.Digest)
		if test, _ := reportedIn.LoadOrStore(run, h.t.Name()); test != h.t.Name() {
			return review.Outcome, fmt.Sprintf("\n%s fails, as reported in %s", k.File, test)
		}
		return review.Outcome, reportOfCase(k, r, replay, twoSystems)
	case review.Outcome == corpus.Passed && corpus.WarningOf(r) != "":
		warnOfCase(k.File, "passes, but "+corpus.WarningOf(r)+hint)
	case review.Outcome == corpus.Passed:
		for _, caveat := range corpus.CaveatsOf(r) {
			logf(h.t, "%s passes, but %s", k.File, caveat)
		}
		if remark := corpus.SimulatorRemarkOf(r); remark != "" {
			logf(h.t, "%s passes; %s", k.File, remark)
		}
	}
	return review.Outcome, "does not pass: " + r.Summary(k.Case) + hint
}

// caseWarnings has a key for each printed warning.
var caseWarnings sync.Map

// warnOfCase prints a warning once, on standard error: the log of a passing test is hidden without -v.
func warnOfCase(file, message string) {
	reason, _, _ := strings.Cut(message, "\n") // the command differs from test to test
	if _, isPrinted := caseWarnings.LoadOrStore(corpus.Absolute(file)+reason, true); !isPrinted {
		fmt.Fprint(os.Stderr, printable.Log("schism: warning: "+file+" "+message+"\n"))
	}
}
