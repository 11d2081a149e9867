package zoo

import (
	"schism/raft"
	"schism/sim"
	"schism/zab"
)

// zabElectionMutants are bugs of ZAB that good elections hide: a leader that was chosen well has the longest history,
// so that nothing depends on the checks of discovery.
var zabElectionMutants = []zabMutant{
	{"", "a leader chooses its epoch before a quorum has connected", zabRules(zab.Rules{
		EpochOpen: func(_ *zab.Ensemble, connected zab.Servers, self zab.Slot) bool { return connected.Has(self) },
	}), "zab/zk/bad-elections", 1, []string{"panic:zab.(*Peer).handleSync"}},
	{"", "a leader chooses its epoch after hearing from one follower instead of a quorum", zabRules(zab.Rules{
		EpochOpen: func(_ *zab.Ensemble, connected zab.Servers, self zab.Slot) bool {
			return connected.Has(self) && connected.Len() >= 2
		},
	}), "zab/zk/bad-elections", 1, []string{"panic:zab.(*Peer).handleSync"}},
	{"", "a new ZAB leader fails to step down when a follower has a newer log", zabRules(zab.Rules{
		Ahead: func(zab.Epoch, zab.Zxid, zab.Epoch, zab.Zxid) bool { return false },
	}), "zab/zk/bad-elections", 1, []string{"panic:zab.(*Peer).handleSync"}},
	{"", "a new ZAB leader fails to step down when a follower has a longer log of the same epoch", zabRules(zab.Rules{
		Ahead: func(follower zab.Epoch, _ zab.Zxid, leader zab.Epoch, _ zab.Zxid) bool { return follower > leader },
	}), "zab/zk/bad-elections", 6, []string{"panic:zab.(*Peer).cutHistory"}},
}

// raftElectionMutants are bugs of Raft that come to light when one leader follows the other.
var raftElectionMutants = []raftMutant{
	{"", "a voter changes its vote in favour of a candidate with a higher ID", inRaft(raft.Rules{
		VoteFree: func(vote, candidate sim.NodeID) bool { return vote <= candidate },
	}), "raft/kv/bad-elections", 1, []string{raft.OneVote}},
	{"", "a leader commits entries of the previous term by counting replicas", inRaft(raft.Rules{
		CommitAllowed: func(entry, term raft.Term) bool { return entry+1 >= term },
	}), "raft/kv/bad-elections", 4, []string{raft.CommitQuorum}},
	{"", "a leader counts one unsynced entry of its own towards the quorum", inRaft(raft.Rules{
		LeaderAck: func(durable, last raft.Index) raft.Index { return min(durable+1, last) },
	}), "raft/kv/bad-elections", 1, []string{raft.CommitQuorum}},
}
