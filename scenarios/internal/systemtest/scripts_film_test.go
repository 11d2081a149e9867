//go:build expensive

package systemtest

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"schism/checker"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/faults/memberlist"
	"schism/scenarios/tool/lesson"
	"schism/sim"
	"schism/zab/zkapi"
)

// TestFilmsOfScripts compares the film of each drawn script with a second run of it. With correct servers, no client
// may be drawn with a commit on a frozen side, unless its answer was already under way.
func TestFilmsOfScripts(t *testing.T) {
	var seen filmCoverage
	for n := *firstScript; n < *firstScript+*scriptRuns/2; n++ {
		x := experiments.Example(n)
		if x.protocol == "machine" {
			continue
		}
		if err := x.checkFilm(x.scenario.WithFaults(x.script()), &seen); err != nil {
			t.Errorf("experiment %d: %#v\n%v", n, x, err)
		}
	}

	t.Logf("%+v", seen)
	rarest := min(seen.BesideFrozen, seen.Probes, seen.Invalid, seen.RaftWaits, seen.ZABWaits)
	if *scriptRuns >= usualScripts && rarest == 0 {
		t.Error("the sample lacks a kind of film")
	}
}

// TestFilmsOfScenarios does the same for drawn workloads and faults. A -schism.runs of 1800 covers every scenario.
func TestFilmsOfScenarios(t *testing.T) {
	var seen filmCoverage
	for i := 0; i < len(scenarios.All); i += max(1, 1800 / *scriptRuns) {
		s := scenarios.All[i]
		x := experiment{subject: subject{scenario: s, isBroken: s.Mutant()}, seed: uint64(*firstScript)}
		if err := x.checkFilm(s, &seen); err != nil {
			t.Errorf("%s --seed %d: %v", s.Name, x.seed, err)
		}
	}
	t.Logf("%+v", seen)
}

// filmCoverage counts the cases to which the parts of the property have applied.
type filmCoverage struct {
	Films, Invalid, Probes int
	// Of the Commits, BesideFrozen were made while another side was frozen. UnderWay arrived on a frozen side.
	Commits, BesideFrozen, UnderWay int
	// RaftWaits and ZABWaits count the instants at which a client waits for a server in a partition.
	RaftWaits, ZABWaits int
}

// checkFilm returns an error if the film of s, which is the experiment's scenario with its script, is wrong.
func (x experiment) checkFilm(s *scenarios.Scenario, seen *filmCoverage) error {
	w, err := lesson.Watch(harness.DrawCase(s, x.seed, sim.NewSeeded(x.seed)), x.options())
	if err != nil {
		return err
	}

	critic := &filmCritic{Watched: w, replica: s.System.Protocol.Deployment.Forced.Replica, callAt: map[uint64]int{},
		visits: map[sim.NodeID]sim.NodeID{}, seen: seen}
	o := x.options()
	o.Watch = critic
	r := s.Run(x.seed, o)
	isBroken := w.Film.Verdict.At(w.Film.End).Broken
	if r.Digest.String() != w.Film.Digest || isBroken != (r.Verdict == checker.Invalid) {
		return fmt.Errorf("the run is %v with %v, but the film has %s and %v", r.Verdict, r.Digest, w.Film.Digest,
			w.Film.Verdict)
	}

	seen.Films++
	seen.Invalid += int(sim.Bit(isBroken))
	err = errors.Join(critic.err, critic.checkOps(r.History, seen))
	if !x.isBroken {
		err = errors.Join(err, critic.checkCommits(seen))
	}
	return err
}

// filmCritic is an observer that compares a film with the world.
type filmCritic struct {
	*lesson.Watched
	replica func(sim.Machine) memberlist.Replica
	// callAt holds the number of the line "call" on which a client works in an event, by the number of that event.
	callAt map[uint64]int
	// visits holds the server to which each client has last sent anything.
	visits map[sim.NodeID]sim.NodeID
	seen   *filmCoverage
	// A film shows the end of each instant. So a difference at the time `at` is pending until a later event comes.
	at           sim.Time
	pending, err error
}

