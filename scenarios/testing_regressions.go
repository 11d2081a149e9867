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
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/plans/usual"
	"schism/sim"
	"schism/sim/printable"
)

// This file chooses the cases that a test guards although it has not asked for any: those of its scenario.

// guarded records the work of this process on the regression cases, so that each is checked once.
var guarded struct {
	// seen has a key for each pair of a file and a scenario that a test has looked at.
	seen sync.Map
	// owners maps a file to the sim.Digest of its run in the first system that could run it. stepOwners does so
	// among the tests in steps, so that the Hunt of a variant cannot take a case from them.
	owners, stepOwners sync.Map
	// checked has the result of keyOfRun for each case that has had its variants.
	checked sync.Map
	// warnings has a key for each printed warning.
	warnings sync.Map
}

// keyOfRun identifies r, the own run of the case in a file. The key has the result, since a later test may have a check
// that the first one lacks.
func keyOfRun(file string, r *Report) string {
	return fmt.Sprintln(corpus.Absolute(file), r.Digest, r.ID(), r.Known != nil)
}

// guardCases checks the cases in [CasesDir] that belong to the given scenarios.
func (h *testHunt) guardCases(table ...*Scenario) {
	h.t.Helper()
	type pair struct {
		file string
		s    *Scenario
	}
	if h.SkipsCases {
		return
	}

	files, _ := CaseFiles(CasesDir) // without the directory, nothing was saved
	failures := ""
	for _, s := range table {
		for _, file := range files {
			_, isSeen := guarded.seen.LoadOrStore(pair{corpus.Absolute(file), s}, true)
			if !isSeen || h.hasProperty() {
				failures += h.guardFile(file, s)
			}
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

// warnOfLeftOut names the cases of the default scenarios that a table lacks. Another test may have such a scenario with
// other claims, so they are not run.
func warnOfLeftOut(table Table) {
	files, _ := CaseFiles(CasesDir) // without the directory, nothing was saved
	for _, file := range files {
		_, _ = corpus.ReadCase(file, func(name string) (*Scenario, error) {
			if _, err := table.Find(name); err != nil && usual.LeftOut(name, table) != nil {
				warnOfCase(file, "is of "+name+", which a HuntEach leaves out; Table.Replay and ci check it")
			}
			return nil, errOtherScenario
		})
	}
}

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

// guardCase checks the case, and returns its outcome with a message. That is "" if an earlier test has
// concluded on the case. The command replay repeats the check.
func (h *testHunt) guardCase(k *CorpusCase, replay string) (corpus.Outcome, string) {
	c := k.Case
	hint := "\nreplay   " + replay
	if corpus.ExpectsViolation(c) && k.Open() { // no result of its run could fail the test
		return corpus.NoVerdict, "is open: it expects " + c.Expect +
			", and guards nothing until it is saved after the fix" + hint
	}
	isFirst, err := h.claimCase(k)
	if err != nil {
		return corpus.Unusable, "is not replayed: " + err.Error()
	}
	if !isFirst {
		return corpus.NoVerdict, ""
	}

	ctx := context.Background()
	if end, isBounded := testconfig.Deadline(h.t); isBounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(end)/2) // the test's own runs follow
		defer cancel()
	}
	review := k.Review()
	r, err := review.Check(ctx)
	switch {
	case err != nil:
		return review.Outcome, "has no verdict: " + err.Error() + hint
	case review.Outcome == corpus.Regressed:
		return review.Outcome, reportOfCase(k, r, replay)
	}
	return review.Outcome, "does not pass: " + r.Summary(c) + hint
}

// claimCase reports whether the scenario of k is the first of this process to check the case. It returns an error if
// the case seems to belong to another system with the same name.
//
// A case names only its scenario, and a bug that is back changes its run as much as another system does. So the
// evidence is a case that does not fit the system, or that has already had another run in this process.
func (h *testHunt) claimCase(k *CorpusCase) (isFirst bool, err error) {
	c := k.Case
	foreign := func(reason string) error {
		return fmt.Errorf("it may be of another system with the name %s, since %s", c.Scenario.Name, reason)
	}
	r, err := c.Run(Options{NoChecks: true})
	switch {
	case err != nil:
		return false, foreign("this one cannot run it: " + err.Error())
	case len(r.Unread) > 0:
		return false, foreign("this one lacks the setting " + printable.Excerpt(r.Unread[0].String()))
	case c.Digest != 0 && (c.Build == "") != (c.Scenario.System.Build == ""):
		return false, foreign("only one of the two has a build")
	}

	file := corpus.Absolute(k.File)
	owners := &guarded.owners
	if h.s == nil {
		owners = &guarded.stepOwners
	}
	if len(harness.ConstantsOf(r).Lost()) == 0 { // otherwise a later test may have the configuration of the case
		guarded.owners.LoadOrStore(file, r.Digest)
		owners.LoadOrStore(file, r.Digest)
	}
	if first, isOwned := owners.Load(file); isOwned && first.(sim.Digest) != r.Digest {
		return false, foreign("an earlier test has replayed it with another run; give each system its own name")
	}

	if r, err = c.Run(Options{}); err != nil {
		return false, err
	}
	_, isChecked := guarded.checked.LoadOrStore(keyOfRun(file, r), true)
	return !isChecked, nil
}

// warnOfCase prints a warning once, on standard error: the log of a passing test is hidden without -v.
func warnOfCase(file, message string) {
	reason, _, _ := strings.Cut(message, "\n") // the command differs from test to test
	if _, isPrinted := guarded.warnings.LoadOrStore(corpus.Absolute(file)+reason, true); !isPrinted {
		fmt.Fprint(os.Stderr, printable.Log("schism: warning: "+file+" "+message+"\n"))
	}
}
