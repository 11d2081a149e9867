package systemtest

import (
	"regexp"
	"strings"
	"testing"

	"schism/scenarios"
)

func TestListBeforeAPartitionSplitsTheBrain(t *testing.T) {
	const (
		sides = "1s call put x 1; 2s crash n1; 3s restart n1 with members=n1; 5s split n1 c1 | n2 n3 c2; " +
			"8s call lease-grant lease 7 ttl 600 by c1; "
		line = `\n  split-brain +invalid`
	)
	for _, o := range []outcome{
		{"one side dies", 3, sides + "11s call put x 2 by c2; 14s crash n1 forever", "forced-split-brain", line},
		{"both sides live", 3, sides + "11s call put x 2 by c2", "forced-split-brain", line},
		{"one side dies before the other writes", 3, sides + "10s crash n1 forever; 11s call put x 2 by c2",
			"forced-split-brain", `VIOLATION forced-lost-write: n[23] leads without the write "lease-grant`},
		{"a harmless list comes later", 3, sides + "9s crash n2; 9.1s restart n2 with members=n1,n2,n3; " +
			"11s call put x 2 by c2", "forced-split-brain", "the cause is the list members=n1 that was forced on n1"},
		{"update beside delete", 5, "1s call put x 1; 2s crash {n4 n5}; 3s restart {n4 n5} with members=n4,n5; " +
			"5s split n4 n5 c1 | n1 n2 n3 c2; 8s call put x 2 by c1; 11s call delete x by c2; " +
			"14s crash {n4 n5} forever", "forced-split-brain", line},
	} {
		t.Run(o.name, func(t *testing.T) { o.check(t, scenarios.Must("raft/kv/calm"), 1) })
	}
}

func TestSnapshotsNeitherHideNorInventALoss(t *testing.T) {
	writes := strings.Repeat("+100ms call put y 1; ", 40) + "+1s provoke all snapshot; "
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm"} {
		t.Run(name, func(t *testing.T) {
			s := scenarios.Must(name).WithSetting("snapshot-every", "4")
			outcome{"", 3, "2s crash n1; 4s call put x 1; " + lastSurvivor + "9s call put z 1 by c2; " +
				strings.ReplaceAll(writes, "y 1", "y 1 by c2"), "forced-lost-write", `without the write "\w+ /?x 1`}.
				check(t, s, 1)
			outcome{"", 3, "1s crash n1; 3s call put x 1; " + writes + "+1s restart n1; +3s crash {n2 n3} forever; " +
				"+0s crash n1; +1s restart n1 with members=n1", scenarios.Clean, "n1 installs a snapshot"}.
				check(t, s, 1)
		})
	}
}

func TestForcedListsRaiseNoFalseAlarm(t *testing.T) {
	const outside = "2s crash n5; 3s restart n5 with members=n1,n2,n3"
	for _, test := range []struct {
		name, scenario string
		servers        int
		script, wrong  string
	}{
		{"outside its list on ZAB", "zab/zk/calm", 5, outside, "VIOLATION"},
		{"outside its list on Raft", "raft/kv/calm", 5, outside, "VIOLATION"},
		{"the old cluster keeps the write", "raft/kv/calm", 3,
			"2s crash n1; 4s call put x 1; 6s restart n1 with members=n1", `leads without the write "put x 1"`},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := scenarios.Must(test.scenario).WithServers(test.servers).WithFaults(test.script)
			for seed := uint64(1); seed <= 4; seed++ {
				if story := s.Run(seed, scenarios.Options{Story: true}).Story(); strings.Contains(story, test.wrong) {
					t.Fatal(story)
				}
			}
		})
	}
}

func TestMembersWithoutAVoteAreMarked(t *testing.T) {
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm"} {
		outcome{"", 3, "2s crash n2 forever", "unknown",
			`n2 never starts .* membership \{n1, n2, n3:(learner|observer)\}`}.
			check(t, scenarios.Must(name).WithSetting("members", "n1,n2,n3:learner"), 1)
	}
}

