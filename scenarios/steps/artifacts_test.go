package steps_test

import (
	"os"
	"path/filepath"
	"strings"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios/steps"
)

func TestCasesGoToTheArtifactDir(t *testing.T) {
	c := newChild(t, func() { steps.Start(t, raft).Want("k", "never written") })
	flags := []string{"-test.artifacts", "-test.outputdir=" + c.dir}

	expect(t, c.fails(append(flags, "SCHISM_ARTIFACTS=")...), `case     \S+/_artifacts/\S+/failed/\S+txtar`)
	reject(t, c.fails(flags...), `case     \S+/_artifacts/`)
}

func TestFailedAssertionIsSavedBeforeRapidShrinksIt(t *testing.T) {
	_, dir := failing(t, func() {
		hasFailed := false
		steps.Check(t, raft, func(t *rapid.T, c *steps.Cluster) {
			if hasFailed {
				os.Exit(1)
			}
			hasFailed = true
			t.Fatal("an assertion fails")
		})
	})

	drafts, _ := filepath.Glob(filepath.Join(dir, "failed", "*-draft-*.txtar"))
	if len(drafts) != 1 {
		t.Fatalf("got %q, want one draft", drafts)
	}
	if text, _ := os.ReadFile(drafts[0]); !strings.Contains(string(text), "\nfailed-in "+t.Name()+"\n") {
		t.Errorf("the draft does not name its test:\n%s", text)
	}
}

func TestFailedCaseIsNamedIfACleanupEndsTheTest(t *testing.T) {
	c := newChild(t, func() {
		t.Cleanup(func() { t.Fatal("a cleanup fails") })
		steps.Start(t, raft)
	})
	cases := filepath.Join(c.dir, "testdata", "cases")
	if err := os.MkdirAll(cases, 0o777); err != nil {
		t.Fatal(err)
	}
	if err := os.WriteFile(filepath.Join(cases, "a.txtar"), []byte("damaged"), 0o666); err != nil {
		t.Fatal(err)
	}

	expect(t, c.fails(), t.Name()+"/a.txtar")
}
