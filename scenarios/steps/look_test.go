package steps_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	"schism/checker"
	"schism/raft/kvapi"
	"schism/scenarios"
	"schism/scenarios/steps"
	"schism/sim"
)

// ledger is a user's single server with a log, which it keeps in memory only. An entry is committed once a write of
// its step is on the disk.
type ledger struct {
	log       []scenarios.KVOp
	committed int
	waiting   []*scenarios.Request[scenarios.KVOp]
}

func (l *ledger) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*scenarios.Request[scenarios.KVOp]); ok {
		l.log = append(l.log, r.Op)
		l.waiting = append(l.waiting, r)
		out.Append("log", []byte(r.Op.String()))
		out.Sync(0)
	}
	if ev.Kind != sim.Synced {
		return
	}

	r := l.waiting[0]
	l.waiting = l.waiting[1:]
	l.committed++
	value := ""
	for _, op := range l.log[:l.committed] {
		if op.Put && op.Key == r.Op.Key {
			value = op.Value
		}
	}
	out.Send(r.Client, r.Answer(value))
}

func (l *ledger) Reign() (sim.Reign, bool)                  { return 7, true }
func (l *ledger) FirstPosition() checker.Position           { return 1 }
func (l *ledger) LastPosition() checker.Position            { return checker.Position(len(l.log)) }
func (l *ledger) CommittedPosition() checker.Position       { return checker.Position(l.committed) }
func (l *ledger) AppliedPosition() checker.Position         { return checker.Position(l.committed) }
func (l *ledger) TouchedFrom() checker.Position             { return 0 }
func (l *ledger) Vote() (sim.Reign, sim.NodeID)             { return 7, 0 }
func (l *ledger) StateHash() (checker.Position, sim.Digest) { return 0, 0 }

func (l *ledger) EntryAt(p checker.Position) (sim.Reign, sim.Digest, bool) {
	if p < 1 || p > l.LastPosition() {
		return 0, 0, false
	}
	return 7, sim.Digest(0).MixString(l.log[p-1].String()), true
}

func TestStateOfAUsersMachine(t *testing.T) {
	s := scenarios.Hosting(
		scenarios.Scenario{Name: "ledger/calm", Servers: 1, Clients: 1,
			Network: scenarios.LAN(), Disk: scenarios.SSD()},
		scenarios.System{Service: scenarios.KV(1),
			Server: func(sim.NodeID, []sim.NodeID) sim.Machine { return &ledger{} }})
	c := steps.Start(t, s)
	c.Must(c.Put("x", "1"))
	c.Go(func() { c.Put("x", "2") })
	c.Until(func() bool { return c.State(1).Last == 2 })

	digest := func(op string) sim.Digest { return sim.Digest(0).MixString(op) }
	want := steps.State{Up: true, Leads: true, Term: 7, Last: 2, Committed: 1, Applied: 1, Log: []steps.Entry{
		{Position: 1, Term: 7, Digest: digest("put x 1")},
		{Position: 2, Term: 7, Digest: digest("put x 2")},
	}}
	if diff := cmp.Diff(want, c.State(1)); diff != "" {
		t.Errorf("the state differs (-want +got):\n%s", diff)
	}
}

func TestStateIsACopy(t *testing.T) {
	for _, s := range []*scenarios.Scenario{raft, zab} {
		c := steps.Start(t, s)
		c.Must(c.Put("x", "first"))
		leader := c.Leader()
		before := c.State(leader)
		text := before.String()
		if !before.Leads || !strings.Contains(before.At(before.Last).Operation, "x first") {
			t.Errorf("the leader of %s is %v", s.Name, before)
		}

		c.State(leader).Log[0].Operation = "changed by the test"
		if diff := cmp.Diff(before, c.State(leader)); diff != "" {
			t.Errorf("a change of one copy shows in another:\n%s", diff)
		}

		c.Must(c.Put("x", "second"))
		c.Fault("crash %v", leader)
		if diff := cmp.Diff(steps.State{}, c.State(leader)); diff != "" || c.Leads(leader) {
			t.Errorf("a server that is down has a state:\n%s", diff)
		}
		if before.String() != text {
			t.Errorf("the copy %s has become %v", text, before)
		}
	}
}

