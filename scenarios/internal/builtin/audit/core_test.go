//go:build expensive

package audit

import (
	"testing"

	"schism/checker"
	"schism/raft"
	"schism/raft/kvserver"
	"schism/raft/quorum"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/raftkv"
)

// TestACoreThatDoesNotComeBackIsFound plants a bug: a leader needs one vote more than a quorum. If the core is only a
// quorum, it never has a leader again, and the run must fail. Servers outside of the core may stay down: that is no
// violation, and no excuse for the core.
func TestACoreThatDoesNotComeBackIsFound(t *testing.T) {
	s := *scenarios.Must("raft/kv/core")
	sound := harness.NewRunner(&s)
	s.System = raftkv.NewRaftKV(raftkv.RaftSetup{Workload: raftkv.Revisions(20), SnapshotEvery: 20, Sessions: true,
		Mutate: func(c *kvserver.Config) {
			c.Raft.Rules = &raft.Rules{VoteResult: func(j quorum.Joint, yes, no quorum.Members) quorum.Result {
				if r := j.VoteResult(yes, no); r != quorum.Won || yes.Len() > j.Members().Len()/2+1 {
					return r
				}
				return quorum.Pending
			}}
		}})
	greedy, dead := harness.NewRunner(&s), 0
	for seed := uint64(1); seed <= 20; seed++ {
		report := greedy.Run(seed, harness.Options{})
		if report.Verdict == checker.Invalid && report.Violations[0].ID == "service-leader" {
			dead++
		}
		if r := sound.Run(seed, harness.Options{}); r.Verdict != checker.Valid {
			t.Errorf("seed %d, without the bug: %s", seed, r.Failure())
		}
	}
	if dead == 0 {
		t.Error("no run is without a leader")
	}
}
