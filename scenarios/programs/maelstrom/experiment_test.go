//go:build expensive && linux

package maelstrom

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/cases/recorded"
)

func TestRequestsFollowAScriptBeyondTheTimeLimit(t *testing.T) {
	_, s := scenarioOf(t, "broadcast-once --workload broadcast --node-count 2 --time-limit 1 --rate 3", nil)
	c, err := scenarios.CaseOf(s.WithFaults("8s isolate n0; 12s heal"), 1)
	if err != nil {
		t.Fatal(err)
	}
	if c.Settled.Verdict != checker.Invalid || strings.Contains(fmt.Sprint(c.Settled.ChecksOff), "--nemesis") {
		t.Fatalf("want a lost message, and no advice on the plan in %q:\n%s", c.Settled.ChecksOff, c.Story)
	}

	small, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkBudget(s))
	if err != nil {
		t.Fatal(err)
	}
	isTimetable := func(s scenarios.Setting) bool { return s.Value == recorded.Timetable }
	if len(slices.Concat(small.Case.Workload...)) != 1 || slices.ContainsFunc(small.Case.Settings, isTimetable) {
		t.Errorf("want one operation of a fixed client:\n%s", small.Case.Text())
	}
}

func TestScriptsOnACorrectNode(t *testing.T) {
	_, s := scenarioOf(t, "kv:right --node-count 1 --time-limit 600 --rate 0.1", nil)
	for faults, isClaimed := range map[string]bool{"1s pause n0": true, "1s crash lin-kv": false} {
		r := s.WithFaults(faults).Run(1, scenarios.Options{})
		if r.Verdict != checker.Valid || strings.Contains(fmt.Sprint(r.Notices), "does not claim") == isClaimed {
			t.Errorf("%s: got %v %s, with the notices %q", faults, r.Verdict, r.Reasons(), r.Notices)
		}
	}
}

func TestClientsWithADriftStillFinish(t *testing.T) {
	_, s := scenarioOf(t, "kafka:right"+kafkaFlags+" --rate 10", nil)
	for _, faults := range []string{"1s drift * 10%", "1s drift c1 900%; 1s drift c2 -10%"} {
		if r := s.WithFaults(faults).Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
			t.Errorf("%s: %v %s", faults, r.Violations, r.Reasons())
		}
	}
}

func TestExperimentsThatTheClientsCannotFollowAreRefused(t *testing.T) {
	_, s := scenarioOf(t, "echo-right"+echoFlags, nil)
	for want, change := range map[string]func(){
		"use --node-count":                             func() { s.WithServers(3) },
		`"crash *" crashes a client`:                   func() { s.WithFaults("1s crash *") },
		"has one server, n0 (a valid line: 2s jump n0": func() { s.WithFaults("1s jump n1") },
	} {
		t.Run(want, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, want) {
					t.Errorf("got %s", got)
				}
			}()
			change()
		})
	}
}
