package raft

import (
	"strings"

	"schism/raft/quorum"
	"schism/sim"
	"schism/sim/wal"
)

// Ghost watches a run and checks the invariants, from [ElectionSafety] on, after every step. It records facts that no
// single node has: all votes, all leaders, all written entries with their durability, and the time of each commit.
// It reads logs, terms and votes from the records that the nodes write, and compares them with the state in the
// nodes' memory.
//
// It is a [sim.Observer] of worlds whose servers are a [Host]; what is none it ignores. A step that
// writes nothing, sends nothing and changes nothing costs a few comparisons. One Ghost belongs to one
// run at a time; Reset makes it ready for the next.
type Ghost struct {
	shadows  []shadow     // by server number - 1
	leaderOf []sim.NodeID // by term
	lastOf   []Index      // by term: the last entry created in it
	origins  origins
	// committed are the hashes of the logs up to each committed index, from 1; commits are the terms
	// whose leaders committed further, and how far.
	committed []sim.Digest
	commits   []commit
	// committedIn holds, for each index of committed, the earliest term whose leader has committed it. A deposed leader
	// can commit an entry after its successor has.
	committedIn []Term
	// configs are all memberships there ever were, the initial one first; decided are those committed.
	configs []ghostConfig
	decided []decided
	states  []savedState

	// found is the state of a disk that a restart may have found.
	found holdings

	// What the step in progress is about. idle is set if it is an idle heartbeat.
	idle  bool
	world sim.View
	cur   *shadow
	seq   sim.WriteSeq
	err   error
	// saved is the file of the snapshot that the step writes, nil if it writes none.
	saved []byte
	visit func(rec []byte) bool
}

// savedState is the digest of a snapshot's state.
type savedState struct {
	index  Index
	digest sim.Digest
}

// shadow is what the ghost knows of one server.
type shadow struct {
	id   sim.NodeID
	slot quorum.Slot
	// replaced counts the servers that had this name before, whose promises do not bind this one.
	replaced int
	node     *Node // nil while the server is down
	// written is what is on the disk if nothing is lost, durable what surely is, and pending the
	// records between the two, from head on. synced is the last durable write.
	written, durable holdings
	pending          []written
	head             int
	synced           sim.WriteSeq
	// unsure are the writes that were pending at the last crash: of them a restart finds the first few, or all.
	unsure []written
	// whole is the log as the last restart found it.
	whole chain
	// cast are the votes by term. Those after sure can still be lost with the writes that they
	// depend on.
	cast []sim.NodeID
	sure []castVote

	// As of the last step.
	role            Role
	term            Term
	commit, applied Index
	last            Position
	// ownMatch is how much of the log the node took to be on its own disk.
	ownMatch Index
	match    []evidence
	// config is the membership in force, ballot what it was when the node was elected.
	config, ballot configNumber
	// Reads: the ones answered so far, and for each pending one the lowest index that is not stale.
	finished  uint64
	watermark []Index
	// rewrites counts the rewrites of the log since a file was last removed.
	rewrites int
	// leaseRound is the round of the first heartbeat of a leader, 0 before it.
	leaseRound Round
	rest       followerState
}

// castVote is a vote that leaves when the write seq is durable.
type castVote struct {
	seq  sim.WriteSeq
	term Term
}

// NewGhost returns a ghost that has seen nothing.
func NewGhost() *Ghost {
	g := &Ghost{}
	g.visit = g.record
	return g
}

// Reset makes g forget everything.
func (g *Ghost) Reset() {
	for i := range g.shadows {
		g.shadows[i].forget()
	}
	g.err, g.cur, g.world = nil, nil, sim.View{}
	g.configs, g.decided = g.configs[:0], g.decided[:0]
	clear(g.leaderOf)
	clear(g.lastOf)
	g.origins.reset()
	g.committedIn = g.committedIn[:0]
	g.committed, g.commits, g.states = g.committed[:0], g.commits[:0], g.states[:0]
}

func (s *shadow) forget() {
	clear(s.cast)
	*s = shadow{id: s.id, written: s.written, durable: s.durable, whole: s.whole, pending: s.pending[:0],
		unsure: s.unsure[:0], cast: s.cast[:0], sure: s.sure[:0], match: s.match[:0], watermark: s.watermark[:0]}
	for _, h := range []*holdings{&s.written, &s.durable} {
		h.term, h.vote, h.saved = 0, 0, 0
		h.log.reset()
	}
}

