package isolation

import (
	"testing"
	"time"

	"schism/nemesis"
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

// idle is a server that never leads.
type idle struct{}

func (idle) Step(sim.Time, sim.Event, *sim.Effects) {}

func TestIsolationCountsOnlyIfTheMajorityIsSound(t *testing.T) {
	for disk, want := range map[string]int{"n1": 1, "n2": 0} {
		schedule, err := nemesis.ParseSchedule("1s disk " + disk + " sync 4s\n2s isolate n1\n9s heal")
		if err != nil {
			t.Fatal(err)
		}
		c := &Counter{Leader: func(sim.View) sim.NodeID { return sim.Server(1) }, Chances: sim.View.Seq}
		sim.Run(sim.Config{Servers: 3, Chooser: sim.NewSeeded(1), Faults: schedule.Planned(),
			Limit: sim.Time(time.Minute), Observers: []sim.Observer{c},
			NewServer: func(sim.NodeID) sim.Machine { return idle{} }})
		if c.Isolations != want {
			t.Errorf("with a slow disk on %s, got %d isolations, want %d", disk, c.Isolations, want)
		}
	}
}
