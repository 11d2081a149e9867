// Package zab is ZAB, the atomic broadcast protocol of ZooKeeper, as a state machine that only steps.
//
// # A map of the files
//
// Read the protocol in this order. The phases are those of the paper by Junqueira, Reed and Serafini (ZAB 2011 §IV).
//
//	types.go, message.go         epochs, zxids and messages
//	peer.go                      the state of a server, and the dispatch of its events
//	election.go, connection.go   Fast Leader Election, and its channels
//	discovery.go                 phase 1: a quorum promises a new epoch
//	synchronization.go           phase 2: a quorum takes over the leader's history
//	broadcast.go, history.go     phase 3: proposals and commits
//	storage.go, start.go         the disk, and the restart from it; snapshot.go has compaction
//	quorum.go, reconfig.go       ensembles and their changes, with designated.go
//	rules.go                     each decision as a small function, which a test can replace by a bug
//
// The files ghost*.go and invariants*.go are the checks, which watch the protocol from outside. Begin with
// invariants.go. A comment that names a test says where the rule is shown. The planted bugs that comments name are in
// scenarios/internal/builtin/zoo.
//
// # An example
//
//	// machine is a server with a peer of ZAB. As a leader it proposes one transaction. It prints the committed ones.
//	type machine struct {
//		*zab.Peer
//		applied  zab.Index
//		proposed bool
//	}
//
//	func (m *machine) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
//		m.Peer.Step(now, ev, out)
//		for _, txn := range m.NextCommitted(64) {
//			fmt.Printf("%s %s applies %s: %q\n", now, m.ID(), txn.Zxid, txn.Data)
//			m.applied++
//			m.Applied(m.applied)
//		}
//		if m.Leader() == m.ID() && m.applied == m.CommittedIndex() && !m.proposed {
//			_, m.proposed = m.Propose([]byte("hello"), out)
//		}
//	}
//
//	// Three servers elect a leader, which broadcasts a transaction.
//	func Example() {
//		voters := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
//		sim.Run(sim.Config{
//			Servers: 3,
//			NewServer: func(id sim.NodeID) sim.Machine {
//				return &machine{Peer: zab.New(zab.DefaultConfig(id, voters))}
//			},
//			Chooser: sim.NewSeeded(1),
//			Peers:   sim.Link{Min: time.Millisecond, Max: 10 * time.Millisecond},
//			Limit:   sim.Time(time.Second),
//		})
//		// Output:
//		// 0.308031s n3 applies 1:1: "hello"
//		// 0.310168s n1 applies 1:1: "hello"
//		// 0.310401s n2 applies 1:1: "hello"
//	}
//
// A [Peer] gets events and responds with effects. The machine that contains the peer owns everything around it. After
// each step, this machine takes the results: a snapshot to restore ([Peer.TakeRestore]), committed transactions to
// apply ([Peer.NextCommitted], [Peer.Applied]) and requests that other servers forwarded ([Peer.TakeForwarded]).
//
// Terms are those of Apache ZooKeeper, and functions name the ZooKeeper classes that they follow. Where ZooKeeper is
// known to be wrong, this package keeps the guarantees of the paper: a snapshot has only committed transactions, a
// synchronization changes a follower's history only once NewLeader has arrived, and each write of a synchronization is
// durable before the next one.
//
// Quorums can be majorities, weighted or hierarchical. There can be observers, and a reconfiguration changes the
// ensemble. Servers communicate over FIFO channels.
//
// A promise or an acknowledgement is sent only when the disk has what it is about. The decisions on which safety
// rests are the fields of [Rules], so that a test plants a known bug by replacing one function. A [Ghost] checks the
// invariants from outside: it reads the writes and messages of all servers.
//
// Package zkserver has the sessions, watches and requests of clients.
//
// # Checked rules
//
// A [Conformance] and a [Ghost] check these rules, which are listed by the ID of their violation. The source of a
// rule is a section of the paper, or a part of ZooKeeper.
//   - zab-election-rule: a peer votes for the best history of the newest round, and joins only a quorum's leader
//     (FastLeaderElection).
//   - zab-timer-rule: every phase has a timeout (initLimit, syncLimit).
//   - zab-discovery-rule: an epoch needs a quorum of registrations, then of first promises by peers that are not
//     ahead; learners report their true state (§IV, phase 1).
//   - zab-history-first, zab-ack-durable: the history is durable before the epoch is current, and both before they
//     are acknowledged (§IV, phase 2).
//   - zab-sync-rule: a learner accepts the whole history; peers serve only once a quorum has accepted it
//     (§IV, phase 2).
//   - zab-broadcast-rule: learners get and log every transaction and commit; a leader commits exactly when each
//     ensemble's quorum has acknowledged (§IV, phase 3).
//   - zab-step-down-rule: a leader without a quorum steps down; a disk error stops a peer (syncLimit).
//   - zab-reconfig-rule: an active or saved ensemble is committed, a pending one is in the history, and a new one has
//     a synchronized quorum and a fit designated leader (reconfig).
//   - zab-snapshot-committed, zab-snapshot-first: a snapshot holds committed state, and is durable before the log is
//     cut (ZOOKEEPER-1549).
//   - zab-snapshot-rule: compaction also cuts the log on the disk; a start repairs a log that misses its snapshot.
package zab
