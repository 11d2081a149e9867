package corpus

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"slices"
	"testing"
)

func TestUncheckedCaseDoesNotPass(t *testing.T) {
	if e := new(Conclusion).Effects(); e != (Effects{}) || e.Replay.ExitCode() != 3 {
		t.Errorf("a conclusion without a check has the effects %+v", e)
	}
}

func TestOnlyACheckedCasePasses(t *testing.T) {
	for o := NoVerdict; o <= Excluded; o++ {
		e := EffectsOf(o)
		got := []bool{e.Replay == Pass, e.Corpus == Pass, e.Guard == Pass, e.Earlier == Pass}
		// Each entrance accepts the outcomes of the one before it, and further saved failures.
		accepted := []Outcome{Passed, Planted, Known, Gone, Excluded}
		for entrance, n := range []int{1, 2, 3, 5} {
			if got[entrance] != slices.Contains(accepted[:n], o) {
				t.Errorf("the outcome %d has the effects %+v", o, e)
			}
		}
	}
}

func TestManualHasTheExitCodes(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/reference/results.md")
	if err != nil {
		t.Fatal(err)
	}
	words := []string{NoVerdict: "no verdict", Unusable: "an error", Passed: "passed", Weakened: "weakened",
		Regressed: "regression", Stale: "stale", Open: "open", Differs: "fails differently", Known: "known",
		Planted: "planted", Gone: "no longer fails", Excluded: "excluded"}

	for outcome, word := range words {
		e := EffectsOf(Outcome(outcome))
		inTest := "fails"
		if e.Guard == Pass {
			inTest = "passes"
		}
		want := fmt.Sprintf("| %d | %d | %d | %s |", e.Replay.ExitCode(), e.Corpus.ExitCode(),
			e.Earlier.ExitCode(), inTest)
		row := regexp.MustCompile(`(?m)^\| (?:fine|failed|not checked) \|[^|]*` + word + `.*`).Find(page)
		if !bytes.HasSuffix(row, []byte(want)) {
			t.Errorf("want a row for %q that ends with %s", word, want)
		}
	}
}
