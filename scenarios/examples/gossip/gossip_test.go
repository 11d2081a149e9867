package gossip

import (
	"slices"
	"testing"
	"time"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/examples/internal/planted"
	"schism/sim"
)

func TestGossip(t *testing.T) {
	scenarios.HuntEach(t, Table, scenarios.WithSeeds(scenarios.Seeds{First: 1, Last: 5}))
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
	y.Server = func(id sim.NodeID, all []sim.NodeID) sim.Machine { return buggy{newServer(id, all).(*server), b} }
	return y
}

func neverGossips(s *server, ev sim.Event, out *sim.Effects) {
	if ev.Kind != sim.Timeout {
		s.Step(0, ev, out)
	}
}

func neverWrites(s *server, ev sim.Event, out *sim.Effects) {
	s.Step(0, ev, out)
	out.Rewrite(0, func(f sim.Effect) (sim.Effect, bool) { return f, f.Kind != sim.EffectReplace })
}

func overwrites(s *server, ev sim.Event, out *sim.Effects) {
	if _, ok := ev.Msg.(*message); ok {
		s.elements = nil
	}
	s.Step(0, ev, out)
}

func keepsDuplicates(s *server, ev sim.Event, out *sim.Effects) {
	if r, ok := ev.Msg.(*request); ok && !r.Op.Add {
		out.SendSafe(r.Client, r.Answer(slices.Concat(s.elements, s.elements)))
		return
	}
	s.Step(0, ev, out)
}

func inventsElement(s *server, ev sim.Event, out *sim.Effects) {
	s.Step(0, ev, out)
	s.merge([]string{"0"}, out)
}

func TestChecksFindBugs(t *testing.T) {
	for _, c := range []struct {
		bug                 bug
		scenario, violation string
	}{
		{neverGossips, "calm", "convergence"},
		{neverWrites, "crash-storm", "update-lost"},
		{overwrites, "calm", "read-your-writes"},
		{overwrites, "calm", "monotonic-reads"},
		{keepsDuplicates, "calm", "set-elements"},
		{inventsElement, "calm", "set-elements"},
	} {
		t.Run(c.violation, func(t *testing.T) { planted.Find(t, c.bug.system(), c.scenario, c.violation) })
	}
}

func TestSessionGuaranteesDoNotHoldAcrossServers(t *testing.T) {
	y := system()
	y.Eventual.ReadYourWrites, y.Eventual.MonotonicReads = scenarios.AnyServer, scenarios.AnyServer
	planted.Find(t, y, "split-2-3", "read-your-writes")
	planted.Find(t, y, "split-2-3", "monotonic-reads")
}

func TestSlowGossipFailsOnlyItsOwnBound(t *testing.T) {
	y := bug(func(s *server, ev sim.Event, out *sim.Effects) {
		if s.Step(0, ev, out); ev.Kind == sim.Timeout {
			out.SetTimer(0, 5*time.Second, 6*time.Second)
		}
	}).system()
	const faults = "1s isolate n1\n5s heal"
	if r := planted.Run(t, y, faults); r.Verdict != checker.Valid {
		t.Errorf("without a bound:\n%s", r.Story())
	}
	y.Bounds = checker.Bounds{Leader: time.Second, Answer: 2 * time.Second, Converge: time.Second}
	if r := planted.Run(t, y, faults); r.ID() != "convergence" {
		t.Errorf("with a bound of 1s:\n%s", r.Story())
	}
}
