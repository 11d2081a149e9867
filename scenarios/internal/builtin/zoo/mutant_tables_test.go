package zoo

import (
	"schism/scenarios/internal/builtin/raftkv"
	"schism/scenarios/internal/builtin/zabzk"
)

// mutantTable is a list of mutants with the title that it has in README.md.
type mutantTable[Setup any] struct {
	title   string
	mutants []mutant[Setup]
}

// raftTables and zabTables have all mutants of the two systems. Their bugs have different names.
var (
	raftTables = []mutantTable[raftkv.RaftSetup]{
		{"Raft", protocolMutants},
		{"Raft under frequent elections", raftElectionMutants},
		{"Raft: changes of the membership", memberMutants},
		{"The etcd-like store and its reads", raftMutants},
		{"The etcd-like store: rare requests", requestMutants},
		{"Locks, elections and leases", recipeMutants},
		{"The etcd-like store: watches, compaction and leases", watchMutants},
		{"Availability of Raft", serviceMutants},
	}
	zabTables = []mutantTable[zabzk.ZabSetup]{
		{"ZAB and the ZooKeeper-like store", zabMutants},
		{"ZAB when elections choose an outdated leader", zabElectionMutants},
		{"The ZooKeeper-like store: rare requests and settings", zabRequestMutants},
		{"The ZooKeeper-like store: sessions, watches and queues", checkMutants},
		{"The ZooKeeper-like store: expiry and access control", promiseMutants},
		{"Availability of ZAB", zabServiceMutants},
	}
)
