package zoo

import (
	"slices"
	"time"

	"schism/raft"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
	"schism/sim"
)

// inConfig plants a bug by changing the configuration of the servers.
func inConfig(mutate func(*kvserver.Config)) func(*raftkv.RaftSetup) {
	return func(s *raftkv.RaftSetup) { s.Mutate = mutate }
}

// waitsNot plants a bug: a server does not wait for the disk before it sends certain messages, those for which the
// function is returns true.
func waitsNot(is func(sim.Message) bool) func(*raftkv.RaftSetup) {
	return inRaft(raft.Rules{WaitsForDisk: func(m sim.Message) bool { return !is(m) }})
}

// protocolMutants are bugs of Raft. The first letter of an id is the part that has the bug: E is the election, R
// replication, C the commit, P persistence, D reads, S snapshots, F flow control, X the answers to clients.
var protocolMutants = []raftMutant{
	{"E01", "a vote is sent before it is durable", waitsNot(func(m sim.Message) bool {
		_, vote := m.(*raft.RequestVoteResponse)
		return vote
	}), "etcd/rolling-crash", 1, []string{raft.OneVote}},
	{"E02", "a server forgets its vote in the current term when it becomes a follower", inRaft(raft.Rules{
		VoteKept: func(_, _ raft.Term, _ sim.NodeID) sim.NodeID { return 0 },
	}), "etcd/figure-8", 1, []string{raft.OneVote}},
	{"E04", "a candidate saves its previous term to disk instead of the new term", inRaft(raft.Rules{
		TermSaved: func(role raft.Role, term raft.Term) raft.Term {
			if role == raft.Candidate {
				return term - 1
			}
			return term
		},
	}), "raft/kv/calm", 1, []string{raft.OneVote}},
	{"E05", "in a later term, a server votes for the same candidate without comparing logs", inRaft(raft.Rules{
		VoteKept:   func(_, _ raft.Term, vote sim.NodeID) sim.NodeID { return vote },
		VoteStands: func(vote, candidate sim.NodeID) bool { return vote == candidate },
	}), "raft/kv/split-2-2-1", 2, []string{raft.VoteUpToDate}},
	{"E06", "a candidate with an outdated log gets votes", inRaft(raft.Rules{
		UpToDate: func(_, _ raft.Position) bool { return true },
	}), "etcd/figure-8", 1, []string{raft.VoteUpToDate}},
	{"E08", "a duplicated vote is counted twice", inRaft(raft.Rules{
		VoteAdded: func(votes quorum.Members, slot quorum.Slot) quorum.Members {
			for votes.Has(slot) {
				slot = (slot + 1) % quorum.MaxMembers
			}
			return votes.With(slot)
		},
	}), "etcd/late-messages", 5, []string{raft.ElectionSafety}},
	{"E10", "a candidate counts pre-votes as real votes", inRaft(raft.Rules{
		VoteCounts: func(role raft.Role, preVote bool) bool {
			return role == raft.Candidate || role == raft.PreCandidate && preVote
		},
	}), "etcd/figure-8", 1, []string{raft.ElectionSafety}},
	{"E11", "an entry is committed when two of five servers have it", inRaft(raft.Rules{Committed: halfCommitted}),
		"raft/kv/split-2-3", 1, []string{raft.CommitQuorum}},
	{"E16", "a granted pre-vote carries the voter's term instead of the requested term", inRaft(raft.Rules{
		PreVoteTerm: func(_, own raft.Term) raft.Term { return own },
	}), "raft/kv/calm", 1, []string{"service-leader"}},
	{"E17", "a server fails to tell an outdated leader about the newer term", inRaft(raft.Rules{
		TellsTerm: func() bool { return false },
	}), "etcd/move-leader", 3, []string{"service-lag", "liveness-leader"}},
	{"E18", "a server grants votes while its leader is healthy, causing needless leader changes", inRaft(raft.Rules{
		Sticky: func(_, _ bool) bool { return false },
	}), "etcd/partial-partition", 1, []string{raftkv.FewReigns}},
	{"E20", "all election timeouts are the same, and there are no pre-votes", inConfig(func(c *kvserver.Config) {
		c.Raft.ElectionMax, c.Raft.PreVote = c.Raft.ElectionMin, false
	}), "raft/kv/calm", 1, []string{"service-leader"}},

	{"R01", "entries are accepted without a check of the previous entry", inRaft(raft.Rules{
		PrevMatches: func(_ raft.Term, ok bool, _ raft.Term) bool { return ok },
	}), "etcd/figure-8", 1, []string{raft.LogMatching}},
	{"R02", "an append truncates the follower's log even without a conflict", inRaft(raft.Rules{
		Conflicts: func(_, _ raft.Term) bool { return true },
	}), "etcd/figure-8", 1, []string{"panic:raft.(*Node).accept"}},
	{"R04", "a follower acknowledges its whole log, not just the matching part", inRaft(raft.Rules{
		AckIndex: func(_, last raft.Index) raft.Index { return last },
	}), "etcd/late-messages", 2, []string{raft.MatchSanity}},
	{"R09", "a leader tries to send compacted entries instead of a snapshot", inRaft(raft.Rules{
		NeedsSnapshot: func(bool) bool { return false },
	}), "etcd/far-behind", 1, []string{"panic:raft.(*Log).Entries"}},
	{"R11", "a follower obeys a leader of an older term", around(newObedient),
		"etcd/late-messages", 1, []string{raft.LeaderStays}},

	{"C01", "a leader commits entries of older terms by counting replicas", inRaft(raft.Rules{
		CommitAllowed: func(_, _ raft.Term) bool { return true },
	}), "etcd/figure-8", 1, []string{raft.CommitQuorum}},
	{"C02", "a follower commits entries that may differ from the leader's", inRaft(raft.Rules{
		FollowerCommit: func(commit, _, last raft.Index) raft.Index { return min(commit, last) },
	}), "etcd/late-messages", 2, []string{raft.StateMachineSafety}},
	{"C03", "a leader counts its own unsynced entries towards the quorum", inRaft(raft.Rules{
		LeaderAck: func(_, last raft.Index) raft.Index { return last },
	}), "etcd/figure-8", 1, []string{raft.CommitQuorum}},
	{"X03", "a leader commits without a quorum", inRaft(raft.Rules{
		Committed: func(_ quorum.Joint, acked []raft.Index) raft.Index { return slices.Max(acked) },
	}), "raft/kv/split-2-3", 1, []string{raft.CommitQuorum}},

	{"P01", "entries are acknowledged before they are durable", waitsNot(func(m sim.Message) bool {
		_, ack := m.(*raft.AppendEntriesResponse)
		return ack
	}), "etcd/rolling-crash", 1, []string{raft.MatchSanity}},
	{"P04", "log entries that were truncated after a conflict reappear after a restart", inRaft(raft.Rules{
		Replaces: func(_, _ raft.Term) bool { return false },
	}), "etcd/figure-8", 1, []string{raft.Durability}},
	{"P06", "after truncating its log, a server treats new, unsynced entries as durable", inRaft(raft.Rules{
		DurableAfterCut: func(durable, _ raft.Index) raft.Index { return durable },
	}), "etcd/figure-8", 1, []string{raft.MatchSanity}},
	{"P07", "errors of the disk are ignored", around(newDeafToFailure),
		"etcd/disk-full", 1, []string{raft.MatchSanity}},

	{"P08", "a server ignores a disk read error, and starts with empty state", around(newForgetful),
		"raft/kv/bad-sectors", 4, []string{raft.TermSanity}},
	{"", "the leader's lease is timed by the wall clock, which can jump", around(newWallTimed),
		"etcd/lease-reads-wall", 2, []string{raft.LeaseExclusive}},
	{"D05", "a leader starts its lease when heartbeats are answered, not when they are sent", inRaft(raft.Rules{
		LeaseStart: func(_, answered sim.Time) sim.Time { return answered },
	}), "etcd/lease-reads", 1, []string{raft.LeaseExclusive}},
	{"D06", "leases ignore the drift of clocks", inRaft(raft.Rules{
		LeaseLength: func(length time.Duration, _ int32) time.Duration { return length },
	}), "etcd/lease-reads", 2, []string{raft.LeaseExclusive}},
	{"D08", "a leader trusts its read lease even with CheckQuorum off, which is unsafe",
		inConfig(func(c *kvserver.Config) {
			c.Raft.CheckQuorum = false
			c.Raft.Rules = &raft.Rules{LeaseTrusted: func(_, over bool) bool { return !over }}
		}), "etcd/lease-reads", 4, []string{raft.LeaseExclusive}},
	{"", "a restarted server votes before the leader's lease has expired", inRaft(raft.Rules{
		PledgeBinds: func(time.Duration) bool { return false },
	}), "etcd/lease-reads", 19, []string{raft.LeaseExclusive}},
	{"", "a leader still trusts its read lease after starting a leadership transfer", inRaft(raft.Rules{
		LeaseTrusted: func(checkQuorum, _ bool) bool { return checkQuorum },
	}), "etcd/lease-reads", 1, []string{raft.LeaseExclusive}},

	{"S01", "installing a snapshot discards the valid entries that follow it", inRaft(raft.Rules{
		SnapshotKeepsLog: func(bool) bool { return false },
	}), "etcd/rolling-crash", 46, []string{raft.LogMatching}},
	{"S02", "a log that conflicts with the snapshot is kept", inRaft(raft.Rules{
		SnapshotKeepsLog: func(bool) bool { return true },
	}), "etcd/late-messages", 2, []string{raft.SnapshotPrefix}},
	{"S03", "a server installs a snapshot that is older than its own state", inRaft(raft.Rules{
		SnapshotStale: func(_, _ raft.Index) bool { return false },
	}), "raft/kv/swarm", 15, []string{raft.IndexOrder}},
	{"", "a snapshot is saved before the term that has committed it is durable", inRaft(raft.Rules{
		SnapshotWaits: func(_, _ raft.Term) bool { return false },
	}), "raft/kv/crash-storm", 3, []string{raft.TermSanity}},
	{"S06", "a follower mixes pieces of two different snapshots into one", inRaft(raft.Rules{
		SnapshotSame: func(_, _ raft.SnapshotID) bool { return true },
	}), "etcd/far-behind", 1, []string{"panic:raft.(*Node).receivedChunk"}},
	{"S06b", "a piece of a snapshot is accepted at any offset", inRaft(raft.Rules{
		ChunkContinues: func(_, _ int) bool { return true },
	}), "etcd/late-messages", 1, []string{"panic:raft.(*Node).receivedChunk"}},

	{"F01", "a leader fails to retry a lost message while searching for a follower's log position", inRaft(raft.Rules{
		ProbePaused: func(paused bool) bool { return paused },
	}), "raft/kv/split-2-3", 1, []string{"service-lag", "liveness-converge"}},
	{"F02", "a leader fails to reset its count of the bytes in flight to a follower", inRaft(raft.Rules{
		InflightKept: func(bytes int) int { return bytes },
	}), "raft/kv/calm", 1, []string{raft.Accounting}},
	{"F04", "committed entries that do not fit into one batch are never applied", inRaft(raft.Rules{
		Handed: func(_, commit raft.Index) raft.Index { return commit },
	}), "raft/kv/swarm", 1, []string{harness.Livelock}},
	{"F05", "heartbeats keep a leader in office although the network drops all its log entries",
		around(newHeartbeating),
		"etcd/entries-lost", 1, []string{"steady-writes"}},
}

// halfCommitted returns the index that half of the servers have acknowledged, 2 of 5, instead of a majority.
func halfCommitted(j quorum.Joint, acked []raft.Index) raft.Index {
	sorted := slices.Sorted(slices.Values(acked))
	return sorted[len(sorted)-max(j.Incoming.Len()/2, 1)]
}