// Committed returns the hash of the log up to the committed entry i.
func (g *Ghost) Committed(i Index) (h sim.Digest, ok bool) {
	if i == 0 || i > g.CommittedMax() {
		return 0, i == 0
	}
	return g.committed[i-1], true
}

// CommittedMax is the last entry that any leader has committed.
func (g *Ghost) CommittedMax() Index { return Index(len(g.committed)) }

// shadow returns what is known of the server id.
func (g *Ghost) shadow(id sim.NodeID) *shadow {
	for len(g.shadows) < id.Number() {
		s := shadow{id: sim.Server(len(g.shadows) + 1)}
		s.forget()
		g.shadows = append(g.shadows, s)
	}
	return &g.shadows[id.Number()-1]
}

// Observe implements [sim.Observer].
func (g *Ghost) Observe(v sim.View, info *sim.StepInfo) error {
	if i := uint(info.Node - 1); info.Event.Kind == sim.Receive && i < uint(len(g.shadows)) {
		s := &g.shadows[i]
		if g.idle = s.isIdle(info); g.idle {
			return nil
		}
		if n := s.node; n != nil && len(info.Effects) == 0 && s.looksLike(n) {
			return g.observeSilent(v, s, info.Event)
		}
	}
	v.Subscribe(g, sim.TopicServer)
	g.idle = false
	return g.observe(v, info)
}

// observeSilent checks a step in which a server receives a message, and neither changes visibly nor has an effect.
func (g *Ghost) observeSilent(v sim.View, s *shadow, ev *sim.Event) error {
	g.world, g.err, s.rest.valid = v, nil, false
	if n := s.node; n.role == Leader {
		g.checkRetired(s, n, ev)
		g.checkMatch(s, n, ev.From)
	}
	return g.err
}

func (g *Ghost) observe(v sim.View, info *sim.StepInfo) error {
	if info.Node == 0 || info.Node.IsClient() || info.Event.Kind == sim.Faulted {
		return nil
	}
	s := g.shadow(info.Node)
	if info.Event.Kind == sim.Crashed || info.RefusesStart() {
		s.crash()
		return nil
	}
	n := s.node
	if n == nil || info.Event.Kind == sim.Start {
		host, ok := info.Machine.(Host)
		if !ok {
			return nil
		}
		n = host.Raft()
	}
	g.world, g.cur, g.err, g.saved = v, s, nil, nil
	if info.Event.Kind == sim.Start {
		if before := v.Replaced(s.id); before != s.replaced {
			s.forget()
			s.replaced = before
		}
		g.seq = v.Written(info.Node)
		g.start(s, n)
	}
	g.settle(s)
	if n.role == Leader && (s.role != Leader || s.term != n.term) {
		g.elected(s, n)
	}
	s.node = n
	if len(info.Effects) > 0 {
		g.seq = v.Written(info.Node)
		g.effects(s, n, info)
	}
	g.compare(s, n, info.Event)
	if g.saved != nil {
		g.snapshotWritten(g.saved)
	}
	s.recordRest(n)
	return g.err
}

// looksLike reports whether n is in the state of the last step, as far as others can see it. After a message that moved
// n to nothing, the rest is looked at with its next step.
func (s *shadow) looksLike(n *Node) bool {
	return n.role == s.role && n.term == s.term && n.commit == s.commit && n.applied == s.applied &&
		n.reads.finished == s.finished && len(n.reads.pending) == len(s.watermark)
}

// fail records a violation, unless the step has one that is at least as basic.
func (g *Ghost) fail(id, format string, args ...any) {
	if outranks(id, g.err) {
		g.err = sim.Violatef(id, format, args...)
	}
}

// settle moves what has become durable from pending to durable.
func (g *Ghost) settle(s *shadow) {
	if s.head == len(s.pending) && len(s.sure) == 0 {
		return
	}
	durable := g.world.Durable(s.id)
	if durable == s.synced {
		return
	}
	s.synced = durable
	if k := len(s.sure); k > 0 && s.sure[k-1].seq <= durable {
		s.sure = s.sure[:0]
	}
	cut := false
	for s.head < len(s.pending) && s.pending[s.head].seq <= durable {
		cut = s.durable.apply(&s.pending[s.head]) || cut
		s.head++
	}
	if s.head == len(s.pending) {
		s.pending, s.head = s.pending[:0], 0
	}
	if cut {
		g.checkDurability(s)
	}
}

