//go:build expensive

package systemtest

import (
	"context"
	"strings"
	"testing"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
)

func TestReplayShowsAWayPastItsViolation(t *testing.T) {
	s := registers(true)
	test := &transcript{T: t}
	dir := t.TempDir()
	scenarios.Hunt(test, s, scenarios.WithShrinking(300), scenarios.WithArtifacts(dir))
	t.Setenv("SCHISM_CASE", must(scenarios.CaseFiles(dir))[0])
	test = &transcript{T: t}
	scenarios.Hunt(test, s)
	report := strings.Join(test.lines, "\n")
	_, end, _ := strings.Cut(report, "\npast it ")
	if !strings.Contains(end, "\n           system.Assumes |= nemesis.TakesUnsynced // writes lost in a ") ||
		strings.Contains(end, "KnownFinding") {
		t.Errorf("want an assumption, and no finding that hides the judge, at the end of\n%s", report)
	}

	hunt := func(table scenarios.Table) *scenarios.HuntReport {
		return scenarios.HuntAll(t.Context(), table, scenarios.HuntOptions{Seeds: scenarios.Seeds{First: 1, Last: 5}})
	}
	known := scenarios.KnownFinding{ID: "linearizability", Takes: nemesis.TakesProcesses | nemesis.TakesUnsynced,
		Reason: "not fixed yet"}
	if r := hunt(scenarios.Table{s}.WithKnown(known)); r.Verdict() != checker.Valid || r.Known == 0 {
		t.Errorf("with the known finding: %v, %v", r.Verdict(), r.Findings)
	}
	known.Takes |= nemesis.TakesWall
	if r := hunt(scenarios.Table{s}.WithKnown(known)); r.Known > 0 {
		t.Errorf("a finding that needs wrong clocks matches: %v", r.Findings)
	}
	system := s.System
	system.Sizes = []int{1}
	// The register also ignores disk errors, and its client takes a late answer for that of the next operation.
	system.Assumes = nemesis.TakesDiskSuccess | nemesis.TakesSpeed | nemesis.TakesLatency | nemesis.TakesOrder |
		nemesis.TakesOnce
	if r := hunt(scenarios.Usual("register", system)); r.Verdict() != checker.Invalid {
		t.Errorf("without the assumption: %v", r.Verdict())
	}
	system.Assumes |= nemesis.TakesUnsynced
	if r := hunt(scenarios.Usual("register", system)); r.Verdict() != checker.Valid {
		t.Errorf("with the assumption: %v, %v", r.Verdict(), r.Findings)
	}
}

func TestOnlyNewViolationsOfOwnSystemsHaveAWayPast(t *testing.T) {
	own := registers(true)
	known := scenarios.Table{own}.WithKnown(scenarios.KnownFinding{ID: "linearizability", Reason: "no sync"})[0]
	builtIn := scenarios.Must("raft/kv/canary")
	for s, want := range map[*scenarios.Scenario]bool{own: true, known: false, builtIn: false} {
		r := s.Run(1, scenarios.Options{Story: true})
		var story strings.Builder
		if err := r.WriteStory(&story); err != nil || r.Verdict != checker.Invalid {
			t.Fatal(err, r.Verdict)
		}
		if strings.Contains(story.String(), "\npast it ") != want {
			t.Errorf("want a way past: %t\n%s", want, &story)
		}
	}
}

func TestWayPastLearnsOfInterruptedShrinking(t *testing.T) {
	c, err := scenarios.CaseOf(registers(true), 1)
	if err != nil {
		t.Fatal(err)
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	small, err := scenarios.Shrink(ctx, c, scenarios.ShrinkOptions{Workers: 1,
		Progress: func(*scenarios.Shrunk) { interrupt() }})
	if err != nil || !small.Aborted || !small.Case.Guard.Aborted {
		t.Errorf("the case does not show the interruption: %v, %v", small, err)
	}
}
