package shrink

import (
	"testing"

	"github.com/google/go-cmp/cmp"

	"schism/scenarios/harness"
)

func TestRecordedSettingShiftsNoRandomChoice(t *testing.T) {
	seedsWith := func(settings ...harness.Setting) (seeds []uint64) {
		s := searchOf(t, needs("crash n1"), "bug", "1s crash n1\n9s recover")
		p := s.past()
		for range 20 {
			c := caseWith(t, "1s crash n1\n9s recover")
			c.Settings = settings
			p.vary(c)
			seeds = append(seeds, c.Seed)
		}
		return seeds
	}

	if diff := cmp.Diff(seedsWith(), seedsWith(harness.Setting{Name: "faults.as-written", Value: "true"})); diff != "" {
		t.Errorf("the variations have other seeds (-without the setting +with it):\n%s", diff)
	}
}
