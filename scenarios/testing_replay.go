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
	"schism/scenarios/internal/testconfig"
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
	strict, badVariable := testconfig.Strict()
	if err := errors.Join(err, badVariable); err != nil {
		t.Fatalf("%v", err)
	}
	k := CorpusCase{file, c}
	r, err := k.Check(context.Background(), strict)
	if err != nil {
		t.Fatalf("%v", err)
	}
	mismatches := strings.Join(append(r.Mismatches, r.Weaknesses...), "\n  ")
	switch {
	case r.Status == CasePassed:
	case r.Status == CaseWeakened: // the log of a passing test is hidden without -v
		fmt.Fprintf(os.Stderr, "schism: %s is weakened:\n  %s\n", file, strings.Join(r.Weaknesses, "\n  "))
	case r.Status == CaseStale && r.Report.ID() == Clean && c.Expect != Clean && c.Expect != "":
		t.Fatalf("%s is stale:\n  %s\nThe case does not fail any more. If the bug is fixed, keep the case as a "+
			"regression test: save it again, so that it expects clean.", file, mismatches)
	case r.Status == CaseStale:
		t.Fatalf("%s is stale:\n  %s", file, mismatches)
	default:
		t.Fatalf("%s: %s\n%s", file, r.Summary(c), r.story())
	}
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
