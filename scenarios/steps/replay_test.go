package steps_test

import (
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/steps"
	"schism/sim"
)

// The tests in this file are about the two runs of a test: the live one, and that of its script.

func toNode(n sim.NodeID) func(from, to sim.NodeID, m sim.Message) bool {
	return func(_, to sim.NodeID, _ sim.Message) bool { return to == n }
}

// A role prefers a server that no longer suffers from the same fault, so it reads the conditions of the links.
func TestRoleIsTheSameUnderAnOpenHold(t *testing.T) {
	for _, tt := range []struct {
		name     string
		s        *scenarios.Scenario
		releases bool
	}{
		{"raft, released", raft, true},
		{"raft, open", raft, false},
		{"zab, open", zab, false},
	} {
		t.Run(tt.name, func(t *testing.T) {
			steps.Run(t, tt.s, func(_ *testing.T, c *steps.Cluster) {
				c.Must(c.Put("x", "1"))
				hold := c.Hold(toNode(sim.Client(2)))
				c.Go(func() { c.By(sim.Client(2)).Get("x") })
				hold.Next().Deliver()
				if tt.releases {
					hold.Release()
				}

				for range 2 {
					c.Fault("isolate follower for 1s")
					c.Sleep(3 * time.Second)
				}
			}, firstSeeds(3))
		})
	}
}

// king has the bug that only n1 ever leads.
type king struct {
	id      sim.NodeID
	servers []sim.NodeID
}

func (k *king) Reign() (sim.Reign, bool) { return 1, k.id == 1 }

func (k *king) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if k.id == 1 && ev.Kind != sim.Receive {
		for _, n := range k.servers[1:] {
			out.Send(n, &note{"Beat"})
		}
	}
	out.SetTimer(0, 100*time.Millisecond, 100*time.Millisecond)
}

// kingdom returns three kings that promise a new leader within a few seconds.
func kingdom() *scenarios.Scenario {
	timing := checker.Timing{Election: time.Second, RoundTrip: 100 * time.Millisecond, Retry: time.Second}
	return scenarios.Table(scenarios.Usual("king", scenarios.System{
		Server: func(id sim.NodeID, all []sim.NodeID) sim.Machine { return &king{id, all} },
		Sizes:  []int{3}, TimeScale: 1, Availability: timing.Availability(),
	})).Must("king/calm")
}

func TestOpenHoldWaivesNoDeadline(t *testing.T) {
	for _, tt := range []struct {
		name  string
		first func(*steps.Cluster)
	}{
		{"no hold", func(*steps.Cluster) {}},
		{"open hold", func(c *steps.Cluster) { c.Hold(toNode(2)).Next().Deliver() }},
	} {
		t.Run(tt.name, func(t *testing.T) {
			r := record(t, kingdom(), func(t testing.TB, c *steps.Cluster) {
				tt.first(c)
				c.Fault("crash n1")
				c.Sleep(time.Minute)
				t.Log("the live run has missed it")
			}, scenarios.WithShrinking(0))
			expect(t, r.log, "VIOLATION service-leader", `\S+\.txtar`)
			reject(t, r.log, "the live run has missed it")
		})
	}
}

// alarm is an observer that fails from a given time on.
type alarm sim.Time

func (a alarm) Observe(v sim.View, _ *sim.StepInfo) error {
	if v.Now() >= sim.Time(a) {
		return sim.Violatef("too-late", "the time is up")
	}
	return nil
}

// The live run does not know the time of its heal, so this check fails only in the script, in the middle of the steps.
func TestEarlyViolationOfTheScriptIsReported(t *testing.T) {
	s := kingdom()
	s.System.Setup = func(r *scenarios.Run) scenarios.System {
		return scenarios.System{Observers: func() []sim.Observer { return []sim.Observer{alarm(r.Healed / 2)} }}
	}
	r := record(t, s, func(_ testing.TB, c *steps.Cluster) { c.Sleep(20 * time.Second) }, scenarios.WithShrinking(0))
	expect(t, r.log, "VIOLATION too-late", `\S+\.txtar`)
}

func TestHoldIsAPhaseOnlyWhileItHasAMessage(t *testing.T) {
	const script = "1s hold Beat #11 from n1 to n2; 4s deliver Beat #11 from n1 to n2; 5s end"
	c, err := scenarios.CaseOf(kingdom().WithFaults(script), 1)
	if err != nil {
		t.Fatal(err)
	}
	r, err := c.Run(harness.Options{Story: true})
	if err != nil {
		t.Fatal(err)
	}

	var lengths []time.Duration
	for _, p := range r.JSON().Phases {
		if len(p.Faults) > 0 {
			lengths = append(lengths, (p.To - p.From).Round(500*time.Millisecond))
		}
	}
	if len(lengths) != 1 || lengths[0] != 2*time.Second {
		t.Errorf("want one phase of the hold, from about 2s to 4s, in %+v", r.JSON().Phases)
	}
}

// ZAB elects a server whose votes arrive, and then waits in vain for its other messages. It promises no leader then.
func TestServerWithHeldMessagesIsPartlyConnected(t *testing.T) {
	steps.Run(t, zab.WithServers(3), func(_ *testing.T, c *steps.Cluster) {
		c.Must(c.Put("x", "1"))
		leader := c.Leader()
		sent := 0
		c.Hold(func(from, _ sim.NodeID, _ sim.Message) bool {
			sent += int(sim.Bit(from == leader))
			return from == leader && sent%3 == 0
		})
		c.Sleep(15 * time.Second)
	}, firstSeeds(15))
}
