//go:build expensive

package audit

import (
	"testing"

	"schism/nemesis"
	"schism/scenarios"
)

// TestPlansKeepToTheirBudgets checks 200 schedules of each scenario. It also checks that each part of a budget is
// used by one of them: a budget that allows everything would mean nothing.
func TestPlansKeepToTheirBudgets(t *testing.T) {
	for _, s := range scenarios.All {
		var taken nemesis.Takes
		for seed := uint64(1); seed <= 200; seed++ {
			schedule := s.Schedule(seed)
			taken |= schedule.Takes()
			if err := s.Budget.Exceeded(schedule); err != nil {
				t.Errorf("%s seed %d: %v", s.Name, seed, err)
				break
			}
		}
		if unused := s.Budget.Takes &^ taken; unused != 0 {
			t.Errorf("%s: no fault uses the part %s of the budget", s.Name, unused)
		}
	}
}
