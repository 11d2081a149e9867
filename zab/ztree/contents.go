package ztree

import (
	"cmp"
	"fmt"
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
