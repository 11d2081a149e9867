package systemtest

import (
	"fmt"
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/examples/paxos"
	"schism/sim"
)

// forcedSeeds is the number of seeds for each of the three outcomes. The other tests have a tenth, and at least two.
var forcedSeeds uint64 = 4

const (
	// lastSurvivor leaves only n1 of three servers, and forces it.
	lastSurvivor = "5s crash {n2 n3} forever; 5s crash n1; 6s restart n1 with members=n1; "
	// growth replaces the two dead servers, and then does without n1.
	growth = "9s replace {n2 n3}; 9s restart n2; 11s call member-add node n2; 13s restart n3; " +
		"15s call member-add node n3; 18s crash n1 forever; 22s call put y 3"
)

// outcome is a script, with the result and a pattern of the story that each seed must have.
type outcome struct {
	name             string
	servers          int
	script, id, want string
}

func (o outcome) check(t *testing.T, base *scenarios.Scenario, seeds uint64) {
	s := base.WithServers(o.servers).WithFaults(o.script)
	want := regexp.MustCompile("(?s)" + o.want)
	var first sim.Digest
	for seed := uint64(1); seed <= seeds; seed++ {
		r := s.Run(seed, scenarios.Options{Story: true, Audit: true})
		if seed == 1 {
			first = r.Digest
		}

		story := r.Story()
		if r.ID() != o.id || !want.MatchString(story) {
			t.Fatalf("seed %d: got %s, want %s with %s:\n%s", seed, r.ID(), o.id, o.want, story)
		}
		if strings.Contains(story, checker.Unconfirmed) {
			t.Fatalf("seed %d: porcupine has not confirmed the violation:\n%s", seed, story)
		}
	}

	if o.id != "unknown" {
		saved := must(scenarios.CaseOf(s, 1))
		r := must(must(scenarios.Table{base}.ParseCase(saved.Text())).Run(scenarios.Options{}))
		if r.ID() != o.id || r.Digest != first {
			t.Errorf("the case has %s and the digest %v:\n%s", r.ID(), r.Digest, saved.Text())
		}
	}
}

func checkOnBoth(t *testing.T, seeds uint64, outcomes []outcome) {
	for _, name := range []string{"raft/kv/calm", "zab/zk/calm"} {
		for _, o := range outcomes {
			t.Run(name+"/"+o.name, func(t *testing.T) { o.check(t, scenarios.Must(name), seeds) })
		}
	}
}

func TestThreeOutcomesOfAForcedRestart(t *testing.T) {
	checkOnBoth(t, forcedSeeds, []outcome{
		{"complete survivor", 3, "2s call put x 1; " + lastSurvivor + growth, scenarios.Clean,
			`not checked +after a forced restart.*confirmed by porcupine`},
		{"survivor behind", 3, "1s call put x 1; 2s crash n1; 4s call put x 2; " + lastSurvivor + "9s call get x",
			"forced-lost-write", `n1 leads without the write "(put |set /)x 2".*no bug of the protocol`},
		{"others alive", 3, "1s call put x 1; 2s split n1 c1 | n2 n3 c2; 2s crash n1; 3s restart n1 with members=n1; " +
			"7s call get x at n1 by c1; 9s call put x 2 by c2; 11s call put x 3 at n1 by c1; 13s call get x by c2",
			"forced-split-brain",
			`\n  split-brain +invalid: \{n2, n3\}, a quorum of the members \{n1, n2, n3\}, [^\n]*` +
				`\{n1\}, a quorum of the members \{n1\}, [^\n]*no bug of the protocol.*lineariz[a-z -]+invalid`},
	})
}

func TestForcedListOverridesThePast(t *testing.T) {
	const removal = "1s call put x 1; 2s call member-remove node n4; 4s provoke all snapshot; 5s crash n4 forever; "
	checkOnBoth(t, max(2, forcedSeeds/10), []outcome{
		{"after a change and a snapshot", 4, removal + lastSurvivor + "8s provoke n1 snapshot; " + growth,
			scenarios.Clean, ""},
		{"through power losses", 3, "2s call put x 1; " + lastSurvivor + "+0s crash n1 losing 50% for 1ms; " +
			"+400ms crash n1 losing 50% for 1ms; 9s crash n1 losing 100% for 1s", scenarios.Clean, ""},
		{"two survivors, one behind", 5, "1s crash n2; 3s call put x 1; 5s crash {n3 n4 n5} forever; 5s crash n1; " +
			"6s restart {n1 n2} with members=n1,n2", scenarios.Clean, ""},
		{"a list without a quorum", 3, "5s crash {n2 n3} forever; 5s crash n1; 6s restart n1 with members=n1,n2",
			"unknown", `no quorum of the membership \{n1, n2\}`},
		{"a running server", 3, "2s restart n1 with members=n1", scenarios.Clean, "no effect in a run: n1 was running"},
	})

	atApply := scenarios.Must("raft/kv/calm").WithSetting("config-at-apply", "true")
	outcome{"", 4, removal + lastSurvivor + "8s crash n1 for 1ms; " + growth, scenarios.Clean, ""}.check(t, atApply, 2)
}

