package scenarios

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/cases/casefiles"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/wholefile"
	"schism/sim/printable"
)

// Replay checks the case in a file, or each case in a directory, with the method Check of [CorpusCase]. The scenarios
// must be in [All]; use [Table.Replay] for your own. The test fails if a run is not valid, or if a case is stale. A
// weakened regression case is reported, and fails only with SCHISM_STRICT=1, which also insists on its digest. If
// another simulator has saved a case, only its result counts.
//
// In a directory, Replay leaves out the cases of properties that the table lacks, with a warning; with SCHISM_STRICT=1
// they fail the test. The [Hunt] with such a property replays its own regression cases. Such a case must still pass
// schism's own checks, and its original run the other properties of its scenario. Replay also leaves out the cases in
// subdirectories, and those with another extension. They too get a warning, and fail the test with SCHISM_STRICT=1,
// unless it replays them by a further call.
func Replay(t TB, file string) {
	t.Helper()
	replayPath(t, file, All)
}

// replayPath is Replay with the given table.
func replayPath(t TB, path string, table Table) {
	t.Helper()
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		replayFile(t, path, table)
		return
	}
	files, err := CaseFiles(path)
	if err != nil {
		t.Fatalf("%v", err)
	}
	for _, skipped := range casefiles.ListSkipped(path) {
		skipCase(t, skipped.File, skipped.Reason)
	}
	if len(files) == 0 {
		t.Fatalf("there is no case in %s", path)
	}

	strict, _ := testconfig.Switch("SCHISM_STRICT") // replayCase reports a wrong value
	for _, file := range files {
		if _, err := corpus.ReadCase(file, table.findWithProperty); missingProperty(err) != "" && !strict {
			replayUnderProperties(t, file, table)
			skipCase(t, file, "only the test with the property "+missingProperty(err)+" can replay it; "+afterRename)
			continue
		}
		if parent, ok := t.(*testing.T); ok {
			parent.Run(filepath.Base(file), func(t *testing.T) { t.Helper(); replayFile(t, file, table) })
		} else {
			replayFile(t, file, table)
		}
	}
}

// replayedFiles has a key for the absolute path of each file that [Replay] has checked.
var replayedFiles sync.Map

// skipCase warns that Replay leaves out a file. With SCHISM_STRICT=1, the test fails unless it gets to that file later.
func skipCase(t TB, file, reason string) {
	t.Helper()
	fmt.Fprint(os.Stderr, printable.Log(fmt.Sprintf("schism: %s skips %s: %s\n", t.Name(), file, reason)))
	if strict, _ := testconfig.Switch("SCHISM_STRICT"); !strict {
		return
	}

	path := corpus.Absolute(file)
	insist := func() {
		t.Helper()
		if _, isReplayed := replayedFiles.Load(path); !isReplayed {
			t.Errorf("%s", printable.Log(file+" is not replayed, although SCHISM_STRICT is set: "+reason))
		}
	}
	if later, canWait := t.(CleanupTB); canWait {
		later.Cleanup(insist)
	} else {
		insist()
	}
}

// replayUnderProperties runs the case of a missing property without it, and under those that the table has for its
// scenario.
func replayUnderProperties(t TB, file string, table Table) {
	t.Helper()
	for _, s := range table {
		if c, formerName, err := caseFor(file, s); err == nil && formerName != "" {
			h := &testHunt{t: t, s: s, test: watchTest(t, testconfig.CallingPackage())}
			if failure := h.underProperty(&CorpusCase{File: file, Case: c}, formerName, s); failure != "" {
				t.Errorf("%s", printable.Log(failure))
			}
		}
	}
}

// flightOfCase returns the run of a case in a test, for the watcher.
func flightOfCase(test inflight.Run, k *CorpusCase) inflight.Run {
	test.Scenario = k.Case.Scenario.Name
	test.File = k.File
	test.Command = "SCHISM_CASE=" + checkout.ShellWord(corpus.Absolute(k.File)) + " " + test.Command
	return test
}

// skipper is a test that can be skipped.
type skipper interface{ Skipf(string, ...any) }

// replayFile checks the case in one file.
func replayFile(t TB, file string, table Table) {
	t.Helper()
	replayedFiles.Store(corpus.Absolute(file), true)
	c, err := corpus.ReadCase(file, table.findWithProperty)
	replayCase(t, &CorpusCase{File: file, Case: c}, err)
}

// replayCase checks a case, whose reading has had the error err.
func replayCase(t TB, k *CorpusCase, err error) {
	t.Helper()
	strict, badStrict := testconfig.Switch("SCHISM_STRICT")
	save, badSave := testconfig.Switch("SCHISM_SAVE")
	if err := errors.Join(err, badStrict, badSave); err != nil {
		t.Fatalf("%v", err)
	}
	run := flightOfCase(watchTest(t, testconfig.CallingPackage()), k)
	var failure string
	inflight.Do(run, func() {
		if save {
			err = saveAgain(k)
		}
		if err == nil {
			failure, err = testFailure(k, strict, run.Command)
		}
	})
	if err != nil {
		failure = err.Error()
	}
	if failure != "" {
		t.Fatalf("%s", printable.Log(failure))
	}
}

