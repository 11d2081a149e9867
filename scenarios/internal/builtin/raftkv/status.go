package raftkv

import (
	"schism/checker"
	"schism/raft"
	"schism/sim"
)

// This file shows the variables of a server to tests in steps. No check may decide by them, since they are the
// server's own view.

// Role implements [checker.Inspectable].
func (l Log) Role() string { return l.Node.Role().String() }

// Status implements [checker.Inspectable].
func (l Log) Status() checker.Status {
	n := l.Node
	s := checker.Status{Vote: n.Vote(), Leader: n.Leader(), Durable: checker.Position(n.DurableIndex())}
	if n.Role() != raft.Leader {
		return s
	}

	s.Followers = map[sim.NodeID]checker.Progress{}
	for _, id := range n.Servers {
		if flow := n.Flow(id); flow != "" {
			s.Followers[id] = checker.Progress{Match: checker.Position(n.MatchIndex(id)),
				Next: checker.Position(n.NextIndex(id)), State: flow}
		}
	}
	return s
}

// Role implements [checker.Inspectable].
func (r raftReplica) Role() string { return Log{r.Raft()}.Role() }

// Status implements [checker.Inspectable].
func (r raftReplica) Status() checker.Status { return Log{r.Raft()}.Status() }
