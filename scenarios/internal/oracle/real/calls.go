package main

import (
	"cmp"
	"fmt"
	"slices"
	"strings"
	"sync"
	"sync/atomic"
	"time"

	"schism/scenarios/internal/faults/classify"
	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
	"schism/sim/words"
)

const (
	// retryPause is the time between two attempts of a client, and writePause that between two writes of a script
	// without calls.
	retryPause = 100 * time.Millisecond
	writePause = 200 * time.Millisecond
	// After the recovery, the recorder waits for the cluster for recoveryWait, and for a read for readWait.
	recoveryWait = 100 * time.Second
	readWait     = 15 * time.Second
)

// desk queues the calls of one client. open counts those that have not ended.
type desk struct {
	id     sim.NodeID
	orders chan order
	open   atomic.Int32
}

func (p *player) hasCalls() bool { return slices.ContainsFunc(p.lines, script.Line.IsCall) }

func (p *player) startClients() {
	for _, id := range clientIDs() {
		d := &desk{id: id, orders: make(chan order, len(p.lines))}
		p.desks = append(p.desks, d)
		c := p.store.newClient(id)
		c.idle()
		p.tasks.Go(func() {
			defer c.close()
			if p.hasCalls() {
				p.serve(d, c)
			} else {
				p.keepWriting(id, c)
			}
		})
	}
}

// assign passes a call to its client, or to the least busy one. The recorded line names that client.
func (p *player) assign(l script.Line, server sim.NodeID) error {
	operation, by, isPinned := classify.CallOf(l.Do).Call()
	text := l.Do.String()
	switch {
	case operation == "":
		p.add(script.Event{Kind: script.Played, Text: text})
		return nil
	case !isPinned:
		server = p.leader()
	case server == 0:
		return fmt.Errorf("%q: there is no such server", text)
	}
	if by == 0 {
		by = slices.MinFunc(p.desks, func(a, b *desk) int { return cmp.Compare(a.open.Load(), b.open.Load()) }).id
		text += " by " + by.String()
	}

	p.add(script.Event{Kind: script.Played, Text: text})
	d := p.desks[by.Number()-1]
	d.open.Add(1)
	d.orders <- order{operation: operation, server: server, isPinned: isPinned}
	return nil
}

// serve performs the calls of one client until the take ends.
func (p *player) serve(d *desk, c client) {
	for p.ctx.Err() == nil {
		select {
		case <-time.After(retryPause):
			c.idle()
		case o := <-d.orders:
			e := p.perform(c, o)
			e.Client = d.id.String()
			p.add(e)
			d.open.Add(-1)
		}
	}
}

func (p *player) perform(c client, o order) script.Event {
	began := p.now()
	result, server, err := c.call(o)
	e := script.Event{Kind: script.Answer, Text: o.operation, Result: result, Took: p.now() - began}
	if err != nil {
		e.Result = script.Unanswered
		e.Note = err.Error()
		return e
	}
	e.Server = server.String()
	e.Side = p.side(server)
	return e
}

// expectWrite asks for an event of the kind script.Wrote, if the script has no calls.
func (p *player) expectWrite() {
	p.mu.Lock()
	defer p.mu.Unlock()
	if !p.hasCalls() {
		p.unwritten = append(p.unwritten, p.nowLocked())
	}
}

// keepWriting stands for the workload of a scenario.
func (p *player) keepWriting(id sim.NodeID, c client) {
	for i := 0; p.ctx.Err() == nil; i++ {
		began := p.now()
		result, _, err := c.call(order{operation: fmt.Sprintf("put %v %d", id, i)})
		hasSucceeded := err == nil && strings.HasPrefix(result, script.OK)

		p.mu.Lock()
		for hasSucceeded && len(p.unwritten) > 0 && p.unwritten[0] < began {
			p.addLocked(script.Event{Kind: script.Wrote, Took: p.nowLocked() - p.unwritten[0]})
			p.unwritten = p.unwritten[1:]
		}
		p.mu.Unlock()
		p.sleep(writePause)
	}
}

// awaitRecovery waits for the open calls, and for the outstanding times of recovery.
func (p *player) awaitRecovery() error {
	deadline := time.Now().Add(recoveryWait)
	return await(p.ctx, "the clients", func() bool {
		p.mu.Lock()
		defer p.mu.Unlock()
		isCalling := slices.ContainsFunc(p.desks, func(d *desk) bool { return d.open.Load() > 0 })
		return !isCalling && (len(p.unwritten)+len(p.openRepairs()) == 0 || time.Now().After(deadline))
	})
}

// readKeys reads each written key at each running server, since these may be in different clusters by now.
func (p *player) readKeys() {
	var keys []string
	p.mu.Lock()
	for _, e := range p.events.Of(script.Answer) {
		if w, isWrite := p.script.WriteOf(e.Text); isWrite && w.Key != "" && !slices.Contains(keys, w.Key) {
			keys = append(keys, w.Key)
		}
	}
	p.mu.Unlock()

	var readers sync.WaitGroup
	for _, n := range p.script.ServerIDs() {
		if p.isUp(n) {
			readers.Go(func() { p.readKeysAt(n, keys) })
		}
	}
	readers.Wait()
}

// readKeysAt uses a new client, since ZooKeeper refuses one that has seen a write which the server lacks.
func (p *player) readKeysAt(n sim.NodeID, keys []string) {
	c := p.store.newClient(sim.Client(1))
	defer c.close()

	deadline := time.Now().Add(readWait)
	for _, key := range keys {
		read := order{operation: "get " + words.Quote(key), server: n, isPinned: true, syncs: true}
		e := p.perform(c, read)
		for e.Result == script.Unanswered && p.isUp(n) && time.Now().Before(deadline) {
			p.sleep(retryPause)
			e = p.perform(c, read)
		}
		p.add(script.Event{Kind: script.Holds, Server: n.String(), Text: key, Result: e.Result, Note: e.Note})
	}
}
