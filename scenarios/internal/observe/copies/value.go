package copies

import (
	"schism/checker"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// value is a written value, with the servers that have it.
type value struct {
	// number counts the values of a run from 1, in the order of their calls.
	number int
	Pattern
	received, written, synced checker.ServerSet
	// origin is the server that has first stored or broadcast the value, or 0.
	origin       sim.NodeID
	originatedAt sim.Time
	lastSent     transfer
	isSeen       bool
	// safe holds the servers that had a safe copy at the acknowledgement. isSuspect is set if they were too few.
	safe      checker.ServerSet
	isSuspect bool
	// writtenLate holds the servers that have written the value when it was no longer recent. Only reports use it.
	writtenLate checker.ServerSet
	// hasGap is set if the value was not searched for during some time before its acknowledgement.
	hasGap bool
}

// transfer is a message between two servers.
type transfer struct {
	from, to sim.NodeID
	at       sim.Time
}

// newValue returns the value that an operation writes, or nil if it has no unique one.
func newValue(operation string) *value {
	op := Parse(operation)
	if op.Unique == nil {
		return nil
	}
	return &value{Pattern: NewPattern(op.Value)}
}

// in returns the servers that have x in a medium.
func (x *value) in(m Medium) checker.ServerSet {
	switch {
	case m == Synced:
		return x.synced
	case m == Written:
		return x.written
	case x.origin == 0:
		return x.received
	}
	return x.received | only(x.origin)
}

// payload returns the bytes of a message of a program, or the text of a message of a machine.
func payload(m sim.Message) []byte {
	if s, ok := m.(programio.Segment); ok {
		return s.Bytes()
	}
	return []byte(m.String())
}
