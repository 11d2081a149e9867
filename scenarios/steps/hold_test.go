package steps_test

import (
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	"pgregory.net/rapid"

	raftcore "schism/raft"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/steps"
	"schism/sim"
)

// ofKind selects the messages of one kind for one receiver.
func ofKind(kind string, receiver sim.NodeID) func(from, to sim.NodeID, m sim.Message) bool {
	return func(_, to sim.NodeID, m sim.Message) bool { return to == receiver && m.Kind() == kind }
}

func TestHeldDatagramsArriveInTheTestsOrder(t *testing.T) {
	c := steps.Start(t, raft.WithServers(3))
	_, followers := settle(c)
	slow := followers[0]
	last := c.State(slow).Last

	hold := c.Hold(func(_, to sim.NodeID, m sim.Message) bool {
		a, ok := m.(*raftcore.AppendEntries)
		return ok && to == slow && len(a.Entries) > 0
	})
	c.Must(c.Put("k", "1"))
	first, second, third := hold.Next(), hold.Next(), hold.Next()
	if got := c.State(slow); got.Last != last || got.Role != "follower" {
		t.Fatalf("only the heartbeats should pass, but %v is %v", slow, got)
	}

	var got []sim.Message
	c.OnMessage(func(_, _ sim.NodeID, m sim.Message) { got = append(got, m) })
	third.Deliver()
	if c.State(slow).Last != last+1 {
		t.Errorf("after %v, the follower is %v", third, c.State(slow))
	}
	second.Drop()
	hold.Release()
	if want := []sim.Message{third.Message(), first.Message()}; !slices.Equal(got, want) || len(hold.Messages()) > 0 {
		t.Errorf("%v have arrived, want %v; %v are held", got, want, hold.Messages())
	}

	c.Must(c.Put("k", "2"))
	c.Until(func() bool { return c.State(slow).Last == last+2 })
}

func TestHeldMessageBlocksItsConnection(t *testing.T) {
	for _, tt := range []struct {
		name   string
		end    func(*steps.Cluster, *steps.Held)
		resets bool
	}{
		{"deliver", func(_ *steps.Cluster, m *steps.Held) { m.Deliver() }, false},
		{"heal", func(c *steps.Cluster, _ *steps.Held) { c.Fault("heal") }, false},
		{"drop", func(_ *steps.Cluster, m *steps.Held) { m.Drop() }, true},
	} {
		t.Run(tt.name, func(t *testing.T) {
			c := steps.Start(t, zab.WithServers(3))
			_, followers := settle(c)
			slow := followers[0]
			before := c.State(slow)

			hold := c.Hold(ofKind("Propose", slow))
			c.Must(c.Put("k", "1"))
			m := hold.Next()
			hold.Stop()
			c.Sleep(20 * time.Millisecond)
			if diff := cmp.Diff(before, c.State(slow)); diff != "" {
				t.Errorf("a message has passed %v:\n%s", m, diff)
			}

			tt.end(c, m)
			got := c.State(slow)
			if got.Last > before.Last == tt.resets || got.Role == "looking" != tt.resets {
				t.Errorf("the follower is %v", got)
			}
		})
	}
}

// A held message is no event, and the next event may be a heartbeat away.
func TestNextReturnsWhenItsMessageIsHeld(t *testing.T) {
	for _, s := range []*scenarios.Scenario{raft, zab} {
		t.Run(s.Name, func(t *testing.T) {
			c := steps.Start(t, s.WithServers(3))
			var arrivals []time.Duration
			hold := c.Hold(func(_, _ sim.NodeID, _ sim.Message) bool {
				arrivals = append(arrivals, c.Now())
				return true
			})
			for i := range 20 {
				m := hold.Next()
				if late := c.Now() - arrivals[i]; late > time.Microsecond {
					t.Fatalf("Next has returned %v after %v was held", late, m)
				}
				m.Deliver()
			}
		})
	}
}

// Both holds give their first message the number 1.
func TestTwoHoldsKeepTheirMessagesApart(t *testing.T) {
	c := steps.Start(t, raft.WithServers(3))
	_, followers := settle(c)
	var held []*steps.Held
	for range 2 {
		hold := c.Hold(ofKind("AppendEntries", followers[0]))
		held = append(held, hold.Next())
		hold.Stop()
	}

	var got sim.Message
	c.OnMessage(func(_, _ sim.NodeID, m sim.Message) { got = m })
	held[1].Deliver()
	if held[0].String() != held[1].String() || got != held[1].Message() || got == held[0].Message() {
		t.Errorf("of %v, the second should have arrived", held)
	}
	held[0].Drop()
}

