package classics

import (
	"strconv"
	"testing"
	"time"

	raftcore "schism/raft"
	"schism/scenarios/steps"
	"schism/sim"
	zabcore "schism/zab"
)

// These classics depend on single messages, or on variables that no client sees. All need State and Status, and most
// need the message types of schism's own Raft or ZAB.

// Two candidates of the first term ask one voter. The request that arrives first gets the vote, whichever was sent
// first. Raft §5.2; etcd's campaign.
func TestFirstRequestGetsTheVote(t *testing.T) {
	on(t, cluster{raft, 3, "no-pre-vote=true"}, func(t *testing.T, c *steps.Cluster) {
		voter := sim.Server(3)
		c.Fault(noLoss)
		c.Fault("freeze %v", voter) // it never campaigns
		requests := c.Hold(func(_, to sim.NodeID, m sim.Message) bool {
			r, ok := m.(*raftcore.RequestVote)
			return ok && to == voter && r.Term == 1
		})
		c.Hold(func(_, _ sim.NodeID, m sim.Message) bool { return m.Kind() == "RequestVote" })

		early, late := requests.Next(), requests.Next()
		late.Deliver()
		early.Deliver()
		if vote := c.Status(voter).Vote; vote != late.From {
			t.Fatalf("the vote has moved from %v to %v", late.From, vote)
		}
	}, steps.WithColdStart())
}

// A server whose log is behind gets no pre-vote, even if there is no leader. So it does not raise its term. Thesis
// §9.6; etcd's prevote.
func TestStaleServerGetsNoPreVote(t *testing.T) {
	on(t, cluster{raft, 3, ""}, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		recent, stale := followers[0], followers[1]
		term := c.State(leader).Term

		c.Hold(entriesFor(stale))
		c.Must(c.Put("x", "1"))
		c.Hold(func(from, _ sim.NodeID, m sim.Message) bool { return from == recent && m.Kind() == "PreVote" })
		c.Fault("crash %v", leader)
		c.Until(func() bool { return c.State(stale).Role == "pre-candidate" })
		c.Sleep(2 * time.Second)

		if got := c.State(stale); got.Term != term {
			t.Fatalf("the stale server has raised its term: %v", got)
		}
	})
}

// A learner can become a voter without hearing of it. If the leader then fails, the other voter needs its vote. So a
// server votes even if it takes itself for a learner. Thesis §4.1; etcd's campaign_learner_must_vote.
//
// It needs learners, and the operations member-remove, member-add and member-promote.
func TestLearnerVotesBeforeItKnowsOfItsPromotion(t *testing.T) {
	on(t, cluster{raft, 3, ""}, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		voter, learner := followers[0], followers[1]
		remove(c, learner)
		do(c, "member-add node "+learner.String()+" learner")
		c.Until(func() bool { return c.Status(leader).Followers[learner].Match == c.State(leader).Last })

		c.Hold(entriesFor(learner))
		do(c, "member-promote node "+learner.String())
		c.CatchUp(voter)
		c.Fault("crash %v", leader)
		c.Until(func() bool { return c.Leads(voter) })
	})
}

// A new leader sends each follower one probe, and waits for the answer. If that probe is lost, it must try again, even
// if no client writes. etcd's heartbeat_resp_recovers_from_probing.
//
// It needs the operation move-leader.
func TestLostProbeIsRepeated(t *testing.T) {
	on(t, cluster{raft, 3, ""}, func(t *testing.T, c *steps.Cluster) {
		_, followers := roles(c)
		heir, follower := followers[0], followers[1]
		c.CatchUp(heir, follower)

		probes := c.Hold(entriesFor(follower))
		c.Go(func() { c.Do("move-leader node " + heir.String()) })
		probes.Next().Drop()
		probes.Release()
		if got := c.Status(heir).Followers[follower]; got.State != "probing" {
			t.Fatalf("without an answer, the leader's view is %+v", got)
		}
		c.Until(func() bool { return c.Status(heir).Followers[follower].State == "replicating" })
	})
}

