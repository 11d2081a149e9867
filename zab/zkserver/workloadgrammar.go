package zkserver

import (
	"strconv"
	"strings"

	"schism/sim"
	"schism/zab/zkapi"
)

// Varied returns m as one run has it: some kinds of operation are off, and some come far more often than others. Rare
// combinations need that: where no client deletes, trees grow deep, and where nearly all create, names meet (swarm
// testing).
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

// grammar draws operations from all that clients can ask of a tree. Each choice that is 0 leaves an option out, so that
// the dullest operation is the plainest one.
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

// op returns an operation of a kind from drawRead on.
func (g *grammar) op(kind drawn) zkapi.Op {
	g.writes = 0
	switch kind {
	case drawChange:
		return g.change()
	case drawBatch:
		op := zkapi.Op{Kind: zkapi.Multi}
		for range 1 + g.index(5) {
			op.Ops = append(op.Ops, g.part())
		}
		return op
	case drawAccess:
		return g.access()
	case drawClose:
		return zkapi.Op{Kind: zkapi.CloseSession}
	}
	return g.read()
}

// path returns the path of a node: one of the keys, one below them, with a number or without, or one that is special.
func (g *grammar) path() string {
	one := path(g.index(g.w.Keys))
	switch g.index(10) {
	case 4, 5:
		return one + path(g.index(2))
	case 6:
		return one + path(g.index(2)) + path(0)
	case 7, 8:
		return one + strings.TrimSuffix(firstNumbered, "0") + strconv.Itoa(g.index(4))
	case 9:
		return [...]string{"/", zkapi.ConfigPath, one + "/", path(g.w.Keys)}[g.index(4)]
	}
	return one
}

// version returns a version that a node may have: mostly any, else one that the client guesses.
func (g *grammar) version() zkapi.Version {
	if g.once(2) {
		return zkapi.Version(g.index(4))
	}
	return zkapi.AnyVersion
}

// read returns an operation that changes no node.
func (g *grammar) read() zkapi.Op {
	op := zkapi.Op{Path: g.path()}
	switch g.index(7) {
	case 2:
		op.Kind = zkapi.Exists
	case 3:
		op.Kind = zkapi.GetChildren
	case 4:
		op.Kind = zkapi.GetACL
		return op
	case 5:
		op.Kind = zkapi.Sync
		return op
	case 6:
		if g.w.Unwatches {
			op.Kind, op.Watcher = zkapi.RemoveWatches-zkapi.OpKind(g.index(2)), zkapi.WatcherType(1+g.index(5))
			return op
		}
		fallthrough
	default:
		op.Kind = zkapi.GetData
	}
	op.Watch = g.w.Watches && g.once(2)
	return op
}

// value returns data that no other operation writes, and no other part of this one.
func (g *grammar) value() string {
	g.writes++
	return g.drawing.value() + strings.Repeat("+", g.writes-1)
}

// modes are the modes of nodes that a Create has, the usual one more often.
var modes = [...]zkapi.CreateMode{zkapi.Persistent, zkapi.Persistent, zkapi.Persistent, zkapi.Ephemeral,
	zkapi.PersistentSequential, zkapi.EphemeralSequential, zkapi.Container, zkapi.PersistentTTL,
	zkapi.PersistentSequentialTTL}

// change returns an operation that changes a node.
func (g *grammar) change() zkapi.Op {
	op := zkapi.Op{Path: g.path()}
	switch g.index(5) {
	case 0, 1:
		op.Kind, op.Data, op.Version = zkapi.SetData, g.value(), g.version()
	case 2:
		op.Kind, op.Version = zkapi.Delete, g.version()
	default:
		op.Kind, op.Data, op.Mode = zkapi.Create, g.value(), modes[g.index(len(modes))]
		if op.Mode.IsSequential() {
			op.Path = strings.TrimSuffix(op.Path, "/") + numbered
		}
		if op.Mode.IsTTL() {
			op.TTL = zkapi.Millis(g.index(10) * 500) // 0 is none that a node can have
		}
		if g.once(12) {
			op.ACL = g.list()
		}
	}
	return op
}

// part returns an operation of a Multi.
func (g *grammar) part() zkapi.Op {
	if g.once(4) {
		return zkapi.Op{Kind: zkapi.Check, Path: g.path(), Version: g.version()}
	}
	return g.change()
}

// access returns an operation on access lists, or one that proves an identity.
func (g *grammar) access() zkapi.Op {
	switch g.index(6) {
	case 3:
		return zkapi.Op{Kind: zkapi.GetACL, Path: g.path()}
	case 4:
		return zkapi.Op{Kind: zkapi.AddAuth, Data: user}
	case 5:
		return zkapi.Op{Kind: zkapi.SetACL, Path: g.path(), Version: g.version(), ACL: zkapi.OpenACL()}
	}
	return zkapi.Op{Kind: zkapi.SetACL, Path: g.path(), Version: g.version(), ACL: g.list()}
}

// user is the identity that some clients prove, with its password.
const user = "schism:secret"

// list returns an access list. All of them let clients read, so that a run does not end with a tree that no client
// sees.
func (g *grammar) list() []zkapi.ACL {
	acl := g.own()
	switch perms := zkapi.Perms(1 + g.index(int(zkapi.PermAll))); g.index(6) {
	case 2:
		acl[1].Perms = perms
	case 3:
		acl[0].Perms |= perms
	case 4:
		acl[1] = zkapi.ACL{Identity: zkapi.DigestIdentity(user), Perms: perms}
	case 5:
		acl[1] = zkapi.ACL{Identity: zkapi.Identity{Scheme: "auth"}, Perms: perms} // refused without an identity
	}
	return acl
}