func TestForcedServerThatRejoinsLosesItsWrites(t *testing.T) {
	outcome{"", 3, "2s isolate n1; 2s crash n1; 3s restart n1 with members=n1; 6s call put x 1 at n1",
		"forced-lost-write", `n[23] leads without the write "put x 1"`}.
		check(t, scenarios.Must("raft/kv/calm"), 1)
}

func TestForcedRestartInOtherScenarios(t *testing.T) {
	const script = "2s call put x 1; 5s crash {n1 n2 n4 n5} forever; 5s crash n3; 6s restart n3 with members=n3"
	for _, name := range []string{"etcd/watch", "zab/zk/corners"} {
		outcome{"", 5, script, scenarios.Clean, ""}.check(t, scenarios.Must(name), 3)
	}
}

// The times of the watch let its signs of life fall on different moments of the client's waits for dead servers.
func TestWatchDoesNotHideTheWaitForDeadServers(t *testing.T) {
	for ms := 1050; ms < 1500; ms += 100 {
		script := fmt.Sprintf("%dms call watch a id 1 at n3; 2s call put x 1; 5s crash {n1 n2 n4 n5} forever; "+
			"5s crash n3; 6s restart n3 with members=n3; %dms call put x 2 at n3", ms, 10000+ms)
		outcome{"", 5, script, scenarios.Clean, ""}.check(t, scenarios.Must("etcd/watch"), 1)
	}
}

func TestEditedListsOfAHealthyCluster(t *testing.T) {
	checkOnBoth(t, 3, []outcome{
		{"the same list", 3, "3s crash n1; 4s restart n1 with members=n1,n2,n3", scenarios.Clean, ""},
		{"fewer members", 5, "1s call put x 1; 3s crash all; 4s restart all with members=n1,n2,n3",
			scenarios.Clean, ""},
	})

	rolling := "1s call put x 1"
	for _, n := range []string{"n4", "n5", "n1", "n2", "n3"} {
		rolling += fmt.Sprintf("; +3s crash %s; +1s restart %[1]s with members=n1,n2,n3,n4,n5", n)
	}
	three := scenarios.Must("zab/zk/calm").WithSetting("members", "n1,n2,n3")
	outcome{"", 5, rolling + "; +3s crash {n1 n2} forever", scenarios.Clean, ""}.check(t, three, 6)
}

func TestWhatCountsAsALostWrite(t *testing.T) {
	raft, zab := scenarios.Must("raft/kv/calm"), scenarios.Must("zab/zk/calm")
	missed := func(call string) string {
		return "1s call put x 1; 2s crash n1; 4s call " + call + "; " + lastSurvivor
	}
	outcome{"", 3, missed("lease-grant lease 7 ttl 600"), "forced-lost-write", ""}.check(t, raft, 2)
	outcome{"", 3, missed("delete y by c2"), "forced-lost-write", ""}.check(t, raft, 2)
	outcome{"", 3, missed("delete /y"), scenarios.Clean, ""}.check(t, zab, 2)
	outcome{"", 3, "2s split n1 c1 | n2 n3 c2; 2s crash n1; 3s restart n1 with members=n1; " +
		"6s call put y 2 at n1 by c1; 9s crash n1 forever", "forced-lost-write", ""}.check(t, zab, 2)
}

func TestBrokenQuorumRuleIsNotCalledValidAfterAForcedRestart(t *testing.T) {
	s := scenarios.Must("zab/zk/split-brain").WithServers(5).WithFaults("1s crash all; " +
		"1.1s restart all with members=n1,n2,n3,n4,n5; 3s split {n1 n2 c1} | {n3 n4 n5 c2}; " +
		"6s call put x 1 by c1; 8s call put x 2 by c2")
	r := s.Run(1, scenarios.Options{Story: true})
	if r.Verdict != checker.Invalid || regexp.MustCompile(`split-brain +valid`).MatchString(r.Story()) {
		t.Error(r.Story())
	}
}

func TestInvariantsHoldUntilAForcedRestart(t *testing.T) {
	s := scenarios.Must("raft/kv/calm").WithSetting("half-is-enough", "true")
	r := s.WithFaults("8s crash n1; 9s restart n1 with members=n1").Run(1, scenarios.Options{})
	if r.ID() != "raft-commit-quorum" || len(r.ChecksOff) > 0 {
		t.Errorf("got %s, without the checks %q", r.ID(), r.ChecksOff)
	}
}