// Observe implements [sim.Observer].
func (c *filmCritic) Observe(v sim.View, s *sim.StepInfo) error {
	if desk, ok := s.Machine.(interface{ CallNumber() int }); ok {
		c.callAt[s.Seq] = desk.CallNumber()
	}

	c.noteVisit(s)

	if s.At > c.at && c.err == nil {
		c.err = c.pending
	}
	c.at = s.At
	c.pending = nil
	if s.At <= c.Film.End {
		c.pending = errors.Join(c.compare(v), c.compareClients(v))
	}
	return nil
}

// noteVisit records the server to which a client sends a request of etcd, or from which it wants a session.
func (c *filmCritic) noteVisit(s *sim.StepInfo) {
	for _, f := range s.Effects {
		switch {
		case !s.Node.IsClient():
		case f.Kind == sim.EffectSend, f.Kind == sim.EffectDial && c.Film.Name == "ZAB":
			c.visits[s.Node] = f.To
		case f.Kind == sim.EffectInvoke && c.Film.Name == "Raft":
			delete(c.visits, s.Node)
		}
	}
}

// compareClients returns an error if a client waits for a server whose side it reaches, and is drawn on
// another side.
func (c *filmCritic) compareClients(v sim.View) error {
	n := c.Film.Network.At(c.at)
	for _, op := range c.Film.Ops {
		client := sim.Client(op.Client + 1)
		server := c.visits[client]
		isWaiting := op.Call <= c.at && c.at < op.Return && server != 0 && !server.IsClient()
		isNear := func(i int) bool {
			return !v.LosesAll(client, sim.Server(i+1)) && !v.LosesAll(sim.Server(i+1), client)
		}
		side := n.SideOf(server.Number() - 1)
		if !isWaiting || len(n.Sides) == 1 || !slices.ContainsFunc(n.Sides[side].Members, isNear) {
			continue
		}

		c.seen.RaftWaits += int(sim.Bit(c.Film.Name == "Raft"))
		c.seen.ZABWaits += int(sim.Bit(c.Film.Name == "ZAB"))
		if n.Homes[op.Client] != side {
			return fmt.Errorf("at %v, %s waits for %s, but stands on side %d", c.at, client, server, n.Homes[op.Client])
		}
	}
	return nil
}

// compare returns an error if the film has other servers or links than the world.
func (c *filmCritic) compare(v sim.View) error {
	network := c.Film.Network.At(c.at)
	for i, n := range v.Servers() {
		for j, other := range v.Servers() {
			if i != j && network.IsCut(i, j) != v.LosesAll(n, other) {
				return fmt.Errorf("at %v, the link from %s to %s is drawn wrongly", c.at, n, other)
			}
		}

		drawn := c.Film.Servers[i].At(c.at)
		isRight := drawn.Up() == v.Up(n) && drawn.Paused == v.Paused(n)
		if isRight && v.Up(n) {
			replica := c.replica(v.Machine(n))
			_, leads := replica.Reign()
			last := replica.LastPosition()
			isRight = leads == (drawn.Role == "leader") && int(last) == len(drawn.Log)
			if reign, _, isHeld := replica.EntryAt(last); isRight && isHeld {
				isRight = c.Film.Entries[drawn.Log[last-1]].Reign == reign
			}
		}
		if !isRight {
			return fmt.Errorf("at %v, %s is wrongly drawn as %+v", c.at, n, drawn)
		}
	}
	return nil
}

// joinCalls returns a history in which each line "call" is one operation, from the call of its first request to the end
// of its last. On ZooKeeper, for example, a put of a new key is a set that answers NoNode, and then a create. A request
// that may have changed the store is never joined with a later one, so that a film cannot hide it.
func (c *filmCritic) joinCalls(history []sim.Op) (joined []sim.Op) {
	places := map[int]int{}
	for _, op := range history {
		call := c.callAt[op.CallSeq]
		if i, ok := places[call]; ok && call != 0 && hasChangedNothing(joined[i]) {
			op.Call = joined[i].Call
			joined[i] = op
			continue
		}
		places[call] = len(joined)
		joined = append(joined, op)
	}
	return joined
}

