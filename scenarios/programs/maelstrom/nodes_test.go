//go:build expensive && linux

package maelstrom

import (
	"context"
	"flag"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"schism/checker"
	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/internal/cases/recorded"
	"schism/scenarios/programs/internal/node"
	"schism/sim"
)

var correctRuns = flag.Int("maelstrom.runs", 2, "the number of seeds with which each correct node is run")

// testNodes builds the program in testdata.
var testNodes = sync.OnceValues(func() (node.Program, error) {
	return new(Test).buildProgram(context.Background(), "testdata/node", io.Discard)
})

// scenarioOf returns the test for a line with the name of a node in testdata, and then the flags.
func scenarioOf(tb testing.TB, line string, logs io.Writer) (*Test, *scenarios.Scenario) {
	tb.Helper()
	name, flags, _ := strings.Cut(line, " ")
	test := parseFlags(tb, flags)
	c, firstNode, err := test.flags.check()
	if err == nil {
		c.Program, err = testNodes()
	}
	if err != nil {
		tb.Fatal(err)
	}
	c.Program.Args = []string{"nodes", name}
	c.Command = line
	tb.Cleanup(test.Close)
	return test, scenarios.Hosting(test.begin(c, firstNode, logs))
}

// The flags that several tests share.
const (
	echoFlags      = " --workload echo --node-count 1 --time-limit 5"
	idFlags        = " --workload unique-ids --node-count 3 --time-limit 5 --rate 50 --nemesis partition"
	broadcastFlags = " --workload broadcast --node-count 5 --time-limit 20 --rate 5 --nemesis partition"
	counterFlags   = " --workload g-counter --node-count 3 --time-limit 10 --rate 20 --nemesis partition"
	proxyFlags     = " --workload lin-kv --node-count 2 --time-limit 10 --rate 20"
	raftFlags      = " --workload lin-kv --node-count 3 --time-limit 20 --rate 20 --nemesis partition"
	smallFlags     = " --node-count 3 --time-limit 5 --rate 10"
	singleFlags    = " --node-count 1 --time-limit 5 --rate 10"
	kafkaFlags     = " --workload kafka --node-count 1 --concurrency 2n --time-limit 1 --rate 300"
	// kafkaChallenge is the command of Gossip Glomers, without its number of nodes.
	kafkaChallenge = " --workload kafka --concurrency 2n --time-limit 20 --rate 1000"
	allFaults      = " --nemesis partition,delay,reorder,duplicate,loss,pause"
)

func TestCorrectNodesPass(t *testing.T) {
	for _, line := range []string{
		"echo-right" + echoFlags,
		"echo-logs-at-home" + echoFlags,
		"ids-right" + idFlags + " --availability total",
		"ids-timestamps --workload unique-ids --latency 20 --latency-dist exponential" + smallFlags,
		"broadcast-resends" + broadcastFlags,
		"broadcast-once --workload broadcast --node-count 5 --time-limit 10 --rate 5",
		"counter-right" + counterFlags,
		"crdt-right --workload g-set --recovery" + smallFlags + allFaults,
		"crdt-right --workload pn-counter --availability total" + smallFlags + allFaults,
		"kv:right --recovery --availability total" + singleFlags,
		"set:right --workload broadcast" + singleFlags,
		"proxy-lin" + proxyFlags,
		"primary --recovery --nemesis partition,delay,reorder,loss,pause" + smallFlags,
		"raft-right" + raftFlags,
		// The nodes have no leader before the time limit, so only the extra requests succeed.
		"raft-right --node-count 3 --time-limit 1 --nemesis partition --nemesis-interval 100",
		"txn-right --workload txn-list-append --latency 20 --latency-dist uniform" + smallFlags,
		"txn-right --workload txn-rw-register --latency 20" + smallFlags,
		"txn-alone --workload txn-rw-register --consistency-models read-uncommitted,read-committed" + smallFlags,
	} {
		expectValid(t, line, *correctRuns)
	}
}

// expectValid runs the first seeds of a line for scenarioOf in a subtest.
func expectValid(t *testing.T, line string, seeds int) {
	t.Run(line, func(t *testing.T) {
		_, s := scenarioOf(t, line, nil)
		for seed := range uint64(seeds) {
			if r := s.Run(seed+1, scenarios.Options{}); r.Verdict != checker.Valid || len(r.History) == 0 {
				t.Fatalf("seed %d, with %d operations:\n%s", seed+1, len(r.History), r.Failure())
			}
		}
	})
}

