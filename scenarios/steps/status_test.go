package steps_test

import (
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

// settle makes a write, and lets all servers learn of it.
func settle(c *steps.Cluster) (leader sim.NodeID, followers []sim.NodeID) {
	c.Sleep(time.Second)
	c.Must(c.Put("k", "0"))
	c.Sleep(time.Second)
	leader = c.Leader()
	return leader, c.Others(leader)
}

func TestRoleTellsACampaignerFromAFollower(t *testing.T) {
	for _, tt := range []struct {
		s                              *scenarios.Scenario
		leads, follows, asks, campaign string
	}{
		{raft, "leader", "follower", "pre-candidate", "PreVote"},
		{zab, "leading", "following", "looking", "Notification"},
	} {
		t.Run(tt.s.Name, func(t *testing.T) {
			c := steps.Start(t, tt.s.WithServers(3))
			leader, followers := settle(c)
			cutOff := followers[0]
			if a, b := c.State(leader), c.State(cutOff); a.Role != tt.leads || b.Role != tt.follows {
				t.Errorf("the leader is %q, and a follower %q", a.Role, b.Role)
			}

			hasAsked := false
			c.OnMessage(func(from, _ sim.NodeID, m sim.Message) {
				hasAsked = hasAsked || from == cutOff && m.Kind() == tt.campaign
			})
			c.Fault("cut %v <-> %v", leader, cutOff)
			c.Until(func() bool { return hasAsked })
			expect(t, c.State(cutOff).String(), "^"+tt.asks+" in term 1,")
			if got := c.Status(cutOff); got.Leader != 0 {
				t.Errorf("a server that campaigns has the status %+v", got)
			}
		})
	}
}

func TestStatusShowsTheLeadersViewAndTheDisk(t *testing.T) {
	for _, tt := range []struct {
		s            *scenarios.Scenario
		phase, state string
	}{
		{raft, "", "replicating"},
		{zab, "broadcast", "serving"},
	} {
		t.Run(tt.s.Name, func(t *testing.T) {
			c := steps.Start(t, tt.s.WithServers(3))
			leader, followers := settle(c)
			slow := followers[0]
			last := c.State(leader).Last

			caughtUp := checker.Progress{Match: last, State: tt.state}
			if tt.s == raft {
				caughtUp.Next = last + 1
			}
			want := checker.Status{Phase: tt.phase, Vote: leader, Leader: leader, Durable: last,
				Followers: map[sim.NodeID]checker.Progress{slow: caughtUp, followers[1]: caughtUp}}
			if diff := cmp.Diff(want, c.Status(leader)); diff != "" {
				t.Errorf("the status differs (-want +got):\n%s", diff)
			}

			c.Fault("stall disk %v", slow)
			c.Must(c.Put("k", "1"))
			c.Until(func() bool { return c.State(slow).Last > last })
			if got := c.Status(slow); got.Durable != last || got.Leader != leader || got.Followers != nil {
				t.Errorf("a follower whose disk has stalled after %d has the status %+v", last, got)
			}
			if got := c.Status(leader).Followers; got[slow].Match != last || got[followers[1]].Match <= last {
				t.Errorf("only %v has stalled after %d, but the leader sees %+v", slow, last, got)
			}

			c.Fault("crash %v", leader)
			if diff := cmp.Diff(checker.Status{}, c.Status(leader)); diff != "" {
				t.Errorf("a server that is down has a status:\n%s", diff)
			}
		})
	}
}

// inspectedLedger is a user's machine with the optional interface.
type inspectedLedger struct{ ledger }

func (*inspectedLedger) Role() string { return "primary" }

func (l *inspectedLedger) Status() checker.Status {
	return checker.Status{Durable: l.CommittedPosition()}
}

func TestStatusOfAUsersMachine(t *testing.T) {
	hosting := func(server func(sim.NodeID, []sim.NodeID) sim.Machine) *scenarios.Scenario {
		return scenarios.Hosting(
			scenarios.Scenario{Name: "ledger/calm", Servers: 1, Clients: 1,
				Network: scenarios.LAN(), Disk: scenarios.SSD()},
			scenarios.System{Service: scenarios.KV(1), Server: server})
	}

	c := steps.Start(t, hosting(func(sim.NodeID, []sim.NodeID) sim.Machine { return &inspectedLedger{} }))
	c.Must(c.Put("x", "1"))
	if role, durable := c.State(1).Role, c.Status(1).Durable; role != "primary" || durable != 1 {
		t.Errorf("the role is %q, and the durable position %d", role, durable)
	}

	plain := hosting(func(sim.NodeID, []sim.NodeID) sim.Machine { return &ledger{} })
	r := record(t, plain, func(_ testing.TB, c *steps.Cluster) { c.Status(1) })
	expect(t, r.log, "n1 shows no status: .* checker.Inspectable")
}

func TestColdStartPrecedesTheFirstElection(t *testing.T) {
	slowStart := *raft
	slowStart.System.Startup = time.Second

	for _, s := range []*scenarios.Scenario{raft, zab, &slowStart} {
		steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
			c.OnMessage(func(from, to sim.NodeID, m sim.Message) {
				if c.Now() < 3*time.Second && !from.IsClient() && !to.IsClient() && (from == 5 || to == 5) {
					t.Errorf("%s has passed from %v to %v", m.Kind(), from, to)
				}
			})
			c.Fault("isolate n5")
			if c.Now() > time.Microsecond || c.State(5).Term != 0 {
				t.Errorf("after the first step, the time is %v, and n5 is %v", c.Now(), c.State(5))
			}

			c.Sleep(3 * time.Second)
			c.Must(c.Put("x", "1"))
		}, steps.WithColdStart(), scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 3}))
	}
}
