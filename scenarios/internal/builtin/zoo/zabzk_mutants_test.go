package zoo

import (
	"schism/checker/zkspec"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/zabzk"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkapi"
	"schism/zab/zkserver"
	"schism/zab/ztree"
)

// configured plants a bug by changing the configuration of the servers.
func configured(mutate func(*zkserver.Config)) func(*zabzk.ZabSetup) {
	return func(z *zabzk.ZabSetup) { z.Mutate = mutate }
}

func zabRules(r zab.Rules) func(*zabzk.ZabSetup) {
	return configured(func(c *zkserver.Config) { c.Zab.Rules = &r })
}

func storeRules(r zkserver.Rules) func(*zabzk.ZabSetup) {
	return configured(func(c *zkserver.Config) { c.Rules = &r })
}

func treeRules(r ztree.Rules) func(*zabzk.ZabSetup) {
	return configured(func(c *zkserver.Config) { c.Tree = &r })
}

// decorated plants a bug by decorating the servers.
func decorated(decorate func(*zkserver.Server) zabzk.Decorator) func(*zabzk.ZabSetup) {
	return func(z *zabzk.ZabSetup) { z.Decorate = decorate }
}

// waitsBut plants a bug: the server does not wait for the disk before it fulfils the given duty.
func waitsBut(duty zab.Duty) func(*zabzk.ZabSetup) {
	return zabRules(zab.Rules{Waits: func(d zab.Duty) bool { return d != duty }})
}

