package kvserver

import (
	"strconv"
	"strings"

	"schism/raft/kvapi"
	"schism/sim"
)

// Varied returns m as one run has it: some kinds of operation are off, and some come far more often than others. Rare
// combinations need that: where no client compacts, old revisions can be read, and where nearly all delete, a range is
// often empty (swarm testing).
func (m Mix) Varied(c sim.Chooser) Mix {
	k := sim.Key{Decision: sim.DecideWorkload}
	varied, left := m, 0
	for _, weight := range varied.fields() {
		switch c.Index(k, 6) {
		case 4:
			*weight *= 5
		case 5:
			*weight = 0
		}
		left += *weight
	}
	if left == 0 {
		return m
	}
	return varied
}

// grammar draws operations from all that clients can ask of keys, revisions and leases. Each choice that is 0 leaves an
// option out, so that the dullest operation is the plainest one. About one operation in 30 is one that every store
// refuses.
type grammar struct {
	*drawing
	chooser sim.Chooser
	key     sim.Key
	// writes is the number of values in the operation so far.
	writes int
}

// index returns a number below n.
func (g *grammar) index(n int) int { return g.chooser.Index(g.key, n) }

// once reports true in one of n cases.
func (g *grammar) once(n int) bool { return g.index(n) == n-1 }

// op returns an operation of a kind from drawQuery on.
func (g *grammar) op(kind drawn) kvapi.Op {
	g.writes = 0
	switch kind {
	case drawWrite:
		return g.write()
	case drawErase:
		return g.erase()
	case drawTxn:
		return g.txn(2)
	case drawBorrow:
		return g.borrow()
	case drawPast:
		if g.once(2) {
			return kvapi.Op{Kind: kvapi.HashKV, Revision: g.revision()}
		}
		return kvapi.Op{Kind: kvapi.Compact, Revision: g.revision()}
	}
	return g.query()
}

// name returns the name of a key: one of the keys of the workload, or, rarely, one that is hardly ever there.
func (g *grammar) name() string {
	if g.once(12) {
		return g.drawing.key(g.keys)
	}
	return g.drawing.key(g.index(g.keys))
}

// span returns the keys that an operation is about: one key, all of them, those from one to another, which may be none,
// or all from one on.
func (g *grammar) span() kvapi.Span {
	switch one := g.name(); g.index(6) {
	case 2:
		return kvapi.Prefix("")
	case 3:
		return kvapi.Span{Key: one, End: g.name()}
	case 4:
		return kvapi.Span{Key: one, End: "\x00"}
	case 5:
		if g.once(5) {
			return kvapi.Span{} // no key has no name
		}
		return kvapi.Prefix(one)
	default:
		return kvapi.Span{Key: one}
	}
}

// revision returns a revision that the store may have had, be at, or come to.
func (g *grammar) revision() kvapi.Revision { return kvapi.Revision(1 + g.index(3*g.number+3)) }

// query returns a Range with any options.
func (g *grammar) query() kvapi.Op {
	op := kvapi.Op{Kind: kvapi.Range, Span: g.span()}
	op.Flags = [...]kvapi.Flags{0, 0, 0, kvapi.FlagKeysOnly, kvapi.FlagCountOnly}[g.index(5)]
	if g.once(3) {
		op.Flags |= kvapi.FlagSerializable
	}
	if g.once(3) {
		op.Revision = g.revision()
	}
	if g.once(3) {
		op.Limit = int64(1 + g.index(2))
	}
	if g.once(3) {
		op.By = [...]kvapi.SortTarget{kvapi.ByKey, kvapi.ByVersion, kvapi.ByCreate, kvapi.ByMod,
			kvapi.ByValue}[g.index(5)]
		op.Order = [...]kvapi.SortOrder{kvapi.Ascend, kvapi.Descend}[g.index(2)]
	}
	if g.once(4) {
		for _, bound := range [...]*kvapi.Revision{
			&op.Bounds.MinMod, &op.Bounds.MaxMod, &op.Bounds.MinCreate, &op.Bounds.MaxCreate} {
			if g.once(2) {
				*bound = g.revision()
			}
		}
	}
	return op
}

