package rapidtest

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"time"

	"pgregory.net/rapid"

	"schism/nemesis"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// seeds generates evenly distributed seeds. One number from rapid is often 0, 1 or the maximum, so it mixes several.
var seeds = rapid.Map(rapid.SliceOfN(rapid.Uint64(), 4, 4), func(numbers []uint64) uint64 { return seedOf(numbers...) })

// seedOf hashes numbers to a seed of 40 bits, which is short enough to type.
func seedOf(numbers ...uint64) uint64 {
	var d sim.Digest
	for _, n := range numbers {
		d = d.Mix(n)
	}
	return uint64(d.Mix(0)) >> 24
}

// seeded returns a generator that calls draw with a chooser of its own.
func seeded[V any](draw func(sim.Chooser) V) *rapid.Generator[V] {
	return rapid.Map(seeds, func(seed uint64) V { return draw(sim.NewSeeded(seed)) })
}

// planKey is the key of the choices that generators make themselves.
var planKey = sim.Key{Decision: sim.DecidePlan}

// Case generates the runs of s as cases, with the same distribution as seeds. Change the fields of the result to
// compose other runs. The other generators take it as their argument, for its scenario and its number of servers.
func Case(s *scenarios.Scenario) *rapid.Generator[*scenarios.Case] {
	return rapid.Map(seeds, func(seed uint64) *scenarios.Case {
		return scenarios.DrawCase(s, seed, sim.NewSeeded(seed))
	})
}

// Schedule generates schedules for c from the plan of its scenario.
func Schedule(c *scenarios.Case) *rapid.Generator[nemesis.Schedule] {
	servers, clients := nodes(c)
	return seeded(func(random sim.Chooser) nemesis.Schedule {
		return c.Scenario.DrawSchedule(random, servers, clients)
	})
}

// ScheduleOf has one episode for each episodeTime of a scenario's faults, or up to maxDensity. defaultHealAt is the end
// of the faults in a scenario that has none.
const (
	episodeTime   = 8 * time.Second
	maxDensity    = 3
	defaultHealAt = 20 * time.Second
)

// ScheduleOf generates schedules for c in which faults from the generator happen one after the other. Each lasts
// between 1 and about 8 seconds, and ends with a recovery. All have ended at the HealAt of the scenario.
func ScheduleOf[F nemesis.Fault](c *scenarios.Case, faults *rapid.Generator[F]) *rapid.Generator[nemesis.Schedule] {
	end := cmp.Or(c.Scenario.HealAt, min(defaultHealAt, c.Scenario.Settle/3))
	return rapid.Custom(func(t *rapid.T) nemesis.Schedule {
		random := sim.NewSeeded(seeds.Draw(t, "times"))
		episodes := max(1, end/episodeTime) * time.Duration(1+random.Index(planKey, maxDensity))
		slot := end / episodes
		var schedule nemesis.Schedule
		add := func(earliest, latest time.Duration, do nemesis.Fault) {
			at := random.Span(planKey, earliest, latest).Truncate(time.Millisecond)
			schedule = append(schedule, nemesis.Entry{When: sim.Trigger{After: at}, Do: do})
		}
		for i := range episodes {
			add(i*slot+slot/10, i*slot+slot*3/10, faults.Draw(t, "fault"))
			add(i*slot+slot*7/10, (i+1)*slot, nemesis.Recover{})
		}
		return c.Scenario.Postpone(schedule)
	})
}

// Partition generates partitions of all servers and clients of c into two groups, or sometimes three. Each group has a
// server, unless c has only one. A client reaches only the servers in its group.
func Partition(c *scenarios.Case) *rapid.Generator[nemesis.Split] {
	return seeded(func(random sim.Chooser) nemesis.Split {
		servers, clients := nodes(c)
		groups := make([][]sim.NodeID, 2)
		if len(servers) > 2 && random.Index(planKey, 4) == 0 {
			groups = append(groups, nil)
		}
		for i := range min(len(groups), len(servers)) {
			at := random.Index(planKey, len(servers))
			groups[i] = append(groups[i], servers[at])
			servers = slices.Delete(servers, at, at+1)
		}
		for _, n := range append(servers, clients...) {
			i := random.Index(planKey, len(groups))
			groups[i] = append(groups[i], n)
		}
		for _, group := range groups {
			slices.Sort(group)
		}
		return nemesis.Split{Groups: groups}
	})
}

