package result

import (
	"strings"
	"testing"

	"schism/scenarios/tool/ending"
)

func TestLongVerdictOfCIKeepsBothEndsOnTheLastLine(t *testing.T) {
	claim := "checked the claim" + strings.Repeat(" and more", 10)
	r := &Result{Checks: []*Check{{Scenario: "a", Runs: 2}}, Claims: []string{claim}}
	want := func(end string) {
		t.Helper()
		if got := r.Text(); !strings.HasSuffix(got, end) {
			t.Errorf("got\n%swant the end\n%s", got, end)
		}
	}
	want("no violation in 2 runs; " + claim + ": valid\n")

	r.IsCI = true
	want(claim + "\nno violation in 2 runs: valid\n")

	r.End = ending.TimeLimit
	r.Checks = append(r.Checks, &Check{Scenario: "b", IsUnfinished: true})
	want(claim + "\nno violation in 2 runs; the time ended before 1 of 2 scenarios had a run: unknown\n")
}