// saveAgain writes the case to its file with the result that it has now, as the subcommand save does. It refuses to
// make a regression case expect a violation, so that the variable cannot drop a guard unnoticed.
//
// SCHISM_GUARDS takes the place of the flag --guards, but only for the one case that SCHISM_CASE names.
func saveAgain(k *CorpusCase) error {
	old, err := os.ReadFile(k.File)
	if err != nil {
		return err
	}
	review := k.Review()
	if id := os.Getenv("SCHISM_GUARDS"); id != "" && isRequested(k) {
		if err := harness.SetGuard(k.Case, id); err != nil {
			return fmt.Errorf("SCHISM_GUARDS: %w", err)
		}
		review.MayChange = true
	}

	guarded := k.Case.Regression()
	_, err = review.Accept(context.Background())
	switch {
	case errors.Is(err, harness.ErrOtherResult):
		return fmt.Errorf("%s is not saved, since %w; to record that result, name the file in SCHISM_CASE, and its "+
			"violation in SCHISM_GUARDS", k.File, err)
	case err != nil:
		return err
	}
	if guarded && !k.Case.Regression() {
		return fmt.Errorf("%s is not saved: the regression case fails with %s", k.File, k.Case.Expect)
	}
	for _, need := range review.Dropped {
		warn(k, "drops a need: "+need)
	}
	if review.Doubt != "" {
		warn(k, "is saved, but "+review.Doubt)
	}
	return wholefile.Replace(k.File, k.Case.Rewrite(old))
}

// warn prints a message about the case on standard error, since the log of a passing test is hidden without -v.
func warn(k *CorpusCase, message string) {
	fmt.Fprint(os.Stderr, printable.Log("schism: "+k.File+" "+message+"\n"))
}

// testFailure checks the case, and returns the message with which its test fails, "" if it passes. The command replay
// repeats that check.
func testFailure(k *CorpusCase, strict bool, replay string) (string, error) {
	review := k.Review()
	review.Strict = strict
	review.Concludes = true
	r, err := review.Check(context.Background())
	if err != nil {
		return "", err
	}
	c := k.Case
	save := "SCHISM_SAVE=1 " + replay
	mismatches := strings.Join(append(r.Mismatches, r.Weaknesses...), "\n  ")
	switch effect := review.Effects().Replay; {
	case effect == corpus.Pass:
		if c.Regression() && review.Remark() != "" {
			warn(k, "passes, but "+review.Remark())
		}
		for _, caveat := range corpus.CaveatsOf(r) {
			warn(k, "passes, but "+caveat)
		}
		if remark := corpus.SimulatorRemarkOf(r); remark != "" {
			warn(k, "passes; "+remark)
		}
		return "", nil
	case effect == corpus.Warn:
		warn(k, "is weakened:\n  "+strings.Join(r.Weaknesses, "\n  ")+corpus.MovedLinesSuffix(c))
		return "", nil
	case review.HasVanished:
		return fmt.Sprintf("%s: %s\nIf you have fixed the bug, keep the case as a regression test.\n"+
			"save     SCHISM_GUARDS=%s %s", k.File, review.Conclusion, checkout.ShellWord(c.Expect), save), nil
	case review.Conclusion != "" && len(r.Report.Violations) == 0 && effect != corpus.Outdated:
		return k.File + ": " + review.Conclusion, nil
	case review.IsFixed:
		return fmt.Sprintf("%s is stale:\n  %s\n%s\nTo keep the case as a regression test, save it again.\n"+
			"save     %s\nA half fix can pass this case, so then run your hunts or ci again.", k.File, mismatches,
			review.Conclusion, save), nil
	case effect == corpus.Outdated && review.Conclusion != "":
		return fmt.Sprintf("%s is stale:\n  %s\nsave     %s\n%s", k.File, mismatches, save, review.Conclusion), nil
	case effect == corpus.Outdated:
		return fmt.Sprintf("%s is stale:\n  %s\nsave     %s", k.File, mismatches, save), nil
	}
	return reportOfCase(k, r, replay, ""), nil
}

// reportOfCase returns the message about a run of k that is not valid. The lines of notice precede its last one.
func reportOfCase(k *CorpusCase, r *CaseResult, replay, notice string) string {
	r.Report.Replay = replay
	r.Report.Columns = brief.IndentedWidth
	var text strings.Builder
	if isRequested(k) {
		_ = r.Report.WriteStory(&text) // a strings.Builder returns no error
	} else {
		text.WriteString(corpus.FailureOf(r.Report))
	}
	return fmt.Sprintf("\n%s%s%s: %s", &text, corpus.DivergenceOf(r)+notice, k.File, r.Summary(k.Case))
}

// isRequested reports whether SCHISM_CASE names the file of k. The test then prints as much as the subcommand replay.
func isRequested(k *CorpusCase) bool {
	requested, err := os.Stat(os.Getenv("SCHISM_CASE"))
	if err != nil {
		return false
	}
	file, err := os.Stat(k.File)
	return err == nil && os.SameFile(requested, file)
}
