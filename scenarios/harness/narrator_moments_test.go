package harness

import (
	"testing"

	"schism/sim"
)

func TestStoryMentionsALongWaitWhenItsSyncEnds(t *testing.T) {
	for _, tt := range []struct {
		name  string
		open  syncBegun
		ended sim.Token
		want  bool
	}{
		{"the open sync", syncBegun{token: 2}, 2, true},
		{"an earlier sync", syncBegun{token: 2}, 1, false},
		{"no open sync", syncBegun{}, 2, false},
	} {
		c := newNarrator(true)
		c.syncs[0] = tt.open
		c.watchDisk(&sim.StepInfo{Node: sim.Server(1), At: rigSecond,
			Event: &sim.Event{Kind: sim.Synced, Token: tt.ended}})
		rigMentions(t, tt.name, rigStory(c), "disk", tt.want)
	}
}

func TestSidesAreGroupsUnlessACutIsOneWay(t *testing.T) {
	for _, tt := range []struct {
		faults    string
		isTelling bool
		want      string
	}{
		{splitOffN3, true, ": {n1 n2} | {n3}"},
		{splitOffN3, false, ""},
		{"1s cut n1 -> n2", true, ": n1 n3 hear all | n2 hears n3"},
		{"", true, ""},
	} {
		v := rigWorld{faults: tt.faults}.view(t)
		c := newNarrator(tt.isTelling)
		c.cuts = c.anyCut(v)
		rigWant(t, tt.faults, c.sides(v), tt.want)
	}
}
