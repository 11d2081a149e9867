package services_test

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"schism/checker/model"
	"schism/scenarios"
	"schism/scenarios/services"
	"schism/sim"
)

// change is an update of a key. A delete has no value.
type change struct {
	key, value string
	version    int
	origin     sim.NodeID
}

// receipt confirms the change with a version.
type receipt struct{ version int }

func (*receipt) Kind() string                   { return "Receipt" }
func (r *receipt) String() string               { return fmt.Sprint(r.version) }
func (r *receipt) Fold(d sim.Digest) sim.Digest { return d.Mix(uint64(r.version)) }

// delivery is a change that a peer has not confirmed.
type delivery struct {
	to     sim.NodeID
	change *change
}

func (*change) Kind() string                   { return "Change" }
func (c *change) String() string               { return fmt.Sprintf("%s %q", c.key, c.value) }
func (c *change) Fold(d sim.Digest) sim.Digest { return d.MixString(fmt.Sprint(*c)) }

func (c *change) beats(other change) bool {
	return cmp.Or(cmp.Compare(c.version, other.version), cmp.Compare(c.origin, other.origin)) > 0
}

// gossiper is a server at which the newest change of a key wins. It sends each change until it is confirmed.
type gossiper struct {
	// bug is "race" if the server stores a client's update after a short time without looking again, "deletes" if it
	// ignores the deletes of other servers, "once" if it repeats no change, or "".
	bug         string
	id          sim.NodeID
	servers     []sim.NodeID
	clock       int
	entries     map[string]change
	pending     []change
	unconfirmed []delivery
}

func gossipers(w services.Workload, bug string) scenarios.System {
	return scenarios.System{Sizes: []int{3}, Service: w.Service(),
		Server: func(id sim.NodeID, servers []sim.NodeID) sim.Machine {
			return &gossiper{bug: bug, id: id, servers: servers, entries: map[string]change{}}
		}}
}

func (s *gossiper) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	const storeTimer, repeatTimer = 0, 1
	if ev.Kind == sim.Start || ev.Kind == sim.Timeout && ev.Timer == repeatTimer && s.bug != "once" {
		for _, d := range s.unconfirmed {
			out.Send(d.to, d.change)
		}
		out.SetTimer(repeatTimer, time.Second, time.Second)
	}
	if ev.Kind == sim.Timeout && ev.Timer == storeTimer {
		for _, c := range s.pending {
			if s.bug == "race" || c.beats(s.entries[c.key]) {
				s.entries[c.key] = c
			}
		}
		s.pending = nil
	}
	switch m := ev.Msg.(type) {
	case *receipt:
		s.unconfirmed = slices.DeleteFunc(s.unconfirmed, func(d delivery) bool {
			return d.to == ev.From && d.change.version == m.version
		})
	case *change:
		out.Send(ev.From, &receipt{m.version})
		s.clock = max(s.clock, m.version)
		if m.beats(s.entries[m.key]) && (m.value != "" || s.bug != "deletes") {
			s.entries[m.key] = *m
		}
	case *scenarios.Request[model.Request]:
		if m.Op.Do == "read" {
			out.Send(m.Client, m.Answer(model.Reply{Value: s.entries[m.Op.Key].value}))
			return
		}
		s.clock++
		c := change{m.Op.Key, m.Op.Value, s.clock, s.id}
		s.pending = append(s.pending, c)
		out.SetTimer(storeTimer, 20*time.Millisecond, 20*time.Millisecond)
		out.Send(m.Client, m.Answer(model.Reply{}))
		for _, peer := range s.servers {
			if peer != s.id {
				out.Send(peer, &c)
				s.unconfirmed = append(s.unconfirmed, delivery{peer, &c})
			}
		}
	}
}

func TestBurstsFindARaceBetweenTheLastWritesOfAKey(t *testing.T) {
	const seeds = 10
	for _, test := range []struct {
		level, bug string
		want       int
	}{{"eventual", "race", seeds}, {"convergent", "race", seeds}, {"eventual", "", 0}, {"convergent", "", 0}} {
		t.Run(test.level+" "+test.bug, func(t *testing.T) {
			s := scenario(gossipers(services.Workload{Level: test.level}, test.bug), "calm")
			failed := 0
			for seed := range uint64(seeds) {
				if r := s.Run(seed+1, scenarios.Options{}); r.ID() != "clean" {
					failed++
				}
			}
			if failed != test.want {
				t.Errorf("%d of %d runs fail, want %d", failed, seeds, test.want)
			}
		})
	}
}

func TestABurstIsOneUpdateOfEachClientAtOneInstant(t *testing.T) {
	for _, test := range []struct {
		workload services.Workload
		bursts   int
	}{
		{services.Workload{Level: "eventual"}, 5},
		{services.Workload{Level: "convergent", PerClient: []int{12}}, 2},
		{services.Workload{Level: "eventual", Operations: []string{"read"}}, 0},
		{services.Workload{Level: "local-reads"}, 0},
		{services.Workload{}, 0},
	} {
		t.Run(fmt.Sprint(test.workload.Level, " ", test.bursts), func(t *testing.T) {
			s := scenario(gossipers(test.workload, ""), "calm")
			calls := map[string][]sim.Time{}
			for _, op := range s.Run(1, scenarios.Options{}).History {
				if in := op.Input.(model.Request); strings.HasPrefix(in.Key, "burst") && in.Do != "read" {
					calls[in.Key] = append(calls[in.Key], op.Call)
				}
			}
			if len(calls) != test.bursts {
				t.Errorf("got the bursts %v, want %d", calls, test.bursts)
			}
			for key, times := range calls {
				if len(times) != s.Clients || slices.Min(times) != slices.Max(times) {
					t.Errorf("%s is updated at %v, want %d equal times", key, times, s.Clients)
				}
			}
		})
	}
}

func TestDivergedServersAreShownWithTheLastUpdates(t *testing.T) {
	w := services.Workload{Level: "eventual", Operations: []string{"read", "write", "delete"}}
	for _, test := range []struct {
		bug, calls string
		want       []string
	}{
		{"deletes", "1s call put a 11 at n1; 2s call delete a at n1",
			[]string{"n1 receives from c1 Request #1 write a 11",
				`n2 receives from n1 Change a "11"`, "n1 receives from c1 Request #2 delete a",
				`n2 receives from n1 Change a ""`,
				`this may bring it "delete a"`}},
		{"race", "1s call put a 11 at n1 by c1; 1s call put a 22 at n2 by c2",
			[]string{"n1 receives from c1 Request #1 write a 11",
				`n1 receives from n2 Change a "22"`}},
		{"once", "1s cut n1 -> n2; 2s call put a 11 at n1", []string{"n2 is not seen to get this update"}},
	} {
		t.Run(test.bug, func(t *testing.T) {
			r := scenario(gossipers(w, test.bug), "calm").WithFaults(test.calls).Run(1, scenarios.Options{})
			report := r.Opening(r.Causes())
			if strings.Contains(report, "older") || strings.Contains(report, " back") {
				t.Errorf("the report orders concurrent writes:\n%s", report)
			}

			rest := strings.Join(strings.Fields(report), " ")
			for _, text := range test.want {
				var found bool
				if _, rest, found = strings.Cut(rest, text); !found {
					t.Fatalf("the report lacks %q, or has it too early:\n%s", text, report)
				}
			}
		})
	}
}
