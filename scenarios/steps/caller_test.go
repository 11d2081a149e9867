package steps_test

import (
	"bufio"
	"strings"
	"sync"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

func TestLoopAroundLeaderEnds(t *testing.T) {
	awaitNext := func(t *testing.T, c *steps.Cluster) {
		old := c.Leader()
		c.Fault("rule drop AppendEntries from %v to * for 10s", old)
		for i := 0; c.Leader() == old; i++ {
			if i == 100_000 {
				t.Fatal("the loop would never end")
			}
		}
	}
	steps.Run(t, raft, awaitNext, fewSeeds)
	steps.Run(t, raft, func(t *testing.T, c *steps.Cluster) { c.Go(func() { awaitNext(t, c) }) }, fewSeeds)
}

func TestLeaderTakesNoTimeOutsideALoop(t *testing.T) {
	c := steps.Start(t, raft)
	before := c.Now()
	for range 100 {
		c.Leader()
	}
	if c.Now() != before {
		t.Errorf("%v have passed", c.Now()-before)
	}
}

func TestEndlessLoopFails(t *testing.T) {
	r := record(t, store, func(_ testing.TB, c *steps.Cluster) {
		for i := 0; c.Now() < time.Minute && i < 2_000_000; i++ {
		}
	})
	expect(t, r.log, "this loop would never end")

	c := newChild(t, func() {
		runs := 0
		steps.Check(t, store, func(_ *rapid.T, c *steps.Cluster) {
			runs++
			if runs > 1 {
				c.Sleep(29 * time.Minute)
				for range 100_000 {
					c.Sleep(0)
				}
			}
		})
	})
	expect(t, c.fails("-rapid.checks=2", "-rapid.shrinktime=0"), "this loop is still waiting")
}

// inGoroutine calls f in another goroutine, and waits for its end.
func inGoroutine(f func()) {
	var running sync.WaitGroup
	running.Go(f)
	running.Wait()
}

func TestAwaitedGoroutineTakesSteps(t *testing.T) {
	c := steps.Start(t, raft)
	t.Run("subtest", func(*testing.T) { c.Must(c.Put("x", "1")) })
	c.Go(func() { t.Run("subtest of a task", func(*testing.T) { c.Want("x", "1") }) })()

	inGoroutine(func() { c.Must(c.Put("x", "2")) })
	c.Go(func() { inGoroutine(func() { c.Want("x", "2") }) })
}

func TestConcurrentStepPanics(t *testing.T) {
	var c *steps.Cluster
	var text string
	intrude := func() {
		defer func() { text, _ = recover().(string) }()
		c.Put("x", "2")
	}

	// A server is created within a step, so the two steps are certain to overlap.
	s := *store
	s.System.Setup = func(*scenarios.Run) scenarios.System {
		return scenarios.System{Server: func(sim.NodeID, []sim.NodeID) sim.Machine {
			if c != nil && text == "" {
				inGoroutine(intrude)
			}
			return memory{values: map[string]string{}}
		}}
	}
	c = steps.Start(t, &s)
	c.Fault("crash all")
	c.Go(func() { c.Fault("restart all") })()
	expect(t, text, "memory/calm: .* use Cluster.Go")
	c.Want("x", "")
}

func TestViolationInAnAwaitedGoroutineIsReported(t *testing.T) {
	output, _ := failing(t, func() {
		steps.Check(t, scenarios.Must("raft/kv/canary"), func(_ *rapid.T, c *steps.Cluster) {
			inGoroutine(func() { mixedSteps(c, 50) })
		}, unshrunk)
	})
	expect(t, output, "VIOLATION")
	reject(t, output, `\[rapid\]`, "panic")
}

func TestBlockedTestGetsAHint(t *testing.T) {
	c := newChild(t, func() {
		*steps.BlockedAfter = time.Millisecond
		c := steps.Start(t, store)
		done := make(chan error)
		c.Go(func() { done <- c.Put("x", "1") })
		<-done
	})

	cmd := c.command("-test.timeout=1m")
	output, err := cmd.StderrPipe()
	if err != nil {
		t.Fatal(err)
	}
	if err := cmd.Start(); err != nil {
		t.Fatal(err)
	}
	line, _ := bufio.NewReader(output).ReadString('\n')
	cmd.Process.Kill()
	cmd.Wait()
	expect(t, strings.TrimSpace(line),
		"memory/calm in Test.* with seed 1 has had no step .* call the function that Go returns")
}