// firstFailure returns the first run of the default seeds that is not valid.
func firstFailure(t *testing.T, test *Test, s *scenarios.Scenario) *scenarios.Report {
	t.Helper()
	for seed := range uint64(test.Seeds()) {
		if r := s.Run(seed+1, scenarios.Options{}); r.Verdict != checker.Valid {
			return r
		}
	}
	t.Fatalf("%d runs are valid", test.Seeds())
	return nil
}

func TestWrongNodesFail(t *testing.T) {
	for _, c := range []struct{ line, id, detail string }{
		{"echo-prints" + echoFlags, "maelstrom-message", "output of n0 .* standard error.*: got an echo"},
		{"echo-no-receiver" + echoFlags, "maelstrom-message", `n0 .* the dest "n7"`},
		{"no-newline" + echoFlags, "maelstrom-setup", `n0 has not answered .*"node_id":"n0".* without a newline`},
		{"echo-silent" + echoFlags, "maelstrom-answer", `of the type echo has succeeded.* no reply came within 5s`},
		{"echo-waits" + echoFlags, "maelstrom-answer", `0% in an idle run .* in main.echoWaits`},
		{"echo-extra-field" + echoFlags, "maelstrom-answer", `n0 replied: {.*"mood":"good".* the field "mood"`},
		{"echo-no-reference" + echoFlags, "maelstrom-answer", `n0 sent a message whose in_reply_to is not \d+: {`},
		{"echo-wrong" + echoFlags, "maelstrom-echo", `n0 replied: {"echo":"hello"`},
		{"echo-forgets" + echoFlags, "maelstrom-availability", `"msg_id":3,.* no reply`},
		{"echo-panics --workload echo --nodes n1", "panic:main.replyByPanic", `^n1 .* no echo here`},
		{"echo-text-id" + echoFlags, "maelstrom-answer", `no integer in the field "msg_id"`},
		{"set:no-topology --workload broadcast" + singleFlags, "maelstrom-setup", `"type":"topology"`},
		{"set:drops-zero --workload broadcast" + singleFlags, "level:eventual", `\b0\b`},
		{"set:invents-zero --workload broadcast" + singleFlags, "level:eventual", `"messages":\[0`},
		{"set:denies --workload broadcast" + singleFlags, "level:eventual", `"messages"`},
		{"set:tires --workload broadcast" + singleFlags, "maelstrom-answer", "no node has answered its final read"},
		{"set:drops-zero --workload g-set" + singleFlags, "level:eventual", `\b0\b`},
		{"set:invents-zero --workload g-set" + singleFlags, "level:eventual", `"value":\[0`},
		{"counter:twice --workload g-counter" + singleFlags, "level:eventual", "read counter at n0"},
		{"counter:only-grows --workload pn-counter" + singleFlags, "level:eventual", "read counter at n0"},
		{"kv:mute-cas" + singleFlags, "maelstrom-answer", "of the type cas has succeeded.* no reply"},
		{"kv:refuses-read" + singleFlags, "maelstrom-answer", `of the type read has succeeded.*"code":11`},
		{"kv:refuses-write" + singleFlags, "maelstrom-answer", "of the type write has succeeded"},
		{"kv:drops-zero" + singleFlags, "linearizability", "replied"},
		{"kv:invents-zero" + singleFlags, "linearizability", `"value":0`},
		{"kv:wrong-code" + singleFlags, "linearizability", `counts as a read of nothing.*"type":"cas".*"code":20`},
		{"kv:never-matches" + singleFlags, "linearizability", `"code":22`},
		{"kv:never-compares" + singleFlags, "linearizability", "cas_ok"},
		{"txn-no-rollback --workload txn-rw-register --consistency-models read-committed" + singleFlags,
			"level:read-committed", "G1a"},
		{"txn-no-rollback --workload txn-list-append" + singleFlags, "level:strict-serializable", "G1a"},
		{"ids-no-name" + idFlags, "maelstrom-unique-ids", `got the ID \d+, which c\d got too`},
		{"broadcast-once" + broadcastFlags, "level:eventual", `n[0-4] replied: {.*"messages"`},
		{"counter-blind" + counterFlags, "level:eventual", `replied: {.*"value"`},
		{"counter-stale-read" + counterFlags, "level:eventual", `replied: {.*"value"`},
		{"crdt-alone --workload g-set" + smallFlags, "level:eventual", "have not converged"},
		{"crdt-alone --workload pn-counter" + smallFlags, "level:eventual", "read counter at n"},
		{"proxy-seq" + proxyFlags, "linearizability", "replied"},
		{"proxy-lww" + proxyFlags, "linearizability", "replied"},
		{"primary --nemesis duplicate" + proxyFlags, "linearizability", "replied"},
		{"primary --nemesis partition --availability 0.99" + smallFlags, "maelstrom-availability", "but 99% must"},
		{"primary-hangs --nemesis partition --recovery" + smallFlags, "maelstrom-recovery", "still no request"},
		{"raft-local-read" + raftFlags, "linearizability", "replied"},
		{"raft-any-vote" + raftFlags, "linearizability", "replied"},
		{"raft-own-commits" + raftFlags, "linearizability", "replied"},
		{"txn-alone --workload txn-rw-register" + smallFlags, "level:strict-serializable", `replied: {.*"txn"`},
		{"txn-alone --workload txn-list-append --consistency-models read-committed" + smallFlags,
			"level:read-committed", "incompatible-order"},
		{"kafka:right" + kafkaFlags + " --node-count 2", "maelstrom-kafka-offset", "both have the offset 0"},
		{"kafka:appends-twice" + kafkaFlags, "maelstrom-kafka-duplicate", `has the offsets \d+ and \d+`},
		{"kafka:denies" + kafkaFlags, "maelstrom-kafka-unsent", `definitely failed`},
		{"kafka:invents" + kafkaFlags, "maelstrom-kafka-unsent", `the message 0, which no client`},
		{"kafka:hides-first" + kafkaFlags, "maelstrom-kafka-lost", `offset 0, .* although one returns`},
		{"kafka:hides-last" + kafkaFlags, "maelstrom-kafka-lost", `even after 10s`},
		{"kafka:hides-second" + kafkaFlags, "maelstrom-kafka-skip", `at the offset 1`},
		{"kafka:starts-after" + kafkaFlags, "maelstrom-kafka-skip", `in its next poll`},
		{"kafka:reverses" + kafkaFlags, "maelstrom-kafka-poll-order", `in the same poll`},
		{"kafka:starts-at-zero" + kafkaFlags, "maelstrom-kafka-poll-order", `then 0 in its next poll`},
		{"kafka:counts-down" + kafkaFlags, "maelstrom-kafka-send-order", `but they get the offsets`},
		{"kafka:refuses-send" + kafkaFlags, "maelstrom-answer", "type send has"},
		{"kafka:refuses-poll" + kafkaFlags, "maelstrom-answer", "type poll has"},
		{"kafka:refuses-commit_offsets" + kafkaFlags, "maelstrom-answer", "type commit_offsets has"},
		{"kafka:refuses-list_committed_offsets" + kafkaFlags, "maelstrom-answer", "type list_committed_offsets has"},
	} {
		t.Run(c.line, func(t *testing.T) {
			test, s := scenarioOf(t, c.line, nil)
			r := firstFailure(t, test, s)
			t.Log("seed", r.Seed)
			if r.ID() != c.id || !regexp.MustCompile("(?s)"+c.detail).MatchString(r.Violations[0].Detail) {
				t.Errorf("want %s with %#q, got\n%s", c.id, c.detail, r.Failure())
			}
			expectExplanation(t, s, r)
		})
	}
}

