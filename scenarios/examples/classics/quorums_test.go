package classics

import (
	"testing"
	"time"

	"schism/scenarios/steps"
	"schism/sim"
)

// A write needs a majority, so of a split 2|3 only the three can commit, even if the leader is among the two. Raft
// §5.3.
func TestMinorityCannotCommit(t *testing.T) {
	onBoth(t, 5, func(t *testing.T, c *steps.Cluster) {
		c.Must(c.Put("color", "blue"))

		old := c.Leader()
		c.Fault("split leader+1 | rest")
		if c.At(old).Put("color", "green") == nil {
			t.Fatal("two of five servers have accepted a write")
		}
		c.Must(c.At(c.Leader()).Delete("color"))

		c.Fault("heal")
		c.Want("color", "")
	})
}

// Half is no majority. If it were, both halves of a split 2|2 could commit. Raft §5.2.
func TestHalfIsNoQuorum(t *testing.T) {
	onBoth(t, 4, func(t *testing.T, c *steps.Cluster) {
		c.Fault("split leader+1 | rest")
		for _, n := range c.Servers() {
			if c.At(n).Put("x", n.String()) == nil {
				t.Fatalf("%v has accepted a write with two of four servers", n)
			}
		}

		c.Fault("heal")
		c.Must(c.At(c.Leader()).Put("y", "1"))
	})
}

// If no side has a majority, as in a split 2|2|1, none elects a leader. The cluster gives up its availability, and
// keeps its data. Raft §2.
func TestNoMajorityElectsNoLeader(t *testing.T) {
	onBoth(t, 5, func(t *testing.T, c *steps.Cluster) {
		c.Must(c.Put("x", "1"))
		old, followers := roles(c)

		c.Fault("split {%v} | %v | %v", old, followers[:2], followers[2:])
		c.Sleep(5 * time.Second)
		for _, n := range c.Servers() {
			if c.Leads(n) {
				t.Fatalf("%v leads without a majority: %v", n, c.State(n))
			}
		}

		c.Fault("heal")
		c.Want("x", "1")
	})
}

// Any two majorities share a server. If two sides reach each other only through a bridge, both have a majority, but
// the bridge stays with the leader that it hears. Raft §5.2 and §6.
func TestBridgeSupportsOneLeader(t *testing.T) {
	onBoth(t, 5, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		near := []sim.NodeID{leader, followers[0]}
		far := followers[2:]

		c.Fault("cut %v <-> %v", near, far) // followers[1] reaches both sides
		end := c.Now() + 5*time.Second
		c.Until(func() bool { return c.Leads(far[0]) || c.Leads(far[1]) || c.Now() >= end })
		if c.Now() < end {
			t.Fatal("both sides of the bridge have elected a leader")
		}
		c.Must(c.At(leader).Put("x", "1"))
	})
}

// A fourth server adds no tolerance. The quorum of four is three, so they survive one failure, as three do. Raft §2.
func TestFourServersSurviveOneFailure(t *testing.T) {
	onBoth(t, 4, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)

		c.Fault("crash %v", followers[0])
		c.Must(c.At(leader).Put("x", "1"))

		c.Fault("crash %v", followers[1])
		if c.At(leader).Put("x", "2") == nil {
			t.Fatal("two of four servers have accepted a write")
		}
	})
}

// A server syncs an entry before it acknowledges it. So a committed write survives a power failure of all servers, even
// a moment later. Raft Figure 2, "Persistent state".
func TestWritesSurviveARestartOfAll(t *testing.T) {
	onBoth(t, 5, func(t *testing.T, c *steps.Cluster) {
		c.Fault("disk all sync 50ms") // a slow disk widens the window for a server that does not wait
		c.Must(c.Put("x", "1"))

		c.Fault("crash all losing 100%")
		c.Fault("restart all")
		c.Want("x", "1")
	})
}
