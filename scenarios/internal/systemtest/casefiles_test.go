package systemtest

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/sim"
)

// A saved case begins with todaysHead, and one of an earlier release with olderHead.
var todaysHead = fmt.Sprintf("schema %d\nsimulator %d\n", harness.CaseSchema, harness.Simulator)

const olderHead = "schema 2\n"

// editedCase saves the first seed of s, replaces pairs of texts in the file, and reads it again.
func editedCase(t *testing.T, s *scenarios.Scenario, pairs ...string) *scenarios.Case {
	t.Helper()
	saved, err := scenarios.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	c, err := scenarios.ParseCase([]byte(strings.NewReplacer(pairs...).Replace(string(saved.Text()))))
	if err != nil {
		t.Fatal(err)
	}
	return c
}

func TestEditedCaseHasTheRulesForWrittenFaults(t *testing.T) {
	const (
		schedule = "-- schedule --\n"
		probe    = "probe true\n"
		removals = schedule + "2s call member-remove node n1; 3s call member-remove node n2\n"
	)
	calm := scenarios.Must("raft/kv/calm")
	script := calm.WithFaults("1s call put x 1; 12s call get x")
	for _, test := range []struct {
		name      string
		s         *scenarios.Scenario
		edits     []string
		id, named string
	}{
		{"removals", script, []string{schedule, removals}, "clean", ""},
		{"removals without any fault before", calm, []string{schedule, removals + "9s recover\n"}, "clean", ""},
		{"a stated value", script,
			[]string{schedule, removals, probe, probe + "setting checks.follow-operations false\n"},
			"served-without-quorum", ""},
		{"a late crash", script, []string{schedule, schedule + "18s crash n1\n"}, "unknown", ""},
		{"a broken disk", script, []string{schedule, schedule + "18s disk n1 sync-error 100%\n"}, "unknown", ""},
		{"a repair without a restart", scenarios.Must("zab/zk/calm").WithFaults("1s call put x 1"),
			[]string{schedule, schedule + "18s crash n1; 19s rot n1 bits 30; 20s restart n1; 21s repair n1\n"},
			"unknown", ""},
		{"a fault that waits", calm,
			[]string{schedule, schedule + "0s after leader-elected crash leader; 20s recover\n"}, "clean", ""},
		{"drawn faults", scenarios.Must("raft/kv/split-2-3"), []string{schedule, schedule + "1s crash n1\n"}, "clean",
			"give its setting faults.as-written the value true"},
	} {
		t.Run(test.name, func(t *testing.T) {
			r, err := editedCase(t, test.s, test.edits...).Run(scenarios.Options{Story: true})
			if err != nil {
				t.Fatal(err)
			}
			warns := strings.Contains(r.Story(), "the rules for drawn faults")
			if r.ID() != test.id || warns != (test.named != "") || !strings.Contains(r.Story(), test.named) {
				t.Errorf("want %s and %q:\n%s", test.id, test.named, r.Story())
			}
		})
	}
}

func TestRaisedLevelKeepsTheChecksOfDrawnFaults(t *testing.T) {
	c := editedCase(t, scenarios.Must("etcd/partial-partition"), "setting faults.as-written false\n",
		"setting rules.level 1\n", todaysHead, olderHead)
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}
	countsReigns := func(j harness.Judgement) bool { return j.Check == "few-reigns" }
	if r.Digest != c.Digest || !slices.ContainsFunc(r.Judgements, countsReigns) {
		t.Error(r.Story())
	}
}

func TestUnknownLevelIsRefused(t *testing.T) {
	for _, level := range []string{"2", "-1", "01", "latest"} {
		text := olderHead + "scenario raft/kv/calm\nseed 1\nsetting rules.level " + level
		_, err := scenarios.ParseCase([]byte("-- case --\n" + text + "\n-- workload --\n-- schedule --\n"))
		if err == nil || !strings.Contains(err.Error(), "want 0 or 1") {
			t.Errorf("level %s: %v", level, err)
		}
	}
}

func TestUnsettledFileTakesNoDefaults(t *testing.T) {
	s := scenarios.Must("raft/kv/crash-storm")
	for _, hasSettings := range []bool{true, false} {
		c := scenarios.DrawCase(s, 1, sim.NewSeeded(1))
		if !hasSettings {
			c.Settings = nil
		}
		read, err := scenarios.ParseCase(c.Text())
		if err != nil {
			t.Fatal(err)
		}
		if len(read.Settings) != len(c.Settings) {
			t.Errorf("the settings %v have become %v", c.Settings, read.Settings)
		}
	}
}

func TestRecoveryFollowsAnAddedFault(t *testing.T) {
	for _, added := range []string{"", "3s crash n4; 4s crash n5", "11s crash n1", "20s split 2|3", "1m pause all"} {
		c := editedCase(t, scenarios.Must("raft/kv/calm").WithFaults("2s crash n2 for 3s"))
		former := c.Digest
		if err := harness.Reschedule(c, c.Schedule.String()+added); err != nil {
			t.Fatal(err)
		}
		r, err := c.Run(scenarios.Options{})
		if err != nil {
			t.Fatal(err)
		}
		if r.ID() != scenarios.Clean || r.Digest != c.Digest || (r.Digest == former) != (added == "") {
			t.Errorf("with %q, the result is %s, with the digest %v: %s", added, r.ID(), r.Digest, r.Reasons())
		}
	}
}
