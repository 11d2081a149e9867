// Package classics has the classic tests of consensus. README.md introduces them.
package classics

import (
	"slices"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

// These are the two clusters, each of five servers.
var (
	raft = scenarios.Must("raft/kv/calm")
	zab  = scenarios.Must("zab/zk/calm")
)

// on is steps.Run with three seeds, and with the bug of CLASSICS_BUG if that is set.
func on(t *testing.T, s *scenarios.Scenario, test func(*testing.T, *steps.Cluster)) {
	t.Helper()
	steps.Run(t, withPlantedBug(t, s), test, append(optionsForBug(), scenarios.WithSeeds(seeds))...)
}

var seeds = scenarios.Seeds{First: 1, Last: 3}

// onBoth runs a test on Raft and on ZAB, with the given number of servers.
func onBoth(t *testing.T, servers int, test func(*testing.T, *steps.Cluster)) {
	t.Helper()
	on(t, raft.WithServers(servers), test)
	on(t, zab.WithServers(servers), test)
}

// roles waits until all servers have joined the leader and have a first write. It returns the leader and the followers.
func roles(c *steps.Cluster) (leader sim.NodeID, followers []sim.NodeID) {
	c.Sleep(time.Second)
	c.Must(c.Put("started", "yes"))
	leader = c.Leader()
	followers = slices.DeleteFunc(c.Servers(), func(n sim.NodeID) bool { return n == leader })
	catchUp(c, followers...)
	return leader, followers
}

// catchUp waits until the servers have applied all that the leader has in its log.
func catchUp(c *steps.Cluster, servers ...sim.NodeID) {
	last := c.State(c.Leader()).Last
	isBehind := func(n sim.NodeID) bool { return c.State(n).Applied < last }
	c.Until(func() bool { return !slices.ContainsFunc(servers, isBehind) })
}

// do calls one of the store's own operations, which must succeed, and returns its answer.
func do(c *steps.Cluster, operation string) string {
	answer, err := c.Do(operation)
	c.Must(err)
	return answer
}
