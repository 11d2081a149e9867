package classics

import (
	"testing"

	"schism/scenarios/steps"
	"schism/sim"
)

// remove removes a server from the membership. In ZooKeeper, this is a reconfig.
func remove(c *steps.Cluster, n sim.NodeID) { do(c, "member-remove node "+n.String()) }

// A quorum is a majority of the present members. After two of five are removed, two servers can commit. Thesis §4.1.
func TestRemovalShrinksTheQuorum(t *testing.T) {
	onBoth(t, 5, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		remove(c, followers[0])
		remove(c, followers[1])

		c.Fault("crash %v", followers[:3])
		if err := c.At(leader).Put("x", "1"); err != nil {
			t.Fatalf("two of three members cannot commit: %v", err)
		}
	})
}

// A new member gets the writes that it has missed, and counts from then on. With a fourth server, the quorum grows from
// two to three. Thesis §4.1 and §4.2.1.
func TestAddedServerCatchesUpAndCounts(t *testing.T) {
	onBoth(t, 4, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		joiner := followers[0]
		remove(c, joiner)
		c.Must(c.Put("x", "1"))

		do(c, "member-add node "+joiner.String())
		catchUp(c, joiner)

		c.Fault("crash %v", followers[1:])
		if c.At(leader).Put("x", "2") == nil {
			t.Fatal("two of four members have accepted a write")
		}
	})
}

// A leader that removes itself stays until that change is committed. Then it steps down, and the others continue.
// Thesis §4.2.2.
func TestRemovedLeaderStepsDown(t *testing.T) {
	onBoth(t, 3, func(t *testing.T, c *steps.Cluster) {
		c.Must(c.Put("x", "1"))
		old, _ := roles(c)

		c.Do("member-remove node " + old.String()) // its answer may be lost with the leadership
		c.Until(func() bool { return !c.Leads(old) })

		c.Fault("crash %v", old)
		c.Must(c.At(c.Leader()).Put("y", "1"))
		c.Want("x", "1")
	})
}
