package zkspec_test

import (
	"testing"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/sim"
	"schism/zab/zkapi"
)

// TestAccessListsAreObeyed asks after the nodes /open, which everybody may change, and /own, which c1 may do everything
// with, alice may set, and everybody else may only read.
func TestAccessListsAreObeyed(t *testing.T) {
	alice := "alice:secret"
	own := []zkapi.ACL{{Identity: zkapi.Identity{Scheme: "ip", ID: "c1"}, Perms: zkapi.PermAll},
		{Identity: zkapi.DigestIdentity(alice), Perms: zkapi.PermWrite},
		{Identity: zkapi.Anyone, Perms: zkapi.PermRead}}
	commits := zkspec.CommitsOf(
		zkapi.Delta{Kind: zkapi.CreateTxn, Path: "/open"},
		zkapi.Delta{Kind: zkapi.CreateTxn, Path: "/own", ACL: own},
		zkapi.Delta{Kind: zkapi.SetACLTxn, Path: "/open", ACL: own},
	)
	create := zkapi.Op{Kind: zkapi.Create, Path: "/own", ACL: own}
	set := func(path string) zkapi.Op {
		return zkapi.Op{Kind: zkapi.SetData, Path: path, Version: zkapi.AnyVersion}
	}
	for _, c := range []struct {
		name   string
		client int
		op     zkapi.Op
		// zxid is that of the reply, an update's own.
		zxid  zkapi.Zxid
		code  zkapi.Code
		right bool
	}{
		{"the owner sets", 1, set("/own"), 4, zkapi.OK, true},
		{"the owner may not set", 1, set("/own"), 4, zkapi.NoAuth, false},
		{"a stranger may not set", 2, set("/own"), 4, zkapi.NoAuth, true},
		{"a stranger sets", 2, set("/own"), 4, zkapi.OK, false},
		{"a stranger reads", 2, zkapi.Op{Kind: zkapi.GetData, Path: "/own"}, 3, zkapi.OK, true},
		{"a stranger may not read", 2, zkapi.Op{Kind: zkapi.Exists, Path: "/own"}, 3, zkapi.NoAuth, false},
		{"a stranger creates below", 2, zkapi.Op{Kind: zkapi.Create, Path: "/own/x"}, 4, zkapi.OK, false},
		{"a stranger deletes below", 2, zkapi.Op{Kind: zkapi.Delete, Path: "/own/x"}, 4, zkapi.NoAuth, true},
		{"a stranger sets the list", 2, zkapi.Op{Kind: zkapi.SetACL, Path: "/own"}, 4, zkapi.OK, false},
		{"the owner gets an empty list", 1, zkapi.Op{Kind: zkapi.GetACL, Path: "/own"}, 3, zkapi.OK, false},
		{"before the list was set", 2, set("/open"), 3, zkapi.OK, true},
		{"refused before the list was set", 2, set("/open"), 3, zkapi.NoAuth, false},
		{"since the list was set", 2, set("/open"), 4, zkapi.OK, false},
		{"alice sets", 3, set("/own"), 4, zkapi.OK, true},
		{"alice may not set, with another connection", 3, set("/own"), 4, zkapi.NoAuth, true},
		{"alice creates", 3, zkapi.Op{Kind: zkapi.Create, Path: "/own/x"}, 4, zkapi.OK, false},
		{"a part of a multi", 2, zkapi.Op{Kind: zkapi.Multi, Ops: []zkapi.Op{set("/own")}}, 4, zkapi.OK, false},
		{"a node of the same multi", 2, zkapi.Op{Kind: zkapi.Multi, Ops: []zkapi.Op{
			{Kind: zkapi.Delete, Path: "/own"}, {Kind: zkapi.Create, Path: "/own"}, set("/own")}}, 4, zkapi.OK, true},
	} {
		out := zkapi.Output{Result: zkapi.Result{Code: c.code}, Zxid: c.zxid}
		for range c.op.Ops {
			out.Results = append(out.Results, zkapi.Result{Code: c.code})
		}
		var history []sim.Op
		add := func(client int, in *zkapi.Op, out *zkapi.Output) {
			n := uint64(len(history))
			history = append(history, sim.Op{Client: sim.Client(client), Process: len(history), Input: in, Output: out,
				Outcome: sim.OK, CallSeq: 2*n + 1, ReturnSeq: 2*n + 2})
		}
		add(1, &create, &zkapi.Output{Zxid: 2})
		add(3, &zkapi.Op{Kind: zkapi.AddAuth, Data: alice}, &zkapi.Output{Zxid: 2})
		add(c.client, &c.op, &out)
		if r := zkspec.JudgeAccess(history, commits); (r.Verdict == checker.Valid) != c.right {
			t.Errorf("%s: %v", c.name, r)
		}
	}
}