func TestStatePrintsOnOneLine(t *testing.T) {
	var long []steps.Entry
	for p := range checker.Position(10) {
		long = append(long, steps.Entry{Position: 41 + p, Term: 3})
	}
	tests := []struct {
		state steps.State
		want  string
	}{
		{steps.State{}, "down"},
		{steps.State{Up: true}, "in term 0, committed 0, applied 0, log []"},
		{steps.State{Up: true, Leads: true, Term: 2, Last: 2, Committed: 1,
			Log: []steps.Entry{{Position: 1, Term: 1}, {Position: 2, Term: 2, Operation: "put x 1"}}},
			"leads term 2, committed 1, applied 0, log [1^1, 2^2 put x 1]"},
		{steps.State{Up: true, Term: 3, Last: 50, Committed: 50, Applied: 49, Log: long},
			"in term 3, committed 50, applied 49, log [snapshot up to 40, 2 more, 43^3, 44^3, 45^3, 46^3, 47^3, " +
				"48^3, 49^3, 50^3]"},
	}
	for _, tt := range tests {
		if got := tt.state.String(); got != tt.want {
			t.Errorf("got %q, want %q", got, tt.want)
		}
	}
}

func TestFaultStrikesBeforeTheNextMessage(t *testing.T) {
	for _, s := range []*scenarios.Scenario{raft, zab} {
		steps.Run(t, s, func(t *testing.T, c *steps.Cluster) {
			c.Sleep(time.Second)
			leader := c.Leader()
			received := 0
			c.OnMessage(func(_, to sim.NodeID, _ sim.Message) {
				if to == leader {
					received++
				}
			})
			for range 3 {
				c.Go(func() { c.Put("x", "1") })
			}

			c.Until(func() bool { return received >= 5 })
			met, before := c.Now(), received
			c.Fault("drift %v 100ppm", leader)
			c.Fault("pause %v", leader)
			if received != before || c.Now()-met > time.Microsecond {
				t.Errorf("%d messages have arrived in the %v before the faults", received-before, c.Now()-met)
			}

			c.Sleep(10 * time.Millisecond)
			c.Fault("resume all")
			if late := c.Now() % time.Millisecond; late > 10*time.Microsecond {
				t.Errorf("a fault after Sleep is %v past a whole millisecond", late)
			}
		}, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 8}))
	}
}

func TestNowInACallbackIsTheTimeOfTheMessage(t *testing.T) {
	c := steps.Start(t, raft)
	c.Sleep(time.Second)
	var arrival time.Duration
	c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) { arrival = c.Now() })
	c.Until(func() bool {
		if arrival != 0 && arrival != c.Now() {
			t.Errorf("a message has arrived at %v, and its callback has seen the time %v", c.Now(), arrival)
		}
		return arrival != 0
	})
}

func TestUntilIsOnTimeBesideOtherSteps(t *testing.T) {
	write := func(c *steps.Cluster) {
		for range 10 {
			c.Must(c.Put("x", "1"))
		}
	}
	watch := func(t *testing.T, c *steps.Cluster) {
		var arrivals []time.Duration
		c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) { arrivals = append(arrivals, c.Now()) })
		for range 50 {
			next := len(arrivals)
			c.Until(func() bool { return len(arrivals) > next })
			if late := c.Now() - arrivals[next]; late > time.Microsecond {
				t.Fatalf("Until has returned %v after its condition held", late)
			}
		}
	}

	steps.Run(t, zab, func(t *testing.T, c *steps.Cluster) {
		wait := c.Go(func() { write(c) })
		watch(t, c)
		wait()

		c.Go(func() { watch(t, c) })
		c.Go(func() { watch(t, c) })
		write(c)
	}, fewSeeds)
}

func TestConditionThatHoldsForOneEventIsMet(t *testing.T) {
	c := steps.Start(t, raft)
	asked := 0
	wait := c.Go(func() {
		c.Until(func() bool {
			asked++
			return asked == 20
		})
	})
	wait()
	if asked != 20 {
		t.Errorf("the condition was asked %d times", asked)
	}
}

