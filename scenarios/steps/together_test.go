package steps_test

import (
	"strings"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

// This file tests the verdicts that need all runs of a test.

// fickle is a store that leads. Once it has the key "resign", it resigns for a moment every 2 s.
type fickle struct {
	memory
	reign sim.Reign
	leads bool
}

func (f *fickle) Reign() (sim.Reign, bool) { return f.reign, f.leads }

func (f *fickle) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	switch {
	case ev.Kind == sim.Receive:
		f.memory.Step(now, ev, out)
	case ev.Kind == sim.Timeout && f.leads && f.values["resign"] != "":
		f.leads = false
		out.SetTimer(0, time.Millisecond, time.Millisecond)
	case ev.Kind == sim.Start, ev.Kind == sim.Timeout:
		if !f.leads {
			f.reign++
		}
		f.leads = true
		out.SetTimer(0, 2*time.Second, 2*time.Second)
	}
}

func fickleStore() *scenarios.Scenario {
	server := func(sim.NodeID, []sim.NodeID) sim.Machine {
		return &fickle{memory: memory{values: map[string]string{}}}
	}
	timing := checker.Timing{Election: time.Second, RoundTrip: 50 * time.Millisecond, Retry: time.Second}
	promised := timing.Availability()
	promised.Baseline = checker.DefaultBaseline
	return scenarios.Hosting(scenarios.Scenario{Name: "fickle/calm", Servers: 1, Clients: 1, Network: scenarios.LAN()},
		scenarios.System{Server: server, Service: scenarios.KV(1), Availability: promised})
}

func TestMissedDeadlinesAreJudgedOverAllSeeds(t *testing.T) {
	sleep := func(c *steps.Cluster, resigns bool) {
		if resigns {
			c.Must(c.Put("resign", "yes"))
		}
		c.Sleep(30 * time.Second)
	}
	// In Run, the leader resigns in the subtests whose names have the given end.
	run := func(end string) func(*testing.T) {
		return func(t *testing.T) {
			steps.Run(t, fickleStore(), func(t *testing.T, c *steps.Cluster) {
				sleep(c, strings.HasSuffix(t.Name(), end))
			})
		}
	}
	check := func(t *testing.T) {
		steps.Check(t, fickleStore(), func(_ *rapid.T, c *steps.Cluster) { sleep(c, true) })
	}
	const slow = `SLOW fickle/calm: service-steady is missed in `

	for _, tt := range []struct {
		name     string
		test     func(*testing.T)
		variable string
		// failure is "" if the test passes.
		failure string
	}{
		{"Run", run(""), "SCHISM_SEED=", `(?s)` + slow + `100 of 100 runs.*again    go test`},
		{"Run with other seeds", run(""), "SCHISM_RUNS=5", `again    SCHISM_SEEDS=1-5 go test`},
		{"Check", check, "SCHISM_SEED=", slow + `100 of 100 runs`},
		{"one slow seed of Run", run("seed=7"), "SCHISM_SEED=", ""},
		{"one slow seed that Check repeats", check, "SCHISM_SEED=7", ""},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := newChild(t, func() { tt.test(t) })
			if tt.failure == "" {
				expect(t, c.passes(tt.variable, "-test.v"), "100 valid runs")
			} else {
				expect(t, c.fails(tt.variable), tt.failure)
			}
		})
	}
}

// fragile is a store that panics at the key "bad".
type fragile struct{ memory }

func (f fragile) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
	r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp])
	if ok && r.Op.Key == "bad" {
		panic("a bad key")
	}
	f.memory.Step(now, ev, out)
}

func TestKnownFindingThatEndsEveryRunLeavesNoVerdict(t *testing.T) {
	c := newChild(t, func() {
		server := func(sim.NodeID, []sim.NodeID) sim.Machine { return fragile{memory{values: map[string]string{}}} }
		s := scenarios.Hosting(scenarios.Scenario{Name: "fragile/calm", Servers: 1, Clients: 1},
			scenarios.System{Server: server, Service: scenarios.KV(1)})
		s.Known = []scenarios.KnownFinding{{ID: "panic:steps_test.fragile.Step", Reason: "issue 1"}}
		steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
			if !strings.HasSuffix(t.Name(), "seed=3") {
				c.Put("bad", "1")
			}
		})
	})
	expect(t, c.fails("SCHISM_RUNS=2"), `has no verdict: known findings ended every run .*\(2 runs\)`)
	expect(t, c.passes("SCHISM_RUNS=3", "-test.v"), "1 valid run of fragile/calm, and 2 with a known finding")
}

// echo is a server without keys.
type echo struct{}

func (echo) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[string]); ok {
		out.Send(r.Client, r.Answer(r.Op))
	}
}

func TestServiceWithoutKeysOrAJudgePasses(t *testing.T) {
	for _, tt := range []struct {
		operation string
		hasKeys   bool
	}{{"bump", false}, {"put x 1", true}} {
		t.Run(tt.operation, func(t *testing.T) {
			service := scenarios.ServiceOf[string, string]{Op: func(func(int) int, string) string { return "bump" }}
			server := func(sim.NodeID, []sim.NodeID) sim.Machine { return echo{} }
			s := scenarios.Hosting(scenarios.Scenario{Name: "echo/calm", Servers: 1, Clients: 1},
				scenarios.System{Server: server, Service: service})
			r := record(t, s, func(_ testing.TB, c *steps.Cluster) { c.Do(tt.operation) })
			expect(t, r.log, "only the test has checked the answers", "1 valid run")
			if strings.Contains(r.log, "keys were not read") != tt.hasKeys {
				t.Errorf("want a notice of unread keys: %t, got\n%s", tt.hasKeys, r.log)
			}
		})
	}
}
