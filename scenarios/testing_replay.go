package scenarios

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios/inflight"
	"schism/scenarios/internal/checkout"
	"schism/scenarios/internal/testconfig"
	"schism/scenarios/wholefile"
	"schism/sim/printable"
)

// Replay checks the case in a file, or each case in a directory, with [CorpusCase.Check]. The scenarios must be in
// [All]; use [Table.Replay] for your own. The test fails if a run is not valid, or if a case is stale. A weakened
// regression case is reported, and fails only with SCHISM_STRICT=1, which also insists on its digest.
func Replay(t TB, file string) {
	t.Helper()
	replayPath(t, file, Find)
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
	for _, file := range files {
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

// skipper is a test that can be skipped.
type skipper interface{ Skipf(string, ...any) }

// replayFile checks the case in one file.
func replayFile(t TB, file string, find func(name string) (*Scenario, error)) {
	t.Helper()
	c, err := readCase(file, find)
	if t, ok := t.(skipper); ok && errors.Is(err, errOtherScenario) {
		t.Skipf("%v", err)
	}
	strict, badStrict := testconfig.Switch("SCHISM_STRICT")
	save, badSave := testconfig.Switch("SCHISM_SAVE")
	if err := errors.Join(err, badStrict, badSave); err != nil {
		t.Fatalf("%v", err)
	}
	k := &CorpusCase{file, c}
	run := watchTest(t, testconfig.CallingPackage())
	run.Scenario = c.Scenario.Name
	run.File = file
	if os.Getenv("SCHISM_CASE") == file {
		run.Command = "SCHISM_CASE=" + checkout.ShellWord(file) + " " + run.Command
	}
	var failure string
	inflight.Do(run, func() {
		if save {
			err = k.saveAgain()
		}
		if err == nil {
			failure, err = k.testFailure(strict, "SCHISM_SAVE=1 "+run.Command)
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
func (k *CorpusCase) saveAgain() error {
	old, err := os.ReadFile(k.File)
	if err != nil {
		return err
	}
	guarded := k.Case.Regression()
	if _, err := k.Accept(context.Background()); err != nil {
		return err
	}
	if guarded && !k.Case.Regression() {
		return fmt.Errorf("%s is not saved: the regression case fails with %s", k.File, k.Case.Expect)
	}
	return wholefile.Replace(k.File, k.Case.Rewrite(old))
}

// testFailure checks the case, and returns the message with which its test fails, "" if it passes. The command save
// saves the case again.
func (k *CorpusCase) testFailure(strict bool, save string) (string, error) {
	r, err := k.Check(context.Background(), strict)
	if err != nil {
		return "", err
	}
	c := k.Case
	mismatches := strings.Join(append(r.Mismatches, r.Weaknesses...), "\n  ")
	switch {
	case r.Status == CasePassed:
		return "", nil
	case r.Status == CaseWeakened: // the log of a passing test is hidden without -v
		fmt.Fprintf(os.Stderr, "schism: %s is weakened:\n  %s\n", k.File, strings.Join(r.Weaknesses, "\n  "))
		return "", nil
	case r.Status == CaseStale && r.Report.ID() == Clean && c.Expect != Clean && c.Expect != "" &&
		c.ChangedArguments() == "":
		return fmt.Sprintf("%s is stale:\n  %s\nThe case does not fail any more. If the bug is fixed, keep the "+
			"case as a regression test: save it again, so that it expects clean.\nsave     %s", k.File, mismatches,
			save), nil
	case r.Status == CaseStale:
		return fmt.Sprintf("%s is stale:\n  %s\nsave     %s", k.File, mismatches, save), nil
	}
	return fmt.Sprintf("%s: %s\n%s", k.File, r.Summary(c), r.story()), nil
}

// story returns the story of r.Run, with the causes of its violation if it has one.
func (r *CaseResult) story() string {
	if r.Report.Verdict == checker.Invalid {
		if _, needed, err := r.Run.Explain(); err == nil {
			return r.Report.Explained(needed)
		}
	}
	return r.Report.Story()
}
