package kvserver

import (
	"schism/raft"
	"schism/raft/kvapi"
	"schism/sim"
)

// This file shows the log to an observer that follows writes. Its methods are exported for schism's own packages only.

// RequestAt returns the name of the request that the entry at an index carries out. ok is false if there is none.
func (s *Server) RequestAt(index uint64) (client sim.NodeID, session, seq uint64, ok bool) {
	e, _ := s.raft.Log().Entry(raft.Index(index))
	name, ok := NameOf(&e)
	if ok && e.Type == raft.EntryNormal {
		// A change of the members that the leader accepts has its own type. Only a refusal is logged as a command.
		c, _ := DecodeCommand(e.Data)
		ok = c.Op.Kind < kvapi.MemberAdd || c.Op.Kind >= kvapi.MemberList
	}
	return name.Client, uint64(name.Session), uint64(name.Seq), ok
}

// SnapshotReign returns the term of the entry after which the log begins.
func (s *Server) SnapshotReign() sim.Reign { return sim.Reign(s.raft.Log().Base().Term) }

// Stored returns a server that has only the result of [raft.Node.Stored], or nil.
func (s *Server) Stored(d *sim.Disk) sim.Machine {
	if stored := s.raft.Stored(d); stored != nil {
		return &Server{raft: stored}
	}
	return nil
}
