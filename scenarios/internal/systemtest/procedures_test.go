package systemtest

import (
	"flag"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/internal/hunt/huntreport"
	"schism/scenarios/steps"
	"schism/sim"
	"schism/zab/zkapi"
)

// The replacement of a server that has crashed forever is a server like any other, and may lead.
func TestReplacementOfADeadServerLeads(t *testing.T) {
	const (
		removal = "4s call put x 1; 5s crash n3 forever; 12s call member-remove node n3; 15s replace n3; "
		moved   = removal + "16s call member-add node n3; 18s restart n3; 25s call move-leader node n3; " +
			"30s call put x 2"
		elected = removal + "16s restart n3; 24s call member-add node n3; 32s crash leader for 5s; 50s call put x 2"
		regrown = "4s call put x 1; 5s crash {n2 n3} forever; 6s crash n1; 7s restart n1 with members=n1; " +
			"12s replace n3; 13s call member-add node n3; 14s restart n3; 20s replace n2; " +
			"21s call member-add node n2; 22s restart n2; 30s call move-leader node n2; 35s call put x 2"
	)
	tests := []struct{ name, scenario, script, leader string }{
		{"by a transfer", "etcd/defaults", moved, "n3"},
		{"by a transfer without the defaults of etcd", "raft/kv/calm", moved, "n3"},
		{"after an ordinary crash", "etcd/defaults", strings.Replace(moved, " forever", "", 1), "n3"},
		{"by an election", "zookeeper/defaults", elected, "n3"},
		{"after a forced list", "etcd/defaults", regrown, "n2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			story := "replace " + tt.leader + ".* " + tt.leader + " leads "
			outcome{"", 3, tt.script, scenarios.Clean, story}.check(t, scenarios.Must(tt.scenario), forcedSeeds)
		})
	}
}

// Each script has made correct servers fail in most seeds, or in the given one.
func TestOperatorsScriptsPass(t *testing.T) {
	const (
		forced = "1s call put x 1; 2s crash {n2 n3} forever; 3s crash n1; 4s restart n1 with members=n1; "
		grown  = "6s replace n2; 7s call member-add node n2; 9s restart n2; 15s call put x 2"
	)
	tests := []struct {
		name, scenario string
		servers        int
		settings       []string
		seed           uint64
		script         string
	}{
		{"a restarted follower is provoked", "raft/kv/calm", 5, nil, 1,
			"2s crash follower for 1s; 5s provoke follower timeout-now"},
		{"a provoked follower returns with its term", "raft/kv/calm", 5, nil, 1,
			"5s provoke follower timeout-now; 5s isolate follower for 5s"},
		{"a transfer to a server that is down", "etcd/defaults", 3, nil, 1, "5s crash n2; 9s call move-leader node n2"},
		{"a transfer to an isolated server", "etcd/defaults", 3, nil, 1, "5s isolate n2; 9s call move-leader node n2"},
		{"a removal during a change of the leader", "etcd/defaults", 5, nil, 1,
			"3s deafen leader for 10s; 3s call member-remove node n3; 3.5s crash n3 for 6s"},
		{"a forced cluster grows", "raft/kv/calm", 3, nil, 1, forced + grown},
		{"a forced server that is terms behind adds a server that starts late", "etcd/defaults", 4,
			[]string{"members=n1,n2,n3"}, 1,
			"0s crash n4; 3s crash n1; 6s provoke follower timeout-now; 7s provoke follower timeout-now; " +
				"13s crash {n2 n3} forever; 14s restart n1 with members=n1; 22s call member-add node n4; " +
				"28s replace n4; 28s restart n4; 36s call put x 1"},
		{"a lone leader adds a server that starts late", "raft/kv/calm", 2, nil, 1,
			"1s call put x 1; 2s call member-remove node n2; 3s crash n2; " + grown},
		{"the last member restarts", "raft/kv/calm", 2, []string{"config-at-apply=true"}, 1,
			"1s call put x 1; 2s call member-remove node n2; 4s crash n2 forever; 5s crash n1 for 1s; 9s call put x 2"},
		{"only a leader that is cut off knows that a reconfig is committed", "zab/zk/calm", 4,
			[]string{"quorum-sync=true"}, 2940,
			"4s call put x 0; 9s crash n1; 19s call member-remove node n1; 19.013s hold n4 -> all for 5s"},
		{"a watch at a server that is demoted", "etcd/defaults", 3, nil, 1,
			"3s call watch x id 1 at n2; 8s call member-demote node n2 by c2; 10s call put x 1 by c2"},
		{"a watch at a demoted server without the defaults of etcd", "raft/kv/calm", 3, nil, 1,
			"3s call watch x id 1 at n2; 8s call member-demote node n2 by c2; 10s call put x 1 by c2"},
		{"a voter refuses a leader that is not established yet", "zookeeper/defaults", 3, nil, 6,
			"0s cut n1 <-> n2 for 65s; 0s rule drop LeaderInfo from n3 to * for 65s; 65s crash n3; " +
				"65s disk n1 sync 2s for 20s; 66s restart n3"},
		{"the probes find the last of five servers", "raft/kv/calm", 5,
			[]string{"forwarding=true", "no-trailing-log=true", "small-inflight=true"}, 87,
			"3s call put a 1; 4s crash n1; 5.799s call put b 1; 5.802s crash {n5 n4 n3 n2} forever; 5.802s crash n1; " +
				"6.802s restart n1 with members=n1; 14.802s call put c 1"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			book := runbook{name: tt.scenario, servers: tt.servers, settings: tt.settings, isLossy: true}
			s := book.scenario().WithFaults(tt.script)
			for seed := tt.seed; seed < tt.seed+3; seed++ {
				if r := s.Run(seed, scenarios.Options{}); r.Verdict != checker.Valid || hasMissedDeadline(r) {
					t.Fatalf("%v\n%s", r.Obligations, s.Run(seed, scenarios.Options{Story: true}).Story())
				}
			}
		})
	}
}

