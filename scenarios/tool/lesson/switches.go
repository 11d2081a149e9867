package lesson

import (
	"fmt"
	"slices"

	"schism/raft"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/tool/lesson/internal/cluster"
	"schism/sim/printable"
	"schism/zab"
	"schism/zab/zkserver"
)

// Switch changes how the servers work. All are off at first: then every guarantee holds.
type Switch struct {
	// Name is the name in an Experiment.
	Name string `json:"name"`
	// Text says what the switch does, for the menu of the page.
	Text string `json:"text"`
	// Breaks is set if the protocol is wrong with it, and a guarantee can be seen to fail.
	Breaks bool `json:"breaks"`
	// Raft and ZAB say which protocols have the switch.
	Raft bool `json:"raft"`
	ZAB  bool `json:"zab"`
}

// Switches lists all switches.
func Switches() []Switch { return switches }

var switches = listSwitches()

// listSwitches returns the settings of the servers that have a text for the page.
func listSwitches() (list []Switch) {
	for _, row := range tuning.Raft {
		if row.Text != "" {
			list = append(list, Switch{Name: row.Name, Text: row.Text, Breaks: row.Breaks, Raft: true,
				ZAB: tuning.ZAB.Find(row.Name) != nil})
		}
	}
	return list
}

const halfIsEnough = tuning.HalfIsEnough

// turnOn configures the servers of c with the named switches.
func turnOn(c *cluster.Cluster, names []string) error {
	if c.Quorum = c.Servers/2 + 1; slices.Contains(names, halfIsEnough) {
		if c.Quorum = splitbrain.Half(c.Servers); c.Classroom {
			names = append(slices.Clip(names), tuning.NoCheckQuorum) // that check counts a majority
		}
	}
	var on []Switch
	for _, name := range names {
		i := slices.IndexFunc(switches, func(s Switch) bool { return s.Name == name })
		if i < 0 {
			return fmt.Errorf("there is no switch %s", printable.Excerpt(name))
		}
		on = append(on, switches[i])
	}
	c.TuneRaft = func(config *kvserver.Config) {
		config.Raft.Rules = &raft.Rules{}
		for _, s := range on {
			tuning.Raft.Find(s.Name).TurnOn(config)
		}
	}
	c.TuneZAB = func(config *zkserver.Config) {
		config.Zab.Rules = &zab.Rules{}
		for _, s := range on {
			if s.ZAB {
				tuning.ZAB.Find(s.Name).TurnOn(config)
			}
		}
	}
	return nil
}
