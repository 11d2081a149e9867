package usual_test

import (
	"testing"

	"schism/scenarios"
	"schism/scenarios/internal/faults/crashlines"
	"schism/scenarios/internal/plans/usual"
)

func TestWeightsBelongToScenarios(t *testing.T) {
	for name, weight := range usual.Weights { // order: the checks are independent
		if s, err := scenarios.Find(name); err != nil || s.Weight < weight {
			t.Errorf("%s does not have the weight %d: %v", name, weight, err)
		}
	}
}

func TestLongListOfLinesHasMoreWeightUntilEachSiteHasHadARun(t *testing.T) {
	for _, tt := range []struct{ servers, sites, runs, want int }{
		{1, 0, 1, 1}, {1, 11, 1, 1}, {1, 30, 1, 5}, {1, 30, 29, 5}, {1, 30, 30, 1}, {1, 1000, 1, usual.MaxLinesFactor},
		{3, 11, 1, 1}, {3, 30, 29, 2}, {3, 30, 30, 1},
	} {
		if got := usual.LinesFactor(&crashlines.List{Sites: tt.sites}, tt.servers, tt.runs); got != tt.want {
			t.Errorf("%+v: got %d", tt, got)
		}
	}
}
