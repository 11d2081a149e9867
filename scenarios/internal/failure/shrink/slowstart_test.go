package shrink

import (
	"slices"
	"testing"
	"time"

	"schism/nemesis"
	"schism/sim"
)

func TestNeededStallsAreFoundWithinTheTries(t *testing.T) {
	for _, tt := range []struct {
		stalls int
		needed []time.Duration
	}{{1, []time.Duration{0}}, {2, []time.Duration{0, 1}}, {1000, []time.Duration{0}}, {1000, []time.Duration{777}},
		{60, []time.Duration{7, 41}}} {
		var all nemesis.Schedule
		for i := range time.Duration(tt.stalls) {
			all = append(all, nemesis.Entry{When: sim.Trigger{After: i}})
		}

		tries, left := 0, 0
		narrow(all, func(some nemesis.Schedule) bool {
			tries++
			for _, at := range tt.needed {
				if !slices.ContainsFunc(some, func(e nemesis.Entry) bool { return e.When.After == at }) {
					return false
				}
			}
			left = len(some)
			return true
		})
		if left != len(tt.needed) || tries >= maxPinTries {
			t.Errorf("%d of %d stalls are left after %d tries, want those of %d", left, tt.stalls, tries, tt.needed)
		}
	}
}
