package classics

import (
	"fmt"
	"strings"
	"testing"
	"time"

	"schism/scenarios"
	"schism/scenarios/steps"
)

// The tests of this file start from a picture of logs, in which each entry is its term. Only the built-in systems can.

// from returns a cluster of a built-in scenario that starts from a state.
func from(scenario string, servers int, state string) cluster {
	system := func(*testing.T) *scenarios.Scenario { return scenarios.Must(scenario).WithState(state) }
	return cluster{system, servers, ""}
}

// terms returns the terms of a server's entries.
func terms(s steps.State) (text string) {
	for _, e := range s.Log {
		text += fmt.Sprint(e.Term, " ")
	}
	return text
}

// Followers may lack entries, have extra ones, or both. A new leader makes all logs equal to its own. n1 is the leader
// of Figure 7 in Raft §5.3, and n2 to n7 are its followers (a) to (f).
func TestFigure7(t *testing.T) {
	on(t, from("raft/kv/calm", 7, `
		n1 log 1 1 1 4 4 5 5 6 6 6
		n2 log 1 1 1 4 4 5 5 6 6
		n3 log 1 1 1 4
		n4 log 1 1 1 4 4 5 5 6 6 6 6
		n5 log 1 1 1 4 4 5 5 6 6 6 7 7
		n6 log 1 1 1 4 4 4 4
		n7 log 1 1 1 2 2 2 3 3 3 3 3`), func(t *testing.T, c *steps.Cluster) {
		elect(c, 1)
		for _, n := range c.Servers() {
			c.Until(func() bool { return strings.HasPrefix(terms(c.State(n)), "1 1 1 4 4 5 5 6 6 6 8 ") })
		}
	})
}

// This is TestFigure8 from its picture (b) on. The entry of term 2 is large, so it always travels alone.
func TestFigure8FromState(t *testing.T) {
	b := from("raft/kv/calm", 5, "n1 log 1 2:x="+strings.Repeat("2", 100)+"; n2 log 1 2; n3 n4 log 1; n5 log 1 3")
	b.setting = "small-messages=true"
	on(t, b, func(t *testing.T, c *steps.Cluster) {
		c.Fault(noLoss)
		c.Fault("isolate {n4 n5}") // (c) n1 leads, and copies only the old entry to n3.
		elect(c, 1)
		c.Until(func() bool { return c.State(3).Last == 2 })
		c.Fault("cut n1 -> n3")
		c.Sleep(50 * time.Millisecond)
		if c.State(1).Committed >= 2 {
			t.Fatal("the entry of term 2 is committed by its three copies")
		}

		c.Fault("crash n1") // (d) n5 has the later term, wins, and overwrites the entry.
		c.Fault("heal")
		elect(c, 5)
		c.Until(func() bool { return c.State(2).At(2).Term == 3 && c.State(4).Committed >= 2 })
	})
}

// sile/noraft#22: a vote compared only the lengths of the logs.
func TestLongerLogOfAnOlderTermLoses(t *testing.T) {
	on(t, from("raft/kv/calm", 3, "n1 n2 log 1 2 commit 2; n3 log 1 1 1"), func(t *testing.T, c *steps.Cluster) {
		c.Fault(noLoss)
		c.Fault("provoke n3 timeout")
		if c.Leader() == 3 {
			t.Fatal("n3 has won without the committed entry 2")
		}
	})
}

// markwylde/liferaft#8: a server refused its vote only if both its last term and its last index were higher.
func TestShorterLogOfTheSameTermLoses(t *testing.T) {
	on(t, from("raft/kv/calm", 3, "n1 n2 log 1 1 commit 2; n3 log 1"), func(t *testing.T, c *steps.Cluster) {
		c.Fault(noLoss)
		c.Fault("provoke n3 timeout")
		if c.Leader() == 3 {
			t.Fatal("n3 has won without the committed entry 2")
		}
	})
}

// eBay/NuRaft#668: a server whose whole log was in its snapshot took 0 for its last term.
func TestCompactedLogKeepsItsLastTerm(t *testing.T) {
	on(t, from("raft/kv/calm", 3, "n1 n2 log 1x5 snapshot 5; n3 log 1x3"), func(t *testing.T, c *steps.Cluster) {
		c.Fault(noLoss)
		c.Fault("provoke n3 timeout")
		if c.Leader() == 3 {
			t.Fatal("n3 has won without the committed entry 5")
		}
	})
}

// ZOOKEEPER-1154: the server with the highest zxid of an old epoch joins late, and must drop that transaction.
func TestOrphanOfAnOldEpochIsDropped(t *testing.T) {
	on(t, from("zab/zk/calm", 3, "n1 log 1 1 1; n2 n3 log 1 1 2 commit 3"), func(t *testing.T, c *steps.Cluster) {
		c.Until(func() bool { return c.State(1).At(3).Term == 2 })
	})
}