// zabMutants are bugs of ZooKeeper. The first letter of an id is the part that has the bug: E is the election, D the
// discovery, S the synchronization, B the broadcast, M the state machine, W watches, R reconfig.
var zabMutants = []zabMutant{
	{"E1", "in an election, a higher server ID can wrongly outrank a newer epoch", zabRules(zab.Rules{
		Supersedes: func(a, b zab.Vote, weight int) bool {
			return weight > 0 && (a.PeerEpoch > b.PeerEpoch || a.PeerEpoch == b.PeerEpoch && a.Zxid > b.Zxid ||
				a.Zxid == b.Zxid && a.Leader > b.Leader)
		}},
	), "zab/zk/swarm", 7, []string{harness.Livelock}},
	{"E2", "the highest server ID wins an election, even with an outdated log", zabRules(zab.Rules{
		Supersedes: func(a, b zab.Vote, weight int) bool { return weight > 0 && a.Leader > b.Leader },
		Ahead:      func(zab.Epoch, zab.Zxid, zab.Epoch, zab.Zxid) bool { return false }},
	), "zab/zk/swarm", 3, []string{zab.LeaderCompleteness, "panic:zab.(*Peer).cutHistory"}},
	{"E10", "exactly half of the servers are mistaken for a quorum", configured(zabzk.HalfQuorum),
		"zab/zk/swarm", 1, []string{zab.OneLeaderPerEpoch, zab.CommitQuorum}},
	{"D1", "a new leader reuses an epoch number instead of choosing a higher one", zabRules(zab.Rules{
		NextEpoch: func(proposed, accepted zab.Epoch) zab.Epoch {
			if accepted > proposed || proposed == 0 {
				return accepted + 1
			}
			return proposed
		}},
	), "zab/zk/interrupted", 2, []string{zab.EpochLater}},
	{"D4", "a follower supports two different leaders in the same epoch", zabRules(zab.Rules{
		Promises: func(accepted, proposed zab.Epoch) (bool, bool) { return proposed >= accepted, true }},
	), "zab/zk/interrupted", 45, []string{zab.OnePromise}},
	{"D5", "a follower acknowledges a proposed epoch before syncing it to disk", waitsBut(zab.DutyPromise),
		"zab/zk/swarm", 1, []string{zab.AckDurable}},
	{"S1", "a follower acknowledges a new leader before the epoch is durable", waitsBut(zab.DutyCurrentEpoch),
		"zab/zk/swarm", 1, []string{zab.AckDurable}},
	{"S1b", "a follower acknowledges a new leader long before it writes the epoch", decorated(newLateEpoch),
		"zab/zk/swarm", 1, []string{zab.AckDurable}},
	{"S2", "a server saves the new epoch before its log is durable", waitsBut(zab.DutyHistory),
		"zab/zk/swarm", 1, []string{zab.HistoryFirst}},
	{"S3", "a follower acknowledges a new leader's log before writing it", zabRules(zab.Rules{
		Accepts: func(_, _ int) int { return 0 }},
	), "zab/zk/swarm", 1, []string{zab.CommitQuorum}},
	{"S4", "a follower acknowledges a new leader's log before syncing it to disk", zabRules(zab.Rules{
		Waits: func(d zab.Duty) bool { return d != zab.DutyHistory && d != zab.DutyCurrentEpoch }},
	), "zab/zk/swarm", 1, []string{zab.AckDurable}},
	{"S11", "a server acts as if its log ended at the last commit that it has seen", zabRules(zab.Rules{
		HistoryEnd: func(logged, committed, saved zab.Position) zab.Position {
			if committed.Index > saved.Index {
				return committed
			}
			return logged
		}},
	), "zab/zk/interrupted", 1, []string{"panic:zab.(*Peer).cutHistory"}},
	{"S13", "an elected leader saves uncommitted transactions in a snapshot", decorated(newTailSaver),
		"zab/zk/dirty-snapshot", 1, []string{"state-divergence"}},
	{"S14", "a follower truncates its log before the leader's snapshot is durable", waitsBut(zab.DutySnapshot),
		"zab/zk/crash-storm", 1, []string{zab.SnapshotFirst}},
	{"S15", "a follower ignores the leader's request to truncate its log", decorated(newNoTrunc),
		"zab/zk/swarm", 2, []string{zab.CommitQuorum}},
	{"S17", "a leader sends no new proposals to a follower that is still synchronizing", decorated(newLateForwarding),
		"zab/zk/busy", 11, []string{zab.Upkeep, zab.LeaderStays}},
	{"S21", "a follower that needs a snapshot gets only the recent transactions", zabRules(zab.Rules{
		ChooseSync: func(last zab.Zxid, h zab.LogView) zab.SyncChoice {
			if c := zab.DefaultRules().ChooseSync(last, h); c.Mode != zab.Snap {
				return c
			}
			return zab.SyncChoice{Mode: zab.Diff, Keep: h.Base}
		}},
	), "zab/zk/crash-storm", 1, []string{"panic:zab.(*Peer).handleSync"}},
	{"B1", "transactions are acknowledged before they are durable", waitsBut(zab.DutyAck),
		"zab/zk/swarm", 1, []string{zab.AckDurable}},
	{"B4", "a leader does not step down when it loses its quorum", zabRules(zab.Rules{
		MayLead: func(*zab.Ensemble, zab.Servers) bool { return true }},
	), "zab/zk/swarm", 1, []string{"service-lag", "liveness-converge"}},
	{"B7", "a server answers a client's sync request without asking the leader", storeRules(zkserver.Rules{
		AsksLeader: func() bool { return false }}), "zab/zk/busy", 1, []string{zkspec.StrictSync}},
	{"B8", "proposals are applied before they are committed", decorated(newHasty),
		"zab/zk/swarm", 1, []string{zab.CommitQuorum}},
	{"M1", "a server marks a multi-operation request as fully applied after only one operation", treeRules(ztree.Rules{
		Processed: func(part, _ int) bool { return part == 0 }},
	), "zab/zk/crash-storm", 1, []string{"state-divergence"}},
	{"M2", "when reapplying its log, a server deletes the wrong ephemeral znodes for a closed session",
		treeRules(ztree.Rules{
			ClosedPaths: func(t *ztree.Tree, s zkapi.SessionID, _ []string) []string { return t.Ephemerals(s) }},
		), "zab/zk/fuzzy-snapshots", 3, []string{"state-divergence"}},
	{"M4", "the validation of a request ignores writes that are still in progress", treeRules(ztree.Rules{
		Outstanding: func(string) bool { return false }},
	), "zab/zk/swarm", 1, []string{zkspec.LinearizableWrites}},
	{"M5", "a closing session can still create an ephemeral znode, which is never deleted", treeRules(ztree.Rules{
		Expired: func(known, _ bool) bool { return !known }},
	), "zab/zk/swarm", 2297, []string{zabzk.OrphanNodes}},
	{"M7", "after a client switches servers, its old requests are executed out of order", storeRules(zkserver.Rules{
		Owns: func(_, _ sim.NodeID) bool { return true }},
	), "zab/zk/moving-clients", 1, []string{zkspec.ClientOrder}},
	{"M8", "a lagging server accepts a client that has seen a newer zxid", storeRules(zkserver.Rules{
		Serves: func(_, _ zkapi.Zxid) bool { return true }},
	), "zab/zk/swarm", 31, []string{zkspec.SessionOrder}},
	{"M10", "a request that should only check a znode's version overwrites its data", treeRules(ztree.Rules{
		OuterCheck: func(op *zkapi.Op) *zkapi.Op {
			return &zkapi.Op{Kind: zkapi.SetData, Path: op.Path, Version: op.Version}
		}},
	), "zab/zk/fuzzy-snapshots", 1, []string{zkspec.ReplyOrder}},
	{"W2", "a client reads changed data before it gets the watch event for that change", storeRules(zkserver.Rules{
		EventsFirst: func() bool { return false }},
	), "zab/zk/watches", 1, []string{zkspec.WatchLost}},
	{"W4", "access lists are lost when a server loads a snapshot", treeRules(ztree.Rules{
		Restored: func([]zkapi.ACL) []zkapi.ACL { return nil }},
	), "zab/zk/fuzzy-snapshots", 1, []string{"state-divergence"}},
	{"R1", "during a reconfig, the new members form a quorum without the old ones", zabRules(zab.Rules{
		InForce: func(active, pending *zab.Ensemble) (*zab.Ensemble, *zab.Ensemble) {
			if pending != nil {
				return pending, nil
			}
			return active, nil
		}},
	), "zab/zk/reconfig", 1, []string{zab.CommitQuorum}},
	{"R3", "a removed leader goes on leading", zabRules(zab.Rules{
		Remains: func(*zab.Ensemble, zab.Slot) bool { return true }},
	), "zab/zk/reconfig", 6, []string{zab.LeaderInEnsemble}},
	{"R5", "during an election, a server ignores a newer membership", zabRules(zab.Rules{
		Adopts: func(_, _ *zab.Ensemble) bool { return false }},
	), "zab/zk/reconfig", 1, []string{"service-lag", "liveness-converge"}},
}
