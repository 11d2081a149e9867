package steps_test

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"testing"
	"time"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/examples/paxos"
	"schism/scenarios/steps"
	"schism/sim"
)

var storm = scenarios.Must("raft/kv/crash-storm")

// writeUnderFaults writes before, during and after the scenario's faults.
func writeUnderFaults(c *steps.Cluster) {
	c.Put("x", "first")
	for end := c.StartFaults(); c.Now() < end; c.Sleep(time.Second) {
		c.Put("x", fmt.Sprint(int64(c.Now())))
	}
	c.Put("x", "last")
}

func TestCorrectSystemsPassUnderTheirOwnFaults(t *testing.T) {
	// The plan of raft/kv/core fills a queue with duplicates that arrive minutes later.
	table := scenarios.Table{storm, scenarios.Must("raft/kv/core"), scenarios.Must("zab/zk/aimed")}
	for _, s := range append(table, paxos.Table...) {
		steps.Run(t, s, func(_ *testing.T, c *steps.Cluster) { writeUnderFaults(c) },
			scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 1}))
	}
}

func TestFaultsCountFromTheirStart(t *testing.T) {
	c := steps.Start(t, raft.WithFaults("2s crash n1"))
	c.Sleep(10 * time.Second)
	began := c.Now()
	var end time.Duration
	c.Go(func() { end = c.StartFaults() })()

	c.Until(func() bool { return !c.State(sim.Server(1)).Up })
	if got := (c.Now() - began).Round(10 * time.Millisecond); got != 2*time.Second {
		t.Errorf("the crash has come after %v", got)
	}
	c.Sleep(end - c.Now())
	if !c.State(sim.Server(1)).Up {
		t.Error("the server is still down at the end")
	}
}

func TestResultStatesTheUseOfTheFaults(t *testing.T) {
	start := func(c *steps.Cluster) { c.StartFaults() }
	read := func(c *steps.Cluster) { c.Get("x") }
	twice := func(c *steps.Cluster) {
		c.StartFaults()
		c.StartFaults()
	}
	late := func(c *steps.Cluster) {
		c.Sleep(30*time.Minute - 10*time.Second)
		c.StartFaults()
	}
	for _, tt := range []struct {
		name      string
		s         *scenarios.Scenario
		test      func(*steps.Cluster)
		want, not string
	}{
		{"unused", storm, read, "(?s)crash-storm were not used.*without its faults", "of its faults"},
		{"none to use", raft, read, "1 valid run of raft/kv/calm;", "StartFaults"},
		{"used", raft.WithFaults("1s crash n1; 2s crash n1; 3s restart n1"), writeUnderFaults,
			"with 2 of its faults during the steps", "StartFaults|no effect"},
		{"overlapping", raft.WithFaults("1s links all loss 2%; 2s links all queue 9"), writeUnderFaults,
			"with 2 of its", "replaces"},
		{"after elections", scenarios.Must("raft/kv/lost-leaders"), writeUnderFaults, "with 2 of its", "StartFaults"},
		{"too short", storm, start, "no fault of StartFaults has come", "of its faults"},
		{"none to start", raft, start, "has drawn no faults", "its faults"},
		{"twice", storm, twice, "only once", "valid run"},
		{"too late", forgetfulStore(), late, "must end within 30m", "valid run"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := record(t, tt.s, func(_ testing.TB, c *steps.Cluster) { tt.test(c) })
			expect(t, r.log, tt.want)
			reject(t, r.log, tt.not)
		})
	}
}

// forgetfulStore has a plan of which only the crash loses its values.
func forgetfulStore() *scenarios.Scenario {
	s := memoryStore(scenarios.KV(1), false)
	faulty := s.WithFaults("1s pause n1; 2s resume n1; 3s crash n1; 4s restart n1; 5s pause n1; 6s resume n1")
	s.Plan = faulty.Plan
	s.HealAt = faulty.HealAt
	return s
}

func TestStartedFaultsShrinkAndReplay(t *testing.T) {
	c := newChild(t, func() {
		c := steps.Start(t, forgetfulStore())
		c.Must(c.Put("x", "1"))
		c.Sleep(c.StartFaults() - c.Now())
		c.Get("x")
	})
	output := c.fails()
	files, _ := filepath.Glob(filepath.Join(c.dir, "*.txtar"))
	if len(files) != 1 {
		t.Fatalf("got the cases %q from\n%s", files, output)
	}

	text, err := os.ReadFile(files[0])
	if err != nil {
		t.Fatal(err)
	}
	schedule := regexp.MustCompile(`(?s)-- schedule --.*?\n--`).FindString(string(text))
	expect(t, schedule, "crash n1")
	reject(t, schedule, "pause")
	expect(t, c.fails("SCHISM_CASE="+files[0]), "linearizab")
}

func TestRapidShrinksStartedFaults(t *testing.T) {
	c := newChild(t, func() {
		steps.Check(t, forgetfulStore(), func(t *rapid.T, c *steps.Cluster) {
			c.StartFaults()
			c.Sleep(3100 * time.Millisecond)
			began := c.Now()
			c.Get("x")
			if c.Now()-began > 500*time.Millisecond {
				t.Fatal("the read is slow")
			}
		})
	})
	output := c.fails()
	expect(t, output, "the read is slow", "2 of 7 lines", "crash n1")
	reject(t, output, "pause n1")
	expect(t, c.fails(c.repeatArguments(output)...), "2 of 7 lines")
}

func TestSearchOfRapidHasAllFaults(t *testing.T) {
	c := newChild(t, func() {
		steps.Check(t, forgetfulStore(), func(_ *rapid.T, c *steps.Cluster) { c.Sleep(c.StartFaults() - c.Now()) })
	})
	expect(t, c.passes("-test.v", "-rapid.checks=20"), "20 valid runs of memory/calm with 60 of its faults")
}
