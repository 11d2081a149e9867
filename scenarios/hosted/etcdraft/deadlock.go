package etcdraft

import (
	"cmp"
	"slices"

	"go.etcd.io/raft/v3"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// markDeadlock means that a quorum is healthy, but no healthy server leads or can win an election: each is no voter in
// its own membership, or needs the vote of a server that has a longer log or is out of reach. This cannot happen while
// all servers have the same membership. The mark separates a known finding from other runs without a leader.
const markDeadlock = "election-deadlock"

// deadlocks is an observer that records markDeadlock.
type deadlocks struct{ run *scenarios.Run }

// Observe implements [sim.Observer].
func (d deadlocks) Observe(v sim.View, step *sim.StepInfo) error {
	if step.Event.Kind != sim.Timeout {
		return nil
	}
	healthy := make([]*Server, 0, 8)
	for _, id := range v.Servers() {
		m, ok := v.Machine(id).(hosted)
		if !ok || v.Condition(id) != sim.Sound {
			continue
		}
		s := m.Hosted()
		if s.node == nil || s.soft.RaftState == raft.StateLeader || s.applied < s.storage.state.commit {
			return nil
		}
		healthy = append(healthy, s)
	}
	quorum := false
	for _, s := range healthy {
		reached, votes := electorate(v, s, healthy)
		if electable(s, votes) {
			return nil
		}
		quorum = quorum || d.run.Members().Quorum(reached) && connected(v, reached)
	}
	if quorum {
		d.run.Mark(step, markDeadlock)
	}
	return nil
}

// electorate returns the servers that have healthy links with the candidate, and those of them that can vote for it.
func electorate(v sim.View, candidate *Server, servers []*Server) (reached, votes checker.ServerSet) {
	for _, s := range servers {
		if v.Timeliness(candidate.ID(), s.ID()).Healthy < v.Now() {
			reached |= setOf(s.ID())
			if compareLogs(&candidate.storage, &s.storage) >= 0 {
				votes |= setOf(s.ID())
			}
		}
	}
	return reached, votes
}

// connected reports whether all links within the set are healthy.
func connected(v sim.View, set checker.ServerSet) bool {
	ids := slices.DeleteFunc(slices.Clone(v.Servers()), func(id sim.NodeID) bool { return set&setOf(id) == 0 })
	return v.Timeliness(ids...).Healthy < v.Now()
}

// electable reports whether the candidate may campaign, and wins with the given votes.
func electable(candidate *Server, votes checker.ServerSet) bool {
	set := func(ids []uint64) (set checker.ServerSet) {
		for _, id := range ids {
			set |= setOf(sim.Server(int(id)))
		}
		return set
	}
	m := membership{voters: set(candidate.members.Voters), outgoing: set(candidate.members.VotersOutgoing)}
	return m.Members()&setOf(candidate.ID()) != 0 && m.Quorum(votes)
}

// compareLogs orders logs by how up to date they are (Raft §5.4.1).
func compareLogs(a, b *Log) int {
	termA, _ := a.Term(a.last()) // the last entry always has a term
	termB, _ := b.Term(b.last())
	return cmp.Or(cmp.Compare(termA, termB), cmp.Compare(a.last(), b.last()))
}
