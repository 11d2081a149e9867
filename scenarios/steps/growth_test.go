//go:build unix

package steps_test

import (
	"fmt"
	"regexp"
	"runtime"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

// growth is one use of a step. Ten times its calls may cost at most maxGrowth times as much, with the replay of the
// script and the final checks.
type growth struct {
	name string
	// calls is the smaller number of calls in the benchmark. It is large enough to outweigh the start of a run.
	calls int
	run   func(t testing.TB, n int)
}

const maxGrowth = 15

// inSteps returns the function of a growth whose test takes steps on three servers.
func inSteps(s *scenarios.Scenario, test func(c *steps.Cluster, n int)) func(testing.TB, int) {
	return func(t testing.TB, n int) {
		if r := record(t, s.WithServers(3), func(_ testing.TB, c *steps.Cluster) { test(c, n) }); r.hasFailed {
			t.Fatalf("%.3000s", r.log)
		}
	}
}

// each is inSteps for a test that repeats one step on Raft.
func each(step func(c *steps.Cluster, i int)) func(testing.TB, int) { return eachOn(raft, step) }

func eachOn(s *scenarios.Scenario, step func(c *steps.Cluster, i int)) func(testing.TB, int) {
	return inSteps(s, func(c *steps.Cluster, n int) {
		c.Must(c.Put("x", "0"))
		for i := range n {
			step(c, i)
		}
	})
}

func anyMessage(_, _ sim.NodeID, _ sim.Message) bool { return true }

func put(c *steps.Cluster, i int) { c.Put("x", strconv.Itoa(i+1)) }

// faults returns a step that injects the given faults, each followed by a short sleep.
func faults(lines ...string) func(*steps.Cluster, int) {
	return func(c *steps.Cluster, _ int) {
		for _, line := range lines {
			c.Fault("%s", line)
			c.Sleep(10 * time.Millisecond)
		}
	}
}

func holdEachSeventh(c *steps.Cluster, n int) {
	seen := 0
	hold := c.Hold(func(_, _ sim.NodeID, _ sim.Message) bool {
		seen++
		return seen%7 == 0
	})
	for range n {
		hold.Next().Deliver()
	}
}

func holdAndPoll(c *steps.Cluster, n int) {
	hold := c.Hold(anyMessage)
	for range n {
		c.Until(func() bool { return len(hold.Messages()) > 0 })
		hold.Messages()[0].Deliver()
	}
}

func holdAndDeliver(c *steps.Cluster, n int) {
	hold := c.Hold(anyMessage)
	for range n {
		hold.Next().Deliver()
	}
}

// holdInScript runs a script with n pairs of the lines "hold" and "deliver".
func holdInScript(t testing.TB, n int) {
	var script strings.Builder
	for i := range n {
		fmt.Fprintf(&script, "%dms hold Beat #1 from n1 to n2; %dms deliver Beat #1 from n1 to n2\n", 1050+100*i,
			1140+100*i)
	}
	if r := kingdom().WithFaults(script.String()).Run(1, scenarios.Options{}); r.Verdict != checker.Valid {
		t.Fatal(r.Reasons())
	}
}

var growths = []growth{
	{"Hold/each seventh", 1000, inSteps(raft, holdEachSeventh)},
	{"Hold/one for each message", 1000, each(func(c *steps.Cluster, _ int) {
		hold := c.Hold(anyMessage)
		hold.Next()
		hold.Release()
	})},
	{"Hold/Messages", 1000, inSteps(raft, holdAndPoll)},
	{"Hold/Deliver", 1000, inSteps(raft, holdAndDeliver)},
	{"Hold/Deliver on ZAB", 1000, inSteps(zab, holdAndDeliver)},
	{"Hold/script", 1000, holdInScript},
	{"Hold/Drop", 1000, inSteps(raft, func(c *steps.Cluster, n int) {
		hold := c.Hold(toNode(c.Others(c.Leader())[0]))
		for range n {
			hold.Next().Drop()
		}
	})},
	{"Hold/Release of all", 1000, inSteps(raft, func(c *steps.Cluster, n int) {
		hold := c.Hold(toNode(c.Others(c.Leader())[0]))
		for range n {
			hold.Next()
		}
		hold.Release()
	})},
	{"Hold/heal of all", 2000, inSteps(raft, func(c *steps.Cluster, n int) {
		hold := c.Hold(toNode(c.Others(c.Leader())[0]))
		for range n {
			hold.Next()
		}
		c.Fault("heal")
	})},
	{"Hold/Stop", 1000, each(func(c *steps.Cluster, _ int) {
		hold := c.Hold(toNode(1))
		hold.Next()
		hold.Stop()
	})},
	{"Hold/heal", 1000, each(func(c *steps.Cluster, _ int) {
		c.Hold(anyMessage).Next()
		c.Fault("heal")
	})},

	{"Put", 1000, each(put)},
	{"Put/new keys", 1000, each(func(c *steps.Cluster, i int) { c.Put(fmt.Sprint("k", i), "1") })},
	{"Put/ZAB", 1000, eachOn(zab, put)},
	{"Put/At and By", 1000, each(func(c *steps.Cluster, i int) { put(c.At(c.Leader()).By(sim.Client(2)), i) })},
	{"Get", 1000, each(func(c *steps.Cluster, _ int) { c.Get("x") })},
	{"Get/ZAB", 1000, eachOn(zab, func(c *steps.Cluster, _ int) { c.Get("x") })},
	{"Want", 1000, each(func(c *steps.Cluster, _ int) { c.Want("x", "0") })},
	{"Delete", 1000, each(func(c *steps.Cluster, _ int) { c.Delete("x") })},
	{"Do", 1000, each(func(c *steps.Cluster, _ int) { c.Do("get x serializable") })},
	{"Call", 1000, each(func(c *steps.Cluster, i int) { steps.Call[any](c, fmt.Sprint("put x ", i+1)) })},
	{"Go/one by one", 1000, each(func(c *steps.Cluster, i int) { c.Go(func() { put(c, i) })() })},
	{"Go/all at once", 500, each(func(c *steps.Cluster, i int) { c.Go(func() { c.Put(fmt.Sprint("k", i), "1") }) })},
	{"Go/sleeping", 2000, each(func(c *steps.Cluster, i int) {
		c.Go(func() { c.Sleep(time.Duration(i+1) * time.Millisecond) })
	})},
	{"Fault/cut", 1000, each(faults("cut n1 -> n2", "heal"))},
	{"Fault/crash", 1000, each(faults("crash n2", "restart n2"))},
	{"Fault/duration", 1000, each(faults("pause n2 for 5ms"))},
	{"Fault/role", 1000, each(faults("isolate follower for 5ms"))},
	{"Fault/links", 1000, each(faults("links all latency 1ms..3ms", "reset links all"))},
	{"Fault/rule", 1000, each(faults("rule drop * from n1 to n2 for 5ms"))},
	{"Fault/provoke", 1000, each(faults("provoke leader snapshot"))},
	{"Fault/damage", 1000, each(faults("rot n2 bits 1", "repair n2"))},
	{"Fault/damage for a time", 100, each(faults("rot n2 bits 1 for 5ms"))},
	{"Fault/when", 500, each(func(c *steps.Cluster, i int) {
		c.Fault("when sync-pending pause n2 for 1ms")
		put(c, i)
	})},
	{"Fault/after", 100, each(func(c *steps.Cluster, _ int) {
		c.Fault("after leader-elected pause follower for 1ms")
		c.Fault("pause leader for 1s")
		c.Sleep(1500 * time.Millisecond)
	})},
	{"MoveClock", 1000, each(func(c *steps.Cluster, _ int) { c.MoveClock(1, time.Millisecond) })},
	{"Sleep", 5000, each(func(c *steps.Cluster, _ int) { c.Sleep(20 * time.Millisecond) })},
	{"Until", 5000, each(func(c *steps.Cluster, _ int) {
		end := c.Now() + 5*time.Millisecond
		c.Until(func() bool { return c.Now() >= end || c.Leads(1) && c.Leads(2) })
	})},
	{"CatchUp", 1000, eachOn(raft.WithSetting("snapshot-every", "1000000"), func(c *steps.Cluster, i int) {
		put(c, i)
		c.CatchUp(c.Servers()...)
	})},
	{"Leader", 5000, each(func(c *steps.Cluster, _ int) {
		c.Leader()
		c.Sleep(time.Millisecond) // a long loop without it would begin to take time
	})},
	// State returns a copy of the log, so it stays cheap only as long as snapshots keep that short.
	{"State", 90_000, each(func(c *steps.Cluster, _ int) { c.State(1) })},
	{"State/after each write", 1000, each(func(c *steps.Cluster, i int) {
		put(c, i)
		c.State(1)
	})},
	{"Status", 90_000, each(func(c *steps.Cluster, _ int) { c.Status(1) })},
	{"Leads", 90_000, each(func(c *steps.Cluster, _ int) { c.Leads(1) })},
	{"Now, Servers and Others", 90_000, each(func(c *steps.Cluster, _ int) {
		c.Now()
		c.Others(1)
	})},
	// Each message goes to all functions, so this row and the next one vary only one of the two numbers.
	{"OnMessage/functions", 1000, inSteps(raft, func(c *steps.Cluster, n int) {
		for range n {
			c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) {})
		}
		c.Sleep(time.Minute)
	})},
	{"OnMessage/messages", 1000, inSteps(raft, func(c *steps.Cluster, n int) {
		c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) {})
		c.Sleep(time.Duration(n) * 100 * time.Millisecond)
	})},
}

