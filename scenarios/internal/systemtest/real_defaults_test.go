//go:build expensive

package systemtest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
)

func TestSettingsOfTheRealServers(t *testing.T) {
	const etcd, zooKeeper = "etcd/defaults", "zookeeper/defaults"
	const secondMember = "0s crash n2 forever; 3s call member-add node n2; 8s call put x 1"
	tests := []struct {
		name, scenario   string
		servers          int
		settings, script string
		verdict          checker.Verdict
		want             string
	}{
		{"a follower answers without a heartbeat", etcd, 3, "", "3s call put x 1 at n2", checker.Valid,
			`t=3\.0[01]\d+s +c1 gets the answer.*election timeout 1s, heartbeat 100ms`},
		{"a follower answers a read once it has the write", etcd, 3, "",
			"3s rule drop AppendEntries from * to n2 for 900ms; 3.1s call put x 1 at n1; 3.3s call get x at n2",
			checker.Valid, `t=(3\.9|4\.0)\d+s +c\d gets the answer[^\n]*"get x": \[x=1\] \(r2 n2\)`},
		{"a follower answers a client that the leader cannot reach", etcd, 3, "",
			"3s cut n1 -> c1; 3.3s call get x at n2 by c1", checker.Valid, `t=3\.3\d+s +c1 gets the answer`},
		{"a default can be turned off", etcd, 3, "forwarding=false", "3s call get x at n2", checker.Valid,
			`gives up "get x"`},
		{"a lone leader steps down within two timeouts", etcd, 3, "", "3.5s isolate n1", checker.Valid,
			`t=5\.[0-4]\d+s +n1 has not heard from a quorum`},
		{"one of two cannot remove the other", etcd, 2, "",
			"3s crash n2 forever; 3.2s call member-remove node n2; 9s call put x 1", checker.Unknown,
			`gives up "member-remove node n2".*gives up "put x 1"`},
		{"a call goes to a server that its client reaches", etcd, 3, "", "3s cut c1 -> n1; 4s call put x 1",
			checker.Valid, `c1 asks n2: put x 1.*"put x 1": ok`},
		{"a write waits for a leader", etcd, 3, "", "3s crash {n1 n3}; 8s call put x 1; 8.5s restart n1",
			checker.Valid, `"put x 1": ok`},
		{"a call asks the leader despite forwarding", "raft/kv/calm", 2,
			"members=n1 forwarding=true config-at-apply=true", secondMember, checker.Unknown,
			`"member-add node n2": n1 n2.*gives up "put x 1"`},

		{"unchecked reads suit the workload", "raft/kv/calm", 5, "unchecked-reads=true", "9s end", checker.Valid,
			"linearizability +valid"},
		{"only a leader reads unchecked", "raft/kv/calm", 3, "unchecked-reads=true no-check-quorum=true",
			"1s call put x 1; 2s call get x at n2; 3s isolate n1; 5s call put x 2; 6s call get x at n1",
			checker.Invalid, `gives up "get x".*"put x 2": ok.*c1 asks n1: get x`},

		{"a silent leader is dialed for initLimit", zooKeeper, 3, "", "5s deafen n3; 50s end", checker.Valid,
			`t=3[5-9]\.\d+s +n2 leads.*tick 2s, sync limit 10s, session timeout 30s`},
		{"a shorter initLimit", zooKeeper, 3, "init-limit=5", "5s deafen n3; 50s end", checker.Valid,
			`t=2[5-9]\.\d+s +n2 leads`},
		{"a shorter syncLimit", zooKeeper, 3, "sync-limit=2", "5s isolate n3; 20s end", checker.Valid,
			`t=[89]\.\d+s +n2 leads.*sync limit 4s`},
		{"a longer syncLimit", "zab/zk/calm", 3, "sync-limit=30", "5s isolate n3; 20s end", checker.Valid,
			`t=8\.\d+s +n[12] leads`},
		{"a shorter session", zooKeeper, 3, "session-timeout=6s",
			"1s call create /e 1 ephemeral; 2s pause c1; 12s call get /e by c2", checker.Valid,
			`"get /e": NoNode.*session timeout 6s`},
		{"a short tick with long pauses between votes", zooKeeper, 3, "tick=100ms", "2s crash all for 40s",
			checker.Valid, "leads epoch 2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := tuned(tt.scenario, tt.servers, tt.settings).WithFaults(tt.script)
			r := s.Run(1, scenarios.Options{Story: true})
			if r.Verdict != tt.verdict || !regexp.MustCompile("(?s)"+tt.want).MatchString(r.Story()) {
				t.Errorf("want the verdict %v and %s in\n%s", tt.verdict, tt.want, r.Story())
			}

			if r.Verdict == checker.Unknown {
				return // such a run cannot be saved
			}
			c, err := scenarios.CaseOf(s, 1)
			if err != nil {
				t.Fatal(err)
			}
			read, err := scenarios.ParseCase(c.Text())
			if err != nil {
				t.Fatal(err)
			}
			again, err := read.Run(scenarios.Options{})
			if err != nil || again.Digest != r.Digest {
				t.Errorf("the saved case has another run (error: %v):\n%s", err, c.Text())
			}
		})
	}
}

func TestBadLimitsOfZooKeeperAreRefused(t *testing.T) {
	for _, tt := range []struct{ setting, want string }{
		{"sync-limit=10s", "want 2 to 30 ticks"},
		{"init-limit=0", "want 2 to 30 ticks"},
		{"init-limit=31", "want 2 to 30 ticks"},
		{"sync-limit=2", "set a longer tick"},
		{"session-timeout=1ms", "want 600ms to 1m"},
	} {
		t.Run(tt.setting, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, tt.want) {
					t.Errorf("got %s, want %q", got, tt.want)
				}
			}()
			tunedCalm("zab/zk", 3, tt.setting).Run(1, scenarios.Options{})
		})
	}
}

func TestEmptiedFollowerCausesNoFloodOfProbes(t *testing.T) {
	s := tuned("etcd/defaults", 3, "").WithFaults("3s call put x 1; 4s crash n2; 4s wipe n2; 5s restart n2")
	r := s.Run(1, scenarios.Options{Story: true, PastViolations: true})
	if r.Verdict != checker.Invalid || strings.Contains(r.Story(), "livelock") {
		t.Error(r.Story())
	}
}
