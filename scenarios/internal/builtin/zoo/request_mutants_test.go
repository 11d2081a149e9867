package zoo

import (
	"schism/checker"
	"schism/checker/zkspec"
	"schism/raft/kvapi"
	"schism/raft/mvcc"
	"schism/zab"
	"schism/zab/zkserver"
	"schism/zab/ztree"
)

// requestMutants are bugs of the store over Raft that only some requests show: reads of old revisions, transactions
// that break a rule, puts that keep a part of the key.
var requestMutants = []raftMutant{
	{"", "after a compaction at revision N, a read at N-1 succeeds instead of failing", inStores(mvcc.Rules{
		Compacted: func(r, compacted kvapi.Revision) bool { return r+1 < compacted },
	}), "raft/kv/swarm", 86, []string{checker.Linearizability}},
	{"", "a server accepts an invalid transaction that puts one key twice", inStores(mvcc.Rules{
		Disjoint: func(bool) bool { return true },
	}), "raft/kv/swarm", 5, []string{checker.Linearizability}},
	{"", "a failed transaction is partly applied", inStores(mvcc.Rules{
		Checked: func(kvapi.Code) kvapi.Code { return kvapi.OK },
	}), "raft/kv/swarm", 4, []string{checker.Linearizability}},
	{"", "a put detaches the key's lease although the client asked to keep the lease", inStores(mvcc.Rules{
		Attached: func(_, given kvapi.LeaseID, _ bool) kvapi.LeaseID { return given },
	}), "raft/kv/swarm", 128, []string{checker.Linearizability}},
}

// zabRequestMutants are bugs of ZAB and its store that only some requests or settings show.
var zabRequestMutants = []zabMutant{
	{"", "later requests are validated as if a failed multi-operation request had taken effect", treeRules(ztree.Rules{
		Rollback: func(_, after int) int { return after },
	}), "zab/zk/swarm", 117, []string{zkspec.LinearizableWrites}},
	{"", "quorums ignore the weights of the servers", configured(func(c *zkserver.Config) {
		most := func(e *zab.Ensemble, have zab.Servers) bool { return 2*(have&e.Voters).Len() > e.Voters.Len() }
		c.Zab.Rules = &zab.Rules{Quorum: most, MayLead: most}
	}), "zab/zk/swarm", 4, []string{zab.CommitQuorum, zab.HandshakeMoves}},
}
