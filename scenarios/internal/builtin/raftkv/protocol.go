package raftkv

import (
	"schism/raft"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/scenarios/harness"
	"schism/sim"
)

// raftProtocol describes Raft to the harness: terms for stories, and messages, states and actions for faults.
var raftProtocol = harness.Protocol{
	Reign: "term", Marks: raftMarks, States: raftStates, Lease: raftElectionMax,
	Messages: []string{"AppendEntries", "AppendEntriesResponse", "RequestVote", "RequestVoteResponse",
		"PreVote", "PreVoteResponse", "InstallSnapshot", "InstallSnapshotResponse", "TimeoutNow"},
	Replication: []string{"AppendEntries", "InstallSnapshot"},
	MarkNames:   raftMarkNames, MessageKinds: raftMessageKinds,
	Provocations: []harness.Provocation{
		{Name: timeoutNow, Message: campaignNow, Mark: "transfer-campaign"},
		{Name: harness.TakeSnapshot, Message: func(id sim.NodeID, _ sim.Machine) (sim.NodeID, sim.Message) {
			return id, &kvserver.TakeSnapshot{}
		}},
		{Name: electionTimeout, Message: expire},
	},
	WriteOutcome: raftWriteOutcome, WriteResult: raftWriteResult, Notation: raftNotation,
	Deployment: harness.Deployment{ScriptedProvocation: electionTimeout},
}

// raftStates are the states of a server in which faults can hit it.
var raftStates = []harness.State{
	{Name: "pre-candidate", Situation: harness.Election, In: raftState(func(n *raft.Node) bool {
		return n.Role() == raft.PreCandidate
	})},
	{Name: "candidate", Situation: harness.Election, In: raftState(func(n *raft.Node) bool {
		return n.Role() == raft.Candidate
	})},
	{Name: "leader", In: raftState(func(n *raft.Node) bool { return n.Role() == raft.Leader })},
	{Name: "entry-uncommitted", In: raftState(func(n *raft.Node) bool { return n.LastIndex() > n.CommitIndex() })},
	{Name: "entry-unapplied", In: raftState(func(n *raft.Node) bool { return n.CommitIndex() > n.AppliedIndex() })},
	{Name: "snapshot", In: raftState((*raft.Node).Saving)},
	{Name: "joint", In: raftState(func(n *raft.Node) bool { m, _ := n.Membership(); return m.Joint() })},
	{Name: "transfer", In: raftState(func(n *raft.Node) bool { return n.Transferee() != 0 })},
	{Situation: harness.Snapshot, In: raftState((*raft.Node).SnapshotUnderWay)},
	{Situation: harness.Reconfiguration, In: raftState(func(n *raft.Node) bool {
		now, in := n.Membership()
		_, last := n.LastMembership()
		return last != in || now.Joint()
	})},
}

// raftState returns the condition for a server's machine that corresponds to one for its Raft node.
func raftState(in func(*raft.Node) bool) func(sim.Machine) bool {
	return func(m sim.Machine) bool {
		n := nodeOf(m)
		return n != nil && in(n)
	}
}

// campaignNow returns the message with which the leader makes the server id start an election, and the leader as its
// sender.
func campaignNow(id sim.NodeID, m sim.Machine) (sim.NodeID, sim.Message) {
	if n := nodeOf(m); n != nil && n.Leader() != 0 && n.Leader() != id {
		return n.Leader(), &raft.TimeoutNow{Term: n.Term()}
	}
	return 0, nil
}

// expire returns the message that ends the election timeout of the server id, or nil if that server would ignore it.
func expire(id sim.NodeID, m sim.Machine) (sim.NodeID, sim.Message) {
	if n := nodeOf(m); n != nil && n.MayExpire() {
		return id, &raft.Expired{}
	}
	return 0, nil
}

// electionTimeout is the provocation by which a script chooses a candidate.
const electionTimeout = "timeout"

// timeoutNow is the provocation by which a server starts an election as if its leader had asked for it.
const timeoutNow = "timeout-now"

// raftMarks holds the marks of Raft that stories show, with their descriptions. A description words a step as
// done only if it is local, or committed when the mark is reached.
var raftMarks = map[string]string{
	"check-quorum-failed":         "has not heard from a quorum",
	"lease-expired":               "proposes to revoke a lease, which it considers expired",
	"log-truncated":               "removes entries that its leader does not have",
	"snapshot-installed":          "installs a snapshot from its leader",
	"config-proposed":             "proposes another membership",
	"joint-entered":               "has committed a joint membership",
	"joint-left":                  "has ended the joint membership",
	"learner-promoted":            "has given a learner a vote",
	"removed-leader-stepped-down": "does not belong to its own membership any more",
	"transfer-begun":              "begins to hand its leadership over",
	"transfer-aborted":            "gives up handing its leadership over",
}

// raftWriteOutcome returns the outcome of a write according to a message from a server to a client.
func raftWriteOutcome(m sim.Message) sim.Outcome {
	r, ok := m.(*kvapi.Response)
	switch {
	case !ok || r.Op < kvapi.Put || r.Op > kvapi.Txn:
	case r.Out.Code.Answered():
		return sim.OK
	case r.Out.Code == kvapi.ErrNotLeader:
		return sim.Failed
	}
	return sim.Unknown
}