// An excuse holds only while its state does.
func TestExcusesEndWithTheirState(t *testing.T) {
	const demoted = "3s call watch x at n2; 8s call member-demote node n2 by c2; 10s call put x 1 by c2"
	tests := []struct {
		name, scenario, script, notice string
		isExcused                      bool
	}{
		{"a learner", "etcd/defaults", demoted, "need not get all events", true},
		{"a voter again", "etcd/defaults", demoted + "; 12s call member-promote node n2 by c2", "need not get", false},
		{"the followers of a new leader beside the old one", "zookeeper/defaults",
			"5s isolate leader for 30s; 5s disk all sync 1s for 30s", "stays outside", false},
		{"the followers of a new leader beside a paused one", "zookeeper/defaults",
			"5s pause leader for 30s; 5s disk all sync 1s for 30s", "stays outside", false},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := scenarios.Must(tt.scenario).WithServers(3).WithFaults(tt.script).Run(1, scenarios.Options{Story: true})
			if r.Verdict != checker.Valid || strings.Contains(r.Story(), tt.notice) != tt.isExcused {
				t.Error(r.Story())
			}
		})
	}
}

func TestRemovedWriteIsNeverCommittedOnlyIfItStaysAway(t *testing.T) {
	const start = "1s call create /x 1; 2s call set /x 2; 2s disk leader sync-error 100% for 1s"
	tests := []outcome{
		{"a copy is in flight", 3, start, scenarios.Clean, `it was not committed by then.* commits "set /x 2" after`},
		{"no copy has left", 3, "1.9s mute n3 for 60s; " + start, scenarios.Clean, `"set /x 2" .* was never committed`},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { tt.check(t, scenarios.Must("zookeeper/defaults"), 1) })
	}
}

// A replacement lacks the entries of its predecessor, so it must not vote for a candidate that still counts on these.
func TestNewcomerVotesOnlyAfterTheRemovalOfItsPredecessor(t *testing.T) {
	// For 1.5 s, n3 could win only with the vote of the empty n2.
	const swap = "; 25s crash {n1 n2 n3}; 26s replace n2; 27s restart {n2 n3}; 28.5s restart n1"
	tests := []struct{ name, script string }{
		{"a founder", "3s call member-demote node n3; 5s call member-promote node n3"},
		{"a server that has been added", "2s call member-remove node n2; 4s crash n2; 5s replace n2; " +
			"6s call member-add node n2; 7s restart n2"},
		{"a candidate that has missed the removal",
			"3s crash n3; 6s call member-remove node n3; 9s call member-remove node n2"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			s := scenarios.Must("raft/kv/calm").WithServers(3).WithFaults(tt.script + swap)
			r := s.Run(1, scenarios.Options{Story: true})
			_, after, _ := strings.Cut(r.Story(), "s  restart {n2 n3}")
			meanwhile, _, _ := strings.Cut(after, "s  restart n1")
			if r.Verdict != checker.Valid || meanwhile == "" || strings.Contains(meanwhile, "n3 leads") {
				t.Error(r.Story())
			}
		})
	}
}

func TestRolesFollowAChangedMembership(t *testing.T) {
	const script = "2s call member-remove node n1; 5s call member-remove node n2; 9s crash follower for 1s"
	checkOnBoth(t, 3, []outcome{{"removed servers", 5, script, scenarios.Clean, `for 1s \(n[345]\)`}})
}

// These scenarios begin with servers that have no vote.
func TestRolesGoByTheVotersOfAScenario(t *testing.T) {
	for _, name := range []string{"etcd/member-replace", "zab/zk/reconfig"} {
		t.Run(name, func(t *testing.T) {
			s := scenarios.Must(name)
			for seed := range uint64(6) {
				r := s.WithFaults("2s crash minority for 9s; 5s call put x 1").Run(seed, scenarios.Options{Story: true})
				if r.History[0].Outcome != sim.OK {
					t.Errorf("seed %d loses its quorum:\n%s", seed, r.Story())
				}
			}

			// Otherwise the forced list would change the meaning of the first step.
			steps := []stepLine{{2 * time.Second, "crash majority"}, {time.Second, "crash all"},
				{time.Second, "restart n1 with members=n1"}}
			if _, _, err := judgeSteps(s, 1, false, steps); err != nil {
				t.Error(err)
			}
		})
	}
}

