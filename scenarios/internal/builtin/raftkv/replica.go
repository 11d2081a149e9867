package raftkv

import (
	"schism/checker"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/sim"
)

// RaftDecorator is a machine that wraps a server, usually to add a bug.
type RaftDecorator interface {
	sim.Machine
	sim.Leader
	raft.Host
	Decorated() *kvserver.Server
}

// raftServerOf returns the server that m is or wraps, nil if there is none.
func raftServerOf(m sim.Machine) *kvserver.Server {
	switch m := m.(type) {
	case *kvserver.Server:
		return m
	case RaftDecorator:
		return m.Decorated()
	}
	return nil
}

// raftReplica is the [checker.Replica] of a server.
type raftReplica struct{ *kvserver.Server }

// raftReplicaOf is a [checker.Adapter].
func raftReplicaOf(m sim.Machine) checker.Replica {
	if s := raftServerOf(m); s != nil {
		return raftReplica{s}
	}
	return nil
}

// FirstPosition implements [checker.Replica].
func (r raftReplica) FirstPosition() checker.Position { return Log{r.Raft()}.FirstPosition() }

// LastPosition implements [checker.Replica].
func (r raftReplica) LastPosition() checker.Position { return Log{r.Raft()}.LastPosition() }

// CommittedPosition implements [checker.Replica].
func (r raftReplica) CommittedPosition() checker.Position { return Log{r.Raft()}.CommittedPosition() }

// AppliedPosition implements [checker.Replica].
func (r raftReplica) AppliedPosition() checker.Position { return Log{r.Raft()}.AppliedPosition() }

// EntryAt implements [checker.Replica].
func (r raftReplica) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	return Log{r.Raft()}.EntryAt(p)
}

// TouchedFrom implements [checker.Replica].
func (r raftReplica) TouchedFrom() checker.Position { return Log{r.Raft()}.TouchedFrom() }

// Vote implements [checker.Replica].
func (r raftReplica) Vote() (sim.Reign, sim.NodeID) { return Log{r.Raft()}.Vote() }

// StateHash implements [checker.Replica].
func (r raftReplica) StateHash() (checker.Position, sim.Digest) {
	applied, hash := r.Server.StateHash()
	return checker.Position(applied), hash
}

// Received implements [checker.Receiving].
func (r raftReplica) Received() (checker.Position, int) {
	of, bytes := r.Raft().Receiving()
	return checker.Position(of.Last.Index), bytes
}

// EntryText implements [checker.Described].
func (r raftReplica) EntryText(p checker.Position) string {
	e, ok := r.Raft().Log().Entry(raft.Index(p))
	if ok && e.Type == raft.EntryConfig {
		return "new membership"
	}
	if !ok || e.Type != raft.EntryNormal {
		return ""
	}

	c, err := kvserver.DecodeCommand(e.Data)
	switch {
	case err != nil || c.Client == 0 && c.Op.Kind != kvapi.Put:
		return ""
	case c.Op.Kind >= kvapi.MemberAdd && c.Op.Kind < kvapi.MemberList:
		// A change that the leader accepts becomes an entry of its own type. Only a refusal is logged as a command.
		return "refusal of " + c.Op.String()
	}
	return c.Op.String()
}

// Follows implements [checker.Described].
func (r raftReplica) Follows() sim.NodeID { return r.Raft().Leader() }
