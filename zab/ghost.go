package zab

import (
	"schism/sim"
)

// Ghost watches a run and checks the invariants, from [OneLeaderPerEpoch] on, after every step. It records facts that
// no single server has: all proposed transactions, all leaders, all commits, and the durable state of each server.
// It reads histories and epochs from the records that the servers write, and compares them with the state in the
// servers' memory.
//
// It is a [sim.Observer] of worlds whose servers are a [Host]; what is none it ignores. One Ghost belongs to one run at
// a time; Reset makes it ready for the next.
type Ghost struct {
	shadows []*shadow // by server number - 1
	// leaderOf is the established leader of each epoch, lastOf the number of its last transaction.
	leaderOf []sim.NodeID
	lastOf   []uint32
	// made holds, for every transaction, the history in which it was proposed.
	made map[Zxid]origin
	// committed is what is committed, from index 1.
	committed []link2
	// committedIn holds, for each of those, the earliest epoch whose leader has committed it. A deposed leader can
	// commit a transaction after its successor has.
	committedIn []Epoch
	// reconfigs are all that were ever written, active is what the last committed one made the ensemble, nil before
	// the first.
	reconfigs map[Zxid]*Ensemble
	active    *Ensemble
	// found is the state of a disk that a restart may have found.
	found holdings

	// What the step in progress is about. seq is the number of its last write, 0 before the first.
	world sim.View
	cur   *shadow
	seq   sim.WriteSeq
	err   error
	// activated is the ensemble that the step puts in force on the disk, nil for none.
	activated *Ensemble
	// saved is up to where the snapshot goes that the step writes, zero for none.
	saved Position
	visit func(rec []byte) bool
}

// shadow is what the ghost knows of one server.
type shadow struct {
	id sim.NodeID
	// peer is valid while the server is up.
	peer *Peer
	// replaced counts the servers that had this name before, whose promises do not bind this one.
	replaced int
	// written is what is on the disk if nothing is lost, durable what surely is, and pending the writes between the
	// two, from head on. whole is what the last restart has read.
	written, durable, whole holdings
	pending                 []written
	head                    int
	// unsure are the writes that were pending at the last crash: of those to one file a restart finds the first few, or
	// all. up says that the server runs.
	unsure []written
	up     bool
	// As of the last step.
	led                bool
	committed, applied Index
	// active and proposed are the ensembles in the memory of the server.
	active, proposed *Ensemble
	// ownAck is how much of its history the server took to be on its own disk.
	ownAck Index
	last   Position
	// open says that the server begins to lead and has not decided on its epoch, told is the latest epoch that a voter
	// has told it then.
	open bool
	told Epoch
	// promised is the last epoch that the server has promised, to the server to, in any of its lives.
	promised Epoch
	to       sim.NodeID
	// rewrites counts the rewrites of the log since a file was last removed.
	rewrites int
	// toLeader is the channel of a learner, announced the last commit that has come over it.
	toLeader  sim.ChanID
	announced Zxid
	inForce   remembered
}

// NewGhost returns a ghost that has seen nothing.
func NewGhost() *Ghost {
	g := &Ghost{made: make(map[Zxid]origin), reconfigs: make(map[Zxid]*Ensemble)}
	g.visit = g.record
	return g
}

// Reset makes g forget everything.
func (g *Ghost) Reset() {
	for _, s := range g.shadows {
		s.forget()
	}
	clear(g.leaderOf)
	clear(g.lastOf)
	clear(g.made)
	clear(g.reconfigs)
	g.active, g.activated, g.saved = nil, nil, Position{}
	g.committed = g.committed[:0]
	g.committedIn = g.committedIn[:0]
	g.world, g.cur, g.err = sim.View{}, nil, nil
}

func (s *shadow) forget() {
	*s = shadow{id: s.id, written: s.written, durable: s.durable, whole: s.whole, pending: s.pending[:0],
		unsure: s.unsure[:0]}
	for _, h := range []*holdings{&s.written, &s.durable} {
		h.accepted, h.current, h.snapshot = 0, 0, 0
		h.history.base, h.history.links = 0, append(h.history.links[:0], link2{})
	}
}

// Committed returns the number of transactions committed so far.
func (g *Ghost) Committed() Index { return Index(len(g.committed)) }

// at returns what is committed at i ≤ Committed.
func (g *Ghost) at(i Index) link2 {
	if i == 0 {
		return link2{}
	}
	return g.committed[i-1]
}

// shadow returns what is known of the server id.
func (g *Ghost) shadow(id sim.NodeID) *shadow {
	for len(g.shadows) < id.Number() {
		s := &shadow{id: sim.Server(len(g.shadows) + 1)}
		s.forget()
		g.shadows = append(g.shadows, s)
	}
	return g.shadows[id.Number()-1]
}

