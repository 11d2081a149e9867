package classify

import (
	"slices"
	"time"

	"schism/sim"
)

// This file defines the stop of a whole program: the time from the fault that sends SIGTERM to the end of the process.
// A server that is stopping owes no progress, but unlike a faulty one it has no excuse for a wrong action.

// GracePeriod is the default time from SIGTERM to SIGKILL, as in Docker.
const GracePeriod = 10 * time.Second

// IsStopping reports whether the server n is stopping.
func IsStopping(v sim.View, n sim.NodeID) bool {
	m, ok := v.Machine(n).(Stoppable)
	return ok && m.IsStopping()
}

// HasStoppingServer reports whether any server is stopping.
func HasStoppingServer(v sim.View) bool {
	return slices.ContainsFunc(v.Servers(), func(n sim.NodeID) bool { return IsStopping(v, n) })
}

// StopEnd is the way in which a stop has ended.
type StopEnd uint8

// The ends of a stop. The zero value means that the process has got no SIGTERM, or still runs.
const (
	// Graceful means that the process has exited, or has died of SIGTERM because it has no handler.
	Graceful StopEnd = iota + 1
	// Abrupt means that the process was killed, has panicked, or has had a disk error.
	Abrupt
)

// StopEndOf returns the end of the stop of the machine m, which may be nil.
func StopEndOf(m sim.Machine) StopEnd {
	if p, ok := m.(StopReporter); ok {
		return p.StopEnd()
	}
	return 0
}
