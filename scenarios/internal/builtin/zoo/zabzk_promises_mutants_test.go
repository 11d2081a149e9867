package zoo

import (
	"schism/checker/zkspec"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
	"schism/zab/ztree"
)

// promiseMutants are bugs that break a promise of the store in one of two directions.
var promiseMutants = []zabMutant{
	{"", "sessions end after half of their timeout", storeRules(zkserver.Rules{
		Lasts: func(timeout zkapi.Millis) zkapi.Millis { return timeout / 2 },
	}), "zab/zk/swarm", 1, []string{zkserver.Upkeep}},
	{"", "sessions last four times as long as they should", storeRules(zkserver.Rules{
		Lasts: func(timeout zkapi.Millis) zkapi.Millis { return 4 * timeout },
	}), "zab/zk/swarm", 5, []string{zkspec.SessionLate}},
	{"", "followers do not tell the leader which sessions are alive", storeRules(zkserver.Rules{
		Reports: func() bool { return false },
	}), "zab/zk/calm", 1, []string{zkspec.SessionEarly}},
	{"", "any password can resume a session", storeRules(zkserver.Rules{
		Resumes: func(_, _ zkapi.Password) bool { return true },
	}), "zab/zk/crowd", 1, []string{zkspec.SessionRefused}},
	{"", "znodes expire after half of their TTL", treeRules(ztree.Rules{
		Abandoned: func(owner zkapi.SessionID, had bool, age zkapi.Millis) bool {
			return owner == zkapi.ContainerOwner && had || owner.TTL() > 0 && age > owner.TTL()/2
		},
	}), "zab/zk/swarm", 8, []string{zkspec.NodeEarly}},
	{"", "a container znode is deleted too early, before it gets its first child", treeRules(ztree.Rules{
		Abandoned: func(owner zkapi.SessionID, _ bool, age zkapi.Millis) bool {
			return owner == zkapi.ContainerOwner || owner.TTL() > 0 && age > owner.TTL()
		},
	}), "zab/zk/swarm", 4, []string{zkspec.NodeEarly}},
	{"", "a container znode is not deleted after its last child is gone", treeRules(ztree.Rules{
		Abandoned: func(owner zkapi.SessionID, _ bool, age zkapi.Millis) bool {
			return owner.TTL() > 0 && age > owner.TTL()
		},
	}), "zab/zk/swarm", 80, []string{zkspec.NodeLate}},
	{"", "access lists are ignored", treeRules(ztree.Rules{
		Permits: func([]zkapi.ACL, zkapi.Perms, []zkapi.Identity) bool { return true },
	}), "zab/zk/fuzzy-snapshots", 1, []string{zkspec.Access}},
	{"", "only the first entry of an access list counts", treeRules(ztree.Rules{
		Permits: func(acl []zkapi.ACL, perms zkapi.Perms, ids []zkapi.Identity) bool {
			return ztree.Permits(acl[:min(len(acl), 1)], perms, ids)
		},
	}), "zab/zk/fuzzy-snapshots", 1, []string{zkspec.Access}},
}
