package oracle

import (
	"fmt"
	"slices"
	"strconv"
	"strings"

	"schism/zab/zkapi"
)

// zooKeeperNames makes the answers of two servers comparable: the root of the list becomes /R, zxids count from the
// first one of the list, and sessions from 1 in the order in which answers show them.
type zooKeeperNames struct {
	root     string
	first    zkapi.Zxid
	sessions []zkapi.SessionID
}

// short returns text with /R in the place of the root.
func (n *zooKeeperNames) short(text string) string { return strings.ReplaceAll(text, n.root, "/R") }

// describe returns all fields of a reply that are set, but the times and the order of children.
func (n *zooKeeperNames) describe(op *zkapi.Op, out *zkapi.Output) string {
	text := fmt.Sprintf("z%d %s", out.Zxid-n.first, n.result(out.Result))
	for i, part := range out.Results {
		if op.Ops[i].Kind == zkapi.Create {
			part.Stat = zkapi.Stat{} // a known difference: it has none before 3.9 (ZK-4026)
		}
		text += " {" + n.result(part) + "}"
	}
	return text
}

// result describes one operation.
func (n *zooKeeperNames) result(r zkapi.Result) string {
	text := r.Code.String() + field("path", r.Path) + fields("children", slices.Sorted(slices.Values(r.Children))) +
		fields("acl", sortedIdentities(r.ACL))
	if r.Data != "" {
		text += " data " + strconv.Quote(r.Data)
	}
	s := r.Stat
	if s == (zkapi.Stat{}) {
		return text
	}
	if s.EphemeralOwner != 0 && !slices.Contains(n.sessions, s.EphemeralOwner) {
		n.sessions = append(n.sessions, s.EphemeralOwner)
	}
	return text + fmt.Sprintf(" (zxids %d %d %d versions %d %d %d owner %d length %d children %d)", s.Czxid-n.first,
		s.Mzxid-n.first, s.Pzxid-n.first, s.Version, s.Cversion, s.Aversion,
		slices.Index(n.sessions, s.EphemeralOwner)+1, s.DataLength, s.NumChildren)
}

// sortedIdentities returns list with the IDs in order among neighbours of one scheme and with the same rights: the
// scheme auth stands for all identities of a client, which ZooKeeper has in a set.
func sortedIdentities(list []zkapi.ACL) []zkapi.ACL {
	list = slices.Clone(list)
	for rest := list; len(rest) > 0; {
		n := 1
		for n < len(rest) && rest[n].Scheme == rest[0].Scheme && rest[n].Perms == rest[0].Perms {
			n++
		}
		slices.SortFunc(rest[:n], func(a, b zkapi.ACL) int { return strings.Compare(a.ID, b.ID) })
		rest = rest[n:]
	}
	return list
}
