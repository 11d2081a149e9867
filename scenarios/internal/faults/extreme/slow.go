package extreme

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file has the two conditions that are faults. Each lasts until the recovery, so it is repeated after the entries
// of the plan that would end it earlier.

const (
	// startLength is the time for which a start is slow, and longestStall bounds each of its stalls. A stall must
	// outlast a round trip and a sync, but a start has dozens of them.
	startLength  = 4 * time.Second
	longestStall = 160 * time.Millisecond

	// SlowSync and slowerSync are the two bounds on the syncs of a slow disk.
	SlowSync   = time.Second
	slowerSync = 4 * time.Second
	// diskBegins is the time at which a disk becomes slow. A first start may need dozens of syncs, and a server that
	// spent the whole run on them would test nothing.
	diskBegins = 200 * time.Millisecond

	// moment separates a repeated fault from the entry that has ended it. Faults of one instant have a random order.
	moment = time.Millisecond
)

func at(t time.Duration, f nemesis.Fault) nemesis.Entry {
	return nemesis.Entry{When: sim.Trigger{After: t}, Do: f}
}

// before returns an entry that does nothing from the time `end` on. It returns none if the trigger cannot come earlier.
func before(end time.Duration, when sim.Trigger, f nemesis.Fault) nemesis.Schedule {
	switch {
	case when.Since+when.After >= end:
		return nil
	case when.Waits():
		f = nemesis.Before{At: end, Do: f}
	}
	return nemesis.Schedule{{When: when, Do: f}}
}

// recovery returns the time from which the servers must be healthy, and whether the schedule recovers them then.
// Some plans only undo their own faults, for example with a heal.
func (d *drawer) recovery() (end time.Duration, isListed bool) {
	end = d.HealAt
	for _, e := range d.Schedule {
		switch e.Do.(type) {
		case nemesis.Core: // the later faults hit servers that need not return
			return e.When.After, true
		case nemesis.Recover:
			if !e.When.Waits() && e.When.After >= end {
				end = e.When.After
				isListed = true
			}
		}
	}
	return end, isListed
}

// triggersAfter returns a trigger just after each entry whose fault matches. It leaves out the turns, which follow the
// recovery.
func (d *drawer) triggersAfter(matches func(nemesis.Fault) bool) (all []sim.Trigger) {
	for _, e := range d.Schedule {
		fault, _ := classify.Fault(e.Do)
		e.When.After += moment
		if matches(fault) && e.When.Mark != nemesis.MarkTurn && !slices.Contains(all, e.When) {
			all = append(all, e.When)
		}
	}
	return all
}

// slowStart returns the entries that make each start of one server slow.
func (d *drawer) slowStart() nemesis.Schedule {
	scale := time.Duration(d.TimeScale)
	slow := nemesis.StallGoroutine{Target: nemesis.Nodes(d.server())}
	slow.Stall = sim.Stall{Starting: scale * startLength, For: scale * longestStall}
	// In a large program, dense stalls use up the time before the start has got to its last places.
	slow.Stall.Share = sim.Percent * oneOf[sim.Ratio](d, 25, 25, 25, 6)
	slow.Stall.Draw = d.index(1e6)

	end, isListed := d.recovery()
	entries := nemesis.Schedule{at(0, slow)}
	for _, when := range d.triggersAfter(isRecover) {
		entries = append(entries, before(end, when, slow)...)
	}
	if !isListed {
		entries = append(entries, at(end, nemesis.Recover{}))
	}
	return entries
}

func isRecover(f nemesis.Fault) bool {
	_, ok := f.(nemesis.Recover)
	return ok
}

// slowDisk returns the entries that make the syncs of one server slow.
//
// A sync takes its whole time even if the disk is reset meanwhile. So the bound falls before the recovery: with a
// recovery at 12 s, syncs take up to 4 s until 8 s, and up to 1 s until 11 s.
func (d *drawer) slowDisk() (entries nemesis.Schedule) {
	n := d.server()
	longest := oneOf(d, SlowSync, slowerSync)
	end, _ := d.recovery()
	upTo := func(bound time.Duration) nemesis.Fault {
		return nemesis.SetDisk{Target: nemesis.Nodes(n), Disk: sim.DiskProfile{SyncMin: moment, SyncMax: bound}}
	}

	triggers := d.triggersAfter(func(f nemesis.Fault) bool { return resetsDisk(f, n) })
	triggers = append(triggers, sim.Trigger{After: diskBegins})
	if longest > SlowSync && end-longest > diskBegins {
		triggers = append(triggers, sim.Trigger{After: end - longest})
	}
	for _, when := range triggers {
		if !when.Waits() && d.hasDiskFault(n, when.After) {
			continue
		}
		slow := before(end-longest, when, upTo(longest))
		if slow == nil {
			slow = before(end-SlowSync, when, upTo(SlowSync))
		}
		entries = append(entries, slow...)
	}

	if len(entries) == 0 {
		return nil
	}
	return append(entries, at(end-SlowSync, nemesis.ResetDisk{Target: nemesis.Nodes(n)}))
}

// resetsDisk reports whether f surely gives the server n a disk that is healthy, or only a little slow.
func resetsDisk(f nemesis.Fault, n sim.NodeID) bool {
	switch f := f.(type) {
	case nemesis.ResetDisk:
		return includes(f.Target, n)
	case nemesis.SetDisk:
		return includes(f.Target, n) && f.Takes() == nemesis.TakesDiskSpeed && f.Disk.SyncMax < SlowSync
	}
	return isRecover(f)
}

// includes reports whether a target has the server n, whichever server leads.
func includes(t nemesis.Target, n sim.NodeID) bool {
	return t.Role == nemesis.RoleAll || t.Role == nemesis.RoleEveryone || slices.Contains(t.Nodes, n)
}

// hasDiskFault reports whether a fault of the plan is active on the disk of the server n at the time t, as far as that
// is known before the run. A disk has one set of properties, so a slow disk would end that fault.
func (d *drawer) hasDiskFault(n sim.NodeID, t time.Duration) bool {
	var faulty, reset time.Duration = -1, -1
	for _, e := range d.Schedule {
		if e.When.Waits() || e.When.After > t {
			continue
		}

		fault, _ := classify.Fault(e.Do)
		if includes(diskTarget(fault), n) {
			faulty = max(faulty, e.When.After)
		}
		if resetsDisk(fault, n) {
			reset = max(reset, e.When.After)
		}
	}
	return faulty > reset
}

// diskTarget returns the nodes whose disks get other properties from f.
func diskTarget(f nemesis.Fault) nemesis.Target {
	switch f := f.(type) {
	case nemesis.SetDisk:
		return f.Target
	case nemesis.StallDisk:
		return f.Target
	case nemesis.FillDisk:
		return f.Target
	}
	return nemesis.Target{}
}