func TestLeaderInAConditionIsNeverZero(t *testing.T) {
	c := steps.Start(t, raft)
	old := c.Leader()
	c.Fault("crash leader")
	next := old
	c.Until(func() bool {
		next = c.Leader()
		return next != old
	})
	if next == 0 || !c.Leads(next) {
		t.Errorf("the condition has seen the leader %v", next)
	}
}

// digestOfSteps returns the digest of a run that calls look between its steps.
func digestOfSteps(t *testing.T, s *scenarios.Scenario, look func(*steps.Cluster)) sim.Digest {
	c := steps.Start(t, s)
	look(c)
	c.Must(c.Put("x", "1"))
	look(c)
	c.Fault("isolate leader")
	c.Leader()
	look(c)
	c.Fault("heal")
	c.Sleep(time.Second)
	return c.Digest()
}

func TestLookingChangesNoRun(t *testing.T) {
	lookAtAll := func(c *steps.Cluster) {
		for _, n := range c.Servers() {
			c.State(n)
			c.Leads(n)
		}
		c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) { c.State(1) })
	}
	for _, s := range []*scenarios.Scenario{raft, zab} {
		blind := digestOfSteps(t, s, func(*steps.Cluster) {})
		if seeing := digestOfSteps(t, s, lookAtAll); blind != seeing {
			t.Errorf("%s has the digest %v, and %v if the test looks", s.Name, blind, seeing)
		}
	}
}

func TestMessagesAreShownOnceIfThePastIsRepeated(t *testing.T) {
	steps.Run(t, raft, func(t *testing.T, c *steps.Cluster) {
		var values []string
		c.OnMessage(func(_, _ sim.NodeID, m sim.Message) {
			if m.Kind() == "Call" {
				t.Error("a step has appeared as a message")
			}
			if w, ok := m.(*kvapi.WatchResponse); ok {
				for _, e := range w.Events {
					values = append(values, e.KV.Value)
				}
			}
		})
		_, err := c.By(sim.Client(2)).Do("watch x rev 1 id 1")
		c.Must(err)
		c.Must(c.Put("x", "1"))
		c.Until(func() bool { return len(values) == 1 })

		leader := c.Leader()
		before := c.State(leader)
		c.Fault("0s when synced on leader pause follower") // this step repeats the past
		if diff := cmp.Diff(before, c.State(leader)); diff != "" {
			t.Errorf("the new world has another state:\n%s", diff)
		}

		c.Must(c.Put("x", "2"))
		c.Sleep(5 * time.Second)
		if !slices.Equal(values, []string{"1", "2"}) {
			t.Errorf("the watch has seen %q", values)
		}
	}, fewSeeds)
}

func TestMistakesInLookingEndTheTest(t *testing.T) {
	never := func() bool { return false }
	tests := []struct {
		name     string
		scenario *scenarios.Scenario
		test     func(testing.TB, *steps.Cluster)
		want     string
	}{
		{"a condition that never holds", raft, func(_ testing.TB, c *steps.Cluster) {
			c.Fault("crash n1")
			c.Until(never)
		}, `(?s)not held within 30s\nn1: down\nn2: (\S+ in|leads) term \d.*the timeline of.*crash n1.*repeat`},
		{"a step in a condition", raft, func(_ testing.TB, c *steps.Cluster) {
			c.Until(func() bool { return c.Put("x", "1") == nil })
		}, "the condition of Until must take no step"},
		{"a step in a callback", raft, func(t testing.TB, c *steps.Cluster) {
			t.Cleanup(func() { c.Fault("heal") })
			c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) { c.Leader() })
			c.Sleep(time.Second)
		}, "(?s)the function of OnMessage must take no step.*no step can follow.*the timeline of"},
		{"no server", raft, func(_ testing.TB, c *steps.Cluster) { c.State(0) }, "Leader returns 0"},
		{"a client", raft, func(_ testing.TB, c *steps.Cluster) { c.Leads(sim.Client(1)) },
			"c1 is none of the servers"},
		{"a loop", raft, func(_ testing.TB, c *steps.Cluster) {
			for leader := c.Leader(); c.Leads(leader); {
			}
		}, "would never end.*Until"},
		{"no log", store, func(_ testing.TB, c *steps.Cluster) { c.State(1) }, "n1 shows no log"},
		{"no log, and down", store, func(_ testing.TB, c *steps.Cluster) {
			c.Fault("crash n1")
			c.State(1)
		}, "n1 shows no log"},
		{"no leader", store, func(_ testing.TB, c *steps.Cluster) { c.Leads(1) }, "do not show their leader"},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			r := record(t, tt.scenario, tt.test)
			expect(t, r.log, tt.want)
			if !r.hasFailed {
				t.Error("the test has passed")
			}
		})
	}
}

