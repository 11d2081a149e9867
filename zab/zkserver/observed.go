package zkserver

import (
	"slices"

	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
)

// This file shows the log to an observer that follows writes. Its methods are exported for schism's own packages only.

// RequestAt returns the request that the transaction at an index carries out. ok is false if it only records the error
// of a request. The client is always 0, since a transaction names only its session.
func (s *Server) RequestAt(index uint64) (client sim.NodeID, session, xid uint64, ok bool) {
	raw, _ := s.peer.History().At(zab.Index(index))
	txn, err := zkapi.DecodeTxn(raw.Data)
	isError := func(d zkapi.Delta) bool { return d.Kind == zkapi.ErrorTxn }
	ok = err == nil && !isError(txn.Delta) && !slices.ContainsFunc(txn.Subs, isError)
	return 0, uint64(txn.Session), uint64(txn.Xid), ok
}

// SnapshotReign returns the epoch of the transaction after which the history begins.
func (s *Server) SnapshotReign() sim.Reign { return sim.Reign(s.peer.History().Base().Zxid.Epoch()) }

// Stored returns a server that has only the result of [zab.Peer.Stored], or nil.
func (s *Server) Stored(d *sim.Disk) sim.Machine {
	if stored := s.peer.Stored(d); stored != nil {
		return &Server{peer: stored}
	}
	return nil
}
