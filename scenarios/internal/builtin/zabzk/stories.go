package zabzk

import (
	"time"

	"schism/checker"
	"schism/checker/zkspec"
	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/builtin/locks"
	"schism/scenarios/internal/plans/faultplan"
	"schism/sim"
	"schism/zab"
	"schism/zab/zkserver"
)

// ZabZKStories test features that only a service with sessions and local reads has. They have no twins among the
// scenarios of Raft.
var ZabZKStories = []*harness.Scenario{
	{
		Name: "zab/zk/session-expiry", Servers: 5, Clients: 4,
		Doc:    "Clients are cut off until their sessions expire: ephemeral nodes are deleted with the session",
		Plan:   lonelyClients(3 * time.Second),
		Budget: faultplan.Partitions,
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"session-expired", "client-lost-session", "session-reopened"},
		System: NewZabZK(SessionExpiry()),
	},
	{
		Name: "zab/zk/sync-read", Servers: 5, Clients: 6,
		Doc:    "Reads after a sync through the quorum: a deposed leader must not answer with old values",
		Plan:   faultplan.Standstills(4, syncReaders),
		Budget: faultplan.FrozenReaders,
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{harness.MarkTwoLeaders, harness.MarkMajorityAcked, "quorum-lost"},
		System: NewZabZK(syncRead(true)),
	},
	{
		Name: "zab/zk/pipe-sync", Servers: 5, Clients: 6,
		Doc:    "Reads after a sync that does not ask a quorum, as in ZooKeeper: stale reads (must be found)",
		Plan:   faultplan.Standstills(4, syncReaders),
		Budget: faultplan.FrozenReaders,
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{harness.MarkTwoLeaders}, Finds: []string{zkspec.StrictSync},
		System: NewZabZK(syncRead(false)),
	},
	{
		Name: "zab/zk/lock", Servers: 5, Clients: 5,
		Doc:    "A lock by ephemeral nodes, with fencing tokens: a client that pauses too long must not write",
		Plan:   faultplan.Sleepers(2),
		Budget: faultplan.Pauses,
		HealAt: 8 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{"session-expired", "client-lost-session", "write-fenced"},
		System: NewZabZK(Locking(true, nil)),
	},
	{
		Name: "zab/zk/unsafe-lock", Servers: 5, Clients: 5,
		Doc:    "The same lock without fencing: two clients hold it, and both write (must be found)",
		Plan:   faultplan.Sleepers(2),
		Budget: faultplan.Pauses,
		HealAt: 8 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"session-expired", "write-late"}, Finds: []string{checker.Fencing, checker.BelievedExclusion},
		System: NewZabZK(Locking(false, nil)),
	},
	{
		Name: "zab/zk/observer-join", Servers: 6, Clients: 4,
		Doc:    "An observer and a follower fall behind during writes, and catch up by a diff or a snapshot",
		Plan:   comings(4),
		Budget: faultplan.Crashes,
		HealAt: 4 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{"observer-Snap", "observer-Diff", "sync-Snap", "sync-Diff", "snapshot-installed"},
		System: NewZabZK(ZabSetup{Workload: znodes(65), SnapshotEvery: 12,
			ensemble: zab.Ensemble{Voters: 0b011111, Observers: 0b100000}}),
	},
	{
		Name: "zab/zk/reconfig", Servers: 5, Clients: 4,
		Doc: "Reconfiguration: each change of the membership meets a partition or a crash",
		Plan: faultplan.FaultsOnMark(reconfigHeal, 6, faultplan.MeetAnything, "reconfig-proposed",
			"reconfig-activated"),
		Budget: faultplan.PartitionsAndCrashes,
		HealAt: reconfigHeal, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want: []string{harness.MarkMajorityAcked, "reconfig-proposed", "reconfig-activated", "quorum-lost",
			"history-truncated", harness.MarkChangeCut, harness.MarkChangeCrash},
		System: NewZabZK(reconfiguring()),
	},
	{
		Name: "zab/zk/sequential-queue", Servers: 5, Clients: 5,
		Doc:    "A queue of sequential nodes, with two producers and three consumers, while leaders are isolated",
		Plan:   faultplan.Episodes(nemesis.IsolateLeader, nemesis.IsolateLeader, nemesis.IsolateLeader),
		Budget: faultplan.Partitions,
		HealAt: 3 * faultplan.EpisodeSlot, Settle: time.Minute, Network: faultplan.LAN, Disk: faultplan.SSD,
		Want:   []string{harness.MarkMajorityAcked, "quorum-lost", "history-truncated"},
		System: NewZabZK(SequentialQueue(nil)),
	},
}

// SessionExpiry returns the setup of zab/zk/session-expiry.
func SessionExpiry() ZabSetup {
	return ZabSetup{
		Workload: zkserver.Workload{
			Ops: 65, Keys: 6,
			Mix: zkserver.Mix{Get: 3, Exists: 3, Children: 1, Set: 1, Create: 1, Ephemeral: 6, Sequential: 1,
				Delete: 3},
			ThinkMin: 100 * time.Millisecond, ThinkMax: 900 * time.Millisecond,
		},
		SnapshotEvery: 50,
		Checks:        []func([]sim.Op) checker.Report{zkspec.JudgeSessionEnd},
	}
}

