package zkspec

import (
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
	"schism/zab/zkapi"
)

// Access is the ID of the violation that an access list is not obeyed: a client may do what the list of a node forbids,
// or is refused what the list allows.
const Access = "access"

// JudgeAccess judges Access in the replies of a history. commits has the transactions that gave nodes their lists.
func JudgeAccess(history []sim.Op, commits *Commits) checker.Report {
	report := checker.Passed(Access, 0)
	guarding := func(op sim.Op) bool { in, ok := op.Input.(*zkapi.Op); return !ok || setsACL(in) }
	if commits.gap || !slices.ContainsFunc(history, guarding) {
		return report
	}
	replies, err := answered(history)
	if err != nil {
		return checker.NotTold(Access, err.Error())
	}
	a := access{people: map[sim.NodeID][]zkapi.Identity{}}
	a.lists.reset()
	for _, c := range commits.list {
		if txn, err := zkapi.DecodeTxn(c.data); err == nil {
			a.lists.read(c.zxid, &txn)
		}
	}
	for i := range replies {
		if in := replies[i].in; in.Kind == zkapi.AddAuth {
			a.people[replies[i].client] = append(a.people[replies[i].client], zkapi.DigestIdentity(in.Data))
		}
	}
	for i := range replies {
		r := &replies[i]
		if !r.updates() && !r.reads() || report.Verdict == checker.Invalid {
			continue
		}
		if why := a.judge(r); why != "" {
			report.Verdict, report.Reason = checker.Invalid, why+": "+r.String()
			report.Core, report.Blocked = []sim.Op{*r.op}, 0
		}
	}
	report.Examined(a.judged, "answers that access lists decide")
	return report
}

// setsACL reports whether the operation gives a node a list that forbids something.
func setsACL(in *zkapi.Op) bool {
	return guards(in.ACL) || slices.ContainsFunc(in.Ops, func(op zkapi.Op) bool { return guards(op.ACL) })
}

// access has what decides who may do what.
type access struct {
	lists journal
	// people has the identities that each client has ever asked for. It may have lost them with a connection.
	people map[sim.NodeID][]zkapi.Identity
	judged int
}

// judge returns what is wrong with a reply, "" if nothing is.
func (a *access) judge(r *reply) string {
	seen := r.zxid
	if r.updates() {
		seen-- // it was checked before it was done
	}
	if r.in.Kind == zkapi.GetACL && r.out.Code == zkapi.OK && !a.shows(r) {
		return "the node has another access list, or the client may not see its digests"
	}
	if r.in.Kind != zkapi.Multi {
		return a.one(r.client, r.in, r.out.Code, seen)
	}
	for i := range min(len(r.in.Ops), len(r.out.Results)) {
		if in := &r.in.Ops[i]; !moved(r.in.Ops[:i], guardOf(in)) {
			if why := a.one(r.client, in, r.out.Results[i].Code, seen); why != "" {
				return why
			}
		}
	}
	return ""
}

// shows reports whether the reply to a GetACL has the list of the node: as it is for a client that may administer the
// node, and with x in the place of each digest for the others.
func (a *access) shows(r *reply) bool {
	list := a.lists.at(r.in.Path, r.zxid).acl
	if list == nil {
		list = zkapi.OpenACL()
	}
	hidden := slices.Clone(list)
	for i, entry := range hidden {
		if user, _, _ := strings.Cut(entry.ID, ":"); entry.Scheme == "digest" {
			hidden[i].ID = user + ":x"
		}
	}
	known := evident(r.client)
	return slices.Equal(r.out.ACL, list) && allows(list, zkapi.PermAdmin, append(known, a.people[r.client]...)) ||
		slices.Equal(r.out.ACL, hidden) && !allows(list, zkapi.PermAdmin, known)
}

// evident returns the identities that a client has without asking for them.
func evident(client sim.NodeID) []zkapi.Identity {
	return []zkapi.Identity{zkapi.Anyone, {Scheme: "ip", ID: client.String()}}
}

// moved reports whether one of the operations, which come before in the same Multi, may have changed which node is at
// path.
func moved(before []zkapi.Op, path string) bool {
	return slices.ContainsFunc(before, func(op zkapi.Op) bool {
		return op.Kind != zkapi.SetData && strings.HasPrefix(path, op.Path)
	})
}

// one judges the code that a client got for an operation on the tree as it was after the transaction seen.
func (a *access) one(client sim.NodeID, in *zkapi.Op, code zkapi.Code, seen zkapi.Zxid) string {
	path := guardOf(in)
	if code != zkapi.OK && code != zkapi.NoAuth || zkapi.CheckPath(path) != nil {
		return ""
	}
	node := a.lists.at(path, seen)
	if !node.there || node.acl == nil && code == zkapi.OK {
		return ""
	}
	a.judged++
	known := evident(client)
	need := permissionFor[in.Kind]
	switch {
	case code == zkapi.OK && !allows(node.acl, need, append(known, a.people[client]...)):
		return "the access list of " + path + " forbids it"
	case code == zkapi.NoAuth && (node.acl == nil || allows(node.acl, need, known)):
		return "the access list of " + path + " allows it"
	}
	return ""
}

// permissionFor has the permission that each kind of operation takes; of several, one is enough.
var permissionFor = map[zkapi.OpKind]zkapi.Perms{
	zkapi.Create: zkapi.PermCreate, zkapi.Delete: zkapi.PermDelete, zkapi.SetData: zkapi.PermWrite,
	zkapi.SetACL: zkapi.PermAdmin, zkapi.Check: zkapi.PermRead, zkapi.Exists: zkapi.PermRead,
	zkapi.GetData: zkapi.PermRead, zkapi.GetChildren: zkapi.PermRead, zkapi.GetACL: zkapi.PermRead | zkapi.PermAdmin,
}

// guardOf returns the node whose list decides about an operation: the parent, if a node comes or goes.
func guardOf(in *zkapi.Op) string {
	if in.Kind == zkapi.Create || in.Kind == zkapi.Delete {
		return zkapi.Parent(in.Path)
	}
	return in.Path
}

// allows reports whether the list gives one of the people one of the permissions.
func allows(list []zkapi.ACL, need zkapi.Perms, people []zkapi.Identity) bool {
	return slices.ContainsFunc(list, func(entry zkapi.ACL) bool {
		return entry.Perms&need != 0 && slices.Contains(people, entry.Identity)
	})
}
