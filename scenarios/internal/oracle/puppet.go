package oracle

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/sim"
)

// puppet is a simulated client that code outside its world controls. The world runs only while that code waits.
type puppet struct {
	world   *sim.World
	actions []func(*sim.Effects)
	inbox   []sim.Event
}

const (
	// pollEvery is how often a puppet looks for its next actions.
	pollEvery = 2 * time.Millisecond
	// patience is how long it waits for an answer.
	patience = 700 * time.Millisecond
	// cutAt is the time at which the leader of three servers loses the others.
	cutAt = 100 * time.Second
)

// newPuppet returns the client of a world of servers, once they have a leader.
func newPuppet(servers int, machine func(id sim.NodeID, all []sim.NodeID) sim.Machine) *puppet {
	p, all := &puppet{}, []sim.NodeID{1, 2, 3}[:servers]
	c := sim.Config{Servers: servers, Clients: 1, Chooser: sim.NewSeeded(1), Limit: sim.Time(time.Hour), NoDigest: true,
		NewServer: func(id sim.NodeID) sim.Machine { return machine(id, all) },
		NewClient: func(sim.NodeID) sim.Machine { return p },
	}
	if servers > 1 {
		c.Faults = nemesis.Schedule{{When: sim.Trigger{After: cutAt}, Do: nemesis.IsolateLeader}}.Planned()
	}
	p.world = sim.NewWorld(c)
	p.until(cutAt, func() bool { return p.leader() != 0 })
	p.sleep(patience)
	return p
}

// Step implements [sim.Machine].
func (p *puppet) Step(_ sim.Time, ev sim.Event, out *sim.Effects) {
	if ev.Kind != sim.Start && ev.Kind != sim.Timeout {
		p.inbox = append(p.inbox, ev)
		return
	}
	for _, act := range p.actions {
		act(out)
	}
	p.actions = nil
	out.SetTimer(0, pollEvery, pollEvery)
}

// leader returns the server that leads, 0 if none does.
func (p *puppet) leader() sim.NodeID {
	n, _ := p.world.View().Leader()
	return n
}

// do performs an action in the next step of the client.
func (p *puppet) do(act func(*sim.Effects)) { p.actions = append(p.actions, act) }

// until runs the world until done is true, for the duration d at most.
func (p *puppet) until(d time.Duration, done func() bool) {
	for end := p.world.View().Now().Add(d); !done() && p.world.View().Now() < end && p.world.Step(); {
	}
}

// sleep runs the world for the duration d.
func (p *puppet) sleep(d time.Duration) { p.until(d, func() bool { return false }) }

// await removes the first event that matches from the inbox, and waits for the duration d if there is none.
func (p *puppet) await(d time.Duration, matches func(sim.Event) bool) (sim.Event, error) {
	p.until(d, func() bool { return slices.ContainsFunc(p.inbox, matches) })
	i := slices.IndexFunc(p.inbox, matches)
	if i < 0 {
		return sim.Event{}, ErrSilent
	}
	ev := p.inbox[i]
	p.inbox = slices.Delete(p.inbox, i, i+1)
	return ev, nil
}

// dial opens a channel to a server.
func (p *puppet) dial(server sim.NodeID) (sim.ChanID, error) {
	p.do(func(out *sim.Effects) { out.Dial(server, 1) })
	ev, err := p.await(patience, func(ev sim.Event) bool { return ev.Kind == sim.Opened })
	return ev.Chan, err
}

// trio returns the three servers of p's world as a [Trio]. connect returns a connection to one of them.
func trio[M any](p *puppet, connect func(sim.NodeID) M) Trio[M] {
	leader := p.leader()
	return Trio[M]{
		Leader:   func() M { return connect(leader) },
		Follower: func() M { return connect(leader%3 + 1) },
		Isolate:  func() { p.sleep(cutAt + pollEvery - time.Duration(p.world.View().Now())) },
		AwaitStepDown: func() {
			p.until(cutAt, func() bool { return !slices.Contains(p.world.View().Leaders(), leader) })
		},
	}
}
