//go:build expensive

package audit

import (
	"fmt"
	"slices"
	"strconv"
	"strings"
	"testing"

	"schism/checker"
	"schism/raft"
	"schism/scenarios"
	"schism/scenarios/harness"
)

// conflicts lists the violations in which two decisions contradict each other. The other checks compare one decision
// with a rule, and must accept any declared quorums.
var conflicts = []string{
	raft.ElectionSafety, raft.LeaderCompleteness, raft.StateMachineSafety, raft.ReadFresh, raft.LeaseExclusive,
	"one-leader-per-reign", "dual-commit", "dual-serve", "lost-ack", "leader-incomplete", checker.Linearizability,
}

// forEachPair runs a subtest for each pair of quorums.
func forEachPair(t *testing.T, servers int, test func(*testing.T, checker.Quorums)) {
	for election := 1; election <= servers; election++ {
		for commit := 1; commit <= servers; commit++ {
			t.Run(fmt.Sprintf("of %d, %d elect and %d commit", servers, election, commit), func(t *testing.T) {
				test(t, checker.Quorums{Servers: servers, Election: election, Commit: commit})
			})
		}
	}
}

// isSafe is the theory.
func isSafe(q checker.Quorums) bool {
	return q.Election+q.Commit > q.Servers && 2*q.Election > q.Servers
}

func runnerWith(name string, q checker.Quorums) *harness.Runner {
	return harness.NewRunner(scenarios.Must(name).WithServers(q.Servers).
		WithSetting("election-quorum", strconv.Itoa(q.Election)).WithSetting("commit-quorum", strconv.Itoa(q.Commit)))
}

// wantValid requires a number of runs to be valid. Each pair has its own seeds, so that pairs meet different faults.
func wantValid(t *testing.T, name string, q checker.Quorums, runs int) {
	runner := runnerWith(name, q)
	for i := range runs {
		seed := uint64((q.Election*q.Servers+q.Commit)*runs + i)
		r := runner.Run(seed, harness.Options{})
		if r.Verdict != checker.Valid {
			t.Errorf("%s, seed %d: %s", name, seed, r.Failure())
		}
		if strings.Contains(strings.Join(r.Notices, "\n"), "unsafe") {
			t.Errorf("%s, seed %d has the notices %q", name, seed, r.Notices)
		}
	}
}

// wantConflicts requires a number of runs to fail, each by a conflict, and with two groups that do not overlap.
func wantConflicts(t *testing.T, q checker.Quorums, failures int) {
	runner := runnerWith("raft/kv/swarm", q)
	found := 0
	for seed := uint64(1); found < failures; seed++ {
		if seed > 50*uint64(failures) {
			t.Fatalf("%d runs have only %d conflicts", seed-1, found)
		}
		r := runner.Run(seed, harness.Options{})
		if r.Verdict != checker.Invalid {
			continue
		}

		found++
		if !slices.Contains(conflicts, r.Violations[0].ID) {
			t.Errorf("seed %d: want a conflict, not %s", seed, r.Failure())
		}
		if !strings.Contains(strings.Join(r.Notices, "\n"), "do not overlap") {
			t.Errorf("seed %d names no groups: %q", seed, r.Notices)
		}
	}
}

// testTheory compares the theory with runs, for each pair of quorums.
func testTheory(t *testing.T, runs int, sizes ...int) {
	for _, servers := range sizes {
		forEachPair(t, servers, func(t *testing.T, q checker.Quorums) {
			if !isSafe(q) {
				wantConflicts(t, q, max(1, runs/4))
				return
			}
			wantValid(t, "raft/kv/swarm", q, runs)
			wantValid(t, "raft/kv/core", q, runs)
		})
	}
}

func TestExactlyTheSafeQuorumsPass(t *testing.T) { testTheory(t, 3, 3, 4, 5) }

// TestDeadlinesRunOnlyIfEachWinnerCanCommit cuts the leader n5 off from some servers. The four others could elect and
// commit, and have a deadline for that, unless n5 still reaches enough of them to win again.
func TestDeadlinesRunOnlyIfEachWinnerCanCommit(t *testing.T) {
	for _, tt := range []struct {
		name, lost string
		elections  int
	}{
		{"n5 reaches an election quorum", "{n3 n4}", 1},
		{"n5 reaches no quorum", "{n2 n3 n4}", 2},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := scenarios.Must("raft/kv/calm").WithSetting("commit-quorum", "4").
				WithFaults("2s cut n5 <-> "+tt.lost+" for 10s").Run(1, harness.Options{})
			if r.Verdict != checker.Valid || len(r.Gaps) != tt.elections {
				t.Errorf("%v with the timed elections %v, want %d", r.Verdict, r.Gaps, tt.elections)
			}
		})
	}
}

// In one of these runs, a later leader overwrites a copy while its acknowledgement is under way.
func TestOverwrittenCopyIsAConflict(t *testing.T) {
	wantConflicts(t, checker.Quorums{Servers: 7, Election: 1, Commit: 4}, 5)
}

// Three servers cannot elect, but a leader among them still commits. So no sentence may say that they have no quorum at
// all, or that they can commit without a leader.
func TestSentencesNameTheQuorumThatIsMissing(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithFaults("2s crash 2 followers forever\n3s call put x 1").
		WithSetting("election-quorum", "4").WithSetting("commit-quorum", "2")
	story := s.Run(1, harness.Options{Story: true}).Story()
	for _, want := range []string{
		"reach 3 of 5 servers, which is enough for a leader to commit (2), but not to elect one (4)",
		"the others are no election quorum of the membership",
		"no election quorum is left",
	} {
		if !strings.Contains(story, want) {
			t.Errorf("want %q in\n%s", want, story)
		}
	}
}