// A fault that waits for a state makes the run repeat its past in a new world.
func TestHoldOutlastsItsWorld(t *testing.T) {
	c := steps.Start(t, raft.WithServers(3))
	_, followers := settle(c)
	asked := 0
	hold := c.Hold(func(from, to sim.NodeID, m sim.Message) bool {
		isSelected := ofKind("AppendEntries", followers[0])(from, to, m)
		asked += int(sim.Bit(isSelected))
		return isSelected
	})
	before := hold.Next()

	c.Fault("when synced pause %v for 1ms", followers[1])
	after := hold.Next()
	if asked != 2 || !slices.Equal(hold.Messages(), []*steps.Held{before, after}) {
		t.Errorf("the function has selected %d messages, and %v are held", asked, hold.Messages())
	}

	var got sim.Message
	c.OnMessage(func(_, _ sim.NodeID, m sim.Message) { got = m })
	before.Deliver()
	if got != before.Message() {
		t.Errorf("%v has not arrived", before)
	}
}

func TestMistakesWithHoldsGiveTheirReasons(t *testing.T) {
	all := func(_, _ sim.NodeID, _ sim.Message) bool { return true }
	for _, tt := range []struct {
		name string
		test func(c *steps.Cluster)
		want string
	}{
		{"twice", func(c *steps.Cluster) {
			m := c.Hold(all).Next()
			m.Drop()
			m.Deliver()
		}, `#1 from \w+ to \w+ is no longer held`},
		{"no message", func(c *steps.Cluster) { c.Hold(ofKind("Nothing", 1)).Next() },
			`(?s)hold_test.go:\d+ has stopped no further message within 30s.*"hold no message" had no effect`},
		{"after Stop", func(c *steps.Cluster) {
			hold := c.Hold(all)
			hold.Stop()
			hold.Next()
		}, "has no further message, and Stop, Release, heal or recover has ended it"},
		{"after a heal", func(c *steps.Cluster) {
			hold := c.Hold(ofKind("Nothing", 1))
			c.Go(func() {
				c.Sleep(time.Second)
				c.Fault("heal")
			})
			hold.Next()
		}, "has no further message, and Stop, Release, heal or recover has ended it"},
		{"forgotten", func(c *steps.Cluster) {
			hold := c.Hold(ofKind("AppendEntries", c.Others(c.Leader())[0]))
			hold.Next().Drop()
			hold.Next()
			hold.Stop()
			c.Until(func() bool { return false })
		}, `still held: AppendEntries #2 from n\d to n\d\n`},
		{"step in the function", func(c *steps.Cluster) {
			c.Hold(func(_, _ sim.NodeID, _ sim.Message) bool { return c.Put("x", "1") == nil }).Next()
		}, "the function of Hold must take no step"},
		{"unknown number", func(c *steps.Cluster) { c.Fault("deliver AppendEntries #7 from n1 to n2") },
			"had no effect: no such message was held"},
		{"number without a message", func(c *steps.Cluster) { c.Fault("hold TimeoutNow #1 from n1 to n2") },
			"had no effect: no message matched it"},
		{"two numbers", func(c *steps.Cluster) { c.Fault("drop PreVote #1-2 from n1 to n2") }, "number of one message"},
		{"falling range", func(c *steps.Cluster) { c.Fault("hold PreVote #3-2 from n1 to n2") }, "a rising range"},
	} {
		t.Run(tt.name, func(t *testing.T) {
			expect(t, record(t, raft, func(_ testing.TB, c *steps.Cluster) { tt.test(c) }).log, tt.want)
		})
	}
}

// Hundreds of deliveries would push the earlier steps out of the timeline.
func TestTimelineMergesTheDeliveriesOfARelease(t *testing.T) {
	r := record(t, raft.WithServers(3), func(t testing.TB, c *steps.Cluster) {
		hold := c.Hold(ofKind("AppendEntries", c.Others(c.Leader())[0]))
		for range 250 {
			hold.Next()
		}
		hold.Release()
		t.Fatal("an assertion")
	})
	expect(t, r.log, `leads term 1\n(.*\n)*.*deliver AppendEntries #1 .*\n +… 248 more deliveries …\n.* #250 from`)
}

// reception describes the arrival of a message, and the faults that a check would see then.
func reception(v sim.View, from, to sim.NodeID, m sim.Message) string {
	return fmt.Sprintln(v.Now(), from, to, m.Kind(), m.Fold(0), v.LinkCondition(to, from), v.Timeliness(from, to),
		v.HeldCount())
}

// receptions is an observer that lists the messages between servers.
type receptions []string

func (r *receptions) Observe(v sim.View, s *sim.StepInfo) error {
	if s.Event.Kind == sim.Receive && !s.Node.IsClient() && !s.Event.From.IsClient() {
		*r = append(*r, reception(v, s.Event.From, s.Node, s.Event.Msg))
	}
	return nil
}

