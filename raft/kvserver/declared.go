package kvserver

import (
	"slices"

	"schism/raft"
	"schism/raft/kvapi"
	"schism/sim"
)

// DeclaredCommand returns the data of an entry with an operation that no client of the run has called.
func DeclaredCommand(op *kvapi.Op) []byte { return ownCommand(op) }

// StateAfter returns the state that a snapshot has after the first entries of a log.
func StateAfter(c Config, log []raft.Entry) []byte {
	c.Memory = nil
	c.Raft.Mail = nil
	s := NewServer(c)
	for i := range log {
		s.applyEntry(&log[i], new(sim.Effects))
	}
	return slices.Clone(s.encode())
}
