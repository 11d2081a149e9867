//go:build expensive

package systemtest

import (
	"flag"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	waits "schism/scenarios/internal/cases/experiment"
	"schism/scenarios/internal/failure/regression"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/steps"
	"schism/sim"
)

var savedProcedures = flag.Int("procedures.saved", 3, "the number of inputs of TestSavedProceduresPass")

// The inputs are those of TestCorrectProceduresAreValid. No bug is back, so no variant may fail.
func TestSavedProceduresPass(t *testing.T) {
	for n, left := *firstProcedure, *savedProcedures; left > 0; n++ {
		book := runbooks.Example(n)
		if book.mayLoseWrite { // such a procedure is not correct
			continue
		}
		left--

		t.Run(fmt.Sprint(n), func(t *testing.T) {
			t.Parallel()
			t.Log(book)
			var c *scenarios.Case
			if book.isInSteps {
				book.runSteps(t, 1, keepingCase(&c))
			} else {
				c = scenarios.DrawCase(book.scenario().WithFaults(book.script()), book.seed, sim.NewSeeded(book.seed))
			}
			wantPassingVariants(t, guarding(t, c, "linearizability"))
		})
	}
}

// keepingCase lets a test in steps store the case of its first valid run in c.
func keepingCase(c **scenarios.Case) scenarios.Option {
	return func(config *testconfig.Config) { config.OnPassed = func(passed *harness.Case) { *c = passed } }
}

// guarding returns the passing run c as a regression case for a violation, as it is read from its file.
// The case has a quarter of the usual variants.
func guarding(t *testing.T, c *scenarios.Case, violation string) *scenarios.Case {
	t.Helper()
	c.Guard = &harness.Guard{Violation: violation}
	if err := harness.SettleByOneRun(c); err != nil || !c.Regression() {
		t.Fatalf("the run has the result %s, %v", c.Expect, err)
	}

	saved := must(scenarios.ParseCase(c.Text()))
	costly := *saved.Scenario
	costly.System.Cost = 4 // the number of variants is divided by it
	saved.Scenario = &costly
	return saved
}

func variantsOf(t *testing.T, c *scenarios.Case) *regression.Result {
	t.Helper()
	own := must(c.Run(scenarios.Options{Story: true}))
	if drift := c.Drift(own); drift != nil {
		t.Fatalf("the case does not repeat its run: %q", drift)
	}
	return must(regression.Run(t.Context(), c, own, regression.Options{}))
}

func wantPassingVariants(t *testing.T, c *scenarios.Case) {
	t.Helper()
	if failed := variantsOf(t, c).Failed; failed != nil {
		t.Errorf("%s\n%s", failed.Text(), must(failed.Run(scenarios.Options{Story: true})).Story())
	}
}

// caseOfSteps returns the case of a passing test in steps.
func caseOfSteps(t *testing.T, s *scenarios.Scenario, test func(*steps.Cluster)) (c *scenarios.Case) {
	t.Helper()
	steps.Run(t, s, func(_ *testing.T, cluster *steps.Cluster) { test(cluster) }, keepingCase(&c),
		scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1}))
	return c
}

// forceAfterWrites forces a member list on a survivor once it has applied every write.
func forceAfterWrites(c *steps.Cluster) {
	c.Sleep(3 * time.Second)
	c.Must(c.Put("x", "1"))
	survivor := c.Others(c.Leader())[0]
	c.CatchUp(survivor)
	c.Fault("crash %v forever", c.Others(survivor))
	c.Fault("crash %v", survivor)
	c.Fault("restart %v with members=%v", survivor, survivor)
	c.Want("x", "1")
}

// forceOnTheLeader is safe without CatchUp, but only for the server that leads.
func forceOnTheLeader(c *steps.Cluster) {
	c.Sleep(3 * time.Second)
	leader := c.Leader()
	c.Fault("isolate %v", c.Others(leader)[0])
	c.Must(c.Put("x", "1"))
	c.Fault("crash %v forever", c.Others(leader))
	c.Fault("crash %v", leader)
	c.Fault("restart %v with members=%v", leader, leader)
	c.Fault("heal")
	c.Want("x", "1")
}

// loseLogAfterSnapshot deletes the logs once a snapshot covers them.
func loseLogAfterSnapshot(c *steps.Cluster) {
	c.Sleep(time.Second)
	c.Must(c.Put("x", "1"))
	c.CatchUp(c.Servers()...)
	c.Fault("provoke all snapshot")
	c.Sleep(time.Second)
	c.Fault("crash all")
	c.Fault("lose all file zab-log*")
	c.Fault("lose all file zab-log*")
	c.Fault("restart all")
	c.Want("x", "1")
}