// takeDrawnSteps holds, delivers and drops messages, among other steps. The function of a hold has a state, so it would
// choose other messages if it were asked twice.
func takeDrawnSteps(t *rapid.T, c *steps.Cluster) {
	var holds []*steps.Hold
	hold := func() {
		every, seen := rapid.IntRange(1, 7).Draw(t, "every"), 0
		holds = append(holds, c.Hold(func(_, _ sim.NodeID, _ sim.Message) bool {
			seen++
			return seen%every == 0
		}))
	}
	hold()

	faults := []string{"heal", "crash n1 for 100ms", "crash n2 losing 50% for 50ms", "pause n3 for 80ms",
		"cut n1 -> n2 for 70ms", "isolate follower for 60ms", "reset channels all",
		"links all duplicate 30% within 20ms for 200ms",
		// The first fault that waits for a state or a mark makes the run repeat its past, and a later one does not.
		"when synced pause n2 for 10ms", "10ms when synced on n2 pause n3 for 5ms",
		"when write-pending crash n3 for 9ms", "after leader-elected isolate leader for 30ms"}
	for i := range rapid.IntRange(5, 30).Draw(t, "steps") {
		h := rapid.SampledFrom(holds).Draw(t, "hold")
		held := h.Messages()
		switch step := rapid.IntRange(0, 11).Draw(t, "step"); {
		case step < 3 && len(held) > 0:
			rapid.SampledFrom(held).Draw(t, "delivered").Deliver()
		case step < 5 && len(held) > 0:
			rapid.SampledFrom(held).Draw(t, "dropped").Drop()
		case step == 5:
			c.Go(func() { c.Put("x", fmt.Sprint(i)) })
		case step == 6:
			c.Fault("%s", rapid.SampledFrom(faults).Draw(t, "fault"))
		case step == 7:
			hold()
		case step == 8:
			h.Release()
		default:
			c.Sleep(time.Duration(rapid.IntRange(1, 300).Draw(t, "ms")) * time.Millisecond)
		}
	}
}

// With half as a quorum, a leader commits on its side of the hold. Few of the held messages matter for that.
func TestViolationWithHeldMessagesShrinks(t *testing.T) {
	r := record(t, raft.WithServers(4).WithSetting("half-is-enough", "true"), func(_ testing.TB, c *steps.Cluster) {
		c.Hold(func(from, to sim.NodeID, _ sim.Message) bool { return from > 2 != (to > 2) })
		c.Sleep(3 * time.Second)
	}, steps.WithColdStart(), scenarios.WithShrinking(100))
	c, text := savedCase(t, r.log)
	if numbers := strings.Count(c.Schedule.String(), "#"); c.Expect == harness.Clean || numbers == 0 || numbers > 4 {
		t.Errorf("want a violation with a few held messages:\n%s", text)
	}
	if report, err := c.Run(harness.Options{}); err != nil || report.ID() != c.Expect {
		t.Errorf("the case does not fail without its test: %v\n%s", err, text)
	}
}

// note is a message of any kind.
type note struct{ kind string }

func (m *note) Kind() string                 { return m.kind }
func (m *note) Fold(d sim.Digest) sim.Digest { return d.MixString(m.kind) }
func (m *note) String() string               { return "" }

// noteSender sends its note to n2 every 10 ms.
type noteSender struct{ note *note }

func (m noteSender) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind != sim.Receive {
		out.Send(2, m.note)
		out.SetTimer(0, 10*time.Millisecond, 10*time.Millisecond)
	}
}

// The kinds of a user's messages may be words of the language of faults, no words at all, or undeclared.
func TestCaseHoldsMessagesOfAnyKind(t *testing.T) {
	for _, kind := range []string{"No", "and", "call", "pre vote", "a, b; c", "# x", `"q"`, "a->b", "", "{", "a\nb"} {
		t.Run(kind, func(t *testing.T) {
			server := func(sim.NodeID, []sim.NodeID) sim.Machine { return noteSender{&note{kind}} }
			system := scenarios.System{Server: server, Protocol: scenarios.Protocol{MessageKinds: []string{"Other"}}}
			s := scenarios.Hosting(scenarios.Scenario{Name: "notes/calm", Servers: 2, Network: scenarios.LAN()}, system)
			r := record(t, s, func(t testing.TB, c *steps.Cluster) {
				hold := c.Hold(ofKind(kind, 2))
				hold.Next().Deliver()
				hold.Next().Drop()
				t.Fatal("an assertion")
			})

			file := regexp.MustCompile(`case     (\S+)`).FindStringSubmatch(r.log)
			if file == nil {
				t.Fatalf("there is no case:\n%s", r.log)
			}
			text, _ := os.ReadFile(file[1])
			saved, err := scenarios.Table{s}.ParseCase(text)
			if err != nil {
				t.Fatalf("%v in\n%s", err, text)
			}
			if report, err := saved.Run(harness.Options{}); err != nil || report.Digest != saved.Digest {
				t.Errorf("the case has another run: %v\n%s", err, text)
			}
		})
	}
}
