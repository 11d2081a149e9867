package huntreport

import (
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/scenarios/internal/clients/promise"
	"schism/scenarios/internal/hunt/result"
)

func TestShortResultKeepsTheFiguresThatLimitAPass(t *testing.T) {
	deadlines := func(o checker.Obligations) HuntSummary {
		return HuntSummary{Obligations: []ObligationTally{{Obligations: o}}}
	}
	losses := func(shown, excused int) HuntSummary {
		crashes := promise.ClassTally{Class: promise.Crashes, Runs: shown + excused, Shown: shown, Excused: excused}
		return HuntSummary{Losses: promise.Tally{crashes}}
	}
	for _, tt := range []struct {
		text    string
		sum     HuntSummary
		isShown bool
	}{
		{"2 answers not judged", HuntSummary{Operations: Operations{Called: 2, Succeeded: 2, NotJudged: 2}}, true},
		{"porcupine confirmed 0 of 1", HuntSummary{Audits: harness.Audits{Histories: 1}}, true},
		{"3 restarts", HuntSummary{Activity: Activity{Runs: 1, Restarts: 3}}, false},
		{"excused an overlap", HuntSummary{Activity: Activity{Runs: 1, Watched: time.Second}}, true},
		{"2 of 4 long isolations", HuntSummary{Activity: Activity{Isolations: 4, IsolationsWithElection: 2}}, false},
		{"1 of 4 long isolations", HuntSummary{Activity: Activity{Isolations: 4, IsolationsWithElection: 1}}, true},
		{"time scale 1", HuntSummary{TimeScale: "time scale 1: measured"}, false},
		{"time scale 4", HuntSummary{TimeScale: "time scale 4: measured"}, true},
		{"reworded", HuntSummary{TimeScale: "time scale 1: reworded", Scale: scaleFacts{1, true}}, true},
		{"no failover", HuntSummary{TimeScale: "time scale 1: there is no failover"}, true},
		{"no failover was measured", HuntSummary{TimeScale: "time scale 1: no failover was measured"}, true},
		{"1 of 5 with crashes", losses(1, 4), false},
		{"0 of 5 with crashes", losses(0, 5), true},
		{"9 messages", HuntSummary{Raft: raftTally{Runs: 1, Messages: 9}}, false},
		{"a new leader", HuntSummary{Elections: Elections{2}}, false},
		{"waived", deadlines(checker.Obligations{Met: 5, Waivers: []checker.Waiver{{Count: 5}}}), false},
		{"6 waived", deadlines(checker.Obligations{Met: 5, Waivers: []checker.Waiver{{Count: 6}}}), true},
		{"1 missed", deadlines(checker.Obligations{Met: 99, Missed: 1}), true},
	} {
		t.Run(tt.text, func(t *testing.T) {
			tt.sum.Runs = 1
			var r result.Result
			r.Include(reportOn(harness.Scenario{}, tt.sum, MergeOptions{}).Result(ResultOptions{}))
			if short := r.ShortText(); strings.Contains(short, tt.text) != tt.isShown {
				t.Errorf("the short result is wrong:\n%s", short)
			}
			for _, whole := range []string{r.Text(), r.Page(".")} {
				if !strings.Contains(whole, tt.text) {
					t.Errorf("the figure is missing:\n%s", whole)
				}
			}
		})
	}
}

func TestSummariesOfAReportNameTheirScenarios(t *testing.T) {
	var sum HuntSummary
	sum.Add(&HuntSummary{Scenario: "bank/calm", Runs: 1})
	r := ReportOf([]*harness.Scenario{{Name: "bank/calm"}}, []HuntSummary{sum}, MergeOptions{})
	if got := r.Summaries[0].Scenario; got != "bank/calm" {
		t.Errorf("the figures of the scenario begin with %q", got)
	}
}
