package checker

import (
	"testing"

	"schism/sim"
)

// TestLivenessWaitsForALargeState: a member may be behind as long as more and more of a snapshot arrives. A server that
// receives the same part again and again does not recover.
func TestLivenessWaitsForALargeState(t *testing.T) {
	for name, c := range map[string]struct {
		bytes func(second int) int
		found bool
	}{
		"more and more": {func(second int) int { return 64 * second }, false},
		"the same part": {func(second int) int { return 64 * (second % 2) }, true},
		"no part":       {func(int) int { return 64 }, true},
	} {
		v := newLiving(t)
		v.at(4).log = entries(1)
		v.at(4).receiving.position = 2
		for second := range 100 {
			v.at(4).receiving.bytes = c.bytes(second)
			v.wait(1)
		}
		if !c.found {
			v.at(4).log, v.at(4).receiving = entries(1, 1), received{}
			v.wait(2)
		}
		if r := v.l.report(v, sim.StopUntil); (v.found != nil) != c.found || (r.Verdict == Valid) == c.found {
			t.Errorf("%s: found %v, %v", name, v.found, r)
		}
	}
}
