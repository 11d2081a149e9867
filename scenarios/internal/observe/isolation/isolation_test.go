package isolation

import (
	"testing"
	"time"

	"schism/sim"
)

func TestIsolationCountsOnlyIfAnElectionCouldShow(t *testing.T) {
	const begin, end = sim.Time(10 * time.Second), sim.Time(14 * time.Second)
	for _, tt := range []struct {
		name                  string
		lastChance            sim.Time
		isReplaced            bool
		isolations, elections int
	}{
		{"no chance", 0, false, 0, 0},
		{"an early chance", begin.Add(time.Second), false, 0, 0},
		{"a late chance", begin.Add(3 * time.Second), false, 1, 0},
		{"an early election", begin.Add(time.Second), true, 1, 1},
	} {
		c := Counter{Least: 3 * time.Second, isolated: sim.Server(1), since: begin, isReplaced: tt.isReplaced}
		c.noteChances(1, tt.lastChance)
		c.noteChances(1, end)
		c.end(end)
		if c.Isolations != tt.isolations || c.Elections != tt.elections {
			t.Errorf("%s: %d of %d", tt.name, c.Elections, c.Isolations)
		}
	}
}
