//go:build expensive

package systemtest

import (
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/difference"
)

// runOfThree runs a script on three servers. Raft elects n1 in this run.
func runOfThree(store, script string) *scenarios.Report {
	return scenarios.Must(store+"/calm").WithServers(3).WithFaults(script).Run(1, scenarios.Options{Story: true})
}

func TestExperimentsSayWhereTheModelsDiffer(t *testing.T) {
	const (
		slow, early, risky, late = `add "blocking"`, "rejoined a quorum", "remain a quorum", "4/3 of its timeout"

		restart   = "1s call put x 1; 3s crash n2; 4s restart n2; "
		ephemeral = "1s call create /e 1 ephemeral; "
	)
	tests := []struct {
		name, store string
		servers     int
		// want is a part of the only notice, or "" if there must be none.
		script, want string
	}{
		{"a slow leader", "raft/kv", 3, "2s disk leader sync 5s; 20s reset disk all", slow},
		{"the slow disk of the tour", "raft/kv", 5, "2s disk leader sync 1s", slow},
		{"a stalled leader", "raft/kv", 3, "2s stall disk leader", slow},
		{"a slow server is elected", "raft/kv", 3, "2s disk n2 sync 200ms; 3s call move-leader node n2", slow},
		{"a blocked leader", "raft/kv", 3, "2s disk leader sync 1s blocking", ""},
		{"a slow follower", "raft/kv", 3, "2s disk follower sync 5s", ""},
		{"a pause during a sync", "raft/kv", 3, "2s call put x 1; +50µs pause leader for 2s", ""},

		{"an early read", "raft/kv", 5, restart + "+1ms call get x serializable at n2", early},
		{"an early hash", "raft/kv", 3, restart + "+1ms call hash at n2", early},
		{"a read without a quorum", "raft/kv", 3, restart + "4s isolate n2; 9s call get x serializable at n2", early},
		{"an early refusal", "raft/kv", 3, restart + "+1ms call get x at n2", "holds the call"},
		{"a read after the return", "raft/kv", 3, restart + "5s isolate n2; 9s call get x serializable at n2", ""},

		{"a learner joins two of three", "raft/kv", 4,
			"1s call member-remove node n4; 2s crash n2; 4s call member-add node n4 learner", risky},
		{"a learner joins three of four", "raft/kv", 5,
			"1s call member-remove node n4; 2s crash n2; 4s call member-add node n4 learner", "earlier releases"},
		{"a voter joins four of five", "raft/kv", 6,
			"1s call member-remove node n6; 2s crash n2; 4s call member-add node n6", "earlier releases"},
		{"a voter joins five of five", "raft/kv", 6, "1s call member-remove node n6; 4s call member-add node n6", ""},
		{"a single voter grows", "raft/kv", 2, "1s call member-remove node n2; 4s call member-add node n2", ""},
		{"both refuse a voter", "raft/kv", 4,
			"1s call member-remove node n4; 2s crash n2; 4s call member-add node n4", ""},

		{"a long outage", "zab/zk", 3, ephemeral + "2s crash all for 60s", late},
		{"a short outage", "zab/zk", 3, ephemeral + "2s crash all for 100ms", ""},
		{"no ephemeral znode", "zab/zk", 3, "1s call put x 1; 2s crash all for 60s", ""},
		{"a lost quorum", "zab/zk", 3, ephemeral + "2s crash {n1 n2} for 60s", ""},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := scenarios.Must(tt.store + "/calm").WithServers(tt.servers).WithFaults(tt.script)
			r := s.Run(1, scenarios.Options{Story: true})

			// Some scripts remove a server only to add it again, which has a notice and a test of its own.
			r.Notices = slices.DeleteFunc(r.Notices, func(n string) bool { return strings.Contains(n, "its old data") })

			isRight := len(r.Notices) == 0
			if tt.want != "" {
				isRight = len(r.Notices) == 1 && strings.Contains(r.Notices[0], tt.want)
			}
			if !isRight || r.Verdict != checker.Valid {
				t.Errorf("want a valid run with the notice %q:\n%s", tt.want, r.Story())
			}
		})
	}
}

