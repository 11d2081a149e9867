package systemtest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/sim"
)

// tunedCalm returns the scenario calm of a store such as "raft/kv", with settings such as "tick=2s members=n1".
func tunedCalm(store string, servers int, settings string) *scenarios.Scenario {
	return tuned(store+"/calm", servers, settings)
}

// idle is the setting without steady writes.
const idle = "write-every=0s"

// tuned is tunedCalm for any scenario.
func tuned(name string, servers int, settings string) *scenarios.Scenario {
	s := scenarios.Must(name).WithServers(servers)
	for word := range strings.FieldsSeq(settings) {
		name, value, _ := strings.Cut(word, "=")
		s = s.WithSetting(name, value)
	}
	return s
}

// wantValidStory fails unless a run of s is valid, and its story matches all patterns. "!" negates a pattern.
func wantValidStory(t *testing.T, s *scenarios.Scenario, patterns ...string) *scenarios.Report {
	t.Helper()
	r := s.Run(1, scenarios.Options{Story: true})
	story := r.Story()
	for _, pattern := range append(patterns, "verdict VALID") {
		rest, isNegated := strings.CutPrefix(pattern, "!")
		if regexp.MustCompile(rest).MatchString(story) == isNegated {
			t.Fatalf("want %q:\n%s", pattern, story)
		}
	}
	return r
}

func TestWrongMemberListIsRefused(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct{ store, settings, want string }{
		{"raft/kv", "members=", "want a value such as n1,n2,n3"},
		{"raft/kv", "members=n1,,n2", "want members such as"},
		{"raft/kv", "members=n1,c1", "want members such as"},
		{"raft/kv", "members=n1,n2,n1:learner", "n1 is listed twice"},
		{"raft/kv", "members=n1,n6", "there is no n6"},
		{"raft/kv", "members=n1,n5", "there is no n5, since the number of servers is 3"},
		{"raft/kv", "members=n1:learner", "no member has a vote"},
		{"raft/kv", "members=n1:g1:w2", "only ZAB has groups"},
		{"raft/kv", "members=n2,n3 half-is-enough=true", "it cannot be combined"},
		{"zab/zk", "half-is-enough=true members=n2,n3", "it cannot be combined"},
		{"zab/zk", "members=n1:g1:w0", "no member has a vote"},
		{"zab/zk", "members=n1:g1:w1,n2", "want a group and a weight for all"},
	} {
		t.Run(tt.settings, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, "setting members: "+tt.want) {
					t.Errorf("got %q, want %q", got, tt.want)
				}
			}()
			tunedCalm(tt.store, 5, tt.settings).WithServers(5, 3)
		})
	}
}

func TestCaseWithAWrongMemberListIsRefused(t *testing.T) {
	t.Parallel()
	const text = "-- case --\nschema 2\nscenario raft/kv/calm\nseed 1\nservers 5\nwith-setting members n1,n9\n" +
		"-- schedule --\n2s call put x 1\n"
	if _, err := scenarios.ParseCase([]byte(text)); !strings.Contains(fmt.Sprint(err), "there is no n9") {
		t.Errorf("got %v", err)
	}
}

func TestRolesGoByTheVoters(t *testing.T) {
	t.Parallel()
	for _, store := range []string{"raft/kv", "zab/zk"} {
		for _, tt := range []struct{ faults, want string }{
			{"2s crash follower", "2 of 3 voters"},
			{"2s crash 2 followers", "1 of 3 voters"},
			{"2s crash minority", "reach 2 of 3 voters"},
			{"2s crash majority", `n1, n2, n3, n4 and n\d reach 1 of 3 voters`},
			{"2s split leader+1 | rest", `  n\d and n\d reach 2 of 3 voters`},
			{"2s split minority | majority", `n\d reaches 1 of 3 voters`},
			{"2s split 3 | majority", "3 of 3 voters"},
			{"2s call member-add node n2; 3s call member-add node n3; 4s crash minority", "3 of 5 voters"},
		} {
			t.Run(store+" "+tt.faults, func(t *testing.T) {
				s := tunedCalm(store, 7, "members=n1:learner,n5,n6,n7").WithFaults(tt.faults)
				r := wantValidStory(t, s, tt.want)

				// Without the checks of the logs, a run may end at another time, but its faults are the same.
				outside := s.Run(1, scenarios.Options{Outside: true})
				if outside.Verdict != checker.Valid || fmt.Sprint(outside.Applied) != fmt.Sprint(r.Applied) {
					t.Errorf("the run depends on its observers:\n%s", outside.Story())
				}
			})
		}
	}
}

