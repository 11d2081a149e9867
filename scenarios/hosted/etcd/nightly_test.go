//go:build expensive && nightly && linux

package etcd

import (
	"slices"
	"testing"

	"schism/scenarios"
	"schism/sim"
)

func init() {
	*runs = 17
	repeatEvery = 1
}

var _ = TestRunsAreValidAndRepeat

// The marks come from etcd's log, whose wording a new release may change.
func TestScenariosReachTheirMarks(t *testing.T) {
	for _, s := range table(t) {
		missing := slices.Clone(s.Want)
		for seed := uint64(1); seed <= 20 && len(missing) > 0; seed++ {
			r := s.Run(seed, scenarios.Options{})
			missing = slices.DeleteFunc(missing, func(mark string) bool {
				return slices.ContainsFunc(r.Reached, func(m sim.Reached) bool { return m.Mark == mark })
			})
		}
		if len(missing) > 0 {
			t.Errorf("%s does not reach %v", s.Name, missing)
		}
	}
}
