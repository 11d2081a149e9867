// Package kvserver is an etcd-like store, as machines for package sim: the server, which is a raft.Node with a
// revisioned store above it, and the client that plays a list of operations against such servers.
//
//	members := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
//	config := sim.Config{
//		NewServer: func(id sim.NodeID) sim.Machine {
//			return kvserver.NewServer(kvserver.DefaultConfig(id, members))
//		},
//		NewClient: func(id sim.NodeID) sim.Machine {
//			ops := kvserver.StandardWorkload().Draw(chooser, id)
//			return kvserver.NewClient(kvserver.DefaultClientConfig(id, members, ops))
//		},
//		…
//	}
//
// What changes the store, the leases or the membership goes through the log; linearizable reads are answered by the
// leader once Raft has confirmed that it still leads, serializable ones by any voter from what it has, and those of
// keys by learners, too. The leader keeps the time of leases: when it begins to lead it gives each its whole time and
// some more, or what it had left at its last checkpoint, and asks for its end by the log. Watches go over channels,
// to any voter.
//
// The package judges nothing. A client says what it knows: without a session nothing recognises a write that is asked
// for twice, so a write whose answer is lost is Unknown, and is asked for again only where a server has said that it
// did nothing. Within a session the store remembers what it did, and gives the same answer again (Raft §8, thesis
// §6.3).
//
// A client may play a recipe instead of a list: LockWork and ElectionWork make locks and elections of leases, as
// etcd's package concurrency does. They wait by looking again and again.
//
// # Settings that correspond to etcd's
//
// A program that builds its own servers, and relies on several learners or on linearizable leases, must set the field
// of [Config] for that.
//   - Options.Model selects the release. The default is mvcc.Etcd37, and mvcc.Etcd36 differs in two answers.
//   - Options.QuotaBytes is 2 GiB by default. Beyond it, puts and grants fail with ErrNoSpace until the operation
//     disarm.
//   - MaxLearners is etcd's --max-learners, and is 1 by default.
//   - ConfirmLeases makes requests about leases need a quorum. It is off by default, as in etcd. The scenarios
//     etcd/swarm and etcd/crowd draw it, the traps for clients leave it off, and most others turn it on. Without it,
//     pass the history through kvspec.WithoutDeposed before kvspec.JudgeLeases.
//   - ShortLeaseGrace makes a new leader extend each lease by Raft.ElectionMin, as etcd does. By default, it extends
//     it by Raft.ElectionMax.
//   - Raft.ForwardProposals makes followers pass writes on, and answer reads at an index from the leader, instead of
//     naming the leader. It is off by default, unlike in etcd. Swarms draw it.
//   - etcd also has Raft.AnnounceCommits, Raft.EarlyQuorumCheck, Raft.NewcomersVote, Raft.SavedCommit with
//     Raft.SavedTerm, and raft.AtApply as its Raft.ApplyConfigAt.
//
// The scenario etcd/defaults has etcd's value for each of these.
//
// # Differences from etcd 3.7
//
//   - The store has no authentication, and lacks the requests Status, Snapshot and Defragment.
//   - The quota counts the bytes of the stored changes, whereas etcd counts the pages of its database file. So the
//     store reaches its quota later, and a compaction frees space without a defragmentation. The judge of histories
//     accepts ErrNoSpace however much data is stored.
//   - A server without a leader refuses a request at once. In etcd, the request waits until it times out.
//   - A leader keeps sending heartbeats while it syncs, so a slow disk does not depose it. etcd syncs in the loop that
//     sends its messages, and can lose the leadership if a sync takes as long as the election timeout. The word
//     "blocking" of the faults "disk" and "stall disk" has that effect, although it stops the whole server.
//   - After a start, a server at once answers the requests that need no quorum, such as serializable reads, hashes and
//     watches. Until a leader sends it the commit index, it has only the data of its last snapshot. etcd serves no
//     client until it has rejoined a quorum.
//   - Both refuse a membership change after which the active voters would be no quorum (--strict-reconfig-check). But
//     etcd counts a new learner as a voter, so it adds none while one of three voters is down. It also counts a voter
//     as active only once that has been connected for 5 s.
//   - Only the leader takes a membership change, whereas etcd's followers pass one on.
//   - A removed member keeps running, whereas etcd exits, as it does in the scenario etcd/defaults. etcd also exits if
//     its disk is empty and a peer knows it.
//   - A member that is removed and added again keeps its identity, whereas etcd gives it a new ID. To empty its disk
//     in between, use the fault "replace", and not "wipe".
//   - etcd refuses a watch with the watch ID -1. The store answers with the requested ID, unless another watch has that
//     ID, and gives no reason.
//   - A transaction can put a key, and also delete an open-ended range that contains the key. That can crash etcd or
//     lose the key (etcd 22376). The store accepts the transaction, and sends two watch events for the key. The checks
//     would report those events, so no scenario generates such a transaction, and a script cannot call one.
//   - etcd lets a nested transaction delete a key that an earlier one in the same request has put (etcd 16380). The
//     store rejects that request with ErrDuplicateKey.
//
// Joint consensus can change several members at once, but the scenarios use it only to replace one server.
//
// A server takes a corrupted last entry of its log for an interrupted write, and drops the entry even if it was synced.
// If an earlier entry is corrupted, the server refuses to start.
//
// # Checked rules
//
// In the built-in scenarios, a reference implementation executes the committed log, and each reply is compared with
// it when a server sends it. The rules are listed by the ID of their violation:
//   - kv-state-rule: a store has the revisions of the reference, given deduplication, session eviction and the quota.
//   - kv-reply-rule: each field of a reply is right, the remaining TTL included; a linearizable read covers all
//     commits before its arrival.
//   - kv-refusal-rule: a refusal has the right reason, and a request that is definitely refused has no effect.
//   - kv-lease-rule: a lease is revoked at the first expiry check after its deadline, renewed only before it, and
//     checkpointed with its remaining time.
//   - kv-stream-rule: watches are created, refused, fragmented and canceled as requested; no progress precedes their
//     start.
package kvserver
