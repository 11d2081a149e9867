package ztree

import (
	"cmp"
	"fmt"
	"iter"
	"slices"
	"strings"
)

// Contents describes each field of each node, and the sessions, by name, for reports.
func (t *Tree) Contents() map[string]string {
	all := map[string]string{"the last zxid": t.last.String()}
	t.root.describe("", all)
	for _, s := range t.sessions {
		all["session "+s.id.String()] = fmt.Sprintf("open, with a timeout of %d ms", s.timeout)
	}
	return all
}

// describe adds the node at path, "" for the root, and its descendants to all. The names of the data sort first.
func (n *node) describe(path string, all map[string]string) {
	name, s := cmp.Or(path, "/"), &n.stat
	all["node "+name] = fmt.Sprintf("%q", n.data)
	add := func(field string, value any) { all["the "+field+" of "+name] = fmt.Sprint(value) }
	add("ACL", n.acl)
	add("aversion", s.Aversion)
	add("ctime", s.Ctime)
	add("czxid", s.Czxid)
	add("mtime", s.Mtime)
	add("mzxid", s.Mzxid)
	add("number of created children", n.creates)
	add("owner", s.EphemeralOwner)
	add("pzxid", s.Pzxid)
	add("version", s.Version)
	for _, child := range n.children {
		child.describe(path+"/"+child.name, all)
	}
}

// Backward returns the paths of the nodes below a parent, in reverse preorder: /b, /a/y, /a/x, /a. It visits only the
// nodes that the caller takes.
func (t *Tree) Backward(parent string) iter.Seq[string] {
	return func(yield func(string) bool) {
		if n := t.find(parent); n != nil {
			n.backward(strings.TrimSuffix(parent, "/"), yield)
		}
	}
}

// backward yields the paths below n, which has the given path. It reports whether the caller wants more.
func (n *node) backward(path string, yield func(string) bool) bool {
	for _, child := range slices.Backward(n.children) {
		if below := path + "/" + child.name; !child.backward(below, yield) || !yield(below) {
			return false
		}
	}
	return true
}
