package scenarios

import (
	"context"
	"errors"
	"fmt"
	"os"
	"strings"
	"sync"
	"time"

	"schism/scenarios/inflight"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/checkout"
	"schism/sim"
	"schism/sim/printable"
)

// This file replays regression cases for the tests of package steps. Such a test has not asked for any case, so it is
// more lenient than [Replay]: only a bug that is back fails it, and all else is a warning.

// guarded records the work of this process on the regression cases, so that each is checked once.
var guarded struct {
	// seen has a key for each pair of a file and a scenario that a test has looked at.
	seen sync.Map
	// owners maps a file to the sim.Digest of its run in the first system that could run it.
	owners sync.Map
	// warnings has a key for each printed warning.
	warnings sync.Map
}

// guardRegressions checks the cases in [CasesDir] that belong to the scenarios of h.Table.
func (h *testHunt) guardRegressions() {
	h.t.Helper()
	type pair struct {
		file string
		s    *Scenario
	}

	files, _ := CaseFiles(CasesDir) // without the directory, nothing was saved
	for _, s := range h.Table {
		for _, file := range files {
			if _, isSeen := guarded.seen.LoadOrStore(pair{corpus.Absolute(file), s}, true); !isSeen {
				h.guardRegression(file, s)
			}
		}
	}
}

// guardRegression checks the case in a file, unless it belongs to another scenario than s.
func (h *testHunt) guardRegression(file string, s *Scenario) {
	h.t.Helper()
	c, err := corpus.ReadCase(file, func(name string) (*Scenario, error) {
		if name != s.Name {
			return nil, errOtherScenario
		}
		return s, nil
	})
	if errors.Is(err, errOtherScenario) {
		return
	}
	if err != nil {
		warnOfCase(file, "is not replayed: "+strings.TrimPrefix(err.Error(), file+": "))
		return
	}

	run := h.test
	run.Scenario = s.Name
	run.File = file
	run.Command = "SCHISM_CASE=" + checkout.ShellWord(corpus.Absolute(file)) + " " + run.Command
	k := &CorpusCase{File: file, Case: c}
	var failure, warning string
	inflight.Do(run, func() { failure, warning = guardCase(k, h.t, run.Command) })
	if warning != "" {
		warnOfCase(file, warning)
	}
	if failure != "" {
		h.t.Errorf("%s", printable.Log(failure))
	}
}

// guardCase checks the case in the test t. It returns the report of a bug that is back, or a warning, or neither. The
// command replay repeats the check.
func guardCase(k *CorpusCase, t TB, replay string) (failure, warning string) {
	c := k.Case
	hint := "\nreplay   " + replay
	if corpus.ExpectsViolation(c) && k.Open() {
		return "", "is open: it expects " + c.Expect + ", and guards nothing until it is saved after the fix" + hint
	}
	isFirst, err := claimCase(k)
	if err != nil {
		return "", "is not replayed: " + err.Error()
	}
	if !isFirst {
		return "", ""
	}

	ctx := context.Background()
	if end, isBounded := testconfig.Deadline(t); isBounded {
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(ctx, time.Until(end)/2) // the test's own runs follow
		defer cancel()
	}
	r, err := k.Check(ctx, false)
	switch {
	case err != nil:
		return "", "has no verdict: " + err.Error() + hint
	case r.Status == CaseRegressed && c.Regression() && corpus.HasViolation(r.Report, c.Guard.Violation):
		r.Report.Replay = replay
		r.Report.Columns = brief.IndentedWidth
		return fmt.Sprintf("\n%s%s: %s", corpus.FailureOf(r.Report), k.File, r.Summary(c)), ""
	case r.Status == CasePassed, r.Status == CaseReproduced: // the latter is the planted bug of a mutant
		return "", ""
	}
	return "", "does not pass: " + r.Summary(c) + hint
}

// claimCase reports whether the scenario of k is the first of this process to check the case. It returns an error if
// the case seems to belong to another system with the same name.
//
// A case names only its scenario, and a bug that is back changes its run as much as another system does. So the
// evidence is a case that does not fit the system, or that has already had another run in this process.
func claimCase(k *CorpusCase) (isFirst bool, err error) {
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

	first, isClaimed := guarded.owners.LoadOrStore(corpus.Absolute(k.File), r.Digest)
	if first.(sim.Digest) != r.Digest {
		return false, foreign("an earlier test has replayed it with another run; give each system its own name")
	}
	return !isClaimed, nil
}

// warnOfCase prints a warning once, on standard error: the log of a passing test is hidden without -v.
func warnOfCase(file, message string) {
	reason, _, _ := strings.Cut(message, "\n") // the command differs from test to test
	if _, isPrinted := guarded.warnings.LoadOrStore(corpus.Absolute(file)+reason, true); !isPrinted {
		fmt.Fprint(os.Stderr, printable.Log("schism: warning: "+file+" "+message+"\n"))
	}
}