// value returns a value that no other operation writes, and no other part of this one.
func (g *grammar) value() string {
	g.writes++
	return strconv.Itoa(g.id) + "." + strconv.Itoa(g.number) + strings.Repeat("+", g.writes-1)
}

// write returns a Put with any options.
func (g *grammar) write() kvapi.Op {
	op := kvapi.Op{Kind: kvapi.Put, Span: kvapi.Span{Key: g.name()}, Value: g.value()}
	if g.once(3) {
		op.Flags |= kvapi.FlagPrevKV
	}
	if g.once(4) {
		op.Lease = g.anyLease()
	}
	switch wrong := g.once(8); g.index(6) {
	case 4:
		op.Flags |= kvapi.FlagIgnoreLease
		if !wrong {
			op.Lease = 0
		}
	case 5:
		op.Flags |= kvapi.FlagIgnoreValue
		if !wrong {
			op.Value = ""
		}
	}
	if g.once(40) {
		op.Span.Key = ""
	}
	return op
}

// erase returns a DeleteRange with any options.
func (g *grammar) erase() kvapi.Op {
	op := kvapi.Op{Kind: kvapi.DeleteRange, Span: g.span()}
	if g.once(2) {
		op.Flags = kvapi.FlagPrevKV
	}
	return op
}

// txn returns a Txn in which others are nested up to depth-1 deep.
func (g *grammar) txn(depth int) kvapi.Op {
	op := kvapi.Op{Kind: kvapi.Txn}
	for range g.index(3) {
		op.If = append(op.If, g.condition())
	}
	for _, branch := range [...]*[]kvapi.Op{&op.Then, &op.Else} {
		for range g.index(4) {
			*branch = append(*branch, g.part(depth))
		}
	}
	return op
}

// part returns an operation in a Txn.
func (g *grammar) part(depth int) kvapi.Op {
	switch g.index(8) {
	case 3, 4, 5:
		return g.write()
	case 6:
		op := g.erase()
		if op.Span.End == "\x00" {
			op.Span.End = "\xff" // else the Txn could change a key twice, for which watches promise nothing
		}
		return op
	case 7:
		if depth > 1 {
			return g.txn(depth - 1)
		}
	}
	return g.query()
}

// condition returns a condition on anything that a key has.
func (g *grammar) condition() kvapi.Compare {
	c := kvapi.Compare{
		Result: [...]kvapi.CompareResult{kvapi.Equal, kvapi.Greater, kvapi.Less, kvapi.NotEqual}[g.index(4)],
		Span:   kvapi.Span{Key: g.name()},
	}
	if g.once(4) {
		c.Span = g.span()
	}
	switch g.index(6) {
	case 1:
		c.Target, c.Number = kvapi.CompareCreate, int64(g.revision())
	case 2:
		c.Target, c.Number = kvapi.CompareMod, int64(g.revision())
	case 3:
		c.Target, c.Value = kvapi.CompareValue, strconv.Itoa(1+g.index(4))+"."+strconv.Itoa(1+g.index(g.number))
	case 4:
		c.Target, c.Number = kvapi.CompareLease, int64(g.anyLease())
	default:
		c.Number = int64(g.index(4))
	}
	return c
}

// anyLease returns the name of a lease that a client may have made, mostly the last one of this client.
func (g *grammar) anyLease() kvapi.LeaseID {
	if g.once(3) {
		return kvapi.LeaseID((1+g.index(4))<<8 | (1 + g.index(4)))
	}
	return g.lease()
}

// borrow returns an operation on a lease that may be another client's, or none.
func (g *grammar) borrow() kvapi.Op {
	op := kvapi.Op{Lease: g.anyLease()}
	switch g.index(6) {
	case 0:
		op.Kind = kvapi.LeaseKeepAlive
	case 1:
		op.Kind = kvapi.LeaseTimeToLive
	case 2:
		op.Kind, op.Flags = kvapi.LeaseTimeToLive, kvapi.FlagKeys
	case 3:
		op.Kind = kvapi.LeaseRevoke
	default:
		op.Kind, op.TTL = kvapi.LeaseGrant, g.ttl
		switch g.index(12) {
		case 9:
			op.Lease = 0 // the store gives it a name
		case 10:
			op.TTL = 0
		case 11:
			op.TTL = kvapi.MaxTTL + 1
		}
	}
	return op
}
