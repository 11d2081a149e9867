package main

import (
	"cmp"
	"context"
	"errors"
	"io"
	"os"
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
)

// player plays one script to a new cluster.
type player struct {
	*cluster
	store store
	lines []script.Line
	desks []*desk
	// gone lists the servers that have crashed for ever.
	gone    []sim.NodeID
	release string
	// ending is the end of the fault whose duration is running, or nil. Durations do not overlap.
	ending *ending
	// position is the written time up to which the script has been played.
	position time.Duration
	// unwritten lists the times of the faults after which no write has succeeded yet. cluster.mu guards it.
	unwritten []time.Duration
}

// ending is the end of a fault with a duration. event is the index of the fault's line among the events.
type ending struct {
	at    time.Duration
	undo  *change
	event int
}

// overtime bounds the time that a take needs beyond that of its script.
const overtime = 10 * time.Minute

// recordTake plays a script once. It leaves no process, namespace or folder behind.
func (r *recorder) recordTake(ctx context.Context, s script.Script) (_ script.Take, release string, err error) {
	lines, err := s.Lines()
	if err != nil {
		return nil, "", err
	}
	dir, err := os.MkdirTemp("", "schism-oracle-")
	if err != nil {
		return nil, "", err
	}
	defer os.RemoveAll(dir)

	length := slices.Max(each(lines, func(l script.Line) time.Duration { return l.At + l.For }))
	ctx, cancel := context.WithTimeoutCause(ctx, length+overtime, errors.New("the take has not ended in time"))
	defer cancel()
	ctx, abort := context.WithCancelCause(ctx)
	c := &cluster{ctx: ctx, abort: abort, script: s, dir: dir, log: io.Discard,
		processes: map[sim.NodeID]*process{}, down: map[sim.NodeID]bool{}, isNew: map[sim.NodeID]bool{},
		cuts: map[link]bool{}}
	if r.isVerbose {
		c.log = os.Stderr
	}
	p := &player{cluster: c, lines: lines, store: &zooKeeperCluster{cluster: c}}
	if s.Scenario == script.Etcd {
		p.store = &etcdCluster{cluster: c, program: r.etcd}
	}

	err = p.play(length)
	err = cmp.Or(context.Cause(ctx), err)
	abort(nil)
	c.tasks.Wait()
	c.network.close()
	return c.events, p.release, err
}

// play plays all lines, of which the last ends at length, and then the recovery.
func (p *player) play(length time.Duration) error {
	if err := p.network.open(append(p.script.ServerIDs(), clientIDs()...)); err != nil {
		return err
	}
	for _, l := range p.lines {
		if err := p.advance(l.At); err != nil {
			return err
		}
		if err := p.playLine(l); err != nil {
			return err
		}
	}

	if err := p.advance(length + script.RecoveryDelay); err != nil {
		return err
	}
	if err := p.apply(p.changeOf(script.Line{Do: nemesis.Recover{}})); err != nil {
		return err
	}
	if err := p.awaitRecovery(); err != nil {
		return err
	}
	p.readKeys()
	return nil
}

// form starts the servers that no line at 0s has crashed, the clients, and the clock.
func (p *player) form() (err error) {
	servers := slices.DeleteFunc(p.script.ServerIDs(), func(n sim.NodeID) bool { return p.down[n] })
	if p.release, err = p.store.form(servers); err != nil {
		return err
	}
	p.startClients()
	p.tasks.Go(p.watchRejoining)

	leader := p.leader()
	p.mu.Lock()
	defer p.mu.Unlock()
	p.zero = time.Now()
	p.events = append(p.events, script.Event{Kind: script.Leads, Server: leader.String()})
	return nil
}

// advance waits until a written time. It keeps the distances between lines, so a slow restart delays all later ones.
func (p *player) advance(to time.Duration) error {
	if to > 0 && p.zero.IsZero() {
		if err := p.form(); err != nil {
			return err
		}
	}

	if e := p.ending; e != nil && e.at <= to {
		p.ending = nil
		if err := p.advance(e.at); err != nil {
			return err
		}
		if err := p.apply(e.undo); err != nil {
			return err
		}
		p.expectWrite()
		p.mu.Lock()
		p.events[e.event].Took = p.nowLocked() - p.events[e.event].At
		p.mu.Unlock()
	}

	p.sleep(to - p.position)
	p.position = to
	return context.Cause(p.ctx)
}

// watchRejoining adds the events of the kind script.Rejoined until the take ends.
func (p *player) watchRejoining() {
	for ; p.ctx.Err() == nil; p.sleep(retryPause) {
		p.mu.Lock()
		isWhole := true
		for _, server := range p.processes {
			isWhole = isWhole && server.state >= following
		}
		if repairs := p.openRepairs(); isWhole && len(repairs) > 0 {
			p.addLocked(script.Event{Kind: script.Rejoined, Took: p.nowLocked() - repairs[0]})
		}
		p.mu.Unlock()
	}
}

// openRepairs returns the repairs after which a server still lacks a leader. The caller holds cluster.mu.
func (p *player) openRepairs() []time.Duration {
	return p.events.Repairs()[len(p.events.Of(script.Rejoined)):]
}

func (p *player) playLine(l script.Line) error {
	x := p.changeOf(l)
	if l.IsCall() {
		return p.assign(l, x.asked)
	}

	if err := p.apply(x); err != nil {
		return err
	}
	event := p.add(script.Event{Kind: script.Played, Text: l.Do.String()})
	p.expectWrite()
	if l.For > 0 {
		p.ending = &ending{at: l.At + l.For, undo: x.inverse(), event: event}
	}
	return nil
}
