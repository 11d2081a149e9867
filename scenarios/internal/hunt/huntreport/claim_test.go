package huntreport

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/observe/lease"
)

func TestClaimOfWorkersNamesTheirRules(t *testing.T) {
	set := regexp.MustCompile("x")
	for want, rules := range map[string]lease.Rules{
		"one holder acts at a time (two may overlap for 5s) and that fencing tokens never fall": {
			Acts: set, Overlap: 5 * time.Second, Accepted: set},
		"no item is done twice":           {Done: set},
		"each item is done exactly once":  {Done: set, Due: set},
		"each item is done at least once": {Done: set, Due: set, MayRepeat: true},
	} {
		if got := claimOfLease(&rules); got != "the claim that "+want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestVerdictSaysIfNoRunCouldHaveShownTwoHolders(t *testing.T) {
	checked := promise.Checked{{Claim: "the claim that one holder acts at a time", Class: promise.Network}}
	for off, want := range map[remark.Remark]bool{lease.OverlapOff: true, lease.HandoverOff: true, {}: false} {
		r := HuntReport{
			Tallies:   []Tally{{Scenario: &harness.Scenario{Name: "workers/calm"}, Runs: 1}},
			Summaries: []HuntSummary{{Runs: 1, Events: 1, Checked: checked, Off: []remark.Remark{off}}},
		}
		if text := strings.Join(r.claims(), "; "); strings.Contains(text, "could have shown two holders") != want {
			t.Errorf("with %q off, got %q", off, text)
		}
	}
}
