package zabzk

import (
	"schism/checker"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
)

// Decorator is a machine that wraps a server, usually to add a bug.
type Decorator interface {
	sim.Machine
	Decorated() *zkserver.Server
}

// zabServerOf returns the server that m is or wraps, nil if there is none.
func zabServerOf(m sim.Machine) *zkserver.Server {
	switch m := m.(type) {
	case *zkserver.Server:
		return m
	case Decorator:
		return m.Decorated()
	}
	return nil
}

// zabReplica is the [checker.Replica] of a server. It also implements the interfaces of package zkspec.
type zabReplica struct{ *zkserver.Server }

// zabReplicaOf is a [checker.Adapter].
func zabReplicaOf(m sim.Machine) checker.Replica {
	if s := zabServerOf(m); s != nil {
		return zabReplica{s}
	}
	return nil
}

// TxnAt implements [zkspec.Log].
func (r zabReplica) TxnAt(p checker.Position) (zkapi.Zxid, []byte, bool) {
	h := r.Zab().History()
	t, ok := h.At(zab.Index(p))
	return zkapi.Zxid(t.Zxid), t.Data, ok && zab.Index(p) > h.Base().Index
}

// FirstPosition implements [checker.Replica].
func (r zabReplica) FirstPosition() checker.Position { return Log{r.Zab()}.FirstPosition() }

// LastPosition implements [checker.Replica].
func (r zabReplica) LastPosition() checker.Position { return Log{r.Zab()}.LastPosition() }

// CommittedPosition implements [checker.Replica].
func (r zabReplica) CommittedPosition() checker.Position { return Log{r.Zab()}.CommittedPosition() }

// AppliedPosition implements [checker.Replica].
func (r zabReplica) AppliedPosition() checker.Position { return Log{r.Zab()}.AppliedPosition() }

// EntryAt implements [checker.Replica].
func (r zabReplica) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	return Log{r.Zab()}.EntryAt(p)
}

// ChangeAt implements [checker.Reconfigurable].
func (r zabReplica) ChangeAt(p checker.Position, _ checker.Membership) (checker.Membership, bool) {
	h := r.Zab().History()
	t, ok := h.At(zab.Index(p))
	if !ok || zab.Index(p) == h.Base().Index || t.Ensemble == nil {
		return nil, false
	}
	return zabMembership{t.Ensemble}, true
}

// AwaitsChange reports whether an election needs a quorum of two ensembles; see [checker.SplitBrain.Suffices].
func (r zabReplica) AwaitsChange() bool { return r.Zab().Pending() != nil }

// zabMembership is the [checker.Membership] of ZAB. Server n has slot n-1.
type zabMembership struct{ *zab.Ensemble }

// Quorum implements [checker.Membership].
func (m zabMembership) Quorum(have checker.ServerSet) bool {
	return zab.IsQuorum(m.Ensemble, zab.Servers(have))
}

// Members implements [checker.Membership].
func (m zabMembership) Members() checker.ServerSet { return checker.ServerSet(m.Voters | m.Observers) }

// Passing implements [checker.Membership]. ZAB changes the membership with a single entry, without a joint membership.
func (m zabMembership) Passing() bool { return false }

// TouchedFrom implements [checker.Replica].
func (r zabReplica) TouchedFrom() checker.Position { return Log{r.Zab()}.TouchedFrom() }

// Vote implements [checker.Replica].
func (r zabReplica) Vote() (sim.Reign, sim.NodeID) { return Log{r.Zab()}.Vote() }

// StateHash implements [checker.Replica].
func (r zabReplica) StateHash() (checker.Position, sim.Digest) {
	at, hash := r.Server.StateHash()
	return checker.Position(at), sim.Digest(hash)
}

// EntryText implements [checker.Described].
func (r zabReplica) EntryText(p checker.Position) string {
	_, data, ok := r.TxnAt(p)
	if !ok {
		return ""
	}
	t, err := zkapi.DecodeTxn(data)
	switch {
	case err != nil:
		return ""
	case t.Kind == zkapi.ReconfigTxn:
		return "new membership"
	}
	return t.Request()
}

// Follows implements [checker.Described].
func (r zabReplica) Follows() sim.NodeID { return r.Zab().Leader() }

// Passive returns the observers, which receive no proposals; see [checker.SplitBrain.Suffices].
func (m zabMembership) Passive() checker.ServerSet { return checker.ServerSet(m.Observers) }
