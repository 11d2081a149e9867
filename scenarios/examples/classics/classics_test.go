// Package classics has the classic tests of consensus. README.md introduces them.
package classics

import (
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

// run is steps.Run. If bugs_test.go is present, it replaces this by a function that can plant a bug.
var run = steps.Run

// cluster describes the servers of a test.
type cluster struct {
	system  func(*testing.T) *scenarios.Scenario
	servers int
	// setting is "" or has the form "name=value".
	setting string
}

// on runs a test with three seeds. It skips the test if there is no such system.
func on(t *testing.T, c cluster, test func(*testing.T, *steps.Cluster), options ...scenarios.Option) {
	t.Helper()
	s := c.system(t)
	if s == nil {
		t.Run("absent", func(t *testing.T) { t.Skip("scenario_test.go has no system of this protocol") })
		return
	}
	run(t, c.configure(t, s), test, append(options, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 3}))...)
}

// configure returns s with the size and the setting of c. If s lacks one, only this test fails.
func (c cluster) configure(t *testing.T, s *scenarios.Scenario) *scenarios.Scenario {
	defer func() {
		if reason := recover(); reason != nil {
			t.Fatal(reason)
		}
	}()

	s = s.WithServers(c.servers)
	if name, value, ok := strings.Cut(c.setting, "="); ok {
		s = s.WithSetting(name, value)
	}
	return s
}

// onBoth runs a test on Raft and on ZAB, with the given number of servers.
func onBoth(t *testing.T, servers int, test func(*testing.T, *steps.Cluster)) {
	t.Helper()
	on(t, cluster{raft, servers, ""}, test)
	on(t, cluster{zab, servers, ""}, test)
}

// write sets a key, and tries again if that fails. After a start or a heal, a correct leader may be
// deposed at any moment, for example by a server that returns with a later term.
func write(c *steps.Cluster, key, value string) {
	for range 5 {
		if c.Put(key, value) == nil {
			return
		}
		c.Sleep(time.Second)
	}
	c.Must(c.Put(key, value))
}

// roles gives all servers time to join the leader, and makes a first write. It returns the leader and the followers.
func roles(c *steps.Cluster) (leader sim.NodeID, followers []sim.NodeID) {
	c.Sleep(time.Second)
	write(c, "started", "yes")
	leader = c.Leader()
	return leader, c.Others(leader)
}

// keepLeader fails the test if the leader steps down during the further steps.
func keepLeader(t *testing.T, c *steps.Cluster, leader sim.NodeID) {
	c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) {
		if !c.Leads(leader) {
			t.Fatalf("the leader %v has stepped down", leader)
		}
	})
}

// do calls one of the store's own operations, which must succeed, and returns its answer.
func do(c *steps.Cluster, operation string) string {
	answer, err := c.Do(operation)
	c.Must(err)
	return answer
}
