//go:build expensive

package systemtest

import (
	"fmt"
	"math/rand/v2"
	"strings"
	"testing"
	"time"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
	"schism/zab/zkapi"
)

// printedOperation parses an operation of either store, and prints it.
func printedOperation(text string) (string, error) {
	if strings.Contains(text, "/") || strings.HasPrefix(text, "reconfig") {
		op, err := zkapi.ParseOp(text)
		return op.String(), err
	}
	op, err := kvapi.ParseOp(text)
	return op.String(), err
}

func TestOptionsOfOperationsStandInAnyOrder(t *testing.T) {
	operations := []string{ // in their printed form, with a comma before each option
		"get a to c, sort mod descend, rev 12, limit 5, min-mod 1, max-create 9, serializable, keys-only",
		"put x 17, lease 4d2, prev-kv, ignore-value",
		"lease-grant, lease 4d2, ttl 5",
		"lease-ttl, lease 4d2, keys",
		"watch a on, rev 5, id 1, prev-kv, no-put, progress-notify, fragment, require-leader",
		"member-add, node n4, learner",
		"member-replace, node n4, by n5",
		"create /t v, persistent-ttl, ttl 5000ms, acl world:anyone:r digest:a:b:cdrwa",
		"set-acl /a, version 0, acl world:anyone:r",
		"reconfig, joining n4,n5:observer, leaving n1, from 1:9",
	}
	for _, operation := range operations {
		t.Run(operation, func(t *testing.T) {
			parts := strings.Split(operation, ", ")
			want := strings.Join(parts, " ")
			options := parts[1:]
			random := rand.New(rand.NewPCG(1, 2))
			for range 50 {
				random.Shuffle(len(options), func(i, j int) { options[i], options[j] = options[j], options[i] })
				text := strings.Join(parts, " ")
				if got, err := printedOperation(text); err != nil || got != want {
					t.Fatalf("%q is read as %q, %v", text, got, err)
				}

				name, _, _ := strings.Cut(options[0], " ")
				_, err := printedOperation(text + " " + options[0])
				wantErrorWith(t, err, fmt.Sprintf("a second %q at column %d", name, len(text)+2))
			}
		})
	}

	_, err := printedOperation("create /a v ephemeral container")
	wantErrorWith(t, err, `"container" contradicts "ephemeral" at column 23`)
}

func wantErrorWith(t *testing.T, err error, want string) {
	t.Helper()
	if err == nil || !strings.Contains(err.Error(), want) {
		t.Fatalf("got the error %v, want %q", err, want)
	}
}

func TestTypedLinesAreJudgedOrRefused(t *testing.T) {
	const etcd, raft, zooKeeper, zab = "etcd/defaults", "raft/kv/calm", "zookeeper/defaults", "zab/zk/calm"
	const watching = "3s call watch a on id 1; 3.5s call put x 0; 4s call "
	const lease = "3s call lease-grant ttl 5 lease 7; 3.1s call put x 1 lease 7; "
	const znodes = `1s call create /t v ttl 500ms persistent-ttl; 1.1s call create /e v ephemeral; `
	tests := []struct{ scenario, script, refusal string }{
		{etcd, "3s call put x 2 by c1 at leader; 4s crash n3 losing 100% forever", ""},
		{zooKeeper, "2s call member-remove node n1; 4s call member-add learner node n1", ""},

		{etcd, "3s jump n1 by 24h", ""},
		{etcd, lease + "4s jump all by 5000d; 5s drift n1 5%; 5s crash leader for 1s; 6s jump all by -5000d", ""},
		{raft, lease + "4s slew all by -10000d over 2s; 12s call get x", ""},
		{zooKeeper, znodes + "2s jump all by -10000d; 3s call set /t w; 70s call get /t", ""},
		{zab, znodes + "1.2s jump leader by 5000d; 1.3s crash leader for 1s; 4s jump all by -5000d for 5s", ""},
		{etcd, "3s jump n1 by 6000d; 4s jump n1 by 6000d", "10000 days in all"},

		{etcd, watching + "txn {} then {put x 1; delete a on} else {} by c2", "changes the key twice"},
		{raft, watching + "txn {} then {} else {delete x on; put x 1}", "changes the key twice"},
		{raft, watching + "txn {} then {put x 1; txn {} then {} else {delete a on}} else {}", "changes the key twice"},
		{raft, watching + "txn {} then {put b 1; delete c on; delete d on} else {}", ""},
		{raft, watching + "txn {} then {get x; txn {} then {put x 1} else {delete a on}} else {}", ""},
		{raft, watching + "txn {} then {put x 1; delete a to z} else {}", ""},
		{raft, watching + "open-session", "opens its own session"},
		{etcd, watching + "lease-checkpoint lease 7 ttl 1", "only a leader proposes it"},
		{etcd, watching + "disarm", ""},
		{zooKeeper, "2s call get /a watch by c1; 3s call set-watches 1:1 data /x by c2", "when it reconnects"},
		{zab, znodes + "2s call create-session 4000ms; 3s call delete-container /t; 4s call close-session", ""},
	}
	for _, tt := range tests {
		t.Run(tt.script, func(t *testing.T) {
			t.Parallel()
			defer func() {
				refusal := recover()
				if (refusal == nil) != (tt.refusal == "") || !strings.Contains(fmt.Sprint(refusal), tt.refusal) {
					t.Errorf("got the refusal %v, want %q", refusal, tt.refusal)
				}
			}()
			r := tuned(tt.scenario, 3, "").WithFaults(tt.script).Run(1, scenarios.Options{Story: true})
			if r.Verdict != checker.Valid {
				t.Error(r.Story())
			}
		})
	}
}

