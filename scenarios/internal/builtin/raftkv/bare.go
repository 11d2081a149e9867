package raftkv

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/raft"
	"schism/scenarios/harness"
	"schism/sim"
)

// This file describes Raft without the store, for servers that run another state machine on it.

// Log is the [checker.Replica] of a node. It shows no state, and no changes of the membership.
type Log struct{ Node *raft.Node }

// Raft implements [raft.Host].
func (l Log) Raft() *raft.Node { return l.Node }

// bare identifies the machines that embed a Log.
func (l Log) bare() *raft.Node { return l.Node }

// nodeOf returns the node of a server of the store, or of a machine that embeds a [Log]. Otherwise it returns nil.
func nodeOf(m sim.Machine) *raft.Node {
	if s := raftServerOf(m); s != nil {
		return s.Raft()
	}
	if l, ok := m.(interface{ bare() *raft.Node }); ok {
		return l.bare()
	}
	return nil
}

// Reign implements [checker.Replica].
func (l Log) Reign() (sim.Reign, bool) { return sim.Reign(l.Node.Term()), l.Node.Role() == raft.Leader }

// FirstPosition implements [checker.Replica].
func (l Log) FirstPosition() checker.Position { return checker.Position(l.Node.Log().Base().Index) + 1 }

// LastPosition implements [checker.Replica].
func (l Log) LastPosition() checker.Position { return checker.Position(l.Node.LastIndex()) }

// CommittedPosition implements [checker.Replica].
func (l Log) CommittedPosition() checker.Position { return checker.Position(l.Node.CommitIndex()) }

// AppliedPosition implements [checker.Replica].
func (l Log) AppliedPosition() checker.Position { return checker.Position(l.Node.AppliedIndex()) }

// EntryAt implements [checker.Replica].
func (l Log) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	e, ok := l.Node.Log().Entry(raft.Index(p))
	if !ok {
		return 0, 0, false
	}
	return sim.Reign(e.Term), raft.Extend(0, &e), true
}

// TouchedFrom implements [checker.Replica]. Raft does not record which entries have changed.
func (l Log) TouchedFrom() checker.Position { return 0 }

// Vote implements [checker.Replica].
func (l Log) Vote() (sim.Reign, sim.NodeID) { return sim.Reign(l.Node.Term()), l.Node.Vote() }

// StateHash implements [checker.Replica].
func (l Log) StateHash() (checker.Position, sim.Digest) { return 0, 0 }

// BareProtocol returns the description of servers that embed a [Log], and have the default client. Their membership is
// fixed, and they never hand the leadership over.
func BareProtocol() harness.Protocol {
	p := raftProtocol
	p.States = slices.DeleteFunc(slices.Clone(p.States), func(s harness.State) bool {
		return s.Name == "joint" || s.Name == "transfer" || s.Situation == harness.Reconfiguration
	})
	p.MarkNames = strings.Fields(`leader-elected leader-stepped-down check-quorum-failed pre-vote-refused log-truncated
		snapshot-installed snapshot-resumed transfer-campaign disk-failed start-refused`)
	p.MessageKinds = slices.Concat(p.Messages, []string{"TakeSnapshot", "Expired", "Request", "Reply"})
	p.Notation = bareNotation
	p.Lease = 0
	p.WriteOutcome = nil
	p.WriteResult = nil
	return p
}

// NewTopics returns a value for [harness.System].Topics.
func NewTopics() func(*sim.StepInfo) sim.Topics { return new(changes).topics }
