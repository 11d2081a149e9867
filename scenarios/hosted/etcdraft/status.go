package etcdraft

import (
	"go.etcd.io/raft/v3"
	"go.etcd.io/raft/v3/tracker"

	"schism/checker"
	"schism/sim"
)

// This file shows the variables of a server to tests in steps, in the words of the built-in Raft.

var (
	roles = [...]string{raft.StateFollower: "follower", raft.StateCandidate: "candidate", raft.StateLeader: "leader",
		raft.StatePreCandidate: "pre-candidate"}
	flows = [...]string{tracker.StateProbe: "probing", tracker.StateReplicate: "replicating",
		tracker.StateSnapshot: "snapshotting"}
)

// Role implements [checker.Inspectable]. Like the term, it is that of the library's last Ready.
func (s *Server) Role() string { return roles[s.soft.RaftState] }

// Status implements [checker.Inspectable].
func (s *Server) Status() checker.Status {
	status := checker.Status{Leader: s.Leader(), Durable: checker.Position(s.durable)}
	_, status.Vote = s.Vote()
	if s.soft.RaftState != raft.StateLeader {
		return status
	}

	status.Followers = map[sim.NodeID]checker.Progress{}
	s.node.WithProgress(func(id uint64, _ raft.ProgressType, p tracker.Progress) {
		if follower := sim.Server(int(id)); follower != s.ID() {
			status.Followers[follower] = checker.Progress{Match: checker.Position(p.Match),
				Next: checker.Position(p.Next), State: flows[p.State]}
		}
	})
	return status
}

// noteReplaced records that the entries after the index kept are replaced. No sync that has begun covers the new ones.
func (s *Server) noteReplaced(kept uint64) {
	s.durable = min(s.durable, kept)
	for i := range s.writes {
		s.writes[i].last = min(s.writes[i].last, kept)
	}
}
