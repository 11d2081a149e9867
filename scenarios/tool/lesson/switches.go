package lesson

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"schism/raft"
	"schism/raft/kvserver"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/scenarios/internal/builtin/tuning"
	"schism/scenarios/internal/cases/quorums"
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

// isQuorumSwitch reports whether a switch has the size of a quorum, as "election-quorum=4" does.
func isQuorumSwitch(name string) bool {
	setting, _, _ := strings.Cut(name, "=")
	return slices.Contains(quorums.Settings, setting)
}

// chooseQuorums sets c.Quorums by the named switches. Like Raft's other switches, they have no effect on ZAB.
func chooseQuorums(c *cluster.Cluster, names []string) error {
	values := map[string]string{}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(names))) {
		setting, value, _ := strings.Cut(name, "=")
		if _, isRepeated := values[setting]; isRepeated {
			return fmt.Errorf("the switch %s has two values", printable.Excerpt(setting))
		}
		values[setting] = value
	}

	q, err := quorums.Parse(c.Servers, func(setting string) string {
		if value, isGiven := values[setting]; isGiven {
			return value
		}
		return quorums.Majority
	})
	if q != nil && !q.ArePlain() {
		return errors.New("the page takes only a number for a quorum; for a rule, use the subcommand show")
	}
	if q != nil && slices.Contains(names, halfIsEnough) {
		return fmt.Errorf("the size of a quorum cannot be combined with the switch %s", halfIsEnough)
	}
	if !c.ZAB {
		c.Quorums = q
	}
	return err
}

// turnOn configures the servers of c with the named switches.
func turnOn(c *cluster.Cluster, names []string) error {
	if c.Quorum = c.Servers/2 + 1; slices.Contains(names, halfIsEnough) {
		if c.Quorum = splitbrain.Half(c.Servers); c.Classroom {
			names = append(slices.Clip(names), tuning.NoCheckQuorum) // that check counts a majority
		}
	}
	if err := chooseQuorums(c, names); err != nil {
		return err
	}

	var on []Switch
	for _, name := range slices.DeleteFunc(slices.Clone(names), isQuorumSwitch) {
		i := slices.IndexFunc(switches, func(s Switch) bool { return s.Name == name })
		if i < 0 {
			return fmt.Errorf("there is no switch %s", printable.Excerpt(name))
		}
		on = append(on, switches[i])
	}
	c.TuneRaft = func(config *kvserver.Config) {
		config.Raft.Rules = &raft.Rules{}
		config.Raft.Quorums = c.Quorums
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