// TestDifferencesOfTheDefaults runs each script on a scenario for hunts, and on the one with the real defaults.
func TestDifferencesOfTheDefaults(t *testing.T) {
	const backoff, risky, removed = "TCP backs off", "remain a quorum", "removed member has answered"
	tests := []struct {
		name, store      string
		servers          int
		settings, script string
		// These are parts of the only notice of a difference, or "" if there must be none.
		onCalm, onDefaults string
	}{
		{"a read at a follower", "raft/kv", 3, "", "3s call get x at follower", "forwarding=true", ""},
		{"a write at a follower", "raft/kv", 3, "", "3s call put x 1 at follower", "forwarding=true", ""},
		{"a read without a quorum", "raft/kv", 3, "", "3s isolate n2; 8s call get x at n2; 20s end", "", ""},
		{"a change at a follower", "raft/kv", 3, "", "3s call member-remove node n3 at n2", `the "at"`, `the "at"`},
		{"one of two removes the other", "raft/kv", 2, "",
			"3s crash n2 forever; 3.2s call member-remove node n2", "config-at-apply", ""},
		{"a second member never starts", "raft/kv", 2, "members=n1",
			"0s crash n2 forever; 3s call member-add node n2", "config-at-apply", ""},
		{"the leader removes itself", "raft/kv", 3, "", "3s call member-remove node n1; 9s call put x 1", "", ""},
		{"a call during an election", "raft/kv", 3, "", "3s crash {n1 n3} for 5s; 8s call put x 1 at n2", "holds", ""},
		{"a healthy removal", "raft/kv", 3, "", "3s call member-remove node n2; 5s call put x 1", "", ""},
		{"a removal just after a restart", "raft/kv", 3, "",
			"3s crash n3 for 1s; 6s call member-remove node n2", risky, risky},
		{"a removal long after a restart", "raft/kv", 3, "",
			"3s crash n3 for 1s; 10s call member-remove node n2", "", ""},
		{"a second learner", "raft/kv", 5, "members=n1,n2,n3,n4:learner",
			"3s call member-add node n5 learner", "second learner", ""},
		{"a removed member answers", "raft/kv", 3, "",
			"3s call member-remove node n2; 6s call get x serializable at n2", removed, ""},
		{"a member does not hear of its removal", "raft/kv", 3, "",
			"3s isolate n2; 9s call member-remove node n2; 11s call get x serializable at n2", "", ""},
		{"the replacement of a removed member answers", "raft/kv", 3, "", "4s call member-remove node n2; " +
			"6s crash n2; 7s replace n2; 9s restart n2; 10s call get x serializable at n2", "rejoined", "rejoined"},
		{"a removed member returns", "raft/kv", 3, "",
			"3s call member-remove node n2; 4s call member-add node n2; 6s call get x serializable at n2",
			"old data", ""},
		{"a forced list loses a session", "raft/kv", 3, "", "3s crash n2; 4s call put x 1; " +
			"5s crash {n1 n3} forever; 6s restart n2 with members=n2; 10s call put y 1", "ErrSessionExpired", ""},
		{"a write at a deposed leader", "raft/kv", 3, "",
			"3s call put x 1; 4s isolate leader; 4s call put x 2", "repeated it", ""},
		{"a keep-alive at a deposed leader", "raft/kv", 3, "", "3s call lease-grant lease 7 ttl 9; " +
			"4s isolate leader; 4s call lease-keep-alive lease 7 at leader", "unconfirmed-leases", ""},
		{"an empty disk beside peers", "raft/kv", 3, "", "3s crash n2; 3s wipe n2; 4s restart n2", "empty", "empty"},
		{"an empty disk alone", "raft/kv", 3, "", "3s crash all; 3s wipe n2; 4s restart n2", "", ""},
		{"a long cut", "raft/kv", 3, "", "4s cut all -> all; 40s heal", backoff, backoff},
		{"a short cut", "raft/kv", 3, "", "4s cut all -> all; 9s heal", "", ""},
		{"a long crash", "raft/kv", 3, "", "4s crash all for 40s", "", ""},

		{"a long cut", "zab/zk", 3, "tick=2s", "4s cut all -> all; 70s heal", backoff, backoff},
		{"a short cut", "zab/zk", 3, "tick=2s", "4s cut all -> all; 16s heal", "", ""},
		{"a cut between followers", "zab/zk", 3, "tick=2s", "4s cut n1 <-> n2; 70s heal", "", ""},
		{"a deaf leader", "zab/zk", 3, "tick=2s", "5s deafen leader; 45s end", "initLimit", "a race"},
		{"a crashed leader", "zab/zk", 3, "tick=2s", "5s crash leader; 45s end", "", ""},
		{"observers after an outage", "zab/zk", 4, "members=n1,n2,n3,n4:observer",
			"2s crash {n1 n2} for 35s", "an observer", ""},
		{"a read loses its connection", "zab/zk", 3, "",
			"1s call get /x; 2s pause leader; 2s call get /x; 2.1s crash leader", "ConnectionLoss", "ConnectionLoss"},
	}
	defaults := map[string]string{"raft/kv": "etcd/defaults", "zab/zk": "zookeeper/defaults"}
	for _, tt := range tests {
		try := func(scenario, want string) {
			t.Run(scenario+"/"+tt.name, func(t *testing.T) {
				s := tuned(scenario, tt.servers, tt.settings).WithFaults(tt.script)
				r := s.Run(1, scenarios.Options{Story: true, PastViolations: true})

				got := slices.DeleteFunc(slices.Clone(r.Notices), func(n string) bool { return !difference.Is(n) })
				if len(got) != min(len(want), 1) || want != "" && !strings.Contains(got[0], want) {
					t.Errorf("want the notice %q:\n%s", want, r.Story())
				}
			})
		}
		try(tt.store+"/calm", tt.onCalm)
		try(defaults[tt.store], tt.onDefaults)
	}
}

