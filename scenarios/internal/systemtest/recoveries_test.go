package systemtest

import (
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/internal/builtin/difference"
)

// recoveries lists the scripts in which the scenarios with the real defaults follow the real servers, and the others do
// not. Package oracle compares their answers with recordings.
var recoveries = []struct {
	name, store      string
	servers          int
	settings, script string
	// id is the result with the real defaults, and story a part of its report. onCalm is a part of a notice on the
	// scenario for hunts.
	id, story, onCalm string
}{
	{
		name: "a higher epoch returns", store: "zookeeper", servers: 5, settings: "tick=1s",
		script: "2s call put k 1; 3s split n1 n2 | n3 n4 n5; 3s crash {n1 n2}; " +
			"4s restart {n1 n2} with members=n1,n2; 8s crash {n1 n2}; 9s heal; " +
			"10s restart {n1 n2} with members=n1,n2,n3,n4,n5; 16s call put k 2 at n5; 20s crash n5; " +
			"26s call get k by c3",
		id: "forced-lost-write", story: "stays outside", onCalm: "later epoch",
	},
	{
		name: "a forced member has not seen a commit", store: "etcd", servers: 3,
		script: "3s call move-leader node n3; 5s call put x 1; 6s pause n2; 6s cut n1 -> n3; " +
			"6.05s call put x 2 at n3; 6.3s crash n1; 6.4s resume n2; 9s crash {n2 n3} forever; " +
			"10s restart n1 with members=n1; 15s call get x at n1",
		id: "forced-lost-write", story: "", onCalm: "did not know to be committed",
	},
	{
		name: "a server has run alone", store: "zookeeper", servers: 3, settings: "tick=1s",
		script: "2s call put x 1 at n1; 3s crash n3; 7s crash {n1 n2}; 8s restart n3 with members=n3; " +
			"11s call put x 2 at n3; 14s crash n3; 15s restart all with members=n1,n2,n3; " +
			"20s call get x by c2",
		id: "forced-lost-write", story: "", onCalm: "standalone",
	},
	{
		name: "two wiped servers are a quorum after a reconfig", store: "zookeeper", servers: 5, settings: "tick=1s",
		script: "2s call put x 1; 7s call reconfig leaving n1,n2; 10s crash {n1 n2} forever; " +
			"11s crash {n3 n4 n5}; 11s wipe {n3 n4}; 12s restart {n3 n4}; 18s restart n5; " +
			"23s call get x by c2",
		id: "zab-one-leader-per-epoch", story: "", onCalm: "empty disk",
	},
	{
		name: "a replacement votes without a removal", store: "etcd", servers: 3,
		script: "3s crash n3; 7s call put x 1; 9s crash {n1 n2}; 9s replace n2; 10s restart n3; " +
			"11s restart n2; 18s call get x at n3",
		id: "raft-durability", story: "", onCalm: "identity and vote",
	},
	{
		name: "a learner is forced", store: "etcd", servers: 2, settings: "members=n1",
		script: "3s call put x 1; 7s call member-add node n2 learner; 10s call put y 1; " +
			"11s crash n1 forever; 11s crash n2; 12s restart n2 with members=n2; 17s call get x at n2",
		id: "unknown", story: "only a voter can force", onCalm: "no voter is left",
	},
	{
		name: "a removed member returns with its data", store: "etcd", servers: 3,
		script: "3s call put x 1; 4s crash n1; 7s call member-remove node n1; 9s call member-add node n1; " +
			"10s restart n1; 15s crash n2; 17s call put x 2; 23s end",
		id: "clean", story: "has removed this member", onCalm: "old data",
	},
	{
		name: "servers are emptied one at a time", store: "zookeeper", servers: 3, settings: "tick=1s",
		script: "2s call put x 1; 3s crash n3; 3s wipe n3; 4s restart n3; 8s crash n2; 8s wipe n2; " +
			"9s restart n2; 13s crash n1; 13s wipe n1; 14s restart n1; 19s call get x by c2",
		id: "clean", story: "", onCalm: "empty disk",
	},
}

func hasDifference(r *scenarios.Report, part string) bool {
	return slices.ContainsFunc(r.Notices, func(n string) bool { return difference.Is(n) && strings.Contains(n, part) })
}

