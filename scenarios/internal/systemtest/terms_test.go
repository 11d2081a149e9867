package systemtest

import (
	"testing"

	"schism/checker"
	"schism/scenarios"
)

// In the run of this file, a server learns of a commit from a candidate of a later term. The file comes from an earlier
// simulator, and must not be saved again.
func TestStoredCaseWithACommitFromACandidatePasses(t *testing.T) {
	wantStoredResult(t, "terms/a-commit-comes-without-its-term", scenarios.Clean)
}

// The first message of a new term that n2 gets is a snapshot, and the power fails during its slow sync. Then the
// deposed leader n1 returns, whose log is shorter than that snapshot.
func TestSnapshotOfANewTermSurvivesALossOfPower(t *testing.T) {
	const (
		deposal = "1s provoke n1 timeout-now; 2s pause n1; 2s cut {n1 n2}; "
		loss    = " disk n2 sync 2s for 300ms; +0s rule drop AppendEntries from * to n2 for 300ms; " +
			"+0s mend {n3 n4 n5} -> n2; +250ms cut n2; +50ms crash n2 losing 50%; +100ms restart n2; " +
			"+100ms mend n1 <-> n2; +0s resume n1"
	)
	tests := []struct{ name, settings, script string }{
		{"a provoked snapshot", "", deposal + "11s provoke leader snapshot; 12s" + loss},
		{"frequent snapshots", "snapshot-every=5 no-trailing-log=true", deposal + "6s" + loss},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			correct := tuned("raft/kv/calm", 5, tt.settings).WithFaults(tt.script)
			for seed := uint64(1); seed <= 40; seed++ {
				if r := correct.Run(seed, scenarios.Options{}); r.Verdict != checker.Valid {
					t.Fatalf("seed %d: got %s, %v", seed, r.ID(), r.Violations)
				}
			}
		})
	}
}

// n2 has an entry whose commit it learns from the first message of a new term. etcd saves that commit beside the log,
// which loses the term with the power.
func TestSavedCommitOfANewTermSurvivesALossOfPower(t *testing.T) {
	const script = "3s call move-leader node n1; 5s rule drop AppendEntriesResponse from * to n1 for 200ms; " +
		"5s call put x 1 at n1; 5.1s crash n1 for 15s; 5.1s cut n2; 5.1s pause n2; 12s disk n2 sync 2s for 300ms; " +
		"12s mend n2; 12s resume n2; 12.3s crash n2 losing 100%; 12.4s restart n2"
	outcome{"", 5, script, scenarios.Clean, ""}.check(t, scenarios.Must("etcd/defaults"), forcedSeeds)
}
