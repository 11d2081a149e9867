package ztree

import (
	"cmp"
	"slices"
	"strings"

	"schism/zab/zkapi"
)

// Tree is the state that transactions build: a function of those that were applied, equal at every server that has
// applied the same (DataTree). Its zero value is not ready for use.
//
//  1. The root, SystemPath and ConfigPath are always there. Every node but the root has a parent.
//  2. sum is the sum of the hashes of all nodes and sessions, nodes is the number of nodes, and owned that of those
//     with an EphemeralOwner.
//  3. sessions is sorted by id, without duplicates.
//  4. last is the highest zxid that was applied as a whole. Nodes may know of later ones only while transactions are
//     applied again over a snapshot that was written down while others were applied.
type Tree struct {
	rules    *Rules
	last     zkapi.Zxid
	root     *node
	nodes    int
	owned    int
	sum      Digest
	sessions []session
}

// session is what the tree knows of a session.
type session struct {
	id      zkapi.SessionID
	timeout zkapi.Millis
}

// New returns a tree with nothing but the root, SystemPath and ConfigPath, whose data is config. Where rules has a nil
// field, or is nil, the right rule holds.
func New(rules *Rules, config string) Tree {
	t := Tree{rules: rules.complete()}
	t.root = &node{place: rootPlace}
	t.root.hash = t.root.digest()
	t.count(t.root, 1)
	system := &node{name: zkapi.Base(zkapi.SystemPath)}
	t.insert(t.root, system, 0)
	t.insert(system, &node{name: zkapi.Base(zkapi.ConfigPath), data: config, acl: zkapi.ConfigACL(),
		stat: zkapi.Stat{Version: -1, Aversion: -1}}, 0)
	return t
}

// LastProcessed returns the zxid of the last transaction that was applied; Apply sets it.
func (t *Tree) LastProcessed() zkapi.Zxid { return t.last }

// Len returns the number of nodes, the root included.
func (t *Tree) Len() int { return t.nodes }

// Sessions returns the number of sessions.
func (t *Tree) Sessions() int { return len(t.sessions) }

// Session returns the i-th session in ascending order, and its timeout.
func (t *Tree) Session(i int) (zkapi.SessionID, zkapi.Millis) {
	return t.sessions[i].id, t.sessions[i].timeout
}

// session returns where the session id is, or where it belongs.
func (t *Tree) session(id zkapi.SessionID) (int, bool) {
	return slices.BinarySearchFunc(t.sessions, id, func(s session, id zkapi.SessionID) int {
		return cmp.Compare(s.id, id)
	})
}

// openSession adds a session, or gives the one that is there a new timeout.
func (t *Tree) openSession(s session) {
	i, found := t.session(s.id)
	if found {
		t.sum -= t.sessions[i].digest()
		t.sessions[i] = s
	} else {
		t.sessions = slices.Insert(t.sessions, i, s)
	}
	t.sum += s.digest()
}

// dropSession removes a session if it is there.
func (t *Tree) dropSession(id zkapi.SessionID) {
	if i, found := t.session(id); found {
		t.sum -= t.sessions[i].digest()
		t.sessions = slices.Delete(t.sessions, i, i+1)
	}
}

// Ephemerals returns the paths of the nodes that the session owns, sorted.
func (t *Tree) Ephemerals(id zkapi.SessionID) []string {
	return t.collect(func(n *node) bool { return n.stat.EphemeralOwner == id })
}

// Orphans returns the paths of the ephemeral nodes whose session is not open, sorted: there must be none (ZK-1208).
func (t *Tree) Orphans() []string {
	return t.collect(func(n *node) bool {
		_, open := t.session(n.stat.EphemeralOwner)
		return n.stat.EphemeralOwner.IsSession() && !open
	})
}

// Abandoned returns the paths, sorted, of what servers should ask to delete when the leader's clock shows now:
// containers that had children and have none, and nodes without children whose time to live is over
// (ContainerManager).
func (t *Tree) Abandoned(now zkapi.Millis) []string {
	return t.collect(func(n *node) bool {
		s := &n.stat
		return len(n.children) == 0 && t.rules.Abandoned(s.EphemeralOwner, n.creates != 0, now-s.Mtime)
	})
}

// collect returns the sorted paths of the nodes with an EphemeralOwner that match.
func (t *Tree) collect(match func(*node) bool) []string {
	if t.owned == 0 {
		return nil
	}
	var paths []string
	t.walk(func(path []byte, n *node) {
		if n.stat.EphemeralOwner != 0 && match(n) {
			paths = append(paths, string(path))
		}
	})
	slices.SortFunc(paths, strings.Compare)
	return paths
}