// faultTries bounds the schedules from which Fault tries to take one fault.
const faultTries = 1000

// Fault generates single faults of the given kinds for c. By default these are the kinds in [nemesis.Common] that the
// budget of the scenario, if it has one, and the assumptions of the system allow. Fault panics if no such fault is
// possible, such as a partition of one server.
func Fault(c *scenarios.Case, kinds ...nemesis.Kind) *rapid.Generator[nemesis.Fault] {
	s := c.Scenario
	if len(kinds) == 0 {
		allowed := cmp.Or(s.Budget.Takes, ^nemesis.Takes(0)) &^ s.System.Assumes
		kinds = slices.DeleteFunc(nemesis.Common(), func(k nemesis.Kind) bool { return k.Takes()&^allowed != 0 })
	}
	servers, clients := nodes(c)
	return seeded(func(random sim.Chooser) nemesis.Fault {
		for try := 0; try < faultTries && len(kinds) > 0; try++ {
			config := s.System.Protocol.Faults([]nemesis.Kind{kinds[random.Index(planKey, len(kinds))]})
			config.DriftPPM = cmp.Or(s.Budget.DriftPPM, config.DriftPPM)
			for _, e := range nemesis.Swarm(config)(random, servers, clients) {
				if fault, _ := classify.Fault(e.Do); fault.Takes() != 0 {
					return fault
				}
			}
		}
		panic(fmt.Sprintf("rapidtest: %s has no fault of the kinds %v", c.Name(), kinds))
	})
}

// Workload generates operations for the clients of c from the service of its scenario. A client that plays a recipe
// keeps it, since the seed of c determines the recipes.
func Workload(c *scenarios.Case) *rapid.Generator[scenarios.Workload] {
	return seeded(func(random sim.Chooser) scenarios.Workload {
		own := scenarios.DrawCase(c.Scenario, c.Seed, sim.NewSeeded(c.Seed)).Workload
		drawn := scenarios.DrawCase(c.Scenario, c.Seed, otherWorkload{sim.NewSeeded(c.Seed), random}).Workload
		for i := range drawn {
			if isRecipe(own[i]) || isRecipe(drawn[i]) {
				drawn[i] = own[i]
			}
		}
		return drawn
	})
}

// isRecipe reports whether the lines of a client are those of a recipe.
func isRecipe(lines []string) bool {
	return len(lines) == 1 && strings.HasPrefix(lines[0], harness.RecipeWord)
}

// otherWorkload is a chooser that takes the workload from a second one.
type otherWorkload struct{ base, workload sim.Chooser }

func (c otherWorkload) of(k sim.Key) sim.Chooser {
	if k.Decision == sim.DecideWorkload {
		return c.workload
	}
	return c.base
}

func (c otherWorkload) Index(k sim.Key, n int) int         { return c.of(k).Index(k, n) }
func (c otherWorkload) Chance(k sim.Key, p sim.Ratio) bool { return c.of(k).Chance(k, p) }
func (c otherWorkload) Span(k sim.Key, lo, hi time.Duration) time.Duration {
	return c.of(k).Span(k, lo, hi)
}

// nodes returns the servers and the clients of c.
func nodes(c *scenarios.Case) (servers, clients []sim.NodeID) {
	for i := range c.Servers {
		servers = append(servers, sim.Server(i+1))
	}
	for i := range c.Scenario.Clients {
		clients = append(clients, sim.Client(i+1))
	}
	return servers, clients
}