// Each procedure is safe only after its waits. Its case guards against the very violation that a fault before them
// causes, so only the waits can let it pass.
func TestVariantsRepeatTheWaitsOfTheirTest(t *testing.T) {
	etcd := scenarios.Must("etcd/defaults").WithServers(3)
	zab := scenarios.Must("zab/zk/calm").WithServers(3).WithSetting("no-trailing-log", "true")
	tests := []struct {
		name      string
		scenario  *scenarios.Scenario
		test      func(*steps.Cluster)
		violation string
	}{
		{"a forced list after a catch-up", etcd, forceAfterWrites, "forced-lost-write"},
		{"a forced list on the leader", etcd, forceOnTheLeader, "forced-lost-write"},
		{"a lost log after a snapshot", zab, loseLogAfterSnapshot, "zab-ack-durable"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			t.Parallel()
			c := guarding(t, caseOfSteps(t, tt.scenario, tt.test), tt.violation)
			wantPassingVariants(t, c)

			// This is a case of an earlier release.
			c.Waits = nil
			if r := variantsOf(t, c); r.Violating == nil || !regression.HasViolation(r.Violating, tt.violation) {
				t.Errorf("without its waits, no variant has the guarded %s", tt.violation)
			}
			c.Guard.Violation = "livelock"
			wantPassingVariants(t, c)
		})
	}
}

func TestVariantsWithWaitsCountEveryViolationUnlessOneIsACondition(t *testing.T) {
	c := guarding(t, caseOfSteps(t, scenarios.Must("etcd/defaults").WithServers(3), forceAfterWrites), "livelock")
	isNeeded := func(w waits.Wait) bool { return w.For == waits.CatchUp }
	c.Waits = slices.DeleteFunc(c.Waits, isNeeded)
	if variantsOf(t, c).Violating == nil {
		t.Error("the procedure lacks its CatchUp, but no variant loses the write")
	}

	c.Waits = append(c.Waits, waits.Wait{At: c.Waits[len(c.Waits)-1].At, For: waits.Condition})
	wantPassingVariants(t, c)
}

// The violation ends the run during the wait for the last answer. The faults before it have still had their waits.
func TestViolationDuringAWaitCounts(t *testing.T) {
	zab := scenarios.Must("zab/zk/calm").WithServers(3).WithSetting("no-trailing-log", "true")
	c := guarding(t, caseOfSteps(t, zab, loseLogAfterSnapshot), "livelock")
	c.Waits = slices.DeleteFunc(c.Waits, func(w waits.Wait) bool { return w.For == waits.CatchUp })
	failed := variantsOf(t, c).Failed
	if failed == nil {
		t.Fatal("the procedure lacks its CatchUp, but no variant fails")
	}

	// The save of such a run keeps the waits that its violation has cut off.
	c.Seed = failed.Seed
	c.Schedule = failed.Schedule
	c.Scenario = failed.Scenario
	c.Waits = append(failed.Waits, waits.Wait{At: time.Minute, For: waits.Leader})
	want := c.Waits.String()
	must((&scenarios.CorpusCase{Case: c}).Accept(t.Context()))
	if c.Waits.String() != want || c.Expect == harness.Clean {
		t.Errorf("want a failure with the waits\n%sgot %s", want, c.Text())
	}
}

// A test may choose a server or a moment by what it sees, and no variant can repeat that.
func TestLookAtAServerIsACondition(t *testing.T) {
	test := func(c *steps.Cluster) {
		c.Sleep(3 * time.Second)
		c.Must(c.Put("x", "1"))
		servers := c.Servers()
		survivor := servers[slices.IndexFunc(servers, c.Leads)]
		c.Fault("crash %v forever", c.Others(survivor))
		c.Fault("crash %v", survivor)
		c.Fault("restart %v with members=%v", survivor, survivor)
		c.Want("x", "1")
	}
	s := scenarios.Must("etcd/defaults").WithServers(5)
	wantPassingVariants(t, guarding(t, caseOfSteps(t, s, test), "livelock"))
}

func TestConclusionCountsTheVariantsThatLackTheirFault(t *testing.T) {
	saved := guarding(t, caseOfSteps(t, scenarios.Must("etcd/defaults").WithServers(3), forceAfterWrites), "livelock")
	tests := []struct{ name, old, new, want string }{
		{"another leader", "", "", `^passed: .*; \d+ runs stopped early, since a wait ended differently$`},
		{"a lost call", "answer 1 ok", "answer 9 ok", `^weakened: none of its variants .*"waits"`},
		{"no waits", saved.Waits.String(), "", `^passed: .*; \d+ further runs with a fault outside the claim`},
	}
	for _, tt := range tests {
		c := must(scenarios.ParseCase([]byte(strings.Replace(string(saved.Text()), tt.old, tt.new, 1))))
		got := must((&scenarios.CorpusCase{Case: c}).Review().Check(t.Context())).Summary()
		if !regexp.MustCompile(tt.want).MatchString(got) {
			t.Errorf("%s: got %q, want %s", tt.name, got, tt.want)
		}
	}
}

