package raftkv

import (
	"fmt"
	"slices"

	"schism/checker"
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/splitbrain"
	"schism/sim"
)

// bareNotation explains the texts of Raft's messages.
var bareNotation = []harness.Notation{
	{Pattern: `\bt(\d+)\b`, Meaning: "term $1"},
	{Pattern: `\b0\^0\b`, Meaning: "the start of the log, before the first entry"},
	{Pattern: `\b([1-9]\d*)\^(\d+)`, Meaning: "the entry at index $1, from term $2"},
}

// raftNotation also explains the store's replies.
var raftNotation = slices.Concat(bareNotation, []harness.Notation{
	{Pattern: `\bs(\d+)\b`, Meaning: "the client's session $1"},
	{Pattern: `\(r(\d+) (n\d+)\)`, Meaning: "$2 answered, at revision $1 of its store"},
	{Pattern: `\\x00`, Meaning: "the least key; with \"on\", all keys"},
	{Pattern: `\btxn\b`, Meaning: "a transaction: {conditions} then {operations} else {operations}"},
})

// raftContents implements [harness.System].Contents.
func raftContents(m sim.Machine) map[string]string { return raftServerOf(m).Contents() }

// raftEntry implements [harness.System].Entry.
func raftEntry(m sim.Machine, p checker.Position) (name, text string) {
	e, _ := raftServerOf(m).Raft().Log().Entry(raft.Index(p))
	name = raft.Position{Term: e.Term, Index: e.Index}.String()
	if change, _, ok := raft.DecodeChange(e.Data); ok && e.Type == raft.EntryConfig {
		return name, "membership change: " + change.String()
	}
	if c, err := kvserver.DecodeCommand(e.Data); err == nil && e.Type == raft.EntryNormal {
		return name, c.Op.String()
	}
	return name, ""
}

// raftWriteResult implements [harness.Protocol].WriteResult.
func raftWriteResult(m sim.Message) string {
	r, ok := m.(*kvapi.Response)
	switch {
	case !ok || r.Op < kvapi.Put || r.Op > kvapi.Txn:
		return ""
	case r.Out.Code == kvapi.ErrLeaderChanged:
		return "it has lost the leadership, so the outcome is unknown"
	case r.Out.Code == kvapi.ErrNotLeader:
		return splitbrain.WhyNotLeader(r.Leader)
	case r.Out.Code != kvapi.OK:
		return "the result is " + r.Out.Code.String()
	case r.Op == kvapi.Txn && !r.Out.Succeeded:
		return "committed; its conditions did not hold"
	}
	return fmt.Sprintf("committed; the store is at revision %d", r.Out.Revision)
}

// IsRefusedChange reports whether op is a change of the membership that was answered with an error. The harness calls
// it.
func (*RaftKV) IsRefusedChange(op *sim.Op) bool {
	in, isOwn := op.Input.(*kvapi.Op)
	out, isAnswered := op.Output.(*kvapi.Output)
	return isOwn && isAnswered && op.Outcome == sim.OK && out.Code != kvapi.OK &&
		in.Kind >= kvapi.MemberAdd && in.Kind < kvapi.MemberList
}
