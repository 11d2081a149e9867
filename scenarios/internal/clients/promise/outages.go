package promise

import (
	"math"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// Forever is longer than the age of any operation. As an age it means that no crash has followed the operation.
const Forever = time.Duration(math.MaxInt64)

// AnyAge is the window in which a crash may lose everything that came before it.
const AnyAge = Forever - 1

// Unacknowledged is the age of an operation that had no answer, and is less than that of any other. As a window it
// therefore allows dirty reads and nothing else: a crash may lose an update that was read, but never acknowledged.
const Unacknowledged = time.Nanosecond

// Outages is the [sim.Observer] that records the crashes of a run, and the times in which the system was troubled, as
// package classify defines that: a server, a dependency or a link between them was faulty.
//
// The age of an operation at a crash leaves out the time that faults have cost. A server that flushes every 2 s cannot
// do so while it is paused for 5 s, and a replica cannot catch up during a partition.
type Outages struct {
	// Struck is the highest class of the faults so far, or 0.
	Struck Class
	// IsTimed must be set before the run if ages are needed. Otherwise all time counts as free of trouble.
	IsTimed bool
	// IsProgram must be set before the run if the servers are whole programs.
	IsProgram bool
	// GracefulClass must be set before the run to [Workload.GracefulClass], if that applies.
	GracefulClass Class
	// HasAbruptStop is set once a program has got SIGTERM, and has then ended in another way than gracefully.
	HasAbruptStop bool
	// Unwrap must be set before the run. It returns the fault inside an action of the harness, or nil if that action
	// has left the fault out.
	Unwrap func(sim.Action) sim.Action

	// crashes lists all ends of processes, and graceful the events of those that were graceful stops.
	crashes  []moment
	graceful []uint64
	// stopEnd is that of the machine of the last event. The crash of a machine that exits follows its step at once.
	stopEnd classify.StopEnd
	// troubles holds the times in which a fault was present, with or without an effect.
	troubles  spans
	countdown countdown
	// hasFaultyLink is the latest result of classify.HasFaultyLink.
	hasFaultyLink bool
	// isProvoked is set once a provocation has struck.
	isProvoked bool
	// prepared holds the assumptions that the stalls and the midway crashes so far would violate. Such a fault waits
	// for a line or a write, and must not raise the class before it happens: a crash at a line that no goroutine
	// reaches would otherwise excuse a split-brain, by the weaker promise for crashes.
	prepared nemesis.Takes
	// awaitsDiskError holds the same for the faults of disks. Failing syncs must not excuse a server that never syncs.
	awaitsDiskError nemesis.Takes
	// stepped is the node whose machine saw the last event, or 0.
	stepped sim.NodeID
	// isAlone is set at a crash if the system is one server without dependencies.
	isAlone bool
}

// moment is an event of a run.
type moment struct {
	seq uint64
	at  sim.Time
}

// Observe implements [sim.Observer].
func (o *Outages) Observe(v sim.View, s *sim.StepInfo) error {
	isFault := s.Event.Kind == sim.Faulted
	if isFault {
		o.addFault(o.Unwrap(s.Action), s.At)
	}
	if s.Event.Kind == sim.Crashed && s.Node == o.stepped { // a prepared crash ends a step, unlike a plain one
		o.raise(o.prepared)
	}
	if o.awaitsDiskError != 0 && v.HasDiskError() {
		o.raise(o.awaitsDiskError)
		o.awaitsDiskError = 0
	}
	o.stepped = 0
	if s.Machine != nil {
		o.stepped = s.Node
	}

	if s.Event.Kind == sim.Crashed && (!s.Node.IsClient() || s.Node.IsDependency()) {
		o.addCrash(moment{s.Seq, s.At})
		o.isAlone = len(v.Servers()) == 1 && len(v.Dependencies()) == 0
	}
	if o.IsProgram {
		o.stopEnd = classify.StopEndOf(s.Machine)
	}
	if !o.IsTimed {
		return nil
	}
	if isFault || o.hasFaultyLink { // only a fault breaks a link, but a clog or a rule ends by itself
		o.hasFaultyLink = classify.HasFaultyLink(v)
	}
	isTroubled := o.hasFaultyLink || classify.HasFaultyNode(v, nil)
	o.troubles.set(s.At, isTroubled)
	o.countdown.observe(v, o.hasFaultyLink)
	if len(o.crashes) > 0 {
		o.countdown.settled = o.crashes[len(o.crashes)-1].at
	}
	return nil
}

// WithRealAges returns a copy of o in which all time counts, or nil if no disk has stopped the countdown.
func (o *Outages) WithRealAges() *Outages {
	if !o.countdown.hasMetDisk {
		return nil
	}
	plain := *o
	plain.countdown = countdown{}
	return &plain
}

// addCrash records the end of a process.
func (o *Outages) addCrash(crash moment) {
	o.crashes = append(o.crashes, crash)
	switch {
	case o.stopEnd == classify.Graceful:
		o.graceful = append(o.graceful, crash.seq)
	case o.stopEnd == classify.Abrupt:
		o.HasAbruptStop = true
		o.Struck = max(o.Struck, Crashes)
	case o.isProvoked && !o.IsProgram: // only the run shows whether the provocation of a machine ends its process
		o.Struck = max(o.Struck, Crashes)
	}
}

// HasGracefulStop reports whether a program has ended gracefully after SIGTERM.
func (o *Outages) HasGracefulStop() bool { return len(o.graceful) > 0 }

// mayLoseUpdates reports whether the promises take the end of a process for a crash.
func (o *Outages) mayLoseUpdates(end moment) bool {
	return o.GracefulClass == 0 || !slices.Contains(o.graceful, end.seq)
}

// SeesDependencies asks for the events of dependencies. The crash of a database may lose the updates of its servers.
func (o *Outages) SeesDependencies() {}

// addFault records an action that the world has applied at the given time. The world also reports the faults whose time
// limit had passed, although they have done nothing.
func (o *Outages) addFault(a sim.Action, at sim.Time) {
	var takes nemesis.Takes
	switch fault, expiry := classify.Fault(a); {
	case a == nil || at >= expiry:
	case fault == nil: // the world announces that a goroutine has stalled
		takes = o.prepared & nemesis.TakesSpeed
	case classify.CueOf(fault) == classify.AtDiskError:
		o.awaitsDiskError |= fault.Takes()
		takes = fault.Takes() & classify.SlowDisk
	case classify.CueOf(fault) != classify.AtOnce:
		o.prepared |= fault.Takes()
	default:
		takes = fault.Takes()
	}
	o.raise(takes)
}

// raise records that a fault has violated the given assumptions.
func (o *Outages) raise(takes nemesis.Takes) {
	o.Struck = max(o.Struck, classify.ClassOf(takes, o.IsProgram && o.GracefulClass != Pauses))
	o.isProvoked = o.isProvoked || takes&nemesis.TakesCause != 0
}

// isTroubledAt reports whether the system was troubled at the time t.
func (o *Outages) isTroubledAt(t sim.Time) bool {
	return o.troubles.contains(t) || o.countdown.stops.contains(t) // a slow sync can outlast its fault
}

// age returns the time that counts between the return of op and the first crash after its call, or [Forever]. It is
// more than [Unacknowledged] for every successful operation, even if its answer was in flight at the crash.
func (o *Outages) age(op *sim.Op) time.Duration {
	endangers := func(crash moment) bool { return crash.seq > op.CallSeq && o.mayLoseUpdates(crash) }
	i := slices.IndexFunc(o.crashes, endangers)
	switch {
	case i < 0:
		return Forever
	case op.Outcome != sim.OK:
		return Unacknowledged
	}
	return max(Unacknowledged+1, o.countdown.counted(span{op.Return, o.crashes[i].at}))
}

// Ages returns the distinct ages of the operations that a crash has followed, in rising order. These are the windows at
// which the result of [Outages.Excuse] changes, apart from the age of a [SavedLoss].
func (o *Outages) Ages(history []sim.Op) (ages []time.Duration) {
	for i := range history {
		if age := o.age(&history[i]); age != Forever && history[i].Outcome != sim.Failed {
			ages = append(ages, age)
		}
	}
	slices.Sort(ages)
	return slices.Compact(ages)
}

// LeastWindow returns the smallest window for which `holds` returns true, or [Forever] if there is none. If holds
// judges the history by a promise with that window, the result is a lower bound on the age of the oldest lost update.
func (r *Run) LeastWindow(history []sim.Op, holds func(window time.Duration) bool) time.Duration {
	if holds(0) {
		return 0
	}
	ages := r.Ages(history)
	if saved := r.OldestSavedLoss(r.Workload.Model, history); saved.Age > 0 {
		ages = append(ages, saved.Age)
		slices.Sort(ages)
	}
	i, _ := slices.BinarySearchFunc(ages, 0, func(age time.Duration, _ int) int {
		if holds(age) {
			return 1
		}
		return -1
	})
	if i == len(ages) {
		return Forever
	}
	return ages[i]
}

// Round returns an age with the precision that is worth printing: "3ms", "740ms", "1.6s" or "42s".
func Round(age time.Duration) time.Duration {
	switch {
	case age >= 10*time.Second:
		return age.Round(time.Second)
	case age >= time.Second:
		return age.Round(100 * time.Millisecond)
	}
	return max(time.Millisecond, age.Round(time.Millisecond))
}