func TestRecoveriesEndAsOnTheRealServers(t *testing.T) {
	for _, tt := range recoveries {
		t.Run(tt.name, func(t *testing.T) {
			s := tuned(tt.store+"/defaults", tt.servers, tt.settings).WithFaults(tt.script)
			for seed := uint64(1); seed <= forcedSeeds; seed++ {
				r := s.Run(seed, scenarios.Options{Story: true, Audit: true})
				if r.ID() != tt.id || !strings.Contains(r.Story(), tt.story) || hasDifference(r, tt.onCalm) {
					t.Fatalf("seed %d: got %q, want %q with %q:\n%s", seed, r.ID(), tt.id, tt.story, r.Story())
				}
			}
		})
	}
}

func TestOtherScenariosSayThatTheyRecoverDifferently(t *testing.T) {
	calm := map[string]string{"etcd": "raft/kv/calm", "zookeeper": "zab/zk/calm"}
	for _, tt := range recoveries {
		t.Run(tt.name, func(t *testing.T) {
			s := tuned(calm[tt.store], tt.servers, tt.settings).WithFaults(tt.script)
			if r := s.Run(1, scenarios.Options{Story: true, PastViolations: true}); !hasDifference(r, tt.onCalm) {
				t.Errorf("want a notice with %q:\n%s", tt.onCalm, r.Story())
			}
		})
	}
}

// The files come from an earlier simulator, so their lines "expect" may differ. They must not be saved again.
func TestStoredRecoveriesEndAsNewRunsDo(t *testing.T) {
	for _, tt := range recoveries {
		t.Run(tt.name, func(t *testing.T) {
			wantStoredResult(t, "recoveries/"+strings.ReplaceAll(tt.name, " ", "-"), tt.id)
		})
	}
}

// wantStoredResult checks that the named case in testdata opens, and that its run has the result id.
func wantStoredResult(t *testing.T, name, id string) {
	t.Helper()
	text := must(os.ReadFile(filepath.Join("testdata", name+".txtar")))
	c := must(scenarios.Table(scenarios.All).ParseCase(text))
	if r := must(c.Run(scenarios.Options{})); r.ID() != id {
		t.Errorf("got %s, want %s", r.ID(), id)
	}
}

func TestSoundRecoveriesAreValid(t *testing.T) {
	tests := []struct {
		name, store string
		servers     int
		script      string
	}{
		{"removed members exit in any role", "etcd", 3, "3s call put x 1; 4s call member-remove node n1; " +
			"6s crash n1; 6s replace n1; 7s restart n1; 9s call member-add node n1; 13s crash all for 1s; " +
			"20s call member-remove node n2; 24s call put x 2"},
		{"a renewal while a member is paused", "etcd", 3, "2.5s call move-leader node n2; 4s pause n1 for 5s; " +
			"5s call member-remove node n2; 8s crash n2; 8s replace n2; 9s call member-add node n2; 10s restart n2"},
		{"a backup undoes a forced start", "etcd", 3, "3s call put x 1; 5s crash all; 6s restart n1 with members=n1; " +
			"10s crash n1; 10s restore n1 disk as of 4s; 11s restart all; 15s call get x"},
		{"a voter stays outside", "zookeeper", 3, "2s rule delay LeaderInfo by 2s from n3 to * for 3s; " +
			"2s crash all for 100ms; 3s crash all for 100ms; 4s crash all; 5s restart {n1 n2}; 8s restart n3"},
		{"a lone server gives up its snapshot", "zookeeper", 3, "2s call put x 1; 3s crash all; " +
			"4s restart n3 with members=n3; 6s call set /none 1 at n3; 8s provoke n3 snapshot; 9s crash n3; " +
			"10s restart {n1 n2}; 13s call put x 2 by c2; 15s restart n3 with members=n1,n2,n3; 18s crash n3 for 1s"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := tuned(tt.store+"/defaults", tt.servers, "").WithFaults(tt.script)
			for seed := uint64(1); seed <= 2*forcedSeeds; seed++ {
				if r := s.Run(seed, scenarios.Options{Story: true, Audit: true}); r.Verdict != checker.Valid {
					t.Fatalf("seed %d:\n%s", seed, r.Story())
				}
			}
		})
	}
}