// usage is the CPU time and the allocated bytes of some work.
type usage struct{ seconds, bytes float64 }

// usageOf returns the usage of n calls.
func (g growth) usageOf(t testing.TB, n int) usage {
	total := func() usage {
		var memory runtime.MemStats
		runtime.ReadMemStats(&memory)
		var u syscall.Rusage
		if err := syscall.Getrusage(syscall.RUSAGE_SELF, &u); err != nil {
			t.Fatal(err)
		}
		return usage{time.Duration(u.Utime.Nano() + u.Stime.Nano()).Seconds(), float64(memory.TotalAlloc)}
	}

	runtime.GC()
	before := total()
	g.run(t, n)
	after := total()
	return usage{after.seconds - before.seconds, after.bytes - before.bytes}
}

// The steps in this test could print, copy or run again all that precedes them. That would show in their allocations,
// which do not depend on the computer.
func TestAllocationsOfStepsGrowInProportion(t *testing.T) {
	const calls = 30
	isChosen := regexp.MustCompile(`^(Hold/(each|one|Messages|script)|Fault/(damage$|when))`).MatchString
	for _, g := range growths {
		if !isChosen(g.name) {
			continue
		}
		t.Run(g.name, func(t *testing.T) {
			g.run(t, 1) // the first run fills caches
			start := g.usageOf(t, 1).bytes
			few, many := g.usageOf(t, 1+calls).bytes-start, g.usageOf(t, 1+10*calls).bytes-start
			if many > maxGrowth*few {
				t.Errorf("%d calls allocate %.0f bytes, and ten times as many %.0f", calls, few, many)
			}
		})
	}
}

// BenchmarkGrowth reports the factors by which the CPU time and the allocated bytes grow with ten times the calls.
func BenchmarkGrowth(b *testing.B) {
	for _, g := range growths {
		b.Run(g.name, func(b *testing.B) {
			var few, many usage
			for b.Loop() {
				first, second := g.usageOf(b, g.calls), g.usageOf(b, 10*g.calls)
				few = usage{few.seconds + first.seconds, few.bytes + first.bytes}
				many = usage{many.seconds + second.seconds, many.bytes + second.bytes}
			}
			b.ReportMetric(0, "ns/op")
			b.ReportMetric(many.seconds/few.seconds, "x-cpu")
			b.ReportMetric(many.bytes/few.bytes, "x-bytes")
			b.ReportMetric(many.seconds*1e6/float64(10*g.calls*b.N), "cpu-µs/call")
		})
	}
}
