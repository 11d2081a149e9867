package raft

import "schism/sim"

// link is an entry as the ghost remembers it: its term, and the hash of the log up to it and the
// membership after it. Equal hashes mean equal logs, so a log of any length is compared in one step.
type link struct {
	term   Term
	hash   sim.Digest
	config configNumber
}

// chain is a log as the ghost remembers it.
type chain struct {
	base Index
	// links[0] stands for everything up to base, links[i] for the entry base+i. Never empty.
	links []link
}

func (c *chain) reset() { c.base, c.links = 0, append(c.links[:0], link{}) }

func (c *chain) last() Index { return c.base + Index(len(c.links)-1) }

// end is the place of the last entry.
func (c *chain) end() Position { return Position{c.links[len(c.links)-1].term, c.last()} }

// at returns the link of i, which is between base and last.
func (c *chain) at(i Index) link { return c.links[i-c.base] }

// holds reports whether the log holds the entry i with the hash h, or has compacted i away.
func (c *chain) holds(i Index, h sim.Digest) bool {
	return i < c.base || i <= c.last() && c.at(i).hash == h
}

// position returns the place of the entry i, which is between base and last.
func (c *chain) position(i Index) Position { return Position{c.at(i).term, i} }

// firstWithout returns the index from which on the log, which does not hold the entry i, holds none of the hashes that
// hashAt returns.
func (c *chain) firstWithout(i Index, hashAt func(Index) sim.Digest) Index {
	for i > max(1, c.base) && !c.holds(i-1, hashAt(i-1)) {
		i--
	}
	return i
}

// firstMissing returns the first committed entry that is not in a log which lacks the committed entry i.
func (g *Ghost) firstMissing(log *chain, i Index) Index {
	return log.firstWithout(i, func(i Index) sim.Digest { return g.committed[i-1] })
}

// put makes l the entry i, and the last one unless it was there already. It reports whether it
// removed others.
func (c *chain) put(i Index, l link) (cut bool) {
	switch {
	case i <= c.base || i > c.last()+1 || i <= c.last() && c.at(i).term == l.term:
		return false
	case i <= c.last():
		c.links = c.links[:i-c.base]
		cut = true
	}
	c.links = append(c.links, l)
	return cut
}

// rebase makes the log begin after i: what follows stays if the link of i is l.
func (c *chain) rebase(i Index, l link) (cut bool) {
	if i >= c.base && i <= c.last() && c.at(i).term == l.term {
		c.links = c.links[:copy(c.links, c.links[i-c.base:])]
		c.base = i
		return false
	}
	c.base, c.links = i, append(c.links[:0], l)
	return true
}

func (c *chain) copyFrom(o *chain) { c.base, c.links = o.base, append(c.links[:0], o.links...) }

// written is one record on its way to a disk.
type written struct {
	seq   sim.WriteSeq
	kind  recordKind
	index Index
	link  link // of an entry or a base; its term, of a state
	vote  sim.NodeID
	// whole is the log as a restart found it, for recordWhole.
	whole *chain
}

// Two kinds of writes are no records: with recordWhole everything that a restart has read becomes durable at once, and
// recordSaved is the file of a snapshot.
const (
	recordWhole recordKind = 0
	recordSaved recordKind = 255
)

// holdings is what a disk holds, or will hold, of a node.
type holdings struct {
	term Term
	vote sim.NodeID
	log  chain
	// saved is the last entry in the snapshot, 0 if there is none.
	saved Index
}

// apply changes h as the record does, and reports whether it removed entries.
func (h *holdings) apply(w *written) (cut bool) {
	switch w.kind {
	case recordState:
		h.term, h.vote = w.link.term, w.vote
	case recordEntry:
		return h.log.put(w.index, w.link)
	case recordBase:
		return h.log.rebase(w.index, w.link)
	case recordSaved:
		h.saved = w.index
	case recordWhole:
		h.saved = w.index
		h.term, h.vote = w.link.term, w.vote
		h.log.copyFrom(w.whole)
		return true
	}
	return false
}

// origins remembers for every place (index, term) at which an entry was ever written the hash of the
// log up to it.
type origins struct {
	heads []origin // by index-1
	more  []origin // further terms at one index
}

type origin struct {
	link
	// after is the term of the entry before it.
	after Term
	next  int32 // in more, from 1; 0 is none
}

// find returns what was written first at p.
func (o *origins) find(p Position) (sim.Digest, bool) {
	x := o.at(p)
	return x.hash, x.term != 0
}

// at returns the origin of p, or the zero value if nothing was written there.
func (o *origins) at(p Position) origin {
	if p.Index == 0 || p.Index > Index(len(o.heads)) {
		return origin{}
	}
	for x := &o.heads[p.Index-1]; ; x = &o.more[x.next-1] {
		if x.term == p.Term {
			return *x
		}
		if x.next == 0 {
			return origin{}
		}
	}
}

// add remembers h at p, where nothing was written before.
func (o *origins) add(p Position, after Term, h sim.Digest) {
	for Index(len(o.heads)) < p.Index {
		o.heads = append(o.heads, origin{})
	}
	x := &o.heads[p.Index-1]
	if x.term == 0 {
		x.link = link{term: p.Term, hash: h}
		x.after = after
		return
	}
	o.more = append(o.more, origin{link{term: p.Term, hash: h}, after, x.next})
	x.next = int32(len(o.more))
}

func (o *origins) reset() { o.heads, o.more = o.heads[:0], o.more[:0] }
