package rapidtest_test

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"schism/scenarios"
	"schism/scenarios/rapidtest"
	"schism/sim"
)

// composed generates runs of s with a schedule and a workload from the public generators.
func composed(s *scenarios.Scenario) *rapid.Generator[*scenarios.Case] {
	return rapid.Custom(func(t *rapid.T) *scenarios.Case {
		c := rapidtest.Case(s).Draw(t, "case")
		c.Schedule = rapidtest.Schedule(c).Draw(t, "schedule")
		c.Workload = rapidtest.Workload(c).Draw(t, "workload")
		return c
	})
}

func TestComposedCasesCanBeSavedAndRun(t *testing.T) {
	for i, s := range scenarios.All {
		c, err := scenarios.ParseCase(composed(s).Example(i).Text())
		if err == nil {
			_, err = c.Run(scenarios.Options{MaxEvents: 10})
		}
		if err != nil {
			t.Error(err)
		}
	}
}

func TestFaultsStayWithinTheBudget(t *testing.T) {
	for _, name := range []string{"raft/kv/split-2-3", "raft/kv/swarm", "zab/zk/swarm"} {
		s := scenarios.Must(name)
		rapidtest.CheckCases(t, s, rapid.Custom(func(r *rapid.T) *scenarios.Case {
			c := rapidtest.Case(s).Draw(r, "case")
			c.Schedule = rapidtest.ScheduleOf(c, rapidtest.Fault(c)).Draw(r, "schedule")
			last := c.Schedule[len(c.Schedule)-1]
			if err := s.Budget.Exceeded(c.Schedule); err != nil || c.Schedule.Takes() == 0 ||
				last.When.After > s.HealAt {
				t.Errorf("%v:\n%s", err, c.Schedule)
			}
			return c
		}), scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 20}))
	}
}

func TestPartitionsPlaceEachNodeOnce(t *testing.T) {
	c := rapidtest.Case(scenarios.Must("raft/kv/calm")).Example(1)
	rapid.Check(t, func(t *rapid.T) {
		c.Servers = rapid.IntRange(2, 7).Draw(t, "servers")
		split := rapidtest.Partition(c).Draw(t, "split")
		all := slices.Concat(split.Groups...)
		slices.Sort(all)
		serverless := func(group []sim.NodeID) bool { return len(group) == 0 || group[0].IsClient() }
		if n := c.Servers + c.Scenario.Clients; len(all) != n || len(slices.Compact(all)) != n ||
			slices.ContainsFunc(split.Groups, serverless) {
			t.Fatal(split)
		}
	})
}