// A follower that rejects a probe names the end of its log. So a new leader finds the last common entry in one step,
// and not in one for each missing entry. Raft §5.3; etcd's probe_and_replicate.
//
// It needs the operation move-leader.
func TestRejectionShortensTheSearch(t *testing.T) {
	on(t, cluster{raft, 3, ""}, func(t *testing.T, c *steps.Cluster) {
		old, followers := roles(c)
		heir, behind := followers[0], followers[1]
		c.Hold(func(from, to sim.NodeID, m sim.Message) bool { return from == old && entriesFor(behind)(from, to, m) })
		for i := range 10 {
			c.Must(c.Put("x", strconv.Itoa(i)))
		}

		rejected := map[raftcore.Index]bool{}
		c.OnMessage(func(from, to sim.NodeID, m sim.Message) {
			if r, ok := m.(*raftcore.AppendEntriesResponse); ok && from == behind && to == heir && !r.Success {
				rejected[r.Prev] = true
			}
		})
		do(c, "move-leader node "+heir.String())
		c.CatchUp(behind)
		if len(rejected) != 1 {
			t.Fatalf("the follower has rejected probes at %d positions", len(rejected))
		}
	})
}

// A leader sends an entry while it still writes it. Its own copy counts only once it is on the disk. Thesis §10.2.1;
// etcd's async_storage_writes.
func TestLeadersCopyCountsOnceItIsDurable(t *testing.T) {
	on(t, cluster{raft, 3, ""}, func(t *testing.T, c *steps.Cluster) {
		leader, followers := roles(c)
		c.CatchUp(followers...)
		p := c.State(leader).Last + 1

		c.Hold(entriesFor(followers[1]))
		c.Fault("stall disk %v", leader)
		c.Go(func() { c.Put("started", "twice") })
		c.Until(func() bool { return c.Status(leader).Followers[followers[0]].Match >= p })
		if c.State(leader).Committed >= p {
			t.Fatalf("one durable copy has committed entry %d; the leader has %+v", p, c.Status(leader))
		}

		c.Fault("reset disk %v", leader)
		c.Until(func() bool { return c.State(leader).Committed >= p })
	})
}

// The notification of a server that leads is a vote in its round like any other. If it completes a quorum, the receiver
// follows at once. Here n1 has only its own vote and that of n2. ZOOKEEPER-3537.
func TestLeadingNotificationCompletesTheQuorum(t *testing.T) {
	on(t, cluster{zab, 5, ""}, func(t *testing.T, c *steps.Cluster) {
		n1, n2, n5 := sim.Server(1), sim.Server(2), sim.Server(5)
		c.Fault(noLoss)
		fromWinner := c.Hold(func(from, to sim.NodeID, m sim.Message) bool {
			return from == n5 && to == n1 && m.Kind() == "Notification"
		})
		c.Hold(func(from, to sim.NodeID, m sim.Message) bool {
			n, ok := m.(*zabcore.Notification)
			isForN1 := ok && to == n1 && (from != n2 || n.State != zabcore.Looking)
			return isForN1 || m.Kind() == "FollowerInfo" // an established leader would name a later epoch
		})
		c.Until(func() bool { return c.State(n5).Role == "leading" && c.Status(n1).Vote == n5 })
		c.Fault("freeze %v", n5) // it keeps waiting for its followers

		m := fromWinner.Next()
		for m.Message().(*zabcore.Notification).State == zabcore.Looking {
			m.Drop() // nothing overtakes it, but the next connection begins with the present state
			m = fromWinner.Next()
		}
		m.Deliver()
		if got := c.Status(n1); got.Leader != n5 {
			t.Fatalf("three of five votes have not ended the election: %+v", got)
		}
	}, steps.WithColdStart())
}

// noLoss is the first step of a test that counts on single messages.
const noLoss = "links all loss 0%%"

// entriesFor selects the messages that bring entries to a server. Heartbeats pass, so it keeps its leader.
func entriesFor(server sim.NodeID) func(from, to sim.NodeID, m sim.Message) bool {
	return func(_, to sim.NodeID, m sim.Message) bool {
		carrier, ok := m.(sim.EntryCarrier)
		return to == server && ok && carrier.CarriesEntries()
	}
}
