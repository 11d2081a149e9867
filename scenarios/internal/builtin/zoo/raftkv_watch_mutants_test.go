package zoo

import (
	"schism/checker/kvspec"
	"schism/raft/kvapi"
	"schism/raft/kvserver"
	"schism/raft/mvcc"
)

// watchMutants are bugs of watches, most of them etcd's.
var watchMutants = []raftMutant{
	{"etcd 20221", "a watch gets events from before its requested start revision", inServers(kvserver.Rules{
		Begins: func(asked, revision kvapi.Revision) kvapi.Revision {
			if asked == 0 || asked > revision {
				return revision + 1
			}
			return asked
		},
	}), "etcd/watch", 1, []string{kvspec.WatchUnique, kvspec.WatchResumable}},
	{"etcd 17529", "a lagging watch silently skips events", inServers(kvserver.Rules{
		Continues: func(_, revision kvapi.Revision) kvapi.Revision { return revision + 1 },
	}), "etcd/watch", 1, []string{kvspec.WatchReliable, kvspec.WatchBookmarkable, kvspec.WatchComplete}},
	{"etcd 15220", "a progress notification wrongly tells a lagging watch that it is up to date",
		inServers(kvserver.Rules{
			Progresses: func(_, _ kvapi.Revision) bool { return true },
		}), "etcd/watch", 203, []string{kvspec.WatchBookmarkable}},
	{"etcd 19179", "compaction at revision N drops a delete event at N, which watches still need", inStores(mvcc.Rules{
		Keeps: func(deleted bool, _, _ kvapi.Revision) bool { return !deleted },
	}), "etcd/watch", 11, []string{kvspec.WatchResumable, kvspec.WatchReliable, kvspec.WatchAtomic}},
	{"", "watches never begin", around(newHeedless), "etcd/watch", 1, []string{kvspec.WatchComplete}},
	{"", "a server needlessly cancels watches", around(newFickle), "etcd/watch", 1, []string{kvspec.WatchCanceled}},
	{"", "a watch gets events that its filter should exclude", around(newUnfiltered),
		"etcd/watch", 1, []string{kvspec.WatchFilter}},
	{"", "events are sorted by key instead of by revision", around(newRetelling(byKey)),
		"etcd/watch", 1, []string{kvspec.WatchOrdered}},
	{"", "events lack the previous value", around(newRetelling(func(m *kvapi.WatchResponse) {
		for i := range m.Events {
			m.Events[i].Prev = nil
		}
	})), "etcd/watch", 1, []string{kvspec.WatchPrevKV}},
	{"", "an event's field for the previous value holds the new value",
		around(newRetelling(func(m *kvapi.WatchResponse) {
			for i := range m.Events {
				if e := &m.Events[i]; e.Prev != nil {
					e.Prev = &e.KV
				}
			}
		})), "etcd/watch", 1, []string{kvspec.WatchPrevKV}},
	{"", "a watch that asks for compacted events gets later events instead of an error", inStores(mvcc.Rules{
		Compacted: func(_, _ kvapi.Revision) bool { return false },
	}), "etcd/watch", 4, []string{kvspec.WatchResumable, kvspec.WatchReliable}},
	{"", "a compaction at revision N makes N unreadable, not just the older revisions", inStores(mvcc.Rules{
		Compacted: func(r, compacted kvapi.Revision) bool { return r <= compacted },
	}), "etcd/watch", 2, []string{kvspec.WatchCompacted, kvspec.SerializableReads}},
	{"", "a new leader forgets that a lease was renewed, and expires it early", inServers(kvserver.Rules{
		Clears: func() bool { return false },
	}), "etcd/lease-checkpoint", 95, []string{kvspec.LeaseKept}},
	{"", "the keys of a revoked lease are not deleted atomically", inStores(mvcc.Rules{
		Revoked: func(keys []string) (apart [][]string) {
			for i := range keys {
				apart = append(apart, keys[i:i+1])
			}
			return apart
		},
	}), "etcd/watch", 7, []string{kvspec.WatchFaithful}},
}
