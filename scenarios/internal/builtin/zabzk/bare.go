package zabzk

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/scenarios/harness"
	"schism/sim"
	"schism/zab"
)

// This file describes ZAB without the tree, for servers that run another state machine on it.

// Log is the [checker.Replica] of a peer. It shows no state, and no changes of the membership.
type Log struct{ Peer *zab.Peer }

// Zab implements [zab.Host].
func (l Log) Zab() *zab.Peer { return l.Peer }

// bare identifies the machines that embed a Log.
func (l Log) bare() *zab.Peer { return l.Peer }

// peerOf returns the peer of a server of the tree, or of a machine that embeds a [Log]. Otherwise it returns nil.
func peerOf(m sim.Machine) *zab.Peer {
	if s := zabServerOf(m); s != nil {
		return s.Zab()
	}
	if l, ok := m.(interface{ bare() *zab.Peer }); ok {
		return l.bare()
	}
	return nil
}

// Reign implements [checker.Replica].
func (l Log) Reign() (sim.Reign, bool) { return l.Peer.Reign() }

// FirstPosition implements [checker.Replica].
func (l Log) FirstPosition() checker.Position {
	return checker.Position(l.Peer.History().Base().Index) + 1
}

// LastPosition implements [checker.Replica].
func (l Log) LastPosition() checker.Position { return checker.Position(l.Peer.History().LastIndex()) }

// CommittedPosition implements [checker.Replica].
func (l Log) CommittedPosition() checker.Position { return checker.Position(l.Peer.CommittedIndex()) }

// AppliedPosition implements [checker.Replica].
func (l Log) AppliedPosition() checker.Position { return checker.Position(l.Peer.AppliedIndex()) }

// EntryAt implements [checker.Replica].
func (l Log) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	h := l.Peer.History()
	t, ok := h.At(zab.Index(p))
	if !ok || zab.Index(p) == h.Base().Index {
		return 0, 0, false
	}
	return sim.Reign(t.Zxid.Epoch()), zab.Extend(0, &t), true
}

// TouchedFrom implements [checker.Replica]. ZAB does not record which entries have changed.
func (l Log) TouchedFrom() checker.Position { return 0 }

// Vote implements [checker.Replica]. Votes in ZAB are not binding, but the current epoch must never decrease.
func (l Log) Vote() (sim.Reign, sim.NodeID) { return sim.Reign(l.Peer.CurrentEpoch()), 0 }

// StateHash implements [checker.Replica].
func (l Log) StateHash() (checker.Position, sim.Digest) { return 0, 0 }

// BareProtocol returns the description of servers that embed a [Log], and have the default client. Their membership is
// fixed.
func BareProtocol() harness.Protocol {
	p := zabProtocol
	p.States = slices.DeleteFunc(slices.Clone(p.States), func(s harness.State) bool {
		return s.Situation == harness.Reconfiguration
	})
	p.MarkNames = strings.Fields(`leader-elected leader-stepped-down quorum-lost history-truncated follower-ahead
		learner-serves snapshot-installed sync-Diff sync-Trunc sync-Snap start-refused`)
	p.MessageKinds = slices.Concat(p.Messages, strings.Fields("Hello Diff Trunc Snap TakeSnapshot Request Reply"))
	p.Notation = bareNotation
	p.WriteOutcome = nil
	p.WriteResult = nil
	return p
}

// NewTopics returns a value for [harness.System].Topics.
func NewTopics() func(*sim.StepInfo) sim.Topics { return new(changes).topics }
