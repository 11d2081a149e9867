package drive

import (
	"testing"

	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/sim"
)

func TestEveryLineExcludesOnlyFaultsThatItLacks(t *testing.T) {
	for _, tt := range []struct {
		line, now  string
		isExcluded bool
	}{
		{"2.004s split {n1} | {n2 n3}", "2s..2.02s split any", false},
		{"2.004s split {n2} | {n1 n3} for 1.016s", "2s..2.02s split any for 1s", false},
		{"2.004s crash n3", "2s..2.02s crash 1 server", false},
		{"2.004s split {n1} | {n2 n3}", "2s..2.02s pause n1", true},
	} {
		calm := userTest{}.scenario()
		original := harness.DrawCase(calm.WithFaults(tt.line), 1, sim.NewSeeded(1))
		c := caseedit.Inputs(original)
		c.Guard = &harness.Guard{Original: original}

		plan := NewPlan(TableOf([]*harness.Scenario{calm.WithFaults(tt.now)}))
		if excluded := newDriver(plan).fitToTest(c, &reported{}); (excluded != nil) != tt.isExcluded {
			t.Errorf("%q excludes %q from %q", tt.now, excluded, tt.line)
		}
	}
}
