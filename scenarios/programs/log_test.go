//go:build expensive && linux

package programs_test

import (
	"fmt"
	"io"
	"maps"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/programs"
)

// No client of these runs sees the bug, since the leader is correct.
func TestLogsShowWrongFollowers(t *testing.T) {
	for _, tt := range []struct{ bug, faults, want string }{
		{"writes-on-leader", "", "state-divergence"},
		{"skipped-entries", "3s crash followers\n3.1s restart all", "apply-order"},
		{"no-backtracking", "0s crash n3\n3s crash leader\n3.1s restart {n1 n2}\n6s restart n3", "convergence"},
	} {
		for bug, want := range map[string]string{tt.bug: tt.want, "": scenarios.Clean} {
			s := usual(t, raft(bug), "calm")
			s.Plan = scenarios.Scripted(tt.faults)
			if r := s.Run(1, scenarios.Options{}); r.ID() != want {
				t.Errorf("bug %q with %q: got %s %v, want %s", bug, tt.faults, r.ID(), r.Violations, want)
			}
		}
	}
}

func TestPatternsWithoutAMatchAreNamed(t *testing.T) {
	c := raft("skipped-entries")
	c.Server.Log.Restored = `loaded snapshot (\d+)`
	c.Server.Log.Members = `members at (\d+): (.*)`
	s := usual(t, c, "calm")
	s.Plan = scenarios.Scripted("3s crash followers\n3.1s restart all")
	r := s.Run(1, scenarios.Options{})
	contains(t, r.Violations, `^\[apply-order: .*\n +no line of this run has matched Log.Restored; the pattern is`)
	contains(t, r.ChecksOff, `equal memberships on all servers: correct Log.Members, which has matched no line`)
	if n := strings.Count(fmt.Sprint(r.ChecksOff), "matched no line"); n != 1 {
		t.Errorf("patterns that have matched are listed: %q", r.ChecksOff)
	}
}

func TestHuntNeedsAMatchOfLeadsAndApplied(t *testing.T) {
	for _, tt := range []struct {
		name string
		log  programs.Log
		want string
	}{
		{"both match", programs.Log{Leads: `leads term (\d+)`, Applied: `applied (\d+): (.*),`}, `^valid`},
		{"a rare line", programs.Log{Members: `members at (\d+): (.*)`}, `^valid`},
		{"Applied", programs.Log{Applied: `aplied (\d+): (.*),`}, `^unknown.*Log.Applied has matched no line in 1 run`},
		{"Leads", programs.Log{Leads: `leeds term (\d+)`}, `^unknown.*Log.Leads has matched no line in 1 run`},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := raft("")
			c.Server.Log = tt.log
			s := usual(t, c, "calm")
			s.System.SafetyOnly = true // otherwise the lack of a leader is a violation
			h := huntSeeds(t, s, 1)
			contains(t, fmt.Sprint(h.Verdict(), h.Tallies[0].NoVerdict), tt.want)
		})
	}
}

func TestStoryOfAFailurePrintsTheLogsOnce(t *testing.T) {
	t.Setenv("SCHISM_LOG", "1")
	file, err := os.Create(filepath.Join(t.TempDir(), "stderr"))
	if err != nil {
		t.Fatal(err)
	}
	defer file.Close()
	stderr := os.Stderr
	os.Stderr = file
	defer func() { os.Stderr = stderr }()

	r := usual(t, raft("writes-on-leader"), "calm").Run(1, scenarios.Options{Story: true})
	if err := r.WriteStory(io.Discard); err != nil || r.Causes() == nil {
		t.Fatalf("%v, %v", err, r.Violations)
	}
	logs, err := os.ReadFile(file.Name())
	if n := strings.Count(string(logs), "=== run "); err != nil || n != 1 {
		t.Errorf("got the logs of %d runs: %v", n, err)
	}
}

// The pattern takes the checksum for the members, so that the same planted bug makes them differ.
func TestMembershipsAreCompared(t *testing.T) {
	for bug, want := range map[string]string{"writes-on-leader": "membership-divergence", "": scenarios.Clean} {
		c := raft(bug)
		c.Server.Log.Members = c.Server.Log.State
		c.Server.Log.State = ""
		if r := usual(t, c, "calm").Run(1, scenarios.Options{}); r.ID() != want {
			t.Errorf("bug %q: got %s %v, want %s", bug, r.ID(), r.Violations, want)
		}
	}
}

// testdata/asserts has a stand-in for the SDK that is off by default, as some of its releases are.
func TestAssertions(t *testing.T) {
	run := func(mode string, tags ...string) *scenarios.Report {
		c := kv("")
		c.Server = programs.Program{Package: ".", Dir: "testdata/asserts", Args: []string{mode}, Tags: tags}
		y := c.System(t)
		y.SafetyOnly = true
		return scenarios.Table(scenarios.Usual("asserts", y)).Must("asserts/calm").Run(1, scenarios.Options{})
	}
	contains(t, run("always").Violations, `^\[assertion:the-term-never-falls: n1 .* Always "The term never falls!" `+
		`has failed: {"term":3}\n +at main.main \(asserts/main.go:\d+\)\]$`)
	contains(t, run("unreachable").Violations, `^\[assertion:main-go-\d+: .* Unreachable "тупик" has failed\n`)
	if r := run("always", "no_antithesis_sdk"); r.Violations != nil {
		t.Errorf("without the SDK: %v", r.Violations)
	}
	contains(t, run("always", "old_sdk").ChecksOff, `the assertions of \S+: use \S+ v0.5.0 or later`)
	r := run("healthy")
	marks := r.JSON().Marks
	if r.Violations != nil || !maps.Equal(marks, map[string]int{"has-started": 1, "is-true": 1}) {
		t.Errorf("got %v with the marks %v", r.Violations, marks)
	}
	r.Scenario.System.Trial = nil // it would end the hunt, since the program serves no client
	contains(t, huntSeeds(t, r.Scenario, 2).Notices,
		`^\[asserts: the assertion Sometimes "is false" has not held[^"]*$`)
}

func TestFaultsAimAtLeadersWithoutTerms(t *testing.T) {
	c := raft("")
	c.Server.Log.Leads = `leads term`
	s := usual(t, c, "calm")
	s.Plan = scenarios.Scripted("2s isolate leader\n6s heal")
	r := s.Run(1, scenarios.Options{Story: true})
	if r.Verdict != checker.Valid {
		t.Errorf("got %s %v", r.Verdict, r.Violations)
	}
	contains(t, r.Story(), `leads reign 1`, `leads reign 2, while n\d still believes that it leads reign 1`)
}
