package zoo

import (
	"slices"
	"testing"
	"time"

	"schism/checker/zkspec"
	"schism/scenarios"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/variant"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
	"schism/zab/ztree"
)

// checkMutants are bugs for which there is a special check or a special scenario.
var checkMutants = []zabMutant{
	{"", "a watch on a znode's list of children never fires", storeRules(zkserver.Rules{
		Tells: func(e zkapi.WatchEvent) (zkapi.WatchEvent, bool) { return e, e.Type != zkapi.NodeChildrenChanged },
	}), "zab/zk/watches", 1, []string{zkspec.WatchLost}},
	{"", "a watch event names the parent instead of the deleted znode", storeRules(zkserver.Rules{
		Tells: func(e zkapi.WatchEvent) (zkapi.WatchEvent, bool) {
			if e.Type == zkapi.NodeDeleted {
				e.Path = zkapi.Parent(e.Path)
			}
			return e, true
		},
	}), "zab/zk/watches", 1, []string{zkspec.WatchUnasked}},
	{"", "watches of the membership get no events", storeRules(zkserver.Rules{
		Tells: func(e zkapi.WatchEvent) (zkapi.WatchEvent, bool) { return e, e.Path != zkapi.ConfigPath },
	}), "zab/zk/reconfig", 1, []string{zkspec.WatchLost}},
	{"", "one-shot watches fire again", treeRules(ztree.Rules{Once: func() bool { return false }}),
		"zab/zk/watches", 1, []string{zkspec.WatchUnasked}},
	{"", "a client that reconnects does not get the events that it missed", treeRules(ztree.Rules{
		Missed: func(zkapi.Zxid, zkapi.Zxid) bool { return false },
	}), "zab/zk/watches", 1, []string{zkspec.WatchLost}},
	{"", "after reconnecting, a client gets the same events again", treeRules(ztree.Rules{
		Missed: func(relative, changed zkapi.Zxid) bool { return changed >= relative },
	}), "zab/zk/watches", 4, []string{zkspec.WatchUnasked}},
	{"", "a server fails to restore a client's watches when the client reconnects", treeRules(ztree.Rules{
		Rejoins: func() bool { return false },
	}), "zab/zk/watches", 1, []string{zkspec.WatchLost}},
	{"", "a client that reconnects forgets its watches on znodes' children", func(s *zabzk.ZabSetup) {
		s.MutateClient = func(c *zkserver.ClientConfig) {
			c.Brings = func(all zkapi.WatchList) zkapi.WatchList {
				all.Child = nil
				return all
			}
		}
	}, "zab/zk/watches", 1, []string{zkspec.WatchList}},

	{"", "a server ignores a disk read error, and starts with empty state", decorated(newForgetfulZK),
		"zab/zk/bad-sectors", 4, []string{zab.EpochSanity}},
	{"ZK-1366", "session timeouts are measured by the wall clock, which can jump", decorated(newWallTimedZK),
		"zab/zk/clock-skew", 18, []string{zkspec.SessionEarly}},
	{"", "a new leader expires sessions that have not timed out",
		storeRules(zkserver.Rules{Refreshes: func() bool { return false }}),
		"zab/zk/isolate-leader", 1, []string{zkspec.SessionEarly}},
	{"", "a read returns the zxid of a transaction that is not yet applied", decorated(newForeteller),
		"zab/zk/busy", 36, []string{zkspec.SameTree}},
	{"", "a queue reuses a sequence number, so the same item appears to be taken twice", treeRules(ztree.Rules{
		Number: func(_, children zkapi.Version) zkapi.Version { return children },
	}), "zab/zk/sequential-queue", 1, []string{zkspec.QueueTwice}},
	{"", "a queue loses items because they are wrongly given a TTL", func(s *zabzk.ZabSetup) {
		s.Recipe = zabzk.SequentialQueue(func(w *zkserver.QueueWork) { w.TTL = 200 }).Recipe
		s.Tune = func(c *zkserver.Config) { c.ContainerEvery = 500 * time.Millisecond }
	}, "zab/zk/sequential-queue", 1, []string{zkspec.QueueLost}},
	{"", "an observer never receives the transactions that were in flight when it joined", zabRules(zab.Rules{
		Informed: func(_, last zab.Index) zab.Index { return last },
	}), "zab/zk/observer-join", 1, []string{zab.LeaderStays}},
}

// TestLostUpdatesAreMissedInTheEnd: a server can be elected although its history is outdated (E2), so acknowledged
// updates are lost. The checks that look into servers would find this at once, but are off. The judge must find it
// after the run: the log, which has no snapshots, lacks updates that clients have seen.
func TestLostUpdatesAreMissedInTheEnd(t *testing.T) {
	s := *scenarios.Must("zab/zk/swarm")
	s.System = variant.SystemWith(&s, func(setup *zabzk.ZabSetup) {
		setup.SnapshotEvery = 1000
		zabRules(zab.Rules{
			Supersedes: func(a, b zab.Vote, weight int) bool { return weight > 0 && a.Leader > b.Leader },
			Ahead:      func(zab.Epoch, zab.Zxid, zab.Epoch, zab.Zxid) bool { return false },
		})(setup)
	})
	runner := harness.NewRunner(&s)
	for seed := uint64(1); seed <= 50; seed++ {
		r := runner.Run(seed, harness.Options{Outside: true})
		if slices.ContainsFunc(r.Violations, func(v *sim.Violation) bool { return v.ID == zkspec.Durable }) {
			t.Logf("seed %d: %v", seed, r.Violations)
			return
		}
	}
	t.Errorf("no run of 50 finds %s", zkspec.Durable)
}
