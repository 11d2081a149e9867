package harness

import (
	"fmt"
	"strings"
	"testing"
	"time"
)

func TestReportListsTheSettingsThatTheTestHasLost(t *testing.T) {
	machines := scenarioThatAsks(func(r *Run) {
		if Pick(r, "durability", "safe", "fast") == "fast" {
			Pick(r, "batch", 1, 8)
		}
		for _, id := range r.Servers {
			Pick(r, "timeout-"+id.String(), time.Second, time.Minute)
		}
		Vary(r, "quorum", "all", []string{"one", "two", "three"}[:len(r.Servers)]...)
		Pick(r, "prefix", "r/", "/registry/")
		Pick(r, "name", "alice")
	})
	programs := scenarioThatAsks(func(r *Run) {
		Vary(r, "mode", "--safe")
		Vary(r, "cache", "1MB", "2MB")
		Vary(r, "pre-vote", "true")
		Vary(r, "disk.names", "any-sync", "ext4")
	})
	programs.System.Build = "a build"
	programs.System.Protocol.Goroutines = true
	programs.System.Protocol.Deployment.Settings = map[string][]string{
		"mode": {"--safe"}, "cache": {"1MB", "2MB"}, "pre-vote": {"true"},
	}

	for _, tt := range []struct {
		name           string
		scenario       *Scenario
		settings, want string
	}{
		{"all are read", machines, "durability fast, batch 8", ""},
		{"a renamed setting", machines, "mode fast, durability safe", "mode fast"},
		{"a renamed value", machines, "durability quick", "durability quick"},
		{"a misspelled setting", programs, "go.rcae on", "go.rcae on"},
		{"a later release", programs, "host.from-the-future on", "host.from-the-future on"},
		{"schism's settings", machines, "faults.as-written false, clients.busy true", ""},
		{"shrunk to another mode", machines, "durability safe, batch 8", ""},
		{"shrunk to fewer servers", machines, "timeout-n3 1m0s, quorum three", ""},
		{"edited numbers", machines, "durability fast, batch 3, timeout-n1 7s", ""},
		{"edited texts", machines, "prefix mine, name bob", ""},
		{"a value that the cluster has lost", programs, "mode --fast", "mode --fast"},
		{"edited values of a cluster", programs, "cache 5MB, pre-vote false, disk.names xfs", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r, err := runWithSetting(t, tt.scenario, strings.Split(tt.settings, ", ")...)
			if err != nil {
				t.Fatal(err)
			}
			rigWant(t, "unread", fmt.Sprint(r.Unread), "["+tt.want+"]")
		})
	}
}

func TestValueThatIsNoLongerOfferedStillReachesTheSystem(t *testing.T) {
	s := scenarioThatAsks(func(r *Run) { r.Notice(Pick(r, "mode", "safe", "fast")) })
	r, err := runWithSetting(t, s, "mode turbo")
	if err != nil {
		t.Fatal(err)
	}
	rigWant(t, "value", fmt.Sprint(r.Notices),
		`[turbo the scenario does not list the value of the setting "mode turbo"]`)
}