func TestRapidShrinksAFailureInACallback(t *testing.T) {
	c := newChild(t, func() {
		steps.Check(t, raft, func(t *rapid.T, c *steps.Cluster) {
			limit := rapid.IntRange(0, 1000).Draw(t, "limit")
			c.OnMessage(func(_, _ sim.NodeID, _ sim.Message) {
				if limit > 10 {
					t.Fatalf("the limit is %d", limit)
				}
			})
			c.Until(func() bool { return c.Leader() != 0 && c.Now() > 2*time.Second })
		})
	})
	output := c.fails("-rapid.nofailfile")
	expect(t, output, "the limit is 11\n", "the timeline of")
	if strings.Contains(output, "has ended the run") {
		t.Errorf("the test's own failure is also reported as a lost run:\n%s", output)
	}
}

func TestFailureInAConditionIsNoLostRun(t *testing.T) {
	c := newChild(t, func() {
		c := steps.Start(t, raft)
		c.Until(func() bool {
			if c.Now() > time.Second {
				t.Fatal("too late")
			}
			return false
		})
	})
	output := c.fails()
	expect(t, output, "too late", "the timeline of")
	if strings.Contains(output, "has ended the run") {
		t.Errorf("the test's own failure is also reported as a lost run:\n%s", output)
	}
}

// BenchmarkWaiting compares two tests that let 20 s pass after some writes.
func BenchmarkWaiting(b *testing.B) {
	const length = 20 * time.Second
	waits := []struct {
		name string
		wait func(*steps.Cluster)
	}{
		{"sleep", func(c *steps.Cluster) { c.Sleep(length) }},
		{"until", func(c *steps.Cluster) {
			leader := c.Leader()
			end := c.Now() + length
			c.Until(func() bool { return c.State(leader).Term > 100 || c.Now() >= end })
		}},
	}
	for _, s := range []*scenarios.Scenario{raft, zab} {
		for _, w := range waits {
			b.Run(s.Name+"/"+w.name, func(b *testing.B) {
				for b.Loop() {
					r := record(b, s, func(_ testing.TB, c *steps.Cluster) {
						for i := range 10 {
							c.Must(c.Put("x", fmt.Sprint(i)))
						}
						w.wait(c)
					})
					if r.hasFailed {
						b.Fatal(r.log)
					}
				}
			})
		}
	}
}

func TestLogTellsAChangeOfMembersFromItsRefusal(t *testing.T) {
	for _, s := range []*scenarios.Scenario{raft, zab} {
		c := steps.Start(t, s)
		c.Sleep(time.Second)
		lastOperation := func() string {
			state := c.State(c.Leader())
			return state.At(state.Last).Operation
		}
		follower := slices.DeleteFunc(c.Servers(), func(n sim.NodeID) bool { return n == c.Leader() })[0]
		remove := "member-remove node " + follower.String()

		_, err := c.Do(remove)
		if got := lastOperation(); err != nil || got != "new membership" {
			t.Errorf("%s: the change has the entry %q and the error %v", s.Name, got, err)
		}
		if s == raft {
			_, err = c.Do(remove)
			if got := lastOperation(); err == nil || got != "refusal of "+remove {
				t.Errorf("the second removal has the entry %q and the error %v", got, err)
			}
		}
	}
}
