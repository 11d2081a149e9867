//go:build expensive && linux

package programs_test

import (
	"testing"

	"schism/checker"
	"schism/scenarios"
)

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