// expectExplanation checks that the failure r of s can be explained, as it is for the report of a hunt.
func expectExplanation(t *testing.T, s *scenarios.Scenario, r *scenarios.Report) {
	t.Helper()
	again, slice, err := scenarios.DrawCase(s, r.Seed, sim.NewSeeded(r.Seed)).Explain()
	if err != nil {
		t.Fatal(err)
	}
	if story := again.Explained(slice); !strings.Contains(story, "VIOLATION "+r.ID()) {
		t.Errorf("the explanation lacks %s:\n%s", r.ID(), story)
	}
}

// Every node waits for its input nearly all the time, so that wait is no clue.
func TestNodeThatDoesNotGossipIsNotCalledStuck(t *testing.T) {
	test, s := scenarioOf(t, "set:right --workload broadcast --node-count 2 --time-limit 3 --rate 5", nil)
	r := firstFailure(t, test, s)
	detail := r.Violations[0].Detail
	if !strings.Contains(detail, "not converged") || strings.Contains(detail, "waits") {
		t.Errorf("want a divergence without a wait, got\n%s", r.Failure())
	}
	expectExplanation(t, s, r)
}

// The shrinker leaves such workloads, in which an operation lacks those that it builds on.
func TestCorrectNodesPassWithOneOperation(t *testing.T) {
	for _, tt := range []struct{ line, op string }{
		{"kv:right" + singleFlags, "read 1"},
		{"kv:right" + singleFlags, "cas 0 1001 1002"},
		{"kafka:late" + kafkaFlags, "append 3 1001"},
		{"kafka:right --recovery" + kafkaFlags, "poll"},
		{"kafka:right" + kafkaFlags, "assign unread"},
		{"raft-right" + smallFlags, "cas 2 0 1001"},
	} {
		t.Run(tt.line+" "+tt.op, func(t *testing.T) {
			_, s := scenarioOf(t, tt.line, nil)
			c, err := scenarios.CaseOf(s, 1)
			if err != nil {
				t.Fatal(err)
			}

			clear(c.Workload)
			c.Workload[0] = []string{"0s " + tt.op}
			r, err := c.Run(scenarios.Options{})
			if err != nil {
				t.Fatal(err)
			}
			if r.Verdict != checker.Valid {
				t.Error(r.Failure())
			}
		})
	}
}

