package paxos

import (
	"regexp"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/examples/internal/planted"
	"schism/sim"
)

// lastSeed ends the seeds of each scenario in the hunts that must pass. The nightly tests raise it.
var lastSeed uint64 = 1

func TestPaxos(t *testing.T) {
	scenarios.HuntEach(t, Table, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: lastSeed}))
}

// A bug replaces the step of a server.
type bug func(s *server, ev sim.Event, out *sim.Effects)

type buggy struct {
	*server
	bug bug
}

func (b buggy) Step(_ sim.Time, ev sim.Event, out *sim.Effects) { b.bug(b.server, ev, out) }

func (b bug) system() scenarios.System {
	y := system()
	y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine { return buggy{serverOf(newServer(id, all)), b} }
	return y
}

// before returns a bug that changes a server, or its copy of a message of the given kind, before the step.
func before(kind string, change func(s *server, m *message)) bug {
	return func(s *server, ev sim.Event, out *sim.Effects) {
		if m, ok := ev.Msg.(*message); ok && m.kind == kind {
			own := *m
			change(s, &own)
			ev.Msg = &own
		}
		s.Step(0, ev, out)
	}
}

// afterStart returns a bug that changes a server once it has read its disk.
func afterStart(change func(s *server)) bug {
	return func(s *server, ev sim.Event, out *sim.Effects) {
		if s.Step(0, ev, out); ev.Kind == sim.Start {
			change(s)
		}
	}
}

var (
	ignoresPromises = before(promise, func(_ *server, m *message) { m.proposals = nil })
	neverFetches    = before(heartbeat, func(_ *server, m *message) { m.slot = 0 })
	forgetsStore    = before(prepare, func(s *server, _ *message) { clear(s.values) })
	skipsHoles      = before(decide, func(s *server, m *message) {
		if len(m.proposals) > 0 {
			s.applied = max(s.applied, m.proposals[0].slot-1)
		}
	})
	countsAbsentVote = before(accepted, func(s *server, m *message) {
		if votes := s.votes[m.proposals[0].slot]; votes != nil {
			votes[s.id] = true
		}
	})
	forgetsClients = before(decide, func(s *server, _ *message) { clear(s.executed) })
	reusesSlots    = before(heartbeat, func(s *server, _ *message) { s.last = s.applied })
	forgetsVotes   = afterStart(func(s *server) { clear(s.accepted) })
	forgetsPromise = afterStart(func(s *server) { s.promised = 0 })
)

func answersEarly(s *server, ev sim.Event, out *sim.Effects) {
	s.Step(0, ev, out)
	if r, ok := ev.Msg.(*request); ok && r.Op.Put && s.role == leader {
		reply := r.Answer("")
		reply.At = s.last
		out.Send(r.Client, reply)
	}
}

func sendsBeforeSync(s *server, ev sim.Event, out *sim.Effects) {
	s.Step(0, ev, out)
	for i, f := range out.List() {
		if f.Kind == sim.EffectSendSafe {
			out.List()[i].Kind = sim.EffectSend
		}
	}
}

type plantedBug struct {
	bug                 bug
	scenario, violation string
}

func TestDecisionsAloneFindBugs(t *testing.T) {
	for _, c := range []plantedBug{
		{ignoresPromises, "crash-storm", "agreement"},
		{skipsHoles, "calm", "apply-order"},
		{forgetsStore, "isolate-leader", "state-divergence"},
		{answersEarly, "calm", "ack-undecided"},
		{neverFetches, "calm", "convergence"},
	} {
		t.Run(c.violation, func(t *testing.T) {
			y := c.bug.system()
			y.HarmOnly = true
			planted.Find(t, y, c.scenario, c.violation)
		})
	}
}

func TestInvariantsFindBugs(t *testing.T) {
	for _, c := range []plantedBug{
		{sendsBeforeSync, "calm", "unsynced-message"},
		{reusesSlots, "isolate-leader", "ballot-reused"},
		{forgetsPromise, "crash-storm", "promise-broken"},
		{forgetsVotes, "crash-storm", "vote-lost"},
		{ignoresPromises, "crash-storm", "unsafe-proposal"},
		{countsAbsentVote, "swarm", "not-chosen"},
		{forgetsClients, "dense", "wrong-state"},
	} {
		t.Run(c.violation, func(t *testing.T) { planted.Find(t, c.bug.system(), c.scenario, c.violation) })
	}
}

// No client and no later decision reveals this loss: the power fails after the last operation.
func TestLossOfAllDecisionsIsFound(t *testing.T) {
	y, clients := forgetsVotes.system(), scenarios.KV(1)
	clients.PerClient, clients.Probes = 3, []scenarios.KVOp{}
	y.Service, y.HarmOnly = clients, true
	if r := planted.Run(t, y, "10s crash all\n11s recover"); r.ID() != "decision-lost" {
		t.Errorf("want decision-lost:\n%s", r.Story())
	}
}

func TestViewWithoutDecisionsHasNoVerdict(t *testing.T) {
	y := system()
	y.Decisions.Of = func(sim.Machine) []checker.Decision { return nil }
	y.Replies = func(_, _ any) (checker.Reply, bool) { return checker.Reply{}, false }
	r := planted.Run(t, y, "")
	if r.Verdict != checker.Unknown || !strings.Contains(r.Story(), "no server has reported a decision") {
		t.Errorf("want no verdict:\n%s", r.Story())
	}
}

func TestReportsShowTheContradictingSteps(t *testing.T) {
	for want, c := range map[string]plantedBug{
		`at .* decides (\d+) .*\n(.*\n)?  \d\. at .* decides \d+ `: {ignoresPromises, "crash-storm", "agreement"},
		`then [xy] is .*\n(.*\n)?.*then it has no [xy]|no [xy].*\n(.*\n)?.*then [xy] is`: {
			before(decide, func(s *server, _ *message) { clear(s.values) }), "calm", "state-divergence"},
	} {
		y := c.bug.system()
		y.HarmOnly = true
		text := strings.ReplaceAll(planted.Find(t, y, c.scenario, c.violation).Failure(), "\n     ", " ")
		if !regexp.MustCompile(want).MatchString(text) {
			t.Errorf("the report lacks %s:\n%s", want, text)
		}
	}
}
