package raft

import (
	"schism/raft/quorum"
	"schism/sim"
)

// This file answers linearizable reads without writing to the log (Raft §8, thesis §6.4). A leader cannot simply read
// its own state, for two reasons. If it is new, it may not know yet which of its entries are committed. And it may have
// been replaced without knowing, while its successor commits writes. So a read takes three steps:
//
//  1. Wait until the leader has committed an entry of its term, and note the commit index.
//  2. Send a round of heartbeats, and wait until a quorum has answered it.
//  3. Wait until the application has applied the noted index. That is the caller's part.

// reads are the linearizable reads that a leader confirms, in order of their registration.
type reads struct {
	// round is the last round begun.
	round Round
	// pending holds the reads that wait for a quorum to answer their round. unregistered counts those at the end that
	// have no round yet, since they wait for the leader's first commit.
	pending      []pendingRead
	unregistered int
	// done holds the answers. taken counts those at the beginning that TakeReads has returned, and that the next step
	// discards. finished counts all answers so far.
	done     []Read
	taken    int
	finished uint64
}

// pendingRead is a read with the commit index at its registration and the round that confirms it.
type pendingRead struct {
	id    ReadID
	index Index
	round Round
}

// ReadIndex asks a leader for an index at which a read is linearizable. TakeReads returns that index once the node is
// sure that it still led at the time of this call. ReadIndex returns false if the node does not lead, or has too many
// reads waiting.
func (n *Node) ReadIndex(id ReadID, out *sim.Effects) bool {
	if n.role != Leader || len(n.reads.pending) >= n.MaxReads {
		return false
	}

	// A new leader has all committed entries, but its commit index may lag behind that of its predecessor. A read at
	// that index could miss a write that a client has seen succeed. Its first own commit covers them all
	// (TestNewLeaderReadsAfterItsFirstCommit).
	committed, _ := n.log.Term(n.commit)
	if !n.rules.ReadAllowed(committed, n.term) {
		n.reads.pending = append(n.reads.pending, pendingRead{id: id})
		n.reads.unregistered++
		return true
	}

	// Only a round that begins after the read can confirm it. The answers to an earlier one may have left before
	// another leader was elected (TestReadIsConfirmedByARoundBegunAfterIt).
	n.reads.pending = append(n.reads.pending, pendingRead{id, n.commit, n.reads.round + 1})
	n.beginReadRound(out)
	n.confirmReads()
	return true
}

// TakeReads returns the reads that have been answered since it was last called, in the order in which they were asked.
// Only a read that a lease confirms at once can overtake others. The slice is valid until the next call or step.
func (n *Node) TakeReads() []Read {
	if n.reads.taken == len(n.reads.done) {
		return nil
	}
	r := n.reads.done[n.reads.taken:]
	n.reads.taken = len(n.reads.done)
	return r
}

// registerWaiting gives an index and a round to the reads that have waited for the first commit of this term.
func (n *Node) registerWaiting(out *sim.Effects) {
	q := &n.reads
	if q.unregistered == 0 {
		return
	}

	for i := len(q.pending) - q.unregistered; i < len(q.pending); i++ {
		q.pending[i].index, q.pending[i].round = n.commit, q.round+1
	}
	q.unregistered = 0
	n.beginReadRound(out)
	n.confirmReads()
}

// confirmReads finishes the reads whose round a quorum has answered. A later leader needs the vote of one of those
// servers, so none had been elected when that round began.
func (n *Node) confirmReads() {
	q := &n.reads
	registered := len(q.pending) - q.unregistered
	if registered == 0 {
		return
	}

	// The highest round that a quorum has answered is found in the same way as the highest index that a quorum has.
	// The commit quorum is enough, since it overlaps each election quorum. So a leader that can write can also read.
	n.answered[n.self] = q.round
	answered := quorum.CommittedIndex(n.members, n.answered)

	count := 0
	for count < registered && n.rules.ReadConfirmed(answered, q.pending[count].round) {
		q.finish(q.pending[count].answer(true))
		count++
	}
	q.pending = q.pending[:copy(q.pending, q.pending[count:])]
}

// answer returns the answer to p.
func (p *pendingRead) answer(ok bool) Read { return Read{ID: p.id, Index: p.index, OK: ok} }

// finish adds an answer to those to be taken.
func (q *reads) finish(r Read) {
	q.done = append(q.done, r)
	q.finished++
}

// reject answers every pending read in the negative.
func (q *reads) reject() {
	for i := range q.pending {
		q.finish(q.pending[i].answer(false))
	}
	q.pending, q.unregistered = q.pending[:0], 0
}

// forget drops the answers that have been taken.
func (q *reads) forget() {
	if q.taken == len(q.done) {
		q.done, q.taken = q.done[:0], 0
	}
}