func TestRateIsKeptWhileAClientIsFree(t *testing.T) {
	for _, tt := range []struct {
		line        string
		least, most int
	}{
		{"slow:none --node-count 5", 185, 215},
		{"slow:all --node-count 5", 185, 215},
		{"slow:n0 --node-count 2", 185, 215},
		{"slow:n0 --node-count 1", 10, 10},
	} {
		t.Run(tt.line, func(t *testing.T) {
			_, s := scenarioOf(t, tt.line+" --workload echo --time-limit 10 --rate 20", nil)
			r := s.Run(1, scenarios.Options{})
			if n := len(r.History); r.Verdict != checker.Valid || n < tt.least || n > tt.most {
				t.Errorf("the run is %v with %d requests, want %d to %d", r.Verdict, n, tt.least, tt.most)
			}
		})
	}
}

func TestCaseWithoutATimetableCountsPausesFromReplies(t *testing.T) {
	_, s := scenarioOf(t, "proxy-lin --latency 100 --recovery"+singleFlags, nil)
	c, err := scenarios.CaseOf(s, 1)
	if err != nil {
		t.Fatal(err)
	}

	c.Settings = slices.DeleteFunc(c.Settings, func(s scenarios.Setting) bool { return s.Name == recorded.Pacing })
	clear(c.Workload)
	c.Workload[0] = []string{"0s cas 1 0 1001", "10ms cas 1 0 1002"}
	r, err := c.Run(scenarios.Options{})
	if err != nil {
		t.Fatal(err)
	}

	h := r.History
	if len(h) < 3 || h[1].Call.Sub(h[0].Return) != 10*time.Millisecond {
		t.Errorf("got %v, want a pause after the first reply, and extra requests", h)
	}
}

func TestNodeThatPilesUpBusyLoopsIsRefused(t *testing.T) {
	_, s := scenarioOf(t, "echo-retries --rate 1000"+echoFlags, nil)
	r := s.Run(1, scenarios.Options{})
	const want = `^aborted: n0 has 100 goroutines in loops that do not wait.* One of them is at \w+\.go:\d+\.`
	if r.Verdict != checker.Unknown || !regexp.MustCompile(want).MatchString(r.Reasons()) {
		t.Errorf("got %v with %q, want no verdict with %#q", r.Verdict, r.Reasons(), want)
	}
}

// shrinkFirstFailure shrinks the first failure of a test as the command does.
func shrinkFirstFailure(t *testing.T, line string) *scenarios.Shrunk {
	t.Helper()
	test, s := scenarioOf(t, line, nil)
	large, err := scenarios.CaseOf(s, firstFailure(t, test, s).Seed)
	if err != nil {
		t.Fatal(err)
	}
	small, err := scenarios.Shrink(t.Context(), large, scenarios.ShrinkBudget(s))
	if err != nil {
		t.Fatal(err)
	}
	t.Log(small)
	return small
}

