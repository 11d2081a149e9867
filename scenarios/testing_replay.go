package scenarios

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/scenarios/inflight"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/wholefile"
	"schism/sim/printable"
)

// Replay checks the case in a file, or each case in a directory, with the method Check of [CorpusCase]. The scenarios
// must be in [All]; use [Table.Replay] for your own. The test fails if a run is not valid, or if a case is stale. A
// weakened regression case is reported, and fails only with SCHISM_STRICT=1, which also insists on its digest.
//
// In a directory, Replay leaves out the cases of properties that the table lacks, with a warning; with SCHISM_STRICT=1
// they fail the test. The [Hunt] with such a property replays its own regression cases. Replay also warns of the cases
// in subdirectories, which it does not enter.
func Replay(t TB, file string) {
	t.Helper()
	replayPath(t, file, Table(All).findWithProperty)
}

// replayPath is Replay with a function that returns the scenario of a name.
func replayPath(t TB, path string, find func(name string) (*Scenario, error)) {
	t.Helper()
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		replayFile(t, path, find)
		return
	}
	files, err := CaseFiles(path)
	if err != nil {
		t.Fatalf("%v", err)
	}
	if len(files) == 0 {
		t.Fatalf("there is no case in %s", path)
	}
	strict, _ := testconfig.Switch("SCHISM_STRICT") // replayFile reports a wrong value
	skip := func(file, reason string) {
		fmt.Fprint(os.Stderr, printable.Log(fmt.Sprintf("schism: %s skips %s: %s\n", t.Name(), file, reason)))
	}
	for _, file := range CaseFilesBelow(path) {
		skip(file, "it is in a subdirectory")
	}
	for _, file := range files {
		if _, err := corpus.ReadCase(file, find); missingProperty(err) != "" && !strict {
			skip(file, "only the test with the property "+missingProperty(err)+" can replay it")
			continue
		}
		if parent, ok := t.(*testing.T); ok {
			parent.Run(filepath.Base(file), func(t *testing.T) { t.Helper(); replayFile(t, file, find) })
		} else {
			replayFile(t, file, find)
		}
	}
}

// errOtherScenario is the error of a case that does not belong to the current test.
var errOtherScenario = errors.New("this test does not run that scenario")

// replay checks the case in SCHISM_CASE if its scenario is in the table, and skips the test otherwise.
func (h *testHunt) replay(table Table) {
	h.t.Helper()
	replayFile(h.t, h.CaseFile, func(name string) (*Scenario, error) {
		if s, err := table.Find(name); err == nil {
			return s, nil
		}
		return nil, fmt.Errorf("the case is of %s: %w", name, errOtherScenario)
	})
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
func replayFile(t TB, file string, find func(name string) (*Scenario, error)) {
	t.Helper()
	c, err := corpus.ReadCase(file, find)
	if t, ok := t.(skipper); ok && errors.Is(err, errOtherScenario) {
		t.Skipf("%v", err)
	}
	strict, badStrict := testconfig.Switch("SCHISM_STRICT")
	save, badSave := testconfig.Switch("SCHISM_SAVE")
	if err := errors.Join(err, badStrict, badSave); err != nil {
		t.Fatalf("%v", err)
	}
	k := &CorpusCase{File: file, Case: c}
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
func saveAgain(k *CorpusCase) error {
	old, err := os.ReadFile(k.File)
	if err != nil {
		return err
	}
	guarded := k.Case.Regression()
	review := k.Review()
	if _, err := review.Accept(context.Background()); err != nil {
		return err
	}
	if guarded && !k.Case.Regression() {
		return fmt.Errorf("%s is not saved: the regression case fails with %s", k.File, k.Case.Expect)
	}
	for _, need := range review.Dropped {
		warn(k, "drops a need: "+need)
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
		checkedCases.add(k, r.Report, review.Outcome, "")
		if c.Regression() && review.Remark() != "" {
			warn(k, "passes, but "+review.Remark())
		}
		for _, caveat := range corpus.CaveatsOf(r) {
			warn(k, "passes, but "+caveat)
		}
		return "", nil
	case effect == corpus.Warn:
		warn(k, "is weakened:\n  "+strings.Join(r.Weaknesses, "\n  ")+corpus.MovedLinesSuffix(c))
		return "", nil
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
	return fmt.Sprintf("\n%s%s%s: %s", &text, notice, k.File, r.Summary(k.Case))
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