func TestARenewedMemberGivesNoVoteToAServerThatKnowsItsPredecessor(t *testing.T) {
	s := tuned("etcd/defaults", 3, "").WithFaults("3s call move-leader node n2; 10s isolate n1 for 10s; " +
		"10.1s call put a 1; 10.2s call member-remove node n2; 12s crash n2; 12s replace n2; 13s restart n2; " +
		"19s isolate n3 for 10s; 26s call get a at n1")
	if r := s.Run(1, scenarios.Options{Story: true, PastViolations: true}); !strings.Contains(r.Story(), "[a=1]") {
		t.Error(r.Story())
	}
}

func TestOnlyExistingServersAreNamedAsTooFew(t *testing.T) {
	s := tuned("etcd/defaults", 3, "").WithFaults(
		"3s call put x 1; 4s call member-remove node n1; 7s call member-add node n1; 9s crash n2 forever")
	story := s.Run(1, scenarios.Options{Story: true}).Story()
	if !strings.Contains(story, "recover (n3)") || !strings.Contains(story, "no quorum is left without {n1}") {
		t.Error(story)
	}
}

func TestModelsSayWhereTheyStillDiffer(t *testing.T) {
	const etcd, zooKeeper = "etcd/defaults", "zookeeper/defaults"
	tests := []struct {
		name, scenario         string
		servers                int
		settings, script, want string
	}{
		{"a write just before the crash", etcd, 3, "",
			"3s call put x 1; 3.03s crash all; 4s restart n1 with members=n1", "every 100 ms"},
		{"a write just before a pause", etcd, 3, "", "3s call move-leader node n3; 5s call put x 1; 5.015s pause n1; " +
			"7s crash all; 8s restart n1 with members=n1", "every 100 ms"},
		{"a commit without the old quorum", zooKeeper, 5, "members=n1,n2,n3", "2s disk {n4 n5} sync 500ms; " +
			"2.1s call reconfig members n3,n4,n5 by c1; 2.2s pause {n1 n2}; 2.3s call create /x 1 at n3 by c2",
			"both quorums"},
		{"a successor beside a voter without weight", zooKeeper, 4, "",
			"2s call reconfig members n1:g1:w0,n2:g1:w1,n3:g1:w1", "voter with weight"},
		{"a follower that is to observe", zooKeeper, 3, "", "2s pause n1; " +
			"2.1s call reconfig joining n1:observer by c1; 2.5s call reconfig members n1,n3 by c1", "still counts"},
		{"an empty disk is forced", etcd, 3, "",
			"3s crash all; 3s replace n1; 4s restart n1 with members=n1", "ignores"},
		{"a replacement alone", etcd, 3, "", "3s crash all; 3s replace n1; 4s restart n1", "without reaching a peer"},
		{"a replacement under its old leader", etcd, 3, "",
			"3s call move-leader node n3; 5s crash n1; 5s replace n1; 6s restart n1", "predecessor's log"},
		{"a question about a lease through a follower", etcd, 3, "",
			"3s call move-leader node n3; 5s cut n3 <-> c1; 6s call lease-ttl lease 1 at n1 by c1",
			"the follower answers"},
		{"a change that only one knows to be committed", "raft/kv/calm", 2, "config-at-apply=true",
			"3s call member-remove node n2", "during an election"},
		{"one voter with an observer", zooKeeper, 2, "members=n1,n2:observer", "2s call put x 1", "one voter"},
		{"a crash during a synchronization", zooKeeper, 3, "",
			"2s crash n1; 3s call put x 1; 4s disk n1 sync 200ms; 4s restart n1; 4.7s crash n1", "ZOOKEEPER-4643"},
		{"an election during a reconfig", zooKeeper, 4, "members=n1,n2,n3",
			"2s call reconfig joining n4; 3ms after reconfig-proposed crash leader", "reconfig was pending"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := tuned(tt.scenario, tt.servers, idle+" "+tt.settings).WithFaults(tt.script)
			if r := s.Run(1, scenarios.Options{Story: true, PastViolations: true}); !hasDifference(r, tt.want) {
				t.Errorf("want a notice with %q:\n%s", tt.want, r.Story())
			}
		})
	}
}
