package etcdraft

import (
	"cmp"
	"slices"

	"go.etcd.io/raft/v3"

	"schism/scenarios"
	"schism/sim"
)

// markDeadlock means that all servers run, none leads, and none can win an election: each is no voter in its own
// membership, or needs the vote of a server with a longer log. Changes that take effect when they are applied can end
// so. The mark separates this known finding from other runs without a leader.
const markDeadlock = "election-deadlock"

// deadlocks is an observer that records markDeadlock.
type deadlocks struct{ run *scenarios.Run }

// Observe implements [sim.Observer].
func (d deadlocks) Observe(v sim.View, step *sim.StepInfo) error {
	if step.Event.Kind != sim.Timeout || step.At < d.run.Healed {
		return nil
	}
	servers := make([]*Server, 0, 8)
	for _, id := range v.Servers() {
		m, ok := v.Machine(id).(hosted)
		if !ok {
			return nil
		}
		s := m.Hosted()
		if s.node == nil || s.soft.RaftState == raft.StateLeader || s.applied < s.storage.state.commit {
			return nil
		}
		servers = append(servers, s)
	}
	if !slices.ContainsFunc(servers, func(s *Server) bool { return electable(s, servers) }) {
		d.run.Mark(step, markDeadlock)
	}
	return nil
}

// electable reports whether the candidate may campaign, and has a log with which a quorum can vote for it.
func electable(candidate *Server, servers []*Server) bool {
	wins := func(voters []uint64) bool {
		votes := 0
		for _, id := range voters {
			if compareLogs(&candidate.storage, &servers[id-1].storage) >= 0 {
				votes++
			}
		}
		return len(voters) == 0 || 2*votes > len(voters)
	}
	m := candidate.members
	campaigns := candidate.votes(candidate.ID()) || slices.Contains(m.VotersOutgoing, uint64(candidate.ID().Number()))
	return campaigns && wins(m.Voters) && wins(m.VotersOutgoing)
}

// compareLogs orders logs by how up to date they are (Raft §5.4.1).
func compareLogs(a, b *Log) int {
	termA, _ := a.Term(a.last()) // the last entry always has a term
	termB, _ := b.Term(b.last())
	return cmp.Or(cmp.Compare(termA, termB), cmp.Compare(a.last(), b.last()))
}