func TestStepsTakeOptionsInAnyOrder(t *testing.T) {
	caseOfSteps(t, scenarios.Must("etcd/defaults").WithServers(3), func(c *steps.Cluster) {
		must(c.Do("put x 1 by c2 at leader"))
		must(c.At(c.Leader()).Do("get x keys-only serializable by c1"))
		c.MoveClock(sim.Server(1), -72*time.Hour)
		c.Fault("crash follower losing 100% forever")
		c.Want("x", "1")
	})
}

// etcd's new leader gives each lease its whole time and one election timeout; see lessor.Promote.
func TestNewLeaderOfEtcdExtendsALeaseByOneSecond(t *testing.T) {
	caseOfSteps(t, scenarios.Must("etcd/defaults").WithServers(3), func(c *steps.Cluster) {
		must(c.Do("lease-grant lease 7 ttl 5"))
		c.Must(c.Put("x", "1"))
		must(c.Do("move-leader node follower"))
		c.Sleep(100 * time.Millisecond)
		if got := must(c.Do("lease-ttl lease 7")); !strings.Contains(got, "ttl 5 ") {
			t.Errorf("got %q, want 5 whole seconds of the 6", got)
		}
	})
}

// stepRefuser is a test whose first fatal error becomes a panic.
type stepRefuser struct{ testing.TB }

func (stepRefuser) Fatal(args ...any)                 { panic(fmt.Sprint(args...)) }
func (stepRefuser) Fatalf(format string, args ...any) { panic(fmt.Sprintf(format, args...)) }

func TestStepsAreRefusedLikeLines(t *testing.T) {
	const twentyYears = 20 * 365 * 24 * time.Hour
	tests := []struct {
		want string
		step func(*steps.Cluster)
	}{
		{"changes the key twice", func(c *steps.Cluster) { must(c.Do("txn {} then {put x 1; delete a on} else {}")) }},
		{`a second "by"`, func(c *steps.Cluster) { must(c.By(sim.Client(1)).Do("get x by c2")) }},
		{"10000 days in all", func(c *steps.Cluster) {
			c.MoveClock(sim.Server(1), twentyYears)
			c.MoveClock(sim.Server(1), twentyYears)
		}},
	}
	for _, tt := range tests {
		t.Run(tt.want, func(t *testing.T) {
			c := steps.Start(stepRefuser{t}, scenarios.Must("raft/kv/calm").WithServers(3))
			c.Must(c.Put("x", "0"))
			defer func() {
				if got := fmt.Sprint(recover()); !strings.Contains(got, tt.want) {
					t.Errorf("got %s, want %q", got, tt.want)
				}
			}()
			tt.step(c)
		})
	}
}

func TestSavedCaseWithARefusedCallOpens(t *testing.T) {
	const placeholder = "call get y by c2"
	for _, tt := range []struct{ scenario, call, reason string }{
		{"raft/kv/calm", "call txn {} then {put x 1; delete a on} else {} by c2", "changes the key twice"},
		{"etcd/defaults", "call lease-checkpoint lease 7 ttl 1", "only a leader proposes it"},
		{"raft/kv/calm", "call open-session", "opens its own session"},
		{"zab/zk/calm", "call set-watches 1:1 data /x by c2", "when it reconnects"},
	} {
		t.Run(tt.call, func(t *testing.T) {
			s := tuned(tt.scenario, 3, "").WithFaults("3s call put x 0; 4s " + placeholder)
			text := strings.ReplaceAll(string(must(scenarios.CaseOf(s, 1)).Text()), placeholder, tt.call)
			c, err := scenarios.ParseCase([]byte(text))
			if err != nil || !strings.Contains(c.Schedule.String(), tt.call) {
				t.Fatalf("the case does not open whole: %v", err)
			}
			r := must(c.Run(scenarios.Options{Story: true}))
			if r.Verdict != checker.Unknown || !strings.Contains(r.Story(), tt.reason) {
				t.Errorf("want no verdict, and the reason %q:\n%s", tt.reason, r.Story())
			}

			// The head still has the call, in the arguments of the experiment.
			mended := strings.Replace(text, "\n4s "+tt.call, "", 1)
			r = must(must(scenarios.ParseCase([]byte(mended))).Run(scenarios.Options{Story: true}))
			if r.Verdict != checker.Valid {
				t.Errorf("want a valid run without that line:\n%s", r.Story())
			}
		})
	}
}
