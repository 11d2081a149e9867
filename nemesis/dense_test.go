package nemesis_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/sim"
)

// TestDensePlansKeepToTheirKinds: a system that rules out a kind of fault never gets it by way of an aim or a lasting
// condition, however little time there is.
func TestDensePlansKeepToTheirKinds(t *testing.T) {
	rapid.Check(t, func(t *rapid.T) {
		assumed := nemesis.Takes(1) << rapid.IntRange(0, 15).Draw(t, "assumption")
		c := nemesis.SwarmConfig{Until: time.Duration(rapid.IntRange(0, 16).Draw(t, "until")) * 500 * ms}
		for _, k := range nemesis.Survivable() {
			if k.Takes()&assumed == 0 {
				c.Kinds = append(c.Kinds, k)
			}
		}
		chooser := sim.NewSeeded(rapid.Uint64().Draw(t, "seed"))
		for range 10 {
			for _, e := range nemesis.Merge(nemesis.Dense(c), nemesis.Aimed(c))(chooser, servers(3), []sim.NodeID{c1}) {
				if e.Do.Takes()&assumed != 0 || !e.When.Waits() && e.When.After > c.Until {
					t.Fatalf("%s", e)
				}
			}
		}
	})
}

func TestAimedDrawsEveryAim(t *testing.T) {
	var text strings.Builder
	for seed := range uint64(50) {
		text.WriteString(drawn("aimed", seed).String())
	}
	for _, aim := range []string{
		`when sent-unsynced#\d+ on n2 before \S+ crash n2 losing 100%`,
		`when replied#.* crash all losing 100%`,
		`\n1ms when (wrote|synced|started)#.* restart n\d`,
		`when .* hold all -> n\d`,
		`after leader-elected#.* hold leader -> all`,
		`rule delay \* by \S+ from leader to all`,
		`pause followers`,
		`after leader-elected#.* split leader\+1`,
		`after leader-elected#.* crash leader losing`,
		`when leader#.* isolate n\d`,
		`when replied#.* cut clients -> n\d`,
	} {
		if !regexp.MustCompile(aim).MatchString(text.String()) {
			t.Errorf("no fault matches %s", aim)
		}
	}
}
