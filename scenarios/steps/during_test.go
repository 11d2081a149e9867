package steps_test

import (
	"regexp"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/internal/hunt/testconfig"
	"schism/scenarios/steps"
)

func writeDuringASplit(_ *testing.T, c *steps.Cluster) {
	c.Must(c.Put("color", "blue"))
	old := c.Leader()
	var err error
	c.During("split any", func() { err = c.At(old).Put("color", "green") })
	c.Sleep(2 * time.Second) // the other side can elect a leader
	c.Fault("heal")
	if err == nil {
		c.Want("color", "green")
	}
}

var twoSeeds = func(c *testconfig.Config) { c.Seeds = scenarios.Seeds{First: 1, Last: 2} }

func TestDuringSweepsTheFirstSeed(t *testing.T) {
	child := newChild(t, func() {
		steps.Run(t, scenarios.Must("raft/kv/calm").WithServers(3), writeDuringASplit, twoSeeds)
	})
	run := func(args ...string) string {
		output, err := child.command(append(args, "-test.v")...).CombinedOutput()
		if err != nil {
			t.Fatalf("%v: %s", err, output)
		}
		return string(output)
	}

	output := run()
	expect(t, output, `every split of 3 servers \(3\), at every instant from .* runs, all valid`,
		`PASS: .*/seed=1/run=9 `, `split \{n\d\} \| \{n\d n\d\} +(- )+(k )+`)
	if strings.Contains(output, "seed=2") {
		t.Error("the second seed is run without the fault")
	}

	runs := regexp.MustCompile(`PASS: .*/seed=1/run=\d+ `)
	first, second := runs.FindAllString(run("SCHISM_SHARD=1/2"), -1), runs.FindAllString(run("SCHISM_SHARD=2/2"), -1)
	if all := len(runs.FindAllString(output, -1)); len(first)+len(second) != all || len(second) != all/2 {
		t.Errorf("the shards have %d and %d of the %d runs", len(first), len(second), all)
	}
	expect(t, run("SCHISM_SEED=2"), `PASS: .*/seed=2/run=9 `, "all valid")

	output = run("-test.run=^" + t.Name() + "$/raft/kv/calm/seed=1$/run=3$")
	expect(t, output, `no claim .*: 1 of \d+ runs valid`)
	if strings.Contains(output, "every instant") {
		t.Errorf("one run has made the claim:\n%s", output)
	}
}

func TestDuringFindsUnsafeQuorums(t *testing.T) {
	output := newChild(t, func() {
		s := scenarios.Must("raft/kv/calm").WithServers(3).WithSetting("commit-quorum", "1")
		steps.Run(t, s, writeDuringASplit, scenarios.WithShrinking(0))
	}).fails()
	expect(t, output, `FAIL: .*/seed=1/run=\d+ `, `VIOLATION raft-`, `no claim .* 1 with a violation`)
	if regexp.MustCompile(`seed=2|every instant|only the test guards`).MatchString(output) {
		t.Error(output)
	}
}

// The first seed of the second shard skips the test, and its next one shows that there is a sweep.
func TestShardFindsItsShareOfASweepByAnySeed(t *testing.T) {
	child := newChild(t, func() {
		s := scenarios.Must("raft/kv/calm").WithServers(3).WithSetting("commit-quorum", "1")
		steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
			if strings.HasSuffix(t.Name(), "/seed=2") {
				t.Skip()
			}
			writeDuringASplit(t, c)
		}, scenarios.WithShrinking(0))
	})
	output, _ := child.command("SCHISM_SHARD=2/2").CombinedOutput()
	expect(t, string(output), `FAIL: .*/seed=4/seed=1/run=\d+ `, `VIOLATION raft-`)
	if regexp.MustCompile(`SCHISM_SEED=4|only the test guards`).Match(output) {
		t.Errorf("the run without the fault is reported:\n%s", output)
	}
}

func TestParallelSeedsThatAreNotSweptEndAtDuring(t *testing.T) {
	child := newChild(t, func() {
		steps.Run(t, scenarios.Must("raft/kv/calm").WithServers(3), func(t *testing.T, c *steps.Cluster) {
			if !strings.Contains(t.Name(), "run=") {
				t.Parallel()
			}
			writeDuringASplit(t, c)
		}, twoSeeds)
	})
	output, _ := child.command("-test.v").CombinedOutput()
	expect(t, string(output), `SKIP: .*/seed=2 `, "all valid")
}

func TestDuringRefusesWhatItCannotSweep(t *testing.T) {
	calm := scenarios.Must("raft/kv/calm").WithServers(3)
	r := record(t, calm, func(_ testing.TB, c *steps.Cluster) { c.During("split any", func() {}) })
	expect(t, r.log, "During needs Run")

	put := func(c *steps.Cluster) func() { return func() { c.Put("x", "1") } }
	for want, test := range map[string]func(*testing.T, *steps.Cluster){
		"no virtual time": func(_ *testing.T, c *steps.Cluster) { c.During("split any", func() {}) },
		"want a node":     func(_ *testing.T, c *steps.Cluster) { c.During("crash nobody", put(c)) },
		"only once": func(_ *testing.T, c *steps.Cluster) {
			c.During("split any", put(c))
			c.During("split any", put(c))
		},
		"has no verdict|no claim": func(t *testing.T, c *steps.Cluster) {
			c.During("isolate n1", put(c))
			if strings.HasSuffix(t.Name(), "run=1") {
				t.Skip()
			}
		},
	} {
		t.Run(strings.Fields(want)[0], func(t *testing.T) {
			expect(t, newChild(t, func() { steps.Run(t, calm, test, twoSeeds) }).fails(), want)
		})
	}
}