func TestWaitsPostponeOnlyTheLinesThatWouldOvertakeThem(t *testing.T) {
	c := caseOfSteps(t, scenarios.Must("raft/kv/calm").WithServers(3), func(c *steps.Cluster) {
		c.Must(c.Put("x", "1"))
		for range 3 {
			c.Leader()
		}
		c.Fault("1ms after leader-elected crash leader for 1s")
		c.Fault("crash leader for 1s")
		c.CatchUp(c.Servers()...)
		c.Until(func() bool { return true })
		c.Want("x", "1")
	})
	var subjects []string
	for _, w := range c.Waits {
		subjects = append(subjects, string(w.For))
	}
	if got, want := strings.Join(subjects, " "), "leader answer leader catch-up condition answer"; got != want {
		t.Errorf("got the waits %q, want %q", got, want)
	}
	if same := harness.Awaited(c); string(same.Text()) != string(c.Text()) {
		t.Errorf("the waits have changed their own run:\n%s\nto\n%s", c.Text(), same.Text())
	}

	c.Network.Min += 20 * time.Millisecond
	c.Network.Max += 20 * time.Millisecond
	slow := harness.Awaited(c)
	put := must(slow.Run(scenarios.Options{})).History[0]
	isCrash := func(e nemesis.Entry) bool { return e.Do.String() == "crash leader for 1s" }
	crash := slices.IndexFunc(slow.Schedule, isCrash)
	if gap := slow.Schedule[crash].When.After - put.Return.Sub(0); gap <= 0 || gap > 3*time.Millisecond {
		t.Errorf("the crash comes %v after the answer:\n%s", gap, slow.Text())
	}
	guarding(t, slow, "linearizability") // its heal has moved too
}

func TestOnlyTheOriginalRunOfAShrunkCaseKeepsItsWaits(t *testing.T) {
	c := caseOfSteps(t, scenarios.Must("etcd/defaults").WithServers(3), forceAfterWrites)
	safe := guarding(t, c, "forced-lost-write")
	c = variantsWithoutWaits(t, safe)
	c.Waits = safe.Waits
	shrunk := must(scenarios.Shrink(t.Context(), c, scenarios.ShrinkOptions{Runs: 30, Workers: 1})).Case
	shrunk = must(scenarios.ParseCase(shrunk.Text()))
	if shrunk.Waits != nil || shrunk.Guard.Original.Waits.String() != safe.Waits.String() {
		t.Errorf("got %s", shrunk.Text())
	}
}

// The fix of a bug may change the time that a wait takes, so even the original run itself repeats its waits.
func TestOriginalRunRepeatsItsWaits(t *testing.T) {
	s := scenarios.Must("etcd/defaults").WithServers(3)
	original := guarding(t, caseOfSteps(t, s, forceAfterWrites), "forced-lost-write")
	original.Seed = variantsWithoutWaits(t, original).Seed

	c := guarding(t, caseOfSteps(t, s, func(c *steps.Cluster) { c.Fault("crash n1") }), "forced-lost-write")
	c.Guard.Original = original
	wantPassingVariants(t, must(scenarios.ParseCase(c.Text())))
}

// Another seed stands for a change of the code, after which a fault at its saved time overtakes a wait.
func TestChangedOwnRunRepeatsItsWaits(t *testing.T) {
	s := scenarios.Must("etcd/defaults").WithServers(3)
	saved := guarding(t, caseOfSteps(t, s, forceAfterWrites), "forced-lost-write")

	// save refuses a case whose run has another leader, and so ends before its forced list.
	isTried := map[bool]bool{}
	for c := *saved; len(isTried) < 2; c.Seed++ {
		isKept := len(harness.Awaited(&c).Waits) > 0
		if isTried[isKept] || must(c.Run(scenarios.Options{})).ID() != "forced-lost-write" {
			continue
		}
		isTried[isKept] = true

		k := &scenarios.CorpusCase{Case: new(c)}
		if r := must(k.Check(t.Context(), false)); r.Status != scenarios.CasePassed {
			t.Errorf("replay with the seed %d: %s", c.Seed, r.Summary())
		}
		if r, err := k.Accept(t.Context()); (err == nil) != isKept || isKept && r.Status != scenarios.CasePassed {
			t.Errorf("save with the seed %d: %v\n%s", c.Seed, err, k.Case.Text())
		}
	}
}

// variantsWithoutWaits returns the first variant that fails if c lacks its waits.
func variantsWithoutWaits(t *testing.T, c *scenarios.Case) *scenarios.Case {
	t.Helper()
	older := *c
	older.Waits = nil
	failed := variantsOf(t, &older).Failed
	if failed == nil {
		t.Fatal("no variant fails")
	}
	return failed
}
