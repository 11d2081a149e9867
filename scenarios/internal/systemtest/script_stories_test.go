package systemtest

import (
	"regexp"
	"testing"

	"schism/scenarios"
)

func TestScriptsHaveTheirStoriesForEverySeed(t *testing.T) {
	const (
		raft     = "raft/kv/calm"
		zab      = "zab/zk/calm"
		noEffect = `no effect|was down`
	)
	tests := []struct{ name, scenario, script, want, unwanted string }{
		{"pause at 0s", raft, "0s pause all for 9s; 2s call put x 1", `gives up "put x 1"`, noEffect},
		{"role at 0s", raft, "0s pause 2 servers for 9s; 2s call put x 1", `gives up "put x 1"`, noEffect},
		{"crash at 0s", zab, "0s crash {n2 n3}", `n1 reaches 1 of 3`, noEffect},
		{"call at 0s", raft, "0s call put x 1", `answer to "put x 1"`, noEffect},
		{"drag at 0s", zab, "0s drag all 3s for 1ms", `leads`, `t=[0-2]\.\d+s +n\d leads`},
		{"wipe of a running server at 0s", raft, "0s wipe n1", `n1 was running`, `was down`},
		{"rot of a missing file", raft, "2s rot n1 file rfat-* bits 3", `n1 had no file rfat-\*`, `was down`},
		{"loss of a missing file", raft, "2s crash n1; 3s lose n1 file rfat-*", `n1 had no file rfat-\*`, `was down`},
		{"loss of a file", raft, "2s crash n1 forever; 3s lose n1 file raft-* bytes 9",
			`lose n1 file raft-\* bytes 9 \(raft-\S+ on n1\)\n`, noEffect},
		{"loss of one file of each server", zab, "2s crash all; 3s lose all file zab-log*; 3.5s cut n1 -> n2",
			`lose all file zab-log\* \(zab-log-\d+ on n1 n2 n3\)\n`, `n2 \(zab-log`},
		{"rot of a file", raft, "2s rot leader file raft-log* bits 1",
			`bits 1 \(n\d, raft-log-\d+ on n\d\)\n`, noEffect},

		{"watch on ZAB", zab, "1s call create /x 1 by c2; 3s call get /x watch by c1; 5s call set /x 2 by c2",
			`t=5\.\d+s +c1 is notified by n\d: NodeDataChanged /x`, `c2 is notified`},
		{"watch on Raft", raft, "3s call watch x id 1 by c1; 5s call put x 2 by c2",
			`t=5\.\d+s +c1 is notified by n\d: watch 1 .*x`, `t=3.*is notified`},
		{"refused write", raft, "2s call put x 1; 4s call put x 3 at follower",
			`"ErrNotLeader": the only server that was asked has refused it`, `may or may not`},
		{"paused majority", raft, "2s pause n2 for 9s; 3s crash n3 for 8s", `but n2 is paused`, `t=3.*may commit`},
		{"a cut that leaves each server a quorum", raft, "2s cut n1 <-> n2; 3s cut n1 <-> n3",
			`t=3.* n1 reaches 1 of 3`, `t=2.* a majority is`},
		{"a crash without a quorum", raft, "2s isolate n1; 3s crash n1", `t=2.* n2 and n3 reach 2 of 3`,
			`t=3.* a majority is`},
	}
	for _, test := range tests {
		t.Run(test.name, func(t *testing.T) {
			s := scenarios.Must(test.scenario).WithServers(3).WithFaults(test.script)
			want := regexp.MustCompile(test.want)
			unwanted := regexp.MustCompile(test.unwanted)
			for seed := uint64(1); seed <= 8; seed++ {
				story := s.Run(seed, scenarios.Options{Story: true}).Story()
				if !want.MatchString(story) || unwanted.MatchString(story) {
					t.Fatalf("seed %d: want a match for %s, and none for %s:\n%s", seed, want, unwanted, story)
				}
			}
		})
	}
}
