package steps_test

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/examples/paxos"
	"schism/scenarios/steps"
	"schism/sim"
)

var (
	raft     = scenarios.Must("raft/kv/calm")
	zab      = scenarios.Must("zab/zk/calm")
	machines = []*scenarios.Scenario{raft, zab, paxos.Table[0].WithServers(5)}
	fewSeeds = scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 2})
)

// portableTests run on every replicated store with five servers.
var portableTests = []func(*testing.T, *steps.Cluster){anyText, overlapping, failover}

func TestSameStepsOnEachMachine(t *testing.T) {
	for _, s := range machines {
		for _, test := range portableTests {
			steps.Run(t, s, test, fewSeeds)
		}
	}
}

func anyText(_ *testing.T, c *steps.Cluster) {
	for _, text := range []string{"blue", "blue", "at", "n3", "x at n3", "by c2", "a; 1s heal # b", "{a|b}", "a..b",
		"/x/y", `"q" \`, "%d", "zookeeper", "grün → …", "a\nb"} {
		c.Must(c.Put(text, "n3"))
		c.Must(c.Put("key", text))
		c.Want(text, "n3")
		c.Want("key", text)
	}
}

func overlapping(t *testing.T, c *steps.Cluster) {
	var began, ended []time.Duration
	var waits []func()
	for i := range 8 { // there are fewer clients
		waits = append(waits, c.Go(func() {
			began = append(began, c.Now())
			c.Must(c.Put(fmt.Sprint("k", i), "1"))
			ended = append(ended, c.Now())
			c.Go(func() { c.Want(fmt.Sprint("k", i), "1") })()
		}))
	}
	for _, wait := range waits {
		wait()
	}
	if len(ended) != 8 || began[1] >= ended[0] {
		t.Errorf("the puts have begun at %v, and ended at %v", began, ended)
	}
}

func failover(t *testing.T, c *steps.Cluster) {
	c.Must(c.Put("x", "1"))
	old := c.Leader()
	c.MoveClock(old, time.Hour)
	c.Fault("split leader+1 | rest")
	if err := c.At(old).Put("y", "2"); !errors.Is(err, steps.ErrUnknown) {
		t.Errorf("the put in the minority returns %v", err)
	}
	if c.Leader() == old {
		t.Error("the leader is in the minority")
	}
	c.Want("x", "1")

	c.Fault("crash all")
	if _, err := c.Get("x"); err == nil || c.Leader() != 0 {
		t.Error("the cluster works without any server")
	}
}

func TestEveryFaultIsAStep(t *testing.T) { checkEveryFault(t, raft) }

// checkEveryFault injects each kind of fault in mid-run, and relies on the final comparison of the digests. It leaves
// out those that lose synced data, and those that name something which s need not have. No step can be "sites".
func checkEveryFault(t *testing.T, s *scenarios.Scenario, more ...string) {
	faults := append(more, "crash minority", "when synced crash leader", "crash c1", "pause c1")
	for _, example := range nemesis.Examples() {
		fault, _ := nemesis.ParseFault(example.Text)
		verb, _, _ := strings.Cut(example.Text, " ")
		isSpecial := slices.Contains([]string{"call", "end", "core", "rule", "provoke", "stall", "sites", "state"},
			verb)
		if !isSpecial && fault.Takes()&nemesis.TakesDurable == 0 {
			faults = append(faults, example.Text)
		}
	}
	for _, text := range faults {
		t.Run(text, func(t *testing.T) {
			c := steps.Start(t, s)
			c.Must(c.Put("x", "1"))
			c.Go(func() { c.Put("y", "2") })
			c.Fault("%s", text)
			c.Put("y", "3")
			c.Sleep(time.Second)
		})
	}
}

func TestRestartOfTheLeaderUndoesItsCrash(t *testing.T) {
	c := steps.Start(t, zab)
	old := c.Leader()
	c.Fault("crash leader")
	c.Must(c.At(c.Leader()).Put("x", "1"))
	c.Fault("restart leader")
	c.At(old).Want("x", "1")
}

func TestRestoredDiskHasAnEarlierState(t *testing.T) {
	c := steps.Start(t, raft)
	c.Must(c.Put("x", "old"))
	c.Sleep(time.Second)
	backup := c.Now().Truncate(time.Millisecond)
	c.Fault("isolate n1")
	c.Must(c.At(c.Leader()).Put("x", "new"))

	c.Fault("crash n1")
	c.Fault("restore n1 disk as of %v", backup)
	c.Fault("recover")
	c.Want("x", "new")
}

// The idle clients have an event at each half second, and a backup at such an instant must not reorder these.
func TestDiskIsRestoredAsOfAnyInstant(t *testing.T) {
	for _, at := range []time.Duration{time.Second, 1500 * time.Millisecond, 2 * time.Second} {
		t.Run(at.String(), func(t *testing.T) {
			c := steps.Start(t, raft)
			c.Must(c.Put("x", "1"))
			c.Sleep(3 * time.Second)
			c.Fault("crash follower")
			c.Fault("restore follower disk as of %v", at)
			c.Fault("restart follower")
			c.Want("x", "1")
		})
	}
}

func TestLeaderIsNoneThatLosesAllMessages(t *testing.T) {
	for _, tt := range []struct {
		s      *scenarios.Scenario
		fault  string
		isLost bool
	}{
		{raft, "links leader loss 100%", true},
		{raft, "rule drop * from leader to *", true},
		{raft, "rule drop * from * to leader", true},
		{zab, "blackhole leader", true},
		{raft, "blackhole leader", false}, // it has no channels
		{raft, "links leader loss 10%", false},
		{raft, "rule drop InstallSnapshot from leader to *", false},
	} {
		t.Run(tt.s.Name+" "+tt.fault, func(t *testing.T) {
			c := steps.Start(t, tt.s)
			old := c.Leader()
			c.Fault("%s", tt.fault)
			if leader := c.Leader(); (leader != old) != tt.isLost {
				t.Errorf("the leader was %v, and is %v", old, leader)
			}
		})
	}
}

func TestThreeFollowersAreThreeServers(t *testing.T) {
	c := steps.Start(t, raft)
	for range 3 {
		c.Fault("isolate follower")
	}
	if err := c.Put("x", "1"); err == nil {
		t.Error("the leader still has a quorum")
	}
}

func TestDoNamesTheBranchOfATransaction(t *testing.T) {
	c := steps.Start(t, raft)
	got, err := c.Do("txn {value lock = a} then {put x 1} else {}")
	if err != nil || !strings.HasPrefix(got, "else {} (") {
		t.Errorf("got %q, %v", got, err)
	}
}

func TestOwnOperationsAndChosenClients(t *testing.T) {
	c := steps.Start(t, zab)
	_, err := c.Do("create /lock me ephemeral")
	c.Must(err)
	_, err = c.By(sim.Client(2)).Do("create /lock you ephemeral")
	if !strings.Contains(fmt.Sprint(err), "NodeExists") {
		t.Errorf("the second create returns %v", err)
	}
	if got, err := c.Do("get /lock"); err != nil || !strings.Contains(got, "me") {
		t.Errorf("got %q, %v", got, err)
	}

	c.Fault("crash c1")
	c.Sleep(10 * time.Second)
	c.Want("lock", "")
	if err := c.By(sim.Client(1)).Delete("lock"); err == nil || errors.Is(err, steps.ErrUnknown) {
		t.Errorf("the delete of a crashed client returns %v", err)
	}
}

func TestOperationAvoidsAPausedClient(t *testing.T) {
	c := steps.Start(t, raft)
	c.Fault("pause c1")
	c.Must(c.Put("x", "1"))
}

func TestErrorHasTheRefusalOfAFollower(t *testing.T) {
	c := steps.Start(t, raft)
	follower := sim.Server(c.Leader().Number()%5 + 1)
	c.Sleep(time.Second)
	expect(t, fmt.Sprint(c.At(follower).Put("x", "1")), `(?i)has replied ".*leader`)

	_, err := c.At(follower).Get("x")
	if want := `the server has replied "ErrNotLeader"`; err == nil || !strings.HasSuffix(err.Error(), want) {
		t.Errorf("a refused read has the error %v, want one that ends with %s", err, want)
	}
}

func TestTimelineExplainsItsNotation(t *testing.T) {
	r := record(t, raft, func(_ testing.TB, c *steps.Cluster) {
		c.Must(c.Put("x", "1"))
		c.Want("x", "2")
	})
	expect(t, r.log, `(?s): \[x=1\] \(r2 n\d\).*"\(r2 n\d\)": n\d answered, at revision 2 of its store`)
}

func TestWaitingFaultKeepsItsDelay(t *testing.T) {
	c := steps.Start(t, raft)
	c.Fault("2s after leader-elected crash leader")
	c.Fault("crash leader")
	second := c.Leader()

	c.Sleep(time.Second)
	c.Must(c.At(second).Put("x", "1"))
	c.Sleep(time.Second)
	if c.Leader() == second {
		t.Error("the second leader has not crashed")
	}
}

func BenchmarkSteps(b *testing.B) {
	b.Run("standard", func(b *testing.B) {
		runner := scenarios.NewRunner(scenarios.Must("raft/kv/standard"))
		for seed := uint64(1); b.Loop(); seed++ {
			runner.Run(seed, scenarios.Options{Audit: true})
		}
	})
	for _, n := range []int{100, 1000} {
		b.Run(fmt.Sprint(n), func(b *testing.B) {
			for b.Loop() {
				if text := record(b, raft, func(_ testing.TB, c *steps.Cluster) { mixedSteps(c, n) }); text.hasFailed {
					b.Fatal(text.log)
				}
			}
		})
	}
}

func BenchmarkWaitingTasks(b *testing.B) {
	for _, tt := range []struct {
		name string
		step func(c *steps.Cluster, i int)
	}{
		{"put", func(c *steps.Cluster, i int) { c.Put(fmt.Sprint("k", i), "1") }},
		{"sleep", func(c *steps.Cluster, i int) { c.Sleep(time.Duration(i+1) * time.Millisecond) }},
	} {
		for _, n := range []int{500, 5000} {
			b.Run(fmt.Sprint(tt.name, n), func(b *testing.B) {
				for b.Loop() {
					r := record(b, raft, func(_ testing.TB, c *steps.Cluster) {
						for i := range n {
							c.Go(func() { tt.step(c, i) })
						}
					})
					if r.hasFailed {
						b.Fatal(r.log)
					}
				}
			})
		}
	}
}

// mixedSteps takes n steps. Each ten of them have a partition, an election, and a second of sleep.
func mixedSteps(c *steps.Cluster, n int) {
	for i := 0; i < n; i += 10 {
		c.Put("x", fmt.Sprint(i))
		c.Get("x")
		c.Fault("split leader+1 | rest")
		c.Sleep(time.Second)
		c.Put("y", fmt.Sprint(i))
		c.Get("x")
		c.Fault("heal")
		c.Put("z", fmt.Sprint(i))
		c.Delete("y")
		c.Get("z")
	}
}
