package nemesis

import (
	"fmt"
	"slices"
	"strings"

	"schism/sim"
	"schism/sim/printable"
)

// Takes is a set of assumptions on which a system may rely. Every fault declares the assumptions that it takes away. If
// System.Assumes lists one of them, the default scenarios leave out that fault; see also [Budget].
type Takes uint32

// The assumptions that faults take away.
const (
	// TakesDelivery is the assumption that every message arrives. It rules out partitions, and other faults that lose
	// messages.
	TakesDelivery Takes = 1 << iota
	// TakesLatency is the assumption that messages are never unusually late. It rules out faults that delay or hold
	// back messages.
	TakesLatency
	// TakesOrder is the assumption that messages arrive roughly in the order in which they were sent. It rules out
	// faults that reorder or duplicate messages, or delay some more than others.
	TakesOrder
	// TakesOnce is the assumption that no message arrives twice. It rules out faults that duplicate messages.
	TakesOnce
	// TakesStreams is the assumption that connections can be opened, and stay open until one end closes them. It rules
	// out faults that break or block connections, including "rule drop", since dropping a message ends its connection.
	TakesStreams
	// TakesProcesses is the assumption that processes do not crash. It rules out all crashes.
	TakesProcesses
	// TakesSteps is the assumption that a server never crashes partway through handling an event. It rules out the
	// fault "crash ... midway".
	TakesSteps
	// TakesSpeed is the assumption that processes are never paused or slowed down. It rules out faults that pause,
	// block or slow down a server or a goroutine.
	TakesSpeed
	// TakesUnsynced is the assumption that written data survives even if it was not synced. It rules out power losses
	// and failed syncs.
	TakesUnsynced
	// TakesDiskSpeed is the assumption that disks never slow down. It rules out slow and hanging disks.
	TakesDiskSpeed
	// TakesDiskSuccess is the assumption that disk writes and syncs succeed. It rules out write errors, failed syncs
	// and full disks.
	TakesDiskSuccess
	// TakesDurable is the assumption that synced data is never lost or corrupted. It rules out damaged disks, and disks
	// that only pretend to sync.
	TakesDurable
	// TakesWall is the assumption that wall clocks show the right time, apart from drift. It rules out the clock faults
	// "jump", "slew" and "coarsen".
	TakesWall
	// TakesRate is the assumption that clocks never change their speed. It rules out the fault "drift".
	TakesRate
	// TakesRunning is the assumption that clocks never stop. It rules out the fault "freeze".
	TakesRunning
	// TakesCause is the assumption that servers decide for themselves when to start an election or take a snapshot. It
	// rules out the fault "provoke", which forces such actions.
	TakesCause

	takesEnd
)

var takesNames = [...]string{"delivery", "latency", "order", "once", "streams", "processes", "steps", "speed",
	"unsynced", "disk-speed", "disk-success", "durable", "wall", "rate", "running", "cause"}

// String returns the names of what is in t, "delivery processes", or "nothing".
func (t Takes) String() string {
	var names []string
	for i, name := range takesNames {
		if t&(1<<i) != 0 {
			names = append(names, name)
		}
	}
	if t >= takesEnd {
		names = append(names, "Takes(?)")
	}
	if names == nil {
		return "nothing"
	}
	return strings.Join(names, " ")
}

// Takes returns what the faults of s take, all together.
func (s Schedule) Takes() Takes {
	var t Takes
	for _, e := range s {
		t |= e.Do.Takes()
	}
	return t
}

// Budget is what a system must survive: which of its guarantees hold is up to who declares it.
type Budget struct {
	// Takes is what may be taken.
	Takes Takes
	// DriftPPM bounds by how much clocks may run fast or slow, in parts per million either way. It is for TakesRate.
	DriftPPM int32
	// Damaged is of how many servers at most the durable state may be taken. It is for TakesDurable.
	Damaged int
}

// String returns "delivery durable rate, drift up to 500ppm, damage to 1".
func (b Budget) String() string {
	s := b.Takes.String()
	if b.Takes&TakesRate != 0 {
		s += fmt.Sprintf(", drift up to %dppm", b.DriftPPM)
	}
	if b.Takes&TakesDurable != 0 {
		s += fmt.Sprintf(", damage to %d", b.Damaged)
	}
	return s
}

// Exceeded returns an error that names the first fault of s that takes more than b allows, nil if none does.
func (b Budget) Exceeded(s Schedule) error {
	var damaged []sim.NodeID
	for _, e := range s {
		if more := e.Do.Takes() &^ b.Takes; more != 0 {
			return fmt.Errorf("nemesis: takes %s, the budget is %s: %s", more, b, printable.Excerpt(e.String()))
		}
		do := plainFault(e.Do)
		if d, ok := do.(Drift); ok && (d.PPM > b.DriftPPM || d.PPM < -b.DriftPPM) {
			return fmt.Errorf("nemesis: the budget is %s: %s", b, printable.Excerpt(e.String()))
		}
		if do.Takes()&TakesDurable == 0 {
			continue
		}
		if !b.allows(do, &damaged) {
			return fmt.Errorf("nemesis: damages another server, the budget is %s: %s", b,
				printable.Excerpt(e.String()))
		}
	}
	return nil
}

// allows adds the servers that f damages to damaged, and reports whether b allows that many. A role can mean any
// server, so it is never allowed.
func (b *Budget) allows(f Fault, damaged *[]sim.NodeID) bool {
	d, ok := f.(damager)
	if !ok || slices.ContainsFunc(d.damages().members(), isRole) {
		return false
	}
	for _, n := range d.damages().Nodes {
		if !slices.Contains(*damaged, n) {
			*damaged = append(*damaged, n)
		}
	}
	return len(*damaged) <= b.Damaged
}

// A damager is a fault that can take durable state.
type damager interface {
	// damages returns the nodes whose durable state the fault takes.
	damages() Target
}
