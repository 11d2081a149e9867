package raft

import (
	"time"

	"schism/raft/quorum"
	"schism/sim"
)

// lease lets a leader answer reads without a round of messages (thesis §6.4.1). With each answer to its leader, a
// follower grants a lease: it votes for no other server during Config.Lease. Once a quorum has answered, no other
// leader can be elected until the first of these grants ends. The leader counts from the beginning of the round, which
// is before any follower has begun to count:
//
//	leader    round 7 begins |-------- lease --------|
//	follower          hears it |----------- granted -----------|
//
// Unlike the rest of Raft, this relies on clocks whose drift is bounded. The fields have these invariants:
//
//  1. begun is in ascending order of rounds and of times, and has at most maxBegun elements.
//  2. On a node that does not lead, begun is empty, until is 0 and over is false.
type lease struct {
	// begun holds the start times of rounds that no quorum has answered yet. A round that is not listed counts as the
	// last listed one before it, which is safe because that began earlier.
	begun []begunRound
	// until is when the lease ends, on the node's own clock; 0 if there never was one in this term.
	until sim.Time
	// over is set once the leader has told another server to campaign. Voters obey a transfer despite their grants, and
	// that message may arrive late, so no lease is valid for the rest of this term.
	over bool
	// grantedUntil is the end of the last lease that this node has granted, in any term, or 0.
	grantedUntil sim.Time
}

// begunRound is a round and the time at which it began, before any of its messages was sent.
type begunRound struct {
	round Round
	at    sim.Time
}

// maxBegun bounds the rounds of which a leader remembers when they began.
const maxBegun = 16

// LeaseRead asks for an index that is safe to read at, as ReadIndex does, and lets the lease of the leader confirm it
// at once if there is one; if not, it is a ReadIndex. now is the time of the step that asks: the node may not have been
// stepped for long.
func (n *Node) LeaseRead(now sim.Time, id ReadID, out *sim.Effects) bool {
	if !n.LeaseHeld(now) {
		before := n.reads.round
		ok := n.ReadIndex(id, out)
		if n.reads.round > before {
			n.noteRound(now)
		}
		return ok
	}
	out.Decide("the lease holds", "confirm the read at once")
	out.Mark("read-by-lease")
	n.reads.finish(Read{ID: id, Index: n.commit, OK: true, Lease: true})
	return true
}

// LeaseHeld reports whether the node leads, is sure at the time now of the step in progress that no later term has a
// leader, and knows what is committed.
func (n *Node) LeaseHeld(now sim.Time) bool {
	if n.role != Leader || now >= n.lease.until {
		return false
	}
	committed, _ := n.log.Term(n.commit)
	return n.rules.LeaseTrusted(n.CheckQuorum, n.lease.over) &&
		n.rules.ReadAllowed(committed, n.term)
}

// noteRound remembers that the last round began at the time at, that of the step in progress: whoever answers one of
// its messages has heard from this leader since then.
func (n *Node) noteRound(at sim.Time) {
	if n.Lease > 0 && len(n.lease.begun) < maxBegun {
		n.lease.begun = append(n.lease.begun, begunRound{n.reads.round, at})
	}
}

// renewLease lets the lease begin with the last round that a quorum has answered.
func (n *Node) renewLease() {
	l := &n.lease
	if n.Lease == 0 {
		return
	}

	// The grants of a commit quorum prevent every election, since each election quorum has one of those servers.
	n.answered[n.self] = n.reads.round
	answered := quorum.CommittedIndex(n.members, n.answered)
	count := 0
	for count < len(l.begun) && l.begun[count].round <= answered {
		count++
	}
	if count == 0 {
		return
	}
	start := n.rules.LeaseStart(l.begun[count-1].at, n.now)
	l.until = max(l.until, start.Add(n.rules.LeaseLength(n.Lease, n.MaxDriftPPM)))
	l.begun = l.begun[:copy(l.begun, l.begun[count:])]
}

// dropLease forgets the lease of a leader, before and after its term.
func (n *Node) dropLease() {
	l := &n.lease
	l.begun, l.until, l.over = l.begun[:0], 0, false
}

// grantLease promises the leader not to vote for another server during the next Config.Lease. A node also calls it
// after a restart, since it may have answered a leader just before its crash.
func (n *Node) grantLease() {
	if n.Lease > 0 {
		n.lease.grantedUntil = n.now.Add(n.Lease)
	}
}

// hasGrantedLease reports whether a lease that this node has granted may still be in use. The tests call this loyalty.
// A later term does not end it, since the leader that relies on it need not have heard of that term.
func (n *Node) hasGrantedLease() bool {
	return n.CheckQuorum && n.lease.grantedUntil != 0 && n.rules.PledgeBinds(n.lease.grantedUntil.Sub(n.now))
}

// leaseLength returns the part of a granted lease that the leader may use. Its own clock may be slow, and that of a
// follower fast. A clock with the drift d measures a true time t as between t(1-d) and t(1+d), so the part is
// (1-d)/(1+d).
func leaseLength(length time.Duration, maxDriftPPM int32) time.Duration {
	const million = 1_000_000
	fast, slow := million+time.Duration(maxDriftPPM), million-time.Duration(maxDriftPPM)
	return length/fast*slow + length%fast*slow/fast
}