// Observe implements [sim.Observer].
func (g *Ghost) Observe(v sim.View, info *sim.StepInfo) error {
	v.Subscribe(g, beyondPings)
	if info.Node == 0 || info.Node.IsClient() || info.Event.Kind == sim.Faulted {
		return nil
	}
	if info.Event.Kind == sim.Crashed || info.RefusesStart() {
		g.shadow(info.Node).crash()
		return nil
	}
	s := g.shadow(info.Node)
	if !s.up || info.Event.Kind == sim.Start {
		host, ok := info.Machine.(Host)
		if !ok {
			return nil
		}
		s.peer = host.Zab()
	}
	p := s.peer
	_, leads := p.Reign()
	if info.Event.Kind == sim.Receive && onlyPings(info.Effects) && leads == s.led && p.committed == s.committed &&
		p.applied == s.applied { // nobody can see yet what else it changed: that is looked at with its next step
		g.hears(s, p, info)
		s.open = p.state == Leading && !p.lead.epochChosen
		return nil
	}
	g.world, g.cur, g.err, g.seq = v, s, nil, 0
	if info.Event.Kind == sim.Start {
		if before := v.Replaced(s.id); before != s.replaced {
			s.forget()
			s.peer, s.replaced = p, before
		}
		g.start(s, p)
	}
	g.settle(s)
	if leads && !s.led {
		g.established(s, p)
	}
	g.activated, g.saved = nil, Position{}
	g.hears(s, p, info)
	g.effects(s, p, info)
	active, committed := s.active, s.committed
	g.compare(s, p)
	if g.activated != nil {
		g.activates(s)
	}
	if g.saved != (Position{}) {
		g.holdsCommitted(s, "writes", g.saved)
		g.checkEpochOfCommit(s, g.saved)
	}
	reconfigured := len(g.reconfigs) > 0
	if reconfigured {
		g.checkInForce(s, p, info.Event, committed)
	}
	g.checkUpkeep(s, p, info.Event, reconfigured && p.ensemble != active)
	if p.phase == Discovery || p.phase == Synchronization {
		g.checkHandshake(s, p, info)
	}
	s.led, s.open = leads, p.state == Leading && !p.lead.epochChosen
	return g.err
}

// beyondPings selects all steps of servers but those in which a ping changes nothing.
const beyondPings = sim.AllTopics &^ (sim.TopicClient | sim.TopicServer)

// onlyPings reports whether a step does nothing but answer a ping and wait for the next one, or nothing at all.
func onlyPings(effects []sim.Effect) bool {
	if len(effects) != 2 {
		return len(effects) == 0
	}
	_, answers := effects[1].Msg.(*Ping)
	return answers && effects[0].Kind == sim.EffectSetTimer
}

// fail keeps the first violation of a step.
func (g *Ghost) fail(id, format string, args ...any) {
	if g.err == nil {
		g.err = sim.Violatef(id, format, args...)
	}
}

// settle moves what has become durable from pending to durable.
func (g *Ghost) settle(s *shadow) {
	if s.head == len(s.pending) {
		return
	}
	durable := g.world.Durable(s.id)
	for s.head < len(s.pending) && s.pending[s.head].seq <= durable {
		s.durable.apply(&s.pending[s.head], &s.whole)
		s.head++
	}
	if s.head == len(s.pending) {
		s.pending, s.head = s.pending[:0], 0
	}
}

// crash forgets what was in memory, and the writes of which only a restart can tell whether they are still there.
func (s *shadow) crash() {
	if s.up {
		s.unsure = append(s.unsure[:0], s.pending[s.head:]...)
	}
	s.pending, s.head = s.pending[:0], 0
	s.up, s.led, s.open, s.committed, s.applied, s.ownAck = false, false, false, 0, 0, 0
	s.rewrites, s.toLeader, s.announced = 0, 0, 0
}

// start takes what the new incarnation has read from its disk as what is written there.
func (g *Ghost) start(s *shadow, p *Peer) {
	w := &s.whole
	w.accepted, w.current = p.acceptedEpoch, p.currentEpoch
	h := &w.history
	h.base, h.links = p.history.base.Index, append(h.links[:0], link2{p.history.base.Zxid, 0})
	if h.base > 0 && h.base <= g.Committed() {
		h.links[0] = g.at(h.base)
	}
	if h.base > g.Committed() || h.links[0].zxid != p.history.base.Zxid {
		g.fail(CommittedKept, "%s starts with a log after %v, which is not committed", s.id, p.history.base)
	}
	w.snapshot = p.snapshots.last.at.Index
	g.holdsCommitted(s, "starts with", p.snapshots.last.at)
	for i := range p.history.txns {
		t := &p.history.txns[i]
		h.links = append(h.links, link2{t.Zxid, Extend(h.links[i].hash, t)})
	}
	s.written.apply(&written{kind: wroteAll}, w)
	g.checkStart(s, p.snapshots.last.at)
	s.pending, s.head = append(s.pending, written{seq: g.world.Written(s.id), kind: wroteAll}), 0
	s.up = true
	s.committed, s.applied = p.committed, p.applied
}
