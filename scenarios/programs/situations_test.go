//go:build expensive && linux

package programs_test

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

func TestSituationsFindTheirBugs(t *testing.T) {
	for _, tt := range []struct {
		bug, scenario string
		recordedSeed  uint64
	}{
		{"longest-log-wins", "new-leaders", 7}, {"early-answer", "blackout", 2}, {"short-batch", "far-behind", 6},
		{"unsaved-vote", "late-votes", 3},
	} {
		t.Run(tt.scenario, func(t *testing.T) {
			const seeds = 50
			if r := usual(t, appendingRaft(""), tt.scenario).Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
				t.Fatalf("without the bug: %s %v", r.Verdict, r.Violations)
			}
			s := usual(t, appendingRaft(tt.bug), tt.scenario)
			for _, seed := range recordedFirst(tt.recordedSeed, seeds) {
				if r := s.Run(seed, scenarios.Options{}); r.Verdict == checker.Invalid {
					t.Logf("seed %d: %s", seed, r.ID())
					return
				}
			}
			t.Errorf("%d seeds have not found %s", seeds, tt.bug)
		})
	}
}

func TestProgramMayRefuseToStartOnDamagedFiles(t *testing.T) {
	s := scenarios.DamagedFiles("raft", raft("").System(t), "state")
	for seed := uint64(1); seed <= 20; seed++ {
		r := s.Run(seed, scenarios.Options{Story: true})
		if strings.HasPrefix(r.ID(), "liveness") {
			t.Fatal(r.Story())
		}
		if r.Verdict == checker.Valid && strings.Contains(r.Story(), "stops by itself: exit status 1") {
			return
		}
	}
	t.Error("no server has refused to start")
}

func TestDamageToAMissingFileOfAProgramHasNoEffect(t *testing.T) {
	s := usual(t, raft(""), "calm").WithFaults("2s rot n1 file state bits 1; 2.1s rot n1 file stat bits 1")
	story := s.Run(1, scenarios.Options{Story: true}).Story()
	if !strings.Contains(story, "n1 had no file stat\n") || strings.Contains(story, "had no file state") {
		t.Error(story)
	}
}

func TestSettingsDependOnTheScenario(t *testing.T) {
	first, second := usual(t, kv(""), "calm"), usual(t, kv(""), "calm")
	second.Name += "-again"
	a, b := scenarios.DrawCase(first, 1, sim.NewSeeded(1)), scenarios.DrawCase(second, 1, sim.NewSeeded(1))
	if slices.Equal(a.Settings, b.Settings) {
		t.Errorf("both have %v", a.Settings)
	}
}