func TestOnlyABlockingDiskDeposesTheLeader(t *testing.T) {
	for _, fault := range []string{"2s disk leader sync 5s", "2s stall disk leader"} {
		t.Run(fault, func(t *testing.T) {
			if r := runOfThree("raft/kv", fault); r.Leaders != 1 {
				t.Error(r.Story())
			}
			if r := runOfThree("raft/kv", fault+" blocking"); r.Leaders < 2 || r.Verdict != checker.Valid {
				t.Error(r.Story())
			}
		})
	}
}

func TestReportsOfLostDataNameTheNextStep(t *testing.T) {
	const rejoin = "2s call member-remove node n2; 3s crash n2; 4s wipe n2; 5s call member-add node n2; 6s restart n2"
	tests := []struct {
		name, script            string
		namesReplace, namesFlag bool
	}{
		{"wipe", "3s crash n2; 4s wipe n2", false, true},
		{"restore", "3s crash n2; 4s restore n2 disk as of 100ms", false, true},
		{"wipe after a removal", rejoin, true, true},
		{"replace after a removal", strings.Replace(rejoin, "wipe", "replace", 1), false, false},
	}
	for _, store := range []string{"raft/kv", "zab/zk"} {
		for _, tt := range tests {
			t.Run(store+"/"+tt.name, func(t *testing.T) {
				r := runOfThree(store, tt.script)
				notes := harness.BriefOf(r, nil).Notes
				if strings.Contains(notes, `write "replace"`) != tt.namesReplace ||
					strings.Contains(notes, "--past-violations") != tt.namesFlag {
					t.Error(notes, r.Story())
				}
			})
		}
	}
}

func TestFutileFinalReadsTakeThreeLines(t *testing.T) {
	for _, store := range []string{"raft/kv", "zab/zk"} {
		t.Run(store, func(t *testing.T) {
			r := runOfThree(store, "1s call put x 1; 2s crash {n1 n2} forever")
			last := r.Moments[len(r.Moments)-4:]
			if last[0].Text != "recover" || !strings.HasSuffix(last[3].Text, " of this final read") {
				t.Error(r.Story())
			}
		})
	}
}
