package corpus

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
)

func TestUncheckedCaseDoesNotPass(t *testing.T) {
	if e := new(Review).Effects(); e != (Effects{Save: Warn, Guard: Warn}) || e.Replay.ExitCode() != 3 {
		t.Errorf("a review without a check has the effects %+v", e)
	}
}

// With UPDATE_DOCS=1, this test writes the effects into the table of the manual.
func TestManualHasTheEffects(t *testing.T) {
	const file = "../../../../docs/reference/results.md"
	page, err := os.ReadFile(file)
	if err != nil {
		t.Fatal(err)
	}
	names := [len(effects)]string{NoVerdict: "no verdict", Unusable: "unusable", Passed: "passed", Weakened: "weakened",
		Regressed: "regressed", Stale: "stale", Open: "open", Differs: "differs", Known: "known", Planted: "planted",
		Gone: "gone", Excluded: "excluded"}

	for outcome, name := range names {
		row := regexp.MustCompile(`(?m)^(\| ` + name + ` \|[^|]+\|[^|]+)(.*)$`)
		want := cellsOf(Outcome(outcome))
		if os.Getenv("UPDATE_DOCS") != "" {
			page = row.ReplaceAll(page, []byte("${1}"+want))
			if err := os.WriteFile(file, page, 0o644); err != nil {
				t.Fatal(err)
			}
		}
		if m := row.FindSubmatch(page); m == nil || string(m[2]) != want {
			t.Errorf("want a row %q that ends with %s", name, want)
		}
	}
}

// cellsOf returns the effects of an outcome as the end of its row in the manual.
func cellsOf(o Outcome) string {
	cell := func(e Effect) string {
		if e.Warns() {
			return "warns"
		}
		return fmt.Sprint(e.ExitCode())
	}

	e := effects[o]
	replay := cell(e.Replay)
	if slices.Contains([]Outcome{NoVerdict, Open, Differs, Known, Planted}, o) { // a changed run can have these too
		changed := Review{Outcome: o, hasLostRun: true}
		replay += "; " + cell(changed.Effects().Replay) + " if the run has changed"
	}
	save := cell(e.Save)
	if o == NoVerdict { // see Effects.Save
		save += "; " + cell(Refuse) + " if its own run has no verdict"
	}
	guard := map[Effect]string{Pass: "passes", Warn: "warns", Fail: "fails"}[e.Guard]
	return "| " + strings.Join([]string{replay, cell(e.Corpus), cell(e.Earlier), save, guard}, " | ") + " |"
}
