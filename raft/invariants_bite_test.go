package raft_test

import (
	"testing"

	"schism/raft"
	"schism/raft/quorum"
	"schism/sim"
)

// TestInvariantsBite breaks the protocol in one place after the other, and sees that the ghost names what is
// broken. Several invariants can be the first to notice a bug; each of them has a bug here that it notices, but
// for two that others always forestall.
func TestInvariantsBite(t *testing.T) {
	tests := []struct {
		want, name string
		rules      raft.Rules
		breaker    breaker
		tune       func(*raft.Config)
		// seed is the first to be tried. It only saves time: if runs change, the search still tries all seeds.
		seed uint64
	}{
		{want: raft.ElectionSafety, name: "two votes of five elect", rules: raft.Rules{
			VoteResult: func(j quorum.Joint, yes, no quorum.Members) quorum.Result {
				if yes.Len() >= 2 {
					return quorum.Won
				}
				return j.VoteResult(yes, no)
			}}},
		{want: raft.LeaderCompleteness, name: "two votes of five elect", rules: raft.Rules{
			VoteResult: func(j quorum.Joint, yes, no quorum.Members) quorum.Result {
				if yes.Len() >= 2 {
					return quorum.Won
				}
				return j.VoteResult(yes, no)
			}}},
		{want: raft.LeaderAppendOnly, name: "the leader replaces its last entry",
			breaker: breaker{before: func(s *server) {
				if s.Role() == raft.Leader && s.LastIndex() > s.CommitIndex()+1 {
					raft.Tampering{Node: s.Node}.DropLast()
				}
			}}},
		{want: raft.LogMatching, name: "entries follow entries of any term", seed: 22,
			rules: raft.Rules{PrevMatches: func(_ raft.Term, ok bool, _ raft.Term) bool { return ok }}},
		{want: raft.StateMachineSafety, name: "followers commit as far as their logs go", seed: 33,
			rules: raft.Rules{FollowerCommit: func(commit, _, last raft.Index) raft.Index {
				return min(commit, last)
			}}},
		{want: raft.CommitQuorum, name: "fewer acknowledgements commit", rules: raft.Rules{
			Committed: func(j quorum.Joint, acked []raft.Index) raft.Index {
				return quorum.CommittedIndex(fewer(j.Incoming), acked)
			}}},
		{want: raft.CommitQuorum, name: "entries of old terms are committed by counting",
			rules: raft.Rules{CommitAllowed: func(raft.Term, raft.Term) bool { return true }},
			// Entries of old terms are acknowledged before the leader's own, as in Raft figure 8.
			tune: func(c *raft.Config) { c.MaxBatchEntries = 1 }},
		{want: raft.CommitQuorum, name: "acknowledged before it is durable",
			rules: raft.Rules{WaitsForDisk: haste("AppendEntriesResponse")}},
		{want: raft.CommitQuorum, name: "the leader counts what its disk does not have",
			rules: raft.Rules{LeaderAck: func(_, last raft.Index) raft.Index { return last }}},
		{want: raft.OneVote, name: "the vote leaves before it is durable",
			rules: raft.Rules{WaitsForDisk: haste("RequestVoteResponse")}},
		{want: raft.OneVote, name: "the request leaves before the own vote is durable",
			rules: raft.Rules{WaitsForDisk: haste("RequestVote")}},
		{want: raft.OneVote, name: "everybody who asks gets the vote",
			rules: raft.Rules{VoteFree: func(_, _ sim.NodeID) bool { return true }}},
		{want: raft.VoteUpToDate, name: "votes do not look at logs",
			rules: raft.Rules{UpToDate: func(_, _ raft.Position) bool { return true }}},
		{want: raft.TermSanity, name: "a term is not written", seed: 20,
			breaker: breaker{before: func(s *server) {
				if leadsLong(s) {
					raft.Tampering{Node: s.Node}.RaiseTerm()
				}
			}}},
		{want: raft.IndexOrder, name: "a commit is taken back", seed: 20,
			breaker: breaker{before: func(s *server) {
				if leadsLong(s) {
					raft.Tampering{Node: s.Node}.LowerCommit()
				}
			}}},
		{want: raft.MatchSanity, name: "followers acknowledge what the leader does not have", seed: 33,
			rules: raft.Rules{AckIndex: func(_, last raft.Index) raft.Index { return last }}},
		{want: raft.MatchSanity, name: "match runs ahead", seed: 20,
			breaker: breaker{before: func(s *server) {
				if leadsLong(s) {
					raft.Tampering{Node: s.Node}.RaiseMatch()
				}
			}}},
		{want: raft.LeaderSublog, name: "a follower sends entries", breaker: breaker{after: forge}},
		{want: raft.SnapshotPrefix, name: "states differ", breaker: breaker{before: func(s *server) {
			if s.CommitIndex() == 40 {
				s.state = s.state.Mix(uint64(s.ID()))
			}
		}}},
		{want: raft.ReadFresh, name: "reads are confirmed by nobody",
			rules: raft.Rules{ReadConfirmed: func(_, _ raft.Round) bool { return true }}},
		{want: raft.ReadFresh, name: "new leaders read at once",
			rules: raft.Rules{ReadAllowed: func(_, _ raft.Term) bool { return true }}},
		{want: raft.Accounting, name: "what is under way outlives what it was sent for",
			rules: raft.Rules{InflightKept: func(bytes int) int { return bytes }}},
		{want: raft.Accounting, name: "something stays uncommitted", seed: 55,
			breaker: breaker{before: func(s *server) {
				if leadsLong(s) {
					raft.Tampering{Node: s.Node}.LoseCommitted()
				}
			}}},
	}
	for _, test := range tests {
		t.Run(test.want+"/"+test.name, func(t *testing.T) {
			counts := map[string]int{}
			const seeds = 400
			for i := range uint64(seeds) {
				seed := (test.seed + i) % seeds
				r := sim.Run(broken(seed, test.rules, test.breaker, test.tune))
				if r.Violation == nil {
					continue
				}
				if counts[r.Violation.ID]++; r.Violation.ID == test.want {
					t.Logf("seed %d: %s", seed, r.Violation)
					return
				}
			}
			t.Errorf("no run with this bug violates it; found: %v", counts)
		})
	}
}
