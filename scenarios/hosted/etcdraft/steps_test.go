package etcdraft

import (
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

func TestLibraryTakesCalls(t *testing.T) {
	c := steps.Start(t, Table.Must("etcdraft/calm").WithServers(5).WithSetting("pre-vote", "true"))
	c.Must(c.Put("x", "one"))
	c.Want("x", "one")
	for _, operation := range []string{"watch x", "lease-keep-alive lease a"} {
		if _, err := c.Do(operation); err == nil || !strings.Contains(err.Error(), "lacks the operation") {
			t.Errorf("%s has the error %v", operation, err)
		}
	}

	// The checks must follow the changes of several clients.
	for i, n := range []sim.NodeID{4, 5} {
		_, err := c.By(sim.Client(i + 1)).Do("member-remove node " + n.String())
		c.Must(err)
	}
	c.Fault("crash {n3 n4 n5}")
	c.Must(c.At(c.Leader()).Delete("x"))
}

func TestStepsSeeRolesAndProgress(t *testing.T) {
	s := Table.Must("etcdraft/calm").WithServers(3).WithSetting("pre-vote", "true")
	steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
		c.Must(c.Put("x", "1"))
		leader := c.Leader()
		near, far := c.Others(leader)[0], c.Others(leader)[1]
		c.CatchUp(near)
		c.CatchUp(far)
		c.Sleep(time.Second)

		state, status := c.State(leader), c.Status(leader)
		caughtUp := checker.Progress{Match: state.Last, Next: state.Last + 1, State: "replicating"}
		want := checker.Status{Vote: leader, Leader: leader, Durable: state.Last,
			Followers: map[sim.NodeID]checker.Progress{near: caughtUp, far: caughtUp}}
		if diff := cmp.Diff(want, status); diff != "" || state.Role != "leader" {
			t.Errorf("the leader has the role %q, and (-want +got):\n%s", state.Role, diff)
		}

		c.Fault("stall disk %v", near)
		c.Must(c.At(leader).Put("x", "2"))
		c.Sleep(100 * time.Millisecond)
		follower, own := c.State(near), c.Status(near)
		if follower.Role != "follower" || own.Leader != leader || own.Followers != nil || own.Durable != state.Last {
			t.Errorf("a follower whose disk has stalled at %d is %v, with %+v", state.Last, follower, own)
		}

		c.Fault("reset disk %v", near)
		c.Fault("isolate %v", far)
		c.Until(func() bool { return c.State(far).Role == "pre-candidate" })
	}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 5}))
}