func TestRaftFailureShrinksToACaseThatReplays(t *testing.T) {
	const mostOperations = 20
	small := shrinkFirstFailure(t, "raft-own-commits"+raftFlags).Case
	if n := len(small.Settled.History); n > mostOperations {
		t.Errorf("the shrunk run has %d operations, want at most %d", n, mostOperations)
	}
	if slices.ContainsFunc(small.Settings, func(s scenarios.Setting) bool { return s.Value == recorded.Timetable }) {
		t.Error("the shrunk case does not fix the client of each operation")
	}
	saved, err := scenarios.Table{small.Scenario}.ParseCase(small.Text())
	if err != nil {
		t.Fatal(err)
	}
	r, err := saved.Run(scenarios.Options{})
	if err != nil || r.Digest != small.Digest || r.ID() != "linearizability" {
		t.Errorf("the saved case does not repeat its run: %v\n%s", err, small.Text())
	}
	if text := string(small.Text()); !strings.Contains(text, "n0") || regexp.MustCompile(`\bn3\b`).MatchString(text) {
		t.Errorf("want the names n0 to n2 in\n%s", text)
	}
}

func TestCaseWithoutARecoveryHasNoVerdict(t *testing.T) {
	_, s := scenarioOf(t, "crdt-right --workload pn-counter"+smallFlags, nil)
	c, err := scenarios.CaseOf(s, 1)
	if err == nil {
		c.Schedule, err = nemesis.ParseSchedule("1s split {n0} | {n1 n2}")
	}
	if err != nil {
		t.Fatal(err)
	}
	if r, err := c.Run(scenarios.Options{}); err != nil || r.Verdict != checker.Unknown {
		t.Errorf("got %v and %v, want no verdict", r.Verdict, err)
	}
}

func TestFiguresFollowFromTheTopologyAndTheLatency(t *testing.T) {
	// On a line of five nodes, a value takes four messages and four replies, and up to four hops of 100 ms.
	test, s := scenarioOf(t,
		"broadcast-once --workload broadcast --topology line --latency 100 --node-count 5 --time-limit 5 --rate 100",
		nil)
	s.Run(1, scenarios.Options{})
	r := s.Run(1, scenarios.Options{}) // a repetition must not count
	perOperation := fmt.Sprintf("%.2f", float64(8*r.Updates)/float64(len(r.History)))
	lines, _, err := test.FiguresOf(s, scenarios.Seeds{First: 1, Last: 1}, 1)
	if err != nil {
		t.Fatal(err)
	}
	got := strings.Join(lines, "\n")
	want := "^messages per operation: " + perOperation + " between servers.*\n" +
		"stable latencies: .* maximum (3[5-9].|40.) ms$"
	if !regexp.MustCompile(want).MatchString(got) {
		t.Errorf("got\n%s\nwant %#q", got, want)
	}
}

func TestFiguresLeaveOutRunsThatTheHuntHasNotCounted(t *testing.T) {
	test, s := scenarioOf(t, "broadcast-once --workload broadcast --node-count 3 --time-limit 2 --rate 20", nil)
	operations := map[uint64]int{}
	for _, seed := range []uint64{7, 5, 6} {
		operations[seed] = len(s.Run(seed, scenarios.Options{}).History)
	}

	_, object, err := test.FiguresOf(s, scenarios.Seeds{First: 5, Last: 9}, 2)
	want := fmt.Sprintf(`{"runs":2,"operations":%d,`, operations[5]+operations[6])
	if err != nil || !strings.HasPrefix(string(object), want) {
		t.Errorf("got %s and %v, want %s", object, err, want)
	}
}

func TestOnlyTheFirstRunPrintsItsLogs(t *testing.T) {
	var logs strings.Builder
	_, s := scenarioOf(t, "echo-right --log-stderr --log-net-send --log-net-recv"+echoFlags, &logs)
	s.Run(1, scenarios.Options{})
	s.Run(2, scenarios.Options{})
	const init = ` {"id":0,"src":"c0","dest":"n0","body":{"msg_id":1,"node_id":"n0","node_ids":["n0"],"type":"init"}}`
	for _, want := range []string{"I am n0", "send" + init, "recv" + init} {
		if n := strings.Count(logs.String(), want); n != 1 {
			t.Errorf("the logs have %q %d times, want once:\n%s", want, n, &logs)
		}
	}
}

func TestRunWithoutRequestsLastsUntilTheLimit(t *testing.T) {
	test, s := scenarioOf(t, "raft-right --node-count 3 --time-limit 3 --rate 0", nil)
	r := s.Run(1, scenarios.Options{})
	isAboutRate := func(text string) bool { return strings.Contains(text, "--rate") }
	if r.Verdict != checker.Valid || r.Virtual < test.cluster.Limit || !slices.ContainsFunc(r.ChecksOff, isAboutRate) {
		t.Errorf("the run is %v after %v, without the checks %q", r.Verdict, r.Virtual, r.ChecksOff)
	}
}
