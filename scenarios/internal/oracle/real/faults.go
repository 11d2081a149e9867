package main

import (
	"maps"
	"os"
	"slices"
	"syscall"

	"schism/nemesis"
	"schism/scenarios/internal/oracle/internal/script"
	"schism/sim"
)

// change is the effect of one line on a cluster. It implements the methods of [sim.Faults] that playable faults call,
// so package nemesis resolves roles and partitions for both the model and the real servers.
type change struct {
	sim.Faults
	cluster *cluster

	cut, mended                                []link
	crashed, restarted, paused, resumed, wiped []sim.NodeID
	isForever, isReplacement                   bool
	// forced is the member list of the restart, or "". asked is the server that a call names, or 0.
	forced string
	asked  sim.NodeID
}

// changeOf returns the effect that a line would have now.
func (c *cluster) changeOf(l script.Line) *change {
	x := &change{cluster: c, forced: l.ForcedMembers()}
	switch f := l.Do.(type) {
	case nemesis.Heal:
		x.mended = slices.Collect(maps.Keys(c.cuts))
	case nemesis.Recover:
		x.mended = slices.Collect(maps.Keys(c.cuts))
		x.resumed = x.Servers()
		x.restarted = x.Servers()
	case nemesis.CrashForever:
		x.isForever = true
		nemesis.Crash(f).Apply(x)
	case nemesis.Replace:
		x.isReplacement = true
		nemesis.Wipe(f).Apply(x)
	default:
		f.Apply(x)
	}
	return x
}

// inverse returns the change at the end of a duration.
func (x *change) inverse() *change {
	return &change{mended: x.cut, restarted: x.crashed, resumed: x.paused}
}

func clientIDs() (all []sim.NodeID) {
	for i := range script.Clients {
		all = append(all, sim.Client(i+1))
	}
	return all
}

func (x *change) Servers() []sim.NodeID          { return x.cluster.script.ServerIDs() }
func (x *change) Clients() []sim.NodeID          { return clientIDs() }
func (x *change) Up(n sim.NodeID) bool           { return x.cluster.isUp(n) }
func (x *change) Mend(from, to sim.NodeID)       { x.mended = append(x.mended, link{from, to}) }
func (x *change) Restart(n sim.NodeID)           { x.restarted = append(x.restarted, n) }
func (x *change) Pause(n sim.NodeID)             { x.paused = append(x.paused, n) }
func (x *change) Resume(n sim.NodeID)            { x.resumed = append(x.resumed, n) }
func (x *change) Wipe(n sim.NodeID)              { x.wiped = append(x.wiped, n) }
func (x *change) Provoke(n sim.NodeID, _ string) { x.asked = n }

func (x *change) Crash(n sim.NodeID, _ sim.PowerLoss) {
	if !x.cluster.down[n] || x.isForever {
		x.crashed = append(x.crashed, n)
	}
}

func (x *change) Cut(from, to sim.NodeID) {
	if l := (link{from, to}); !x.cluster.cuts[l] {
		x.cut = append(x.cut, l)
	}
}

func (x *change) Leader() (sim.NodeID, bool) {
	n := x.cluster.leader()
	return n, n != 0
}

func (x *change) Leaders() []sim.NodeID {
	return slices.DeleteFunc(x.Servers(), func(n sim.NodeID) bool { return x.cluster.process(n).state != leading })
}

// apply carries a change out, and returns once it has taken effect.
func (p *player) apply(x *change) error {
	if err := p.applyToLinks(x); err != nil {
		return err
	}

	for _, n := range x.paused {
		p.signal(n, syscall.SIGSTOP)
	}
	for _, n := range x.resumed {
		p.signal(n, syscall.SIGCONT)
	}
	p.crash(x.crashed)
	if x.isForever {
		p.gone = append(p.gone, x.crashed...)
	}
	for _, n := range slices.DeleteFunc(x.wiped, p.isUp) {
		p.mu.Lock()
		p.isNew[n] = p.isNew[n] || x.isReplacement
		p.mu.Unlock()
		if err := os.RemoveAll(p.folder(n)); err != nil {
			return err
		}
	}

	restarted := slices.DeleteFunc(x.restarted, func(n sim.NodeID) bool {
		return p.isUp(n) || slices.Contains(p.gone, n)
	})
	p.setDown(restarted, false)
	return p.store.restart(restarted, x.forced)
}

func (c *cluster) applyToLinks(x *change) error {
	if len(x.cut)+len(x.mended) == 0 {
		return nil
	}

	cuts := maps.Clone(c.cuts)
	for _, l := range x.cut {
		cuts[l] = true
	}
	for _, l := range x.mended {
		delete(cuts, l)
	}
	c.mu.Lock()
	c.cuts = cuts
	c.mu.Unlock()
	return c.network.drop(cuts)
}

// crash kills all servers before it waits for one, so that none reacts to the end of another.
func (c *cluster) crash(servers []sim.NodeID) {
	c.setDown(servers, true)
	for _, n := range servers {
		c.signal(n, syscall.SIGKILL)
	}
	for _, n := range servers {
		if p := c.process(n); p.state != ended {
			<-p.done
		}
	}
}

func (c *cluster) setDown(servers []sim.NodeID, isDown bool) {
	c.mu.Lock()
	defer c.mu.Unlock()
	for _, n := range servers {
		c.down[n] = isDown
	}
}
