package classics

import (
	"testing"
	"time"

	"schism/scenarios/steps"
	"schism/sim"
)

// remove removes a server from the membership. In ZooKeeper, this is a reconfig.
func remove(c *steps.Cluster, n sim.NodeID) { do(c, "member-remove node "+n.String()) }

// A quorum is a majority of the present members. After two of five are removed, two servers can commit. Thesis §4.1.
//
// It needs the operation member-remove, and PreVote, so that a removed server deposes no leader.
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
//
// It needs State, and the operations member-remove and member-add.
func TestAddedServerCatchesUpAndCounts(t *testing.T) {
	onBoth(t, 4, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		joiner := followers[0]
		remove(c, joiner)
		c.Must(c.Put("x", "1"))

		do(c, "member-add node "+joiner.String())
		c.CatchUp(joiner)

		c.Fault("crash %v", followers[1:])
		if c.At(leader).Put("x", "2") == nil {
			t.Fatal("two of four members have accepted a write")
		}
	})
}

// A leader that removes itself stays until that change is committed. Then it steps down, and the others continue.
// Thesis §4.2.2.
//
// It needs the operation member-remove. etcd's library also needs CheckQuorum or StepDownOnRemoval.
func TestRemovedLeaderStepsDown(t *testing.T) {
	onBoth(t, 3, func(t *testing.T, c *steps.Cluster) {
		write(c, "x", "1")
		old, _ := roles(c)

		c.Do("member-remove node " + old.String()) // its answer may be lost with the leadership
		c.Until(func() bool { return !c.Leads(old) })

		c.Fault("crash %v", old)
		write(c, "y", "1")
		c.Want("x", "1")
	})
}

// A learner, or ZooKeeper's observer, gets every write but has no vote. Two voters and a learner therefore survive the
// loss of the learner, and not that of a voter. Thesis §4.2.1.
//
// It needs State, learners, and the operations member-remove and member-add.
func TestLearnerDoesNotCount(t *testing.T) {
	onBoth(t, 3, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		voter, learner := followers[0], followers[1]
		remove(c, learner)
		do(c, "member-add node "+learner.String()+" learner")
		c.CatchUp(learner)

		c.Fault("crash %v", voter)
		if c.At(leader).Put("x", "1") == nil {
			t.Fatal("one of two voters has accepted a write")
		}
	})
}

// Without a quorum, the survivors cannot even remove the dead members. An operator can force a new member list, as
// etcd's flag --force-new-cluster does. That is safe only if the others never return, and a survivor has all writes.
//
// It needs the operation member-remove, and the fault "restart with members" of the built-in systems.
func TestForcedRecovery(t *testing.T) {
	onBoth(t, 5, func(t *testing.T, c *steps.Cluster) {
		write(c, "x", "1")
		survivor, others := roles(c)
		c.Fault("crash %v forever", others)
		if _, err := c.Do("member-remove node " + others[0].String()); err == nil {
			t.Fatal("one of five servers has changed the membership")
		}

		c.Fault("crash %v", survivor)
		c.Fault("restart %v with members=%v", survivor, survivor)
		c.Sleep(5 * time.Second)
		if err := c.At(survivor).By(sim.Client(2)).Put("y", "1"); err != nil {
			t.Fatalf("the only member cannot commit: %v", err)
		}
		c.Want("x", "1")
	})
}
