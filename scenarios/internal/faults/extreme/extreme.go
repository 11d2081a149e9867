// Package extreme draws the extreme conditions of the default scenarios: a slow start, a slow disk, and a large value.
//
// In a simulation, a server starts in no time, saves a snapshot in milliseconds, and stores values of a few bytes. So
// nothing overlaps the work that takes seconds in production, and no buffer reaches its limit. A condition removes one
// of these advantages from a run of any scenario, and removes no fault from its plan. A disk has one set of
// properties, though, so a slow disk can end a disk fault whose server or time is not known before the run.
//
// A condition consists of ordinary faults or operations. Cases list them, and so need nothing of the draw.
package extreme

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Condition names an extreme condition, as reports do.
type Condition string

// The conditions.
const (
	None       Condition = ""
	SlowStart  Condition = "a slow start"
	SlowDisk   Condition = "a slow disk"
	LargeValue Condition = "a large value"
)

// shares has an element for each twelfth of the runs. A large value is rare, since it makes a run more expensive.
var shares = []Condition{None, None, None, None, None, None,
	SlowDisk, SlowDisk, SlowDisk, SlowStart, SlowStart, LargeValue}

// Takes holds the assumptions that the conditions can violate.
const Takes = nemesis.TakesSpeed | nemesis.TakesDiskSpeed

// Run describes a run before it gets a condition. Its times count from the beginning of the faults.
type Run struct {
	Schedule nemesis.Schedule
	Servers  []sim.NodeID
	// HealAt is the time by which the faults have ended, and TimeScale the factor that has stretched them.
	HealAt    time.Duration
	TimeScale int
	// Assumes holds the assumptions that no condition may violate.
	Assumes nemesis.Takes
	// HasStarts is set if a server may start during the faults, for the first time or again.
	HasStarts bool
}

// Draw gives half of the runs one condition. It returns the schedule with the faults of that condition, and the large
// value, which is mostly the zero Value. All random choices have the given key, so the plan keeps its own.
func Draw(c sim.Chooser, key sim.Key, r Run) (nemesis.Schedule, Value) {
	d := &drawer{Run: r, chooser: c, key: key}
	condition := oneOf(d, shares...)
	if condition == SlowStart && !r.HasStarts {
		condition = SlowDisk
	}

	switch {
	case condition == LargeValue:
		return r.Schedule, d.largeValue()
	case condition == SlowStart && r.Assumes&nemesis.TakesSpeed == 0:
		return d.with(d.slowStart()), Value{}
	case condition == SlowDisk && r.Assumes&nemesis.TakesDiskSpeed == 0:
		return d.with(d.slowDisk()), Value{}
	}
	return r.Schedule, Value{}
}

// Of returns the condition that a fault causes, whether it was drawn here, by a plan, or written by the user.
func Of(a sim.Action) Condition {
	switch fault, _ := classify.Fault(a); f := fault.(type) {
	case nemesis.StallGoroutine:
		if f.Stall.Starting > 0 {
			return SlowStart
		}
	case nemesis.SetDisk:
		if f.Disk.SyncMax >= SlowSync {
			return SlowDisk
		}
	}
	return None
}

// drawer makes the random choices for one run.
type drawer struct {
	Run
	chooser sim.Chooser
	key     sim.Key
}

func (d *drawer) index(n int) int { return d.chooser.Index(d.key, n) }

// oneOf draws one of the values. The first is the simplest.
func oneOf[T any](d *drawer, values ...T) T { return values[d.index(len(values))] }

// with returns a copy of the schedule that has the given entries too.
func (d *drawer) with(added nemesis.Schedule) nemesis.Schedule {
	all := slices.Concat(d.Schedule, added)
	all.Sort()
	return all
}

// server draws the server that is slow. Mostly it is the one that the plan takes away most often, since that server has
// the most to recover and to catch up on.
func (d *drawer) server() sim.NodeID {
	chosen := oneOf(d, d.Servers...)
	if d.index(4) == 0 {
		return chosen
	}

	absences := map[sim.NodeID]int{}
	for _, e := range d.Schedule {
		if away := takenAway(e.Do).Nodes; len(away) == 1 && e.When.Mark != nemesis.MarkTurn {
			absences[away[0]]++
		}
	}
	for _, n := range d.Servers {
		if absences[n] > absences[chosen] {
			chosen = n
		}
	}
	return chosen
}

// takenAway returns the servers that miss updates because of a fault.
func takenAway(a sim.Action) nemesis.Target {
	switch fault, _ := classify.Fault(a); f := fault.(type) {
	case nemesis.Crash:
		return f.Target
	case nemesis.Isolate:
		return f.Target
	case nemesis.Deafen:
		return f.Target
	case nemesis.Pause:
		return f.Target
	}
	return nemesis.Target{}
}
