package scenarios

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/brief"
	"schism/scenarios/internal/failure/corpus"
	"schism/scenarios/internal/hunt/drive"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/internal/process/checkout"
	"schism/scenarios/internal/process/collector"
	"schism/scenarios/tool/inflight"
	"schism/scenarios/tool/wholefile"
	"schism/sim/printable"
)

// Replay checks the case in a file, or each case in a directory, with the method Check of [CorpusCase]. The scenarios
// must be in [All]; use [Table.Replay] for your own. The test fails if a run is not valid, or if a case is not checked,
// such as one that is stale, weakened or misnamed. SCHISM_STRICT=1 also insists on the digest of a regression case. If
// another simulator has saved a case, only its result counts.
//
// In subdirectories, Replay checks the cases of the table's scenarios, and ignores all others. In the directory itself,
// a regression case runs without a property that the table lacks, and is not checked if it guards against that one.
func Replay(t TB, file string) {
	t.Helper()
	replayPath(t, file, All)
}

// replayPath is Replay with the given table.
func replayPath(t TB, path string, table Table) {
	t.Helper()
	defer collector.Relax()()
	if info, err := os.Stat(path); err != nil || !info.IsDir() {
		replayFile(t, path, table)
		return
	}
	files, misnamed, err := corpus.CasesIn(path, drive.Lookup{Finder: table, All: table}.Has)
	if err != nil {
		t.Fatalf("%v", err)
	}
	for _, m := range misnamed {
		t.Errorf("%s", printable.Log(notChecked(m.File, m.Reason)))
	}
	if len(files) == 0 {
		t.Fatalf("there is no case in %s", path)
	}

	for _, file := range files {
		replay := func(t TB) {
			t.Helper()
			if _, err := corpus.ReadCase(file, table.findWithProperty); missingProperty(err) != "" {
				replayUnderProperties(t, file, table, err)
			} else {
				replayFile(t, file, table)
			}
		}
		if parent, ok := t.(*testing.T); ok {
			name, _ := filepath.Rel(path, file) // the file is below path
			parent.Run(filepath.ToSlash(name), func(t *testing.T) { t.Helper(); replay(t) })
		} else {
			replay(t)
		}
	}
}

// replayUnderProperties runs the case of a missing property without it, and under those that the table has for its
// scenario. missing is the error of reading the case.
func replayUnderProperties(t TB, file string, table Table, missing error) {
	t.Helper()
	isChecked := false
	for _, s := range table {
		c, formerName, err := caseFor(file, s)
		if err != nil || formerName == "" {
			continue
		}
		h := &testHunt{t: t, s: s, test: watchTest(t, testconfig.CallingPackage())}
		if failure := h.underProperty(t, &CorpusCase{File: file, Case: c}, formerName, s); failure != "" {
			t.Fatalf("%s", printable.Log(failure))
		}
		isChecked = isChecked || !needsOtherProperty(c, formerName)
	}

	if !isChecked {
		t.Fatalf("%s", printable.Log(notChecked(file,
			corpus.OnlyWithProperty(missingProperty(missing))+"; "+afterRename)))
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
			err = saveAgain(t, k)
		}
		if err == nil {
			failure, err = testFailure(t, k, strict, run.Command)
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
func saveAgain(t TB, k *CorpusCase) error {
	t.Helper()
	old, err := os.ReadFile(k.File)
	if err != nil {
		return err
	}
	review := k.Review()
	var dropped harness.DroppedChecks
	if id := os.Getenv("SCHISM_GUARDS"); id != "" && isRequested(k) {
		if dropped, err = harness.SetGuard(k.Case, id); err != nil {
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
	for _, need := range append(dropped.Sentences(k.Case), review.Dropped...) {
		logf(t, "%s drops a need: %s", k.File, need)
	}
	if review.Doubt != "" {
		logf(t, "%s is saved, but %s", k.File, review.Doubt)
	}
	return wholefile.Replace(k.File, k.Case.Rewrite(old))
}

// testFailure checks the case, and returns the message with which its test fails, "" if it passes. The command replay
// repeats that check.
func testFailure(t TB, k *CorpusCase, strict bool, replay string) (string, error) {
	review := k.Review()
	review.Strict = strict
	review.Concludes = true
	r, err := review.Check(context.Background())
	if err != nil {
		return "", err
	}
	if review.Effects().Replay != corpus.Pass {
		return failureOfReview(review, r, replay), nil
	}
	logPass(t, review, r)
	return "", nil
}

// logPass logs the limits of the pass of a case, whose result is r.
func logPass(t TB, review *corpus.Review, r *CaseResult) {
	k := corpus.ReviewedCase(review)
	if k.Case.Regression() && review.Remark() != "" {
		logf(t, "%s passes, but %s", k.File, review.Remark())
	}
	for _, caveat := range corpus.CaveatsOf(r) {
		logf(t, "%s passes, but %s", k.File, caveat)
	}
	if remark := corpus.SimulatorRemarkOf(r); remark != "" {
		logf(t, "%s passes; %s", k.File, remark)
	}
}

// failureOfReview returns the message about a case that has not passed, and whose result is r.
func failureOfReview(review *corpus.Review, r *CaseResult, replay string) string {
	k := corpus.ReviewedCase(review)
	c := k.Case
	save := "SCHISM_SAVE=1 " + replay
	mismatches := strings.Join(append(r.Mismatches, r.Weaknesses...), "\n  ")
	switch effect := review.Effects().Replay; {
	case review.Outcome == corpus.Weakened:
		text := "weakened: " + strings.Join(r.Weaknesses, "\n  ") + corpus.MovedLinesSuffix(c) + "\nreplay   " + replay
		if strings.Contains(text, corpus.SaveSmaller) { // the subcommand may not know the scenario
			text += "\nsave     SCHISM_GUARDS=" + checkout.ShellWord(c.Guard.Violation) + " " + save
		}
		return notChecked(k.File, text)
	case review.HasVanished:
		return fmt.Sprintf("%s: %s\nIf you have fixed the bug, keep the case as a regression test.\n"+
			"save     SCHISM_GUARDS=%s %s", k.File, review.Conclusion, checkout.ShellWord(c.Expect), save)
	case review.Conclusion != "" && len(r.Report.Violations) == 0 && effect != corpus.Outdated:
		return k.File + ": " + review.Conclusion
	case review.IsFixed:
		return fmt.Sprintf("%s is stale:\n  %s\n%s\nTo keep the case as a regression test, save it again.\n"+
			"save     %s\nA half fix can pass this case, so then run your hunts or ci again.", k.File, mismatches,
			review.Conclusion, save)
	case effect == corpus.Outdated && review.Conclusion != "":
		return fmt.Sprintf("%s is stale:\n  %s\nsave     %s\n%s", k.File, mismatches, save, review.Conclusion)
	case effect == corpus.Outdated:
		return fmt.Sprintf("%s is stale:\n  %s\nsave     %s", k.File, mismatches, save)
	}
	return reportOfCase(k, r, replay, "")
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