func TestExperimentsWithMembers(t *testing.T) {
	t.Parallel()
	const stranger = "notice .* names n5, .* --servers 5 --set members=n1,n2,n3,n4 "
	for _, tt := range []struct{ store, settings, faults, want string }{
		{"raft/kv", "members=n1,n2,n3", "2s call member-add node n4", "!Err|notice"},
		{"raft/kv", "members=n2,n3,n1:learner", "2s call member-promote node n1; 3s call member-list", "!Err"},
		{"raft/kv", "", "2s call member-add node n5", stranger},
		{"raft/kv", "", "2s call member-replace node n1 by n5", stranger},
		{"raft/kv", "", "2s call move-leader node n5", stranger},
		{"zab/zk", "", "2s call member-add node n5", stranger},
		{"zab/zk", "", "2s call reconfig leaving n5", stranger},
		{"zab/zk", "members=n1:g1:w2,n2:g1:w1,n3:g1:w1,n4:g1:w1", "2s split {n1 n2} | rest",
			`n1 and n2 reach 2 of 4 voters \(weight 3 of 5\), which is a quorum`},
		{"zab/zk", "", "2s call reconfig members n1:g2:w1,n2:g2:w1,n3:g1:w3,n4:g1:w1; 4s isolate n3",
			`n3 reaches 1 of 4 voters \(weights by group: 3 of 4 and 0 of 2\), which is no quorum`},
	} {
		t.Run(tt.store+" "+tt.faults, func(t *testing.T) {
			wantValidStory(t, tunedCalm(tt.store, 4, tt.settings).WithFaults(tt.faults), tt.want)
		})
	}
}

func TestShrunkCaseKeepsItsMembers(t *testing.T) {
	t.Parallel()
	s := tunedCalm("raft/kv", 5, "members=n1,n2,n4 unchecked-reads=true no-check-quorum=true").WithFaults(
		"2s call put x 1; 3s call move-leader node n1; 4s isolate n1; 7s call put x 2 at n2 by c2; " +
			"8s call put x 3 at n4 by c3; 9s call get x at n1")
	c, err := scenarios.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}
	shrunk, err := scenarios.Shrink(t.Context(), c, scenarios.ShrinkBudget(s))
	if err != nil {
		t.Fatal(err)
	}

	text := shrunk.Case.Text()
	again, err := scenarios.ParseCase(text)
	if err != nil {
		t.Fatal(err)
	}
	r, err := again.Run(scenarios.Options{})
	if err != nil || r.Verdict != checker.Invalid || r.Digest != again.Digest || again.Servers != 4 {
		t.Errorf("want a case of 4 servers that replays; error %v:\n%s", err, text)
	}
}

func TestCoreThatIsNoQuorumOwesNoProgress(t *testing.T) {
	t.Parallel()
	core := scenarios.Must("raft/kv/core")
	forMajority := core.Schedule(100) // with the setting, the plan would spare both voters
	runner := scenarios.NewRunner(core.WithSetting("members", "n1,n2,n3:learner"))
	r := runner.RunWith(sim.NewSeeded(100), forMajority, scenarios.Options{})
	if r.Verdict != checker.Unknown || !strings.Contains(r.Story(), "no quorum") {
		t.Errorf("want no verdict:\n%s", r.Story())
	}
}
