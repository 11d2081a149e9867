package rapidcheck

import (
	"testing"
	"time"
)

func TestCountdownLeavesTimeForTheReport(t *testing.T) {
	for _, tt := range []struct {
		name         string
		timeout, run time.Duration
		isHalved     bool
		runs         int
	}{
		{"short timeout", 10 * time.Second, time.Second, false, 7},
		{"long timeout", 600 * time.Second, time.Second, false, 588},
		{"after a failure", 610 * time.Second, time.Second, true, 298},
		{"only the first run", time.Second, time.Minute, false, 1},
	} {
		t.Run(tt.name, func(t *testing.T) {
			now := time.Unix(0, 0)
			c := countdownTo(now.Add(tt.timeout), func() time.Time { return now })
			if tt.isHalved {
				c.Halve()
			}

			runs := 0
			for ; !c.IsOver(); runs++ {
				now = now.Add(tt.run)
			}
			if runs != tt.runs {
				t.Errorf("it allows %d runs, want %d", runs, tt.runs)
			}
		})
	}
}