func hasMissedDeadline(r *scenarios.Report) bool {
	return slices.ContainsFunc(r.Obligations, func(o checker.Obligations) bool { return o.Missed > 0 })
}

var (
	firstProcedure = flag.Int("procedures.first", 1, "the number of the first input of TestCorrectProceduresAreValid")
	procedureCount = flag.Int("procedures.count", 60, "the number of inputs of TestCorrectProceduresAreValid")
)

// Each input is a script or a test in steps that a user could write, and it leaves a healthy cluster. So no check may
// object, no deadline may be missed again and again, and each call succeeds unless a fault is near it. Package steps
// also requires that a live run equals its replay.
func TestCorrectProceduresAreValid(t *testing.T) {
	for n := *firstProcedure; n < *firstProcedure+*procedureCount; n++ {
		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			book := runbooks.Example(n)
			t.Log(book)
			if book.isInSteps {
				book.runSteps(t, 4) // just enough seeds to fail if each misses a deadline
			} else {
				book.checkScript(t)
			}
		})
	}
}

// scenario returns the scenario of the input, without its lines.
func (b *runbook) scenario() *scenarios.Scenario {
	s := scenarios.Must(b.name).WithServers(b.servers)
	for _, setting := range b.settings {
		name, value, _ := strings.Cut(setting, "=")
		s = s.WithSetting(name, value)
	}
	if !b.isLossy {
		s.Network.Loss = 0
	}
	return s
}

// sessionMoved is a mark of ZAB. As in ZooKeeper, a late attempt to connect can take a session from the server of its
// client, whose next write then fails, however long after the fault.
const sessionMoved = "session-moved"

// checkScript runs the input as a script. If the run misses a deadline, a hunt decides whether that was bad luck.
func (b *runbook) checkScript(t *testing.T) {
	s := b.scenario().WithFaults(b.script())
	w := newEyewitness()
	r := s.Run(b.seed, scenarios.Options{Story: true, Watch: w})
	w.checkTimeline(t, r, b.length()+idleTime)
	if b.mayLoseWrite && r.ID() == "forced-lost-write" {
		return
	}
	for _, op := range r.History {
		meetsMove := func(m sim.Reached) bool { return m.Mark == sessionMoved && op.Call <= m.At && m.At <= op.Return }
		hasFailed := op.Outcome != sim.OK && !isExpiredCall(op) || isError(op) // checkTimeline counts the others
		if hasFailed && b.mustSucceedAt(op.Call) && !slices.ContainsFunc(r.Reached, meetsMove) {
			t.Errorf("%v, called at %v, has failed", op.Input, op.Call)
		}
	}
	if r.Verdict != checker.Valid || t.Failed() {
		t.Fatalf("%s %s\n%s", r.ID(), r.Reasons(), r.Story())
	}

	if !hasMissedDeadline(r) {
		return
	}
	const furtherSeeds = 20
	var sum huntreport.HuntSummary
	for seed := b.seed + 1; seed <= b.seed+furtherSeeds; seed++ {
		sum.Add(huntreport.SummaryOf(s.Run(seed, scenarios.Options{}), seed, nil))
	}
	for _, o := range sum.Obligations {
		if o.Exceeds() {
			t.Error(o)
		}
	}
}

// runSteps runs the input as a test in steps, with the given number of seeds.
func (b *runbook) runSteps(t *testing.T, seeds uint64, options ...scenarios.Option) {
	options = append(options, scenarios.WithSeeds(scenarios.Seeds{First: b.seed, Last: b.seed + seeds - 1}),
		scenarios.WithShrinking(0), scenarios.WithArtifacts(t.TempDir()))
	steps.Run(t, b.scenario(), func(t *testing.T, c *steps.Cluster) {
		for _, l := range b.lines {
			c.Sleep(l.pause)
			operation, isCall := strings.CutPrefix(l.text, "call ")
			switch {
			case l.step != nil:
				l.step(c)
			case isCall:
				c.Go(func() {
					_, err := c.Do(operation)
					if err != nil && l.mustSucceed && b.isZab { // see sessionMoved
						_, err = c.Do(operation)
					}
					if err != nil && l.mustSucceed {
						t.Error(err)
					}
				})
			case canHit(c, l.text):
				c.Fault("%s", l.text)
			}
		}
	}, options...)
}

// isError reports whether a store has answered with an error, which counts as the outcome OK.
func isError(op sim.Op) bool {
	switch o := op.Output.(type) {
	case *kvapi.Output:
		return o.Code != kvapi.OK
	case *zkapi.Output:
		// On ZAB, the first put of a key is a set that finds no node, and then a create.
		isFirstPut := op.Input.(*zkapi.Op).Kind == zkapi.SetData && o.Code == zkapi.NoNode
		return o.Code != zkapi.OK && !isFirstPut
	}
	return false
}