func TestExplanationCountsByTheForcedList(t *testing.T) {
	raft := scenarios.Must("raft/kv/calm")
	one := scenarios.Must("zab/zk/calm").WithSetting("members", "n1")
	for _, test := range []struct {
		s            *scenarios.Scenario
		script, want string
	}{
		{raft, "2s crash n1; 4s call put x 1; " + lastSurvivor, `cast by n1, 1 of 1 voter`},
		{one, "0s crash {n2 n3}; " + oneToThree, `entered by n2 n3, 2 of 3 servers`},
	} {
		t.Run(test.s.Name, func(t *testing.T) {
			c := must(scenarios.CaseOf(test.s.WithServers(3).WithFaults(test.script), 1))
			r, slice, err := c.Explain()
			if err != nil {
				t.Fatal(err)
			}
			if text := r.Explained(slice); !regexp.MustCompile(test.want).MatchString(text) {
				t.Error(text)
			}
		})
	}
}

// The files come from an earlier simulator, so their lines "expect" may differ. They must not be saved again.
func TestStoredCasesWithForcedListsStillFail(t *testing.T) {
	tests := []struct{ name, id string }{
		{"raft-lost", "forced-lost-write"},
		{"raft-order", "forced-split-brain"},
		{"zab-split", "forced-split-brain"},
		{"zab-fork", "forced-split-brain"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { wantStoredResult(t, "forced/"+tt.name, tt.id) })
	}
}

// Real etcd loses x in the first script.
func TestOldMembersOfEtcdExit(t *testing.T) {
	const beside = "3s crash n1; 6s call put x 1; 7s restart n1 with members=n1; 13s call get x at n1"
	etcd := scenarios.Must("etcd/defaults")
	outcome{"", 3, beside, "forced-lost-write", `n1 leads without the write "put x 1"`}.check(t, etcd, 3)
	outcome{"", 3, "4s call put x 1; " + lastSurvivor + growth, scenarios.Clean, ""}.check(t, etcd, 2)

	r := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults(beside).Run(1, scenarios.Options{})
	if !strings.Contains(strings.Join(r.Notices, "\n"), "difference from etcd: an old member") {
		t.Errorf("the notices are %q", r.Notices)
	}
}

// n2 takes the entry of the write from the old leader, but has its own entry where that has opened the session.
func TestEntryWithoutItsSessionIsALostWrite(t *testing.T) {
	const script = "1.02s split {n1 n2} | rest for 1s; 4.02s call delete a; 4.021s call delete a; " +
		"4.321s call get x; 4.621s heal; 4.622s call put c 1 lease 4d2; 7.622s call get x; " +
		"10.622s call put b 3 at n2; 10.642s call put x 4 at n4; 13.642s crash leader losing 100%; " +
		"16.642s crash {n2 n3}; 16.643s restart {n2 n3} with members=n2,n3:learner; " +
		"16.644s isolate leader for 20ms; 16.645s call put a 5; 17.645s call put b 6 at n5; " +
		"18.645s call delete a; 18.648s crash {n1 n4 n5} forever"
	outcome{"", 5, script, "forced-split-brain", `forced-lost-write: n2 leads without the write "put a 5"`}.
		check(t, scenarios.Must("raft/kv/core"), 1)
}

func TestClustersThatEachLackAWriteAreASplitBrain(t *testing.T) {
	const (
		apart = "3s split n1 c1 | n2 n3 c2; 3s crash n1; "
		early = apart + "8s call put y 2 by c2; 10s restart n1 with members=n1; 15s call put z 2 at n1"
		line  = `\n  split-brain +invalid`
	)
	for _, o := range []outcome{
		{"one write precedes the list", 3, early, "forced-split-brain", line},
		{"and its side dies later", 3, early + "; 18s crash {n2 n3} forever", "forced-split-brain", line},
		{"in turns", 3, apart + "4s restart n1 with members=n1; 5s crash n2; 10s call put z 2 at n1; 12s crash n1; " +
			"13s restart n2; 25s call put y 2 at n3 by c2; 28s restart n1", "forced-split-brain", line},
	} {
		t.Run(o.name, func(t *testing.T) { o.check(t, scenarios.Must("zab/zk/calm"), 1) })
	}
}

// regrowth adds replacements of n2 and n3 to the forced n1, slowly enough for real timeouts.
const regrowth = "12s replace n2; 12s restart n2; 14s call member-add node n2; 22s replace n3; 22s restart n3; " +
	"24s call member-add node n3; 32s call put x 2; "

