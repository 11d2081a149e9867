package node

import (
	"slices"
	"time"

	"schism/sim"
)

// Offsets selects how far the wall clocks of processes are apart. Simulated processes start at one instant, which real
// ones do not. With equal clocks, those that seed from the time would draw the same identities and timeouts.
type Offsets int

const (
	// DistinctOffsets are drawn below 1 µs, with 1 ns more where two would be equal. They are the default, since a
	// system that assumes synchronized clocks could fail with greater ones.
	DistinctOffsets Offsets = iota
	// SpreadOffsets add spreadStep from server to server, for programs that seed from microseconds or milliseconds.
	// Servers with a lease always have that step.
	SpreadOffsets
	// SecondOffsets add a second more than that, for programs that seed from whole seconds.
	SecondOffsets
)

// spreadStep is no whole millisecond, since the times of faults are.
const spreadStep = 1100 * time.Microsecond

// clockOffset returns the time by which the wall clock of a new process with the given seed is ahead.
func (p *process) clockOffset(seed sim.Digest) time.Duration {
	offset := time.Duration(seed % 1000)
	switch {
	case p.id.IsClient():
	case p.run.Offsets == SecondOffsets:
		offset += time.Duration(p.id.Number()-1) * (time.Second + spreadStep)
	case p.run.Offsets == SpreadOffsets || p.run.Lease != nil:
		offset += time.Duration(p.id.Number()-1) * spreadStep
	}
	return p.run.starts.claim(p.host.View().Now(), offset)
}

// starts lists the offsets of the processes that have started at the time "at".
type starts struct {
	at      sim.Time
	offsets []time.Duration
}

// claim returns the least offset, from the given one on, that no other process has claimed at the time now.
func (s *starts) claim(now sim.Time, offset time.Duration) time.Duration {
	if s.at != now {
		*s = starts{at: now}
	}
	for slices.Contains(s.offsets, offset) {
		offset++
	}
	s.offsets = append(s.offsets, offset)
	return offset
}
