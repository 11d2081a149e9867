package raftkv

import (
	"schism/raft"
	"schism/sim"
)

// changes finds the topics of the servers' steps. It compares the state that the checks read with its own copy, so a
// faulty server cannot hide a change.
type changes struct {
	servers []serverState // by server number - 1
}

// serverState is the state of a server after its last step.
type serverState struct {
	node                        *raft.Node
	role                        raft.Role
	vote                        sim.NodeID
	term                        raft.Term
	base, last, commit, applied raft.Index
}

// topics implements [sim.Config].Topics.
func (c *changes) topics(st *sim.StepInfo) sim.Topics {
	if st.Event.Kind == sim.Start {
		c.start(st)
	}
	was := &c.servers[st.Node.Number()-1]
	n := was.node
	if n == nil {
		return sim.AllTopics
	}
	t := topicsOf(st.Event.Msg)
	for i := range st.Effects {
		t |= topicsOf(st.Effects[i].Msg)
	}
	if was.role != n.Role() || was.term != n.Term() || was.vote != n.Vote() {
		was.role, was.term, was.vote = n.Role(), n.Term(), n.Vote()
		t |= sim.TopicRole
	}
	if base, last := n.Log().Base().Index, n.LastIndex(); was.base != base || was.last != last {
		was.base, was.last, t = base, last, t|sim.TopicLog
	}
	if was.commit != n.CommitIndex() {
		was.commit, t = n.CommitIndex(), t|sim.TopicCommit
	}
	if was.applied != n.AppliedIndex() {
		was.applied, t = n.AppliedIndex(), t|sim.TopicApply
	}
	return t
}

// start begins an incarnation of a server.
func (c *changes) start(st *sim.StepInfo) {
	for len(c.servers) < st.Node.Number() {
		c.servers = append(c.servers, serverState{})
	}
	c.servers[st.Node.Number()-1] = serverState{node: nodeOf(st.Machine)}
}

// topicsOf returns the topic of a message. Raft's heartbeats are part of its replication.
func topicsOf(m sim.Message) sim.Topics {
	switch m.(type) {
	case nil:
		return 0
	case *raft.AppendEntries, *raft.AppendEntriesResponse:
		return sim.TopicReplication
	}
	return sim.TopicMessage
}