// Locking returns the setup of zab/zk/lock, and without fencing that of zab/zk/unsafe-lock. change, if not nil, adds a
// bug to the clients.
func Locking(fenced bool, change func(*zkserver.LockWork)) ZabSetup {
	work := zkserver.LockWork{
		Rounds: 14, WritesMin: 2, WritesMax: 8, Resource: sim.Client(5),
		ThinkMin: 50 * time.Millisecond, ThinkMax: 400 * time.Millisecond,
	}
	if change != nil {
		change(&work)
	}
	lock := zkspec.Lock{Claims: locks.WritesToResource, Timeout: zabSession}
	checks := []locks.Histories{locks.JudgeFencing, locks.Exclusion(checker.MutualExclusion, lock.Held)}
	if !fenced {
		checks = append(checks, locks.Exclusion(checker.BelievedExclusion, lock.Believed))
	}
	return ZabSetup{
		Recipe:        work.Draw,
		resource:      work.Resource,
		fenced:        fenced,
		SnapshotEvery: 50,
		Checks:        checks,
	}
}

// zabSession is the duration of sessions. Clients ask for a longer one and get the maximum, which is 20 ticks.
const zabSession = 20 * zabTick

// SequentialQueue returns the setup of zab/zk/sequential-queue. change, if not nil, adds a bug to the clients.
func SequentialQueue(change func(*zkserver.QueueWork)) ZabSetup {
	pauses := zkserver.QueueWork{ThinkMin: 100 * time.Millisecond, ThinkMax: 900 * time.Millisecond}
	if change != nil {
		change(&pauses)
	}
	puts, takes := pauses, pauses
	puts.Items, takes.Looks = 50, 60
	return ZabSetup{
		Recipe: func(c sim.Chooser, id sim.NodeID) zkserver.Recipe {
			if id.Number() <= 2 {
				return puts.Draw(c, id)
			}
			return takes.Draw(c, id)
		},
		SnapshotEvery: 50,
		Checks: []func([]sim.Op) checker.Report{func(history []sim.Op) checker.Report {
			return zkspec.JudgeQueue(history, zkserver.QueuePath)
		}},
	}
}

// comings returns a plan in which the last server, an observer, and one of the others repeatedly crash and restart, in
// turn after a short time and after a long one, in which they miss many transactions.
func comings(times int) nemesis.Plan {
	return faultplan.PlanOf(func(p *faultplan.PlanBuilder, servers, _ []sim.NodeID) {
		observer := nemesis.Nodes(servers[len(servers)-1])
		for i := range times {
			other := nemesis.Nodes(servers[p.Pick(len(servers)-1)])
			begin := time.Duration(i)*faultplan.EpisodeSlot + p.Within(faultplan.CalmMin, faultplan.CalmMax)
			p.At(begin, nemesis.Crash{Target: observer})
			p.At(begin, nemesis.Crash{Target: other, Loss: sim.PowerLoss{Drop: 50 * sim.Percent}})
			lo, hi := faultplan.EpisodeMin, faultplan.EpisodeMax
			if i%2 == 0 {
				lo, hi = faultplan.EpisodeMin/10, faultplan.EpisodeMin/3
			}
			p.At(begin+p.Within(lo, hi), nemesis.Restart{Target: observer})
			p.At(begin+p.Within(lo, hi), nemesis.Restart{Target: other})
		}
	})
}

// observerSyncs is a [sim.Observer] that marks how a server without a vote catches up with its leader: "observer-Snap",
// "observer-Diff" or "observer-Trunc".
type observerSyncs struct {
	observers zab.Servers
	run       *harness.Run
}

// Observe implements [sim.Observer].
func (j *observerSyncs) Observe(_ sim.View, s *sim.StepInfo) error {
	if s.Node.IsClient() || s.Node.Number() < 1 || !j.observers.Has(zab.Slot(s.Node.Number()-1)) {
		return nil
	}
	if m, ok := s.Event.Msg.(*zab.Sync); ok && s.Event.Kind == sim.Receive {
		j.run.Mark(s, "observer-"+m.Kind())
	}
	return nil
}

// lonelyClients returns a plan in which each client in turn is cut off from all servers: the first, third and so on for
// at least the duration expiry, the others for one to two thirds of it.
func lonelyClients(expiry time.Duration) nemesis.Plan {
	return faultplan.PlanOf(func(p *faultplan.PlanBuilder, servers, clients []sim.NodeID) {
		for i, client := range clients {
			begin := time.Duration(i)*faultplan.EpisodeSlot + p.Within(faultplan.CalmMin, faultplan.CalmMax)
			lo, hi := expiry, faultplan.EpisodeMax
			if i%2 == 1 {
				lo, hi = expiry/3, 2*expiry/3
			}
			p.At(begin, nemesis.Split{Groups: [][]sim.NodeID{{client}, servers}})
			p.At(begin+p.Within(lo, hi), nemesis.Recover{})
		}
	})
}

// syncReaders is the number of clients of zab/zk/sync-read that only read.
const syncReaders = 3

// syncRead returns the setup of zab/zk/sync-read, and without quorum that of zab/zk/pipe-sync, in which syncs do not go
// through the quorum. Half of the clients only read, since a leader does not answer a sync while an earlier write waits
// for its quorum.
func syncRead(quorum bool) ZabSetup {
	return ZabSetup{
		Workload: zkserver.Workload{
			Ops: 60, Keys: 2, Mix: zkserver.Mix{Get: 1, Set: 3, Create: 1}, SyncedGets: true,
			ThinkMin: 100 * time.Millisecond, ThinkMax: 900 * time.Millisecond,
		},
		readerWorkload: zkserver.Workload{
			Ops: 180, Keys: 2, Mix: zkserver.Mix{Get: 1}, SyncedGets: true,
			ThinkMin: 100 * time.Millisecond, ThinkMax: 600 * time.Millisecond,
		},
		readers:       syncReaders,
		SnapshotEvery: 50,
		Tune:          func(c *zkserver.Config) { c.QuorumSync = quorum },
		Checks:        []func([]sim.Op) checker.Report{zkspec.JudgeStrictSync},
	}
}
