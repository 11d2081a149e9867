// Package raft is the Raft consensus protocol as a state machine that only steps.
//
// # A map of the files
//
// Read the protocol in this order. The sections are those of the Raft paper; "thesis" means Ongaro's dissertation.
//
//	types.go, message.go     terms, entries and messages (figure 2)
//	node.go                  the state of a server, and the dispatch of its events
//	election.go              votes and pre-votes (§5.2, §5.4.1)
//	replication.go, flow.go  the leader's side of replication, and the rule for commits (§5.3, §5.4.2)
//	follower.go, log.go      the follower's side (§5.3)
//	storage.go, start.go     the disk, and the restart from it
//	read.go, lease.go        linearizable reads (§8)
//	reconfig.go, change.go   membership changes (§6), with membership.go and configs.go
//	snapshot.go              compaction (§7)
//	transfer.go, forward.go  leadership transfer, and proposals at a follower
//	rules.go                 each decision as a small function, which a test can replace by a bug
//
// The files ghost*.go and invariants*.go are the checks, which watch the protocol from outside. Begin with
// invariants.go. A comment that names a test, such as TestElectionRejectsStaleLog, says where the rule is shown. The
// tests in scenarios/examples/classics show the main rules on a whole cluster.
//
// # An example
//
//	// machine is a server with a node of Raft. As a leader it proposes one entry. It prints the committed entries.
//	type machine struct {
//		*raft.Node
//		proposed bool
//	}
//
//	func (m *machine) Step(now sim.Time, ev sim.Event, out *sim.Effects) {
//		m.Node.Step(now, ev, out)
//		if m.Role() == raft.Leader && !m.proposed {
//			_, _, m.proposed = m.Propose([]byte("hello"), out)
//		}
//		for _, entry := range m.NextCommitted(64) {
//			fmt.Printf("%s %s applies entry %d of term %d: %q\n", now, m.ID(), entry.Index, entry.Term, entry.Data)
//			m.Applied(entry.Index)
//		}
//	}
//
//	// Three servers elect a leader, which commits an empty entry and then its proposal.
//	func Example() {
//		voters := []sim.NodeID{sim.Server(1), sim.Server(2), sim.Server(3)}
//		sim.Run(sim.Config{
//			Servers: 3,
//			NewServer: func(id sim.NodeID) sim.Machine {
//				return &machine{Node: raft.New(raft.DefaultConfig(id, voters))}
//			},
//			Chooser: sim.NewSeeded(1),
//			Peers:   sim.Link{Min: time.Millisecond, Max: 10 * time.Millisecond},
//			Limit:   sim.Time(time.Second),
//		})
//		// Output:
//		// 0.425610s n1 applies entry 1 of term 1: ""
//		// 0.429611s n2 applies entry 1 of term 1: ""
//		// 0.433062s n1 applies entry 2 of term 1: "hello"
//		// 0.434499s n3 applies entry 1 of term 1: ""
//		// 0.519872s n3 applies entry 2 of term 1: "hello"
//		// 0.524228s n2 applies entry 2 of term 1: "hello"
//	}
//
// A [Node] gets events and responds with effects. The machine that contains the node owns everything around it. After
// each step, this machine takes the results: a snapshot to restore ([Node.TakeRestore]), committed entries to apply
// ([Node.NextCommitted], [Node.Applied]) and confirmed reads ([Node.TakeReads]).
//
// The package implements
//   - elections with pre-votes; leaders that step down without a quorum; followers that vote for nobody while they hear
//     from a leader;
//   - replication in batches, without waiting for responses, while the leader writes its own log;
//   - compaction, and snapshots that are sent in chunks;
//   - linearizable reads without a write, confirmed by a round of messages or by a lease;
//   - leadership transfer;
//   - learners, and changes of the [Membership] by one server at a time or through a joint one, which take effect when
//     they are appended or when they are applied ([ConfigTime]).
//
// A vote or an acknowledgement is sent only when everything written before it is durable. The decisions on which safety
// rests are the fields of [Rules], so that a test plants a known bug by replacing one function. A [Ghost] checks the
// invariants from outside: it reads the writes and messages of all nodes.
//
// A node has no clock and no random numbers: the world draws its election timeouts. It does no I/O. Package kvserver
// applies entries, keeps client sessions and routes requests.
//
// # Checked rules
//
// A [Conformance] and a [Ghost] check these rules, which are listed by the ID of their violation. The sections are
// those of the Raft paper, or of Ongaro's thesis.
//   - raft-term-rule: a later term is adopted, also that of a candidate's commit; a leader of an earlier one is
//     rejected (§5.1).
//   - raft-term-sanity: no snapshot or saved commit is durable before the term that brought its commit (thesis §3.8).
//   - raft-timer-rule: timeouts are random, in range and always set; of all messages, only a leader's
//     or a granted request for a vote restarts one (figure 2).
//   - raft-vote-rule: a vote or pre-vote is granted exactly if term, earlier vote, log, current leader and lease
//     allow it (§5.4.1, thesis §4.2.3, §9.6).
//   - raft-one-vote: term and vote are durable before they are sent, except in a pre-vote (figure 2).
//   - raft-campaign-rule: only an eligible voter campaigns; it asks all voters, and needs a quorum of this campaign
//     in both halves of a joint membership (§5.2, thesis §4.3).
//   - raft-follower-rule: a follower accepts exactly the matching entries, commits no further, and acknowledges them
//     once durable (§5.3).
//   - raft-replication-rule: a leader appends an empty entry, and sends heartbeats to all members; it commits an
//     entry of its term exactly when a quorum of its present members has acknowledged that entry to it (§5.3, §8).
//   - raft-commit-quorum: only an entry of the current term is committed by counting (§5.4.2).
//   - raft-limit-rule: batches, chunks, entries in flight and uncommitted entries keep their limits (thesis §10.2).
//   - raft-step-down-rule: a leader without a quorum steps down and releases its transfer and lease; a disk error
//     stops a node (thesis §6.2).
//   - raft-transfer-rule: a transfer stops proposals, and goes to a voter with the whole log; only the current
//     leader's is obeyed (thesis §3.10).
//   - raft-config-safety: one membership change at a time, after a commit in the term; a removed leader steps down
//     (thesis §4.1, and its correction of 2015).
//   - raft-membership-rule: a promoted learner has caught up; a change leaves a live quorum; removed servers get no
//     entries (thesis §4.2.1).
//   - raft-read-rule: a read needs a commit in the term, and a quorum's answers to a round that began after it
//     (thesis §6.4).
//   - raft-lease-rule: a lease runs from the start of a quorum's round, less the drift, and ends with a transfer
//     (thesis §6.4.1).
//   - raft-upkeep: a leader has a lease once a commit quorum has answered for one; a node syncs its writes.
//   - raft-snapshot-prefix: a snapshot holds committed state, and is durable before the log is cut (§7).
//   - raft-snapshot-rule: chunks and installed snapshots are acknowledged; compaction also cuts the log on the disk;
//     a start repairs a log that misses its snapshot (figure 13).
package raft
