package shrink

import (
	"strings"
	"testing"

	"schism/scenarios/harness"
)

func TestEditsReachFaultsWithADuration(t *testing.T) {
	raise := func(c *harness.Case) { raiseDiskErrors(c) }
	triple := func(c *harness.Case) { prolong(c, 3) }
	halve := func(c *harness.Case) { scale(c, 50) }
	for _, tt := range []struct {
		name        string
		edit        func(*harness.Case)
		fault, want string
	}{
		{"slow links", slowDown, "links all latency 1ms..1s for 2s", "links all latency 1s for 2s"},
		{"slow disk", slowDown, "disk n1 sync 1ms..1s for 2s", "disk n1 sync 1s for 2s"},
		{"disk errors", raise, "disk n1 sync-error 5% for 2s", "disk n1 sync-error 50% for 2s"},
		{"longer", triple, "pause n1 for 2s", "pause n1 for 6s"},
		{"up to the end", triple, "pause n1 for 5s", "pause n1 for 8s"},
		{"longer clog", triple, "clog n1 -> all for 2s", "clog n1 -> all for 6s"},
		{"full for longer", triple, "fill disk n1 4000 in 1s for 2s", "fill disk n1 4000 in 1s for 6s"},
		{"shorter", halve, "pause n1 for 2s", "pause n1 for 1s"},
		{"never 0", halve, "pause n1 for 1ms", "pause n1 for 1ms"},
		{"longer with a time limit", triple, "before 5s pause n1 for 2s", "before 5s pause n1 for 6s"},
		{"keeps a time limit", slowDown, "before 5s disk n1 sync 1s..2s", "before 5s disk n1 sync 1s..2s"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := caseWith(t, "1s "+tt.fault+"\n9s recover")
			tt.edit(c)
			if got := c.Schedule[0].Do.String(); got != tt.want {
				t.Errorf("got %q, want %q", got, tt.want)
			}
		})
	}
}

func TestHalvingEndsAtTheShortestDuration(t *testing.T) {
	if c := caseWith(t, "0s pause n1 for 1ms"); scale(c, 50) {
		t.Errorf("scale reports a change: %v", c.Schedule)
	}
}

func TestDiskWithADurationGetsFuller(t *testing.T) {
	runs := &fakeRuns{fails: func(happened []string, _ harness.Options) bool {
		return strings.Contains(happened[0], "capacity") && strings.HasSuffix(happened[0], "for 2s")
	}}
	s := searchOf(t, runs, "bug", "1s disk n1 capacity 4096 for 2s")
	if !s.fullerDisks() || strings.Contains(s.Best.Schedule.String(), "4096") {
		t.Errorf("the capacity has not changed: %v", s.Best.Schedule)
	}
}