// hasChangedNothing reports whether a request is a read, has failed, or has got an error from ZooKeeper.
func hasChangedNothing(op sim.Op) bool {
	input, ok := op.Input.(interface{ Writes() bool })
	output, _ := op.Output.(*zkapi.Output)
	return ok && !input.Writes() || op.Outcome == sim.Failed || output != nil && output.Code != zkapi.OK
}

// checkOps returns an error unless the film has exactly the operations of a history, without its probes.
func (c *filmCritic) checkOps(history []sim.Op, seen *filmCoverage) error {
	drawn := c.Film.Ops
	for _, op := range c.joinCalls(history) {
		text := fmt.Sprint(op.Input)
		isDrawn := len(drawn) > 0 && drawn[0].Name() == op.Client.String() && drawn[0].Call == op.Call
		switch {
		case strings.Contains(text, " probe."), !isDrawn && (text == "hash" || c.mayBeFinalRead(op)):
			seen.Probes++
		case !isDrawn:
			return fmt.Errorf("%s at %v is not the next operation of the film", text, op.Call)
		case drawn[0].Outcome != op.Outcome, op.Outcome == sim.OK && drawn[0].Return != op.Return:
			return fmt.Errorf("%s at %v is drawn with another end: %v", text, op.Call, drawn[0].Badge)
		default:
			drawn = drawn[1:]
		}
	}
	if len(drawn) > 0 {
		return fmt.Errorf("the film has a further operation: %s", drawn[0].Text)
	}
	return nil
}

// mayBeFinalRead reports whether op is a read after the last line of a script, in a run without a violation.
func (c *filmCritic) mayBeFinalRead(op sim.Op) bool {
	schedule := c.Report.Schedule
	input, ok := op.Input.(interface{ Writes() bool })
	return ok && !input.Writes() && classify.HasCalls(schedule) && c.Report.Verdict != checker.Invalid &&
		op.Call.Sub(0) >= schedule[len(schedule)-1].When.After
}

// checkCommits returns an error if a write is drawn as committed without an entry, or on a frozen side.
func (c *filmCritic) checkCommits(seen *filmCoverage) error {
	f := c.Film
	committed := map[any]bool{}
	for _, e := range f.Entries {
		if e.Op != nil && e.Committed <= e.Op.Return {
			committed[e.Op] = true
		}
	}

	for i, op := range f.Ops {
		if op.Badge.At(op.Return).State != "✓ committed" {
			continue
		}
		if !committed[op] {
			return fmt.Errorf("%s at %v has no committed entry", op.Text, op.Call)
		}

		seen.Commits++
		then := f.Network.At(op.Return)
		for _, side := range then.Sides {
			seen.BesideFrozen += int(sim.Bit(!side.Live && !then.IsFrozenAt(op.Client)))
		}
		if then.IsFrozenAt(op.Client) && c.wasUnderWay(i) {
			seen.UnderWay++
			continue
		}

		for _, at := range c.instants(op.Return, op.Old-1) {
			if f.Network.At(at).IsFrozenAt(op.Client) {
				return fmt.Errorf("at %v, %s shows the commit of %q on a frozen side", at, op.Name(), op.Text)
			}
		}
	}
	return nil
}

// wasUnderWay reports whether the server of operation i was on a live side during the operation, and a cut or a frozen
// side has come only then.
func (c *filmCritic) wasUnderWay(i int) bool {
	op := c.Film.Ops[i]
	wasLive := false
	for _, at := range c.instants(op.Call, op.Return) {
		n := c.Film.Network.At(at)
		wasLive = wasLive || n.Sides[n.SideOf(op.Server)].Live
	}

	end := c.Film.Network.At(op.Return)
	hasFault := slices.ContainsFunc(c.Report.Applied, func(a sim.AppliedFault) bool {
		return op.Call <= a.At && a.At <= op.Return
	})
	return wasLive && (hasFault || !end.Sides[end.SideOf(op.Server)].Live)
}

// instants returns the time `from`, and those up to `to` at which the drawn network changes.
func (c *filmCritic) instants(from, to sim.Time) []sim.Time {
	all := []sim.Time{from}
	for _, n := range c.Film.Network {
		if from < n.At && n.At <= to {
			all = append(all, n.At)
		}
	}
	return all
}
