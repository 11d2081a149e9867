package huntreport

import (
	"strings"
	"testing"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/cases/remark"
	"schism/scenarios/internal/clients/maintenance"
	"schism/scenarios/internal/clients/promise"
)

func TestAdviceAppearsOnlyIfItApplies(t *testing.T) {
	claims := func(p promise.Promise) func(*harness.System) {
		return func(y *harness.System) {
			y.Protocol.Deployment.Workload = &promise.Workload{Promises: []promise.Promise{p}}
		}
	}
	sum := HuntSummary{Runs: 1, Operations: Operations{UpdatesSucceeded: 50}, Activity: Activity{Isolations: 4}}
	notices := []remark.Remark{{Kind: remark.GuessedLeader, Subject: "a leader"},
		{Kind: remark.ReliesOnJournal, Subject: "set strict-sync"}}
	for _, tt := range []struct {
		name, needless string
		change         func(*harness.System)
	}{
		{"all applies", "", claims(promise.Promise{Level: "linearizable", UpTo: promise.DiskErrors})},
		{"no snapshots", "snapshot", func(y *harness.System) { y.Protocol.Deployment.HasSnapshots = false }},
		{"the operator compacts", "snapshot", func(y *harness.System) {
			y.Protocol.Deployment.Operator = maintenance.Requests{{Name: "compact"}}
		}},
		{"no power losses", "strict-sync", func(y *harness.System) { y.Assumes = nemesis.TakesUnsynced }},
		{"no promise for them", "strict-sync", claims(promise.Promise{UpTo: promise.Crashes})},
		{"eventual", "leader", claims(promise.Promise{Level: "eventual", UpTo: promise.DiskErrors})},
	} {
		t.Run(tt.name, func(t *testing.T) {
			var s harness.Scenario
			s.System.Protocol.Goroutines = true
			s.System.Protocol.Deployment.HasSnapshots = true
			tt.change(&s.System)
			sum.Notices = applicableNotices(&s, notices)
			text := reportOn(s, sum, MergeOptions{}).Result(ResultOptions{}).ShortText()
			for _, topic := range []string{"snapshot", "strict-sync", "leader"} {
				if strings.Contains(text, topic) == (topic == tt.needless) {
					t.Errorf("the advice on %q is wrong:\n%s", topic, text)
				}
			}
		})
	}
}

func TestEventualSystemWithALeaderHearsOfMissingElections(t *testing.T) {
	var s harness.Scenario
	s.System.Protocol.Deployment.Workload = &promise.Workload{Promises: []promise.Promise{{Level: "eventual"}}}
	sum := HuntSummary{Runs: 1, Activity: Activity{RunsWithLeader: 1, Isolations: 4}}
	text := reportOn(s, sum, MergeOptions{}).Result(ResultOptions{}).ShortText()
	if !strings.Contains(text, "0 of 4 long isolations") {
		t.Errorf("got\n%s", text)
	}
}