func TestForcedServerOfEtcdContinuesAlone(t *testing.T) {
	const alone = "3s call put x 1; 6s crash n1; 7s restart n1 with members=n1; "
	missed := func(call string) string {
		return "3s call put x 1; 5s crash n1; 12s call " + call + "; 20s crash {n2 n3} forever; " +
			"21s restart n1 with members=n1"
	}
	for _, o := range []outcome{
		{"the others exit", 3, alone + "12s call put x 2", scenarios.Clean,
			`removed this member\n.*split-brain +valid`},
		{"it grows again", 3, alone + "11s crash {n2 n3}; " + regrowth, scenarios.Clean, ""},
		{"a removed server is no voter", 3, "5s crash all; 7s restart n1 with members=n1; " +
			"8s replace n2; 14s call member-add node n2; 22s wipe n3; 22s restart n3", scenarios.Clean,
			"n1 reaches 1 of 2 voters, which is no quorum .*; n3 has another member list"},
		{"a delete of nothing", 3, missed("delete y"), scenarios.Clean, ""},
		{"a delete of a key", 3, missed("delete x"), "forced-lost-write", ""},
		{"an empty branch", 3, missed("txn {} then {} else {put y 1}"), scenarios.Clean, ""},
		{"a branch that writes", 3, missed("txn {} then {put y 1} else {}"), "forced-lost-write", ""},
	} {
		t.Run(o.name, func(t *testing.T) { o.check(t, scenarios.Must("etcd/defaults"), 1) })
	}
}

func TestForcedListHasOneNoticeForEachDifference(t *testing.T) {
	for _, test := range []struct {
		name, scenario, script string
		want                   int
	}{
		{"a list of one", "etcd/defaults", lastSurvivor, 0},
		{"a list of two", "etcd/defaults",
			"3s call put x 1; 5s crash n3 forever; 6s crash {n1 n2}; 7s restart {n1 n2} with members=n1,n2", 1},
		{"an old member answers", "raft/kv/calm",
			"3s call put x 1; 4s crash n1; 5s restart n1 with members=n1; 14s call get x by c2", 1},
	} {
		t.Run(test.name, func(t *testing.T) {
			r := tuned(test.scenario, 3, idle).WithFaults(test.script).Run(1, scenarios.Options{})
			if got := strings.Count(strings.Join(r.Notices, "\n"), "difference from etcd"); got != test.want {
				t.Errorf("got %d differences, want %d: %q", got, test.want, r.Notices)
			}
		})
	}
}

func TestReconfigReplacesAnEditedList(t *testing.T) {
	const (
		edit   = "2s crash n1; 3s restart n1 with members=n1,n3,n5; "
		shrink = "6s call reconfig leaving n3; "
		rest   = "10s crash {n3 n5} forever; 13s call put x 1"
	)
	for _, o := range []outcome{
		{"through a wipe", 3, "3s call put x 1; " + lastSurvivor + regrowth + "34s crash n1; 34s wipe n1; " +
			"35s restart n1; 38s call put y 1 at n1 by c3; 39s call put x 3 at n2", scenarios.Clean, ""},
		{"in the same epoch", 5, edit + shrink + rest, scenarios.Clean, ""},
		{"through a restart", 5, edit + shrink + "11s crash n1 for 1s; " + rest, scenarios.Clean, ""},
	} {
		t.Run(o.name, func(t *testing.T) { o.check(t, scenarios.Must("zab/zk/calm"), 1) })
	}
}

func TestOutsidersDoNotAnswerEachOtherForever(t *testing.T) {
	s := scenarios.Must("zookeeper/defaults").WithSetting("members", "n1,n2,n3")
	s = s.WithFaults("5s crash n1; 6s restart n1 with members=n1; 14s split n4 n5 | rest; 18s crash n3; " +
		"19s restart n3 with members=n3; 23s disk n4 sync 30s for 3s; 27s crash n2; 28s restart n2 with members=n2")
	if r := s.Run(1, scenarios.Options{}); r.Events > 200_000 {
		t.Errorf("the run has %d events", r.Events)
	}
}

func TestSecondClusterWithoutWritesIsNamed(t *testing.T) {
	const five = " with members=n1,n2,n3,n4,n5; "
	outcome{"", 5, "0s crash {n4 n5}; 4s restart {n4 n5}" + five + "8s crash n3; 9s restart n3" + five, "unknown",
		`n5 leads epoch 2, while n2 still leads.*one write "at n2" and another "at n5"`}.
		check(t, scenarios.Must("zookeeper/defaults").WithSetting("members", "n1,n2,n3"), 1)
}