func TestWrongForcedListsAreRefused(t *testing.T) {
	raft := scenarios.Must("raft/kv/calm")
	for _, test := range []struct {
		s            *scenarios.Scenario
		clause, want string
	}{
		{raft, "members=", "want members=LIST"},
		{raft, "tick=1s", "want members=LIST"},
		{raft, "members=n1,n1", "twice"},
		{raft, "members=n1,n9", "no n9"},
		{raft, "members=n1:g1:w1", "weights"},
		{paxos.Table.Must("paxos/calm"), "members=n1", "only the built-in Raft and ZAB"},
	} {
		t.Run(test.clause, func(t *testing.T) {
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, test.want) {
					t.Errorf("got %s, want %s", got, test.want)
				}
			}()
			test.s.WithFaults("2s restart n1 with "+test.clause).Run(1, scenarios.Options{})
		})
	}
}

func TestMembershipWithoutAQuorumIsNoBug(t *testing.T) {
	const (
		add      = "2s call member-remove node n2; 4s crash n2 forever; 6s call member-add node n2"
		proposed = "are no quorum of the proposed membership "
	)
	raft := scenarios.Must("raft/kv/calm")
	for _, o := range []outcome{
		{"learner", 2, add + " learner", scenarios.Clean, ""},
		{"addition", 2, add, "unknown", proposed + `\{n1, n2\}, which binds n1`},
	} {
		t.Run(o.name, func(t *testing.T) { o.check(t, raft, 3) })
	}

	// Whether these changes get into a log depends on the leader, so some seeds are valid.
	for _, test := range []struct{ name, scenario, script string }{
		{"removal", "raft/kv/calm", "6s call member-remove node n3; 6s crash n2 forever"},
		{"joint", "raft/kv/calm", "5s call member-add node n4 learner; 6s crash n2 forever; " +
			"6s call member-replace node n3 by n5; 6s crash n5 forever"},
		{"reconfig", "zab/zk/calm", "4s crash n4 forever; 6s call member-add node n4; +1ms crash follower forever"},
	} {
		t.Run(test.name, func(t *testing.T) {
			s := scenarios.Must(test.scenario).WithSetting("members", "n1,n2,n3")
			s = s.WithFaults("1s call put x 1; " + test.script)
			blocked := 0
			for seed := range uint64(6) {
				r := s.Run(seed, scenarios.Options{})
				if len(r.Violations) > 0 {
					t.Errorf("seed %d: %v", seed, r.Violations)
				}
				blocked += strings.Count(fmt.Sprint(r.Reasons()), proposed)
			}
			if blocked == 0 {
				t.Error("no run names a proposed membership")
			}
		})
	}
}

// Real ZooKeeper has the results of the first three scripts.
func TestEditedListStaysOnItsServer(t *testing.T) {
	const (
		five    = " with members=n1,n2,n3,n4,n5; "
		twoLeft = "1s call create /x 1 at n1; 4s crash {n3 n4 n5} forever; "
		repair  = twoLeft + "6s crash {n1 n2}; 7s restart {n1 n2} with members=n1,n2; "
	)
	zab := scenarios.Must("zab/zk/calm")
	outcome{"", 5, "0s crash {n4 n5}; 2s call create /x 1 at n1 by c1; 4s restart {n4 n5}" + five + "8s crash n3; " +
		"9s restart n3" + five + "15s split n1 n2 | n3 n4 n5; 40s call set /x 2 at n1 by c1; " +
		"52s call delete /x at n4 by c2", "forced-split-brain", ""}.
		check(t, zab.WithSetting("tick", "1s").WithSetting("members", "n1,n2,n3"), 2)

	for _, o := range []outcome{
		{"one file of two", 5, twoLeft + "6s crash n1; 7s restart n1 with members=n1,n2; 9s call set /x 2 at n1",
			"unknown", `gives up "set /x 2"`},
		{"both files", 5, repair + "9s call set /x 2 at n1", scenarios.Clean, ""},
		{"a wipe keeps the file", 5, repair + "9s crash n2; 9s wipe n2; 10s restart n2", scenarios.Clean, ""},
	} {
		t.Run(o.name, func(t *testing.T) { o.check(t, zab, 2) })
	}
}

// oneToThree grows a single server to three by edited lists, and starts the new servers first.
const oneToThree = "1s call put x 1; 2s crash all; 3s restart {n2 n3} with members=n1,n2,n3; " +
	"6s restart n1 with members=n1,n2,n3; 9s call get x"

func TestSparesOfZABHaveData(t *testing.T) {
	one := scenarios.Must("zab/zk/calm").WithSetting("members", "n1")
	outcome{"", 3, oneToThree, scenarios.Clean, "difference from ZooKeeper: the spare n2"}.check(t, one, 2)
	outcome{"", 3, "0s crash {n2 n3}; " + oneToThree, "forced-lost-write", ""}.check(t, one, 2)
	outcome{"", 3, oneToThree, "forced-lost-write", "the spare n2 starts empty"}.
		check(t, scenarios.Must("zookeeper/defaults").WithSetting("members", "n1"), 1)
}
