package corpus

import (
	"fmt"
	"os"
	"regexp"
	"testing"
)

func TestUncheckedCaseDoesNotPass(t *testing.T) {
	if e := new(Review).Effects(); e != (Effects{Save: Warn, Guard: Warn}) || e.Replay.ExitCode() != 3 {
		t.Errorf("a review without a check has the effects %+v", e)
	}
}

func TestManualHasTheEffects(t *testing.T) {
	page, err := os.ReadFile("../../../../docs/reference/results.md")
	if err != nil {
		t.Fatal(err)
	}
	names := [len(effects)]string{NoVerdict: "no verdict", Unusable: "unusable", Passed: "passed", Weakened: "weakened",
		Regressed: "regressed", Stale: "stale", Open: "open", Differs: "differs", Known: "known", Planted: "planted",
		Gone: "gone", Excluded: "excluded"}

	for outcome, e := range effects {
		cells := ""
		for _, effect := range []Effect{e.Replay, e.Corpus, e.Earlier, e.Save} {
			if effect.Warns() {
				cells += "| warns "
			} else {
				cells += fmt.Sprintf("| %d ", effect.ExitCode())
			}
		}
		cells += "| " + map[Effect]string{Pass: "passes", Warn: "warns", Fail: "fails"}[e.Guard] + " |\n"
		if !regexp.MustCompile(`\n\| ` + names[outcome] + ` \|[^|]+` + regexp.QuoteMeta(cells)).Match(page) {
			t.Errorf("want a row %q that ends with %s", names[outcome], cells)
		}
	}
}
