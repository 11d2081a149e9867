package harness

import (
	"slices"
	"time"

	"schism/checker"
	"schism/scenarios/internal/clients/calls"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// This file shows a live run to its test.

// lookouts is the observer of a live run that serves the test. It outlasts the worlds of the run.
type lookouts struct {
	// receivers lists the arguments of OnMessage. isMuted is set while a new world repeats the past, which they have
	// seen already.
	receivers []func(from, to sim.NodeID, m sim.Message)
	isMuted   bool
	// versions has the result of LogVersion for each server.
	versions []uint64
}

// Observe implements [sim.Observer].
func (o *lookouts) Observe(_ sim.View, s *sim.StepInfo) error {
	if classify.IsServer(s.Node) && (s.Event.Kind == sim.Start || slices.ContainsFunc(s.Effects, isDiskWrite)) {
		o.versions[s.Node.Number()-1]++
	}

	_, isCall := s.Event.Msg.(*calls.Order)
	if o.isMuted || s.Event.Kind != sim.Receive || isCall {
		return nil
	}
	for _, receive := range o.receivers {
		receive(s.Event.From, s.Node, s.Event.Msg)
	}
	return nil
}

// isDiskWrite reports whether an effect changes the contents of a file.
func isDiskWrite(f sim.Effect) bool {
	return f.Kind == sim.EffectAppend || f.Kind == sim.EffectReplace || f.Kind == sim.EffectTruncate
}

// OnMessage shows each further message to f when it is received, and none twice.
func (l *liveRun) OnMessage(f func(from, to sim.NodeID, m sim.Message)) {
	l.lookouts.receivers = append(l.lookouts.receivers, f)
}

// Replica returns the log of a server, or nil if the server is down or shows none. It is valid until the next event.
func (l *liveRun) Replica(n sim.NodeID) checker.Replica {
	m := l.View().Machine(n)
	if m == nil {
		return nil
	}
	return l.runner.Host.Replica(m)
}

// LogVersion returns a number that changes whenever a server starts or writes to its disk.
func (l *liveRun) LogVersion(n sim.NodeID) uint64 { return l.lookouts.versions[n.Number()-1] }

// Hurry lets the lines that follow at once happen within nanoseconds. A line usually waits for the next whole
// millisecond, which reads better, but is longer than a message may take.
func (l *liveRun) Hurry() { l.hurriesUntil = l.now.Add(time.Microsecond) }

// nextInstant returns the earliest time for the next line, and the distance to the next try if that time is taken.
func (l *liveRun) nextInstant() (at sim.Time, retry time.Duration) {
	if l.now < l.hurriesUntil {
		return l.now + 1, time.Nanosecond
	}
	return sim.Time((l.now.Sub(0) + time.Millisecond).Truncate(time.Millisecond)), time.Microsecond
}
