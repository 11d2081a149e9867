package huntreport

import (
	"encoding/json"
	"strings"
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
)

func TestPatternIsBlamedOnlyAfterARunThatWasNotCutShort(t *testing.T) {
	off := []remark.Remark{{Kind: remark.Unmatched, Subject: "leaders", Remedy: "reworded", Field: "Log.Leads"}}
	for _, tt := range []struct {
		name   string
		groups []FindingGroup
		want   bool
	}{
		{"valid", nil, true},
		{"known", []FindingGroup{{Best: Finding{ID: "a", Known: true}, Runs: 1}}, true},
		{"cut short", []FindingGroup{{Best: Finding{ID: "unknown"}, Runs: 1}}, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			sum := HuntSummary{Runs: 1, Events: 1, Groups: tt.groups, Off: off, ChecksOff: remark.Texts(off)}
			r := reportOn(harness.Scenario{Name: "s/calm"}, sum, MergeOptions{})
			isBlamed := strings.Contains(r.Tallies[0].NoVerdict, "Log.Leads has matched no line")
			if isBlamed != tt.want || (r.ChecksOff != nil) != tt.want {
				t.Errorf("got %q, and the checks %q", r.Tallies[0].NoVerdict, r.ChecksOff)
			}
		})
	}
}

func TestShardOfAnEarlierReleaseKeepsTheKindsOfItsChecks(t *testing.T) {
	const shard = `{"runs": 1, "events": 1, "time_scale": "time scale 4: System.TimeScale is set", "checks_off": [
		"one leader for each term: correct Log.Leads, which has matched no line", "each item once: set Lease.Done",
		"one holder at a time: no run has had a second holder; check Sizes and Lease.Duration", "mine"]}`
	var older, sum HuntSummary
	if err := json.Unmarshal([]byte(shard), &older); err != nil {
		t.Fatal(err)
	}
	sum.Add(&older)
	off := sum.Off
	if len(off) != 4 || off[0].Field != "Log.Leads" || off[0].Kind != remark.Unmatched ||
		off[1].Kind != remark.Unclaimed || off[2].Kind != remark.NoHandover || sum.Scale.Factor != 4 {
		t.Fatalf("got %+v at the factor %d", off, sum.Scale.Factor)
	}

	item := []remark.Remark{remark.Offer("each item once", "set Lease.Done")}
	sum.Add(&HuntSummary{Runs: 1, Events: 1, Off: item, ChecksOff: remark.Texts(item)})
	if len(sum.Off) != 1 || len(sum.ChecksOff) != 1 || sum.ChecksOff[0] != older.ChecksOff[1] {
		t.Errorf("after a shard of today, got %+v and %q", sum.Off, sum.ChecksOff)
	}
}
