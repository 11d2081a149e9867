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

	files, _ := CaseFiles(CasesDir) // without the directory, nothing was saved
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

// hasProperty reports whether h is the [Hunt] of a property. [Replay] and ci skip its cases, so it takes their place.
func (h *testHunt) hasProperty() bool { return h.s != nil && strings.Contains(h.s.Name, "+") }

// guardFile checks the case in a file, unless it belongs to another scenario than s. It returns the message with which
// the test must fail, or "".
func (h *testHunt) guardFile(file string, s *Scenario) (failure string) {
	h.t.Helper()
	isOwn := false
	c, err := corpus.ReadCase(file, func(name string) (*Scenario, error) {
		if name != s.Name {
			return nil, errOtherScenario
		}
		isOwn = true
		return s, nil
	})
	if errors.Is(err, errOtherScenario) {
		return ""
	}
	if isOwn && h.hasProperty() && (err != nil || c.Regression()) {
		replayFile(h.t, file, Table{s}.Find)
		return ""
	}

	outcome := corpus.Unusable
	var text string
	if err != nil {
		text = "is not replayed: " + strings.TrimPrefix(err.Error(), file+": ")
	} else {
		k := &CorpusCase{File: file, Case: c}
		run := flightOfCase(h.test, k)
		inflight.Do(run, func() { outcome, text = h.guardCase(k, run.Command) })
	}

	switch effect := corpus.EffectsOf(outcome).Guard; {
	case effect == corpus.Pass, text == "":
	case effect == corpus.Warn:
		warnOfCase(file, text)
	default:
		return text
	}
	return ""
}

// guardCase checks the case, and returns its outcome with a message. That is "" if an earlier test of the same system
// has printed all there is to say. The command replay repeats the check.
func (h *testHunt) guardCase(k *CorpusCase, replay string) (corpus.Outcome, string) {
	if corpus.ExpectsViolation(k.Case) && k.Open() { // no result of its run could fail the test
		return corpus.NoVerdict, "is open: it expects " + k.Case.Expect +
			", and guards nothing until it is saved after the fix\nreplay   " + replay
	}
	fitted, removed := unclaimed.Fit(k.Case)
	own, err := fitted.Run(Options{})
	if err != nil {
		return corpus.Unusable, "is not replayed: " + err.Error()
	}

	// A review fits only regression cases. Any other passing case keeps its faults only in the system that saved it.
	if removed != nil && k.Case.Expect == harness.Clean && !k.Case.Regression() && !repeatsExactly(k.Case) {
		if own.ID() == harness.Clean {
			return corpus.NoVerdict, "does not repeat its saved run, and passes without " + removed[0] +
				", which this system does not claim to survive\nreplay   " + replay
		}
		k.Case = fitted
	}

	// A failure is checked again, since it may rest on a variable that the earlier test has set.
	earlier, isChecked := checkedCases.find(k, own)
	if isChecked && earlier.outcome != corpus.Regressed {
		return earlier.outcome, ""
	}
	outcome, text := h.reviewCase(k, replay)
	if isChecked && outcome == corpus.Regressed {
		return outcome, fmt.Sprintf("\n%s fails, as reported in %s", k.File, earlier.test)
	}
	checkedCases.add(k, own, outcome, h.t.Name())
	return outcome, text
}

// repeatsExactly reports whether c has its saved run.
func repeatsExactly(c *Case) bool {
	r, err := c.Run(Options{})
	return err == nil && r.Digest == c.Digest
}

// twoSystems follows the report of a case that has failed in a test which has not asked for it.
const twoSystems = "notice   each system with this name runs the case; if this one is meant to differ,\n" +
	"         give it a name of its own, or state the difference in System.Assumes or Scenario.Finds\n"

// reviewCase is guardCase for a case that this system has not had yet.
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
		return review.Outcome, reportOfCase(k, r, replay, twoSystems)
	case review.Outcome == corpus.Passed:
		for _, caveat := range corpus.CaveatsOf(r) {
			logf(h.t, "%s passes, but %s", k.File, caveat)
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