// crash forgets what was in memory, the votes that had not left, and the writes of which only a restart can tell
// whether they are still there.
func (s *shadow) crash() {
	for _, c := range s.sure {
		if c.seq > s.synced {
			s.cast[c.term] = 0
		}
	}
	s.sure = s.sure[:0]
	if s.node != nil {
		s.unsure = append(s.unsure[:0], s.pending[s.head:]...)
	}
	s.pending, s.head = s.pending[:0], 0
	s.node, s.role, s.watermark, s.rest.valid = nil, Follower, s.watermark[:0], false
	s.commit, s.applied, s.finished, s.ownMatch, s.rewrites = 0, 0, 0, 0, 0
}

// start takes what the new incarnation has read from its disk as what is written there.
func (g *Ghost) start(s *shadow, n *Node) {
	if s.slot = n.self; len(g.configs) == 0 {
		g.configs = append(g.configs, ghostConfig{Membership: n.initial})
	}
	w, whole := &s.written, &s.whole
	base := link{term: n.log.base.Term, config: g.committedConfig(n.log.base.Index)}
	whole.base, whole.links = n.log.base.Index, append(whole.links[:0], base)
	if i := whole.base; i > 0 {
		whole.links[0].hash, _ = g.Committed(i)
		g.checkSnapshot(n.log.base)
	}
	for i := range n.log.entries {
		e := &n.log.entries[i]
		l := link{e.Term, Extend(whole.links[i].hash, e), whole.links[i].config}
		if e.Type == EntryConfig {
			l.config = g.configAfter(l.config, e)
		}
		whole.links = append(whole.links, l)
	}
	w.term, w.vote = n.term, n.vote
	w.log.copyFrom(whole)
	w.saved = n.snapshots.last.last.Index
	g.checkStart(s, n.snapshots.last.last, n.SavedTerm)
	g.checkTermOfCommit(s, "restarts with the commit index", n.commit, n.term)
	s.pending, s.head = append(s.pending, written{seq: g.seq, kind: recordWhole, index: w.saved,
		link: link{term: n.term}, vote: n.vote, whole: whole}), 0
	s.commit, s.applied, s.synced = n.commit, n.applied, 0
}

// effects reads what the step writes and sends.
func (g *Ghost) effects(s *shadow, n *Node, info *sim.StepInfo) {
	var seen sim.Message
	for i := range info.Effects {
		f := &info.Effects[i]
		switch f.Kind {
		case sim.EffectAppend:
			g.seq++
			if strings.HasPrefix(f.Name, LogFile) {
				wal.Records(f.Data, g.visit)
			}
		case sim.EffectReplace:
			g.seq++
			if f.Name == SnapshotFile {
				g.savedFile(s, f.Data)
			}
		case sim.EffectTruncate:
			g.seq++
		case sim.EffectRemove:
			g.seq++
			s.rewrites = 0
		case sim.EffectSend, sim.EffectSendSafe:
			if f.Msg != seen {
				seen = f.Msg
				g.sent(s, n, f, info.Event)
			}
		}
	}
}

// record takes notice of one record that the current server writes.
func (g *Ghost) record(rec []byte) bool {
	s := g.cur
	r, ok := readRecord(rec)
	if !ok {
		return true
	}
	w := written{seq: g.seq, kind: r.kind, link: link{term: r.term}, vote: r.vote}
	switch r.kind {
	case recordEntry:
		w.index = r.entry.Index
		if !g.entryWritten(s, &r.entry, &w.link) {
			return false
		}
	case recordBase:
		s.rewrites++
		w.index = r.base.Index
		w.link.hash, _ = g.Committed(w.index)
		w.link.config = g.committedConfig(w.index)
		g.checkSnapshot(r.base)
		if s.durable.saved < w.index {
			g.fail(SnapshotPrefix, "%s begins its log after %v, its disk has a snapshot up to %d", s.id, r.base,
				s.durable.saved)
		}
	case recordState:
		g.checkState(s, &r)
	}
	s.written.apply(&w)
	s.pending = append(s.pending, w)
	return true
}
