package copies

import (
	"time"

	"schism/checker"
	"schism/sim"
)

// elections recognizes a new leader before its first message arrives anywhere, from the order of writes and messages
// alone. A protocol with durable votes has this shape, whatever its messages look like:
//
//	n1  writes ──► sends                         receives ──► writes or sends
//	n2                   receives ──► writes ──► sends
//
// The candidate n1 writes first, although no leader has asked it to. Its voters write next, and answer. The last step
// tells a winner from a loser, whose voters also write, since they enter its term: a loser waits for its timer.
// Pre-votes are not durable, and so do not count.
type elections struct {
	// leader is the server that has won last, at the time electedAt. It is 0 before that, and after its crash.
	leader    sim.NodeID
	electedAt sim.Time
	// winnersWrite is set once a leader has written at the very start of its term, as most do. From then on, a message
	// is not enough to show a winner, since the transport of a loser may acknowledge the answers.
	winnersWrite bool
	servers      []elector
	// accepters maps each connection between servers to the one that has accepted it.
	accepters map[sim.ChanID]sim.NodeID
}

// elector is the part of one server in elections. Each time is the end of a state, which is over by default.
type elector struct {
	// followsUntil is set by a message of the leader. Until then, the leader is the cause of the server's writes.
	followsUntil sim.Time
	// askedBy is the candidate that has last sent the server a message. A write before askedUntil is a vote.
	askedBy    sim.NodeID
	askedUntil sim.Time
	// campaignsUntil is set by any other write. voted holds the servers that have written a vote in that campaign, and
	// answered those of them whose next message has arrived.
	campaignsUntil  sim.Time
	voted, answered checker.ServerSet
	// winsUntil is set once a majority has answered.
	winsUntil sim.Time
}

// reactionTime bounds the time from a message to the writes that it causes, and campaignTime the time from a
// candidate's write to the answers. Both allow for a few syncs, and are below the shortest common election timeout.
const (
	reactionTime = 60 * time.Millisecond
	campaignTime = 140 * time.Millisecond
)

// startOfTerm is the time after an election in which a write of the leader is unlikely to be that of a client.
const startOfTerm = 10 * time.Millisecond

func newElections(servers int) elections {
	return elections{servers: make([]elector, servers), accepters: map[sim.ChanID]sim.NodeID{}}
}

func (e *elections) server(n sim.NodeID) *elector { return &e.servers[n.Number()-1] }

// crashed records that the process of n has ended.
func (e *elections) crashed(n sim.NodeID) {
	*e.server(n) = elector{}
	if e.leader == n {
		e.leader = 0
	}
}

// opened records that a connection with another server is open at n. The accepter learns of that before the dialer.
func (e *elections) opened(n sim.NodeID, channel sim.ChanID) {
	if e.accepters[channel] == 0 {
		e.accepters[channel] = n
	}
}

// received records that n has got data from another server.
func (e *elections) received(n, from sim.NodeID, now sim.Time) {
	s := e.server(n)
	switch {
	case from == 0 || from.Number() > len(e.servers): // a provocation may name any sender
	case now < s.campaignsUntil && s.voted&only(from) != 0:
		s.answered |= only(from)
		if 2*(1+s.answered.Len()) > len(e.servers) {
			s.winsUntil = now.Add(reactionTime)
		}
	case from == e.leader:
		s.followsUntil = now.Add(reactionTime)
	case now < e.server(from).campaignsUntil:
		s.askedBy = from
		s.askedUntil = now.Add(reactionTime)
	}
}

// wrote records that n has changed a file.
func (e *elections) wrote(n sim.NodeID, now sim.Time) {
	s := e.server(n)
	switch {
	case now < s.winsUntil:
		e.elect(n, now)
	case n == e.leader, now < s.followsUntil:
	case now < s.askedUntil:
		e.server(s.askedBy).voted |= only(n)
	case now < s.campaignsUntil: // the term and the vote may be separate writes
		s.campaignsUntil = now.Add(campaignTime)
	default:
		*s = elector{campaignsUntil: now.Add(campaignTime)}
	}
	if n == e.leader && now.Sub(e.electedAt) <= startOfTerm {
		e.winnersWrite = true
	}
}

// sent records that n has sent data to another server. Data on a connection that n has accepted shows no winner: it is
// probably a part of a handshake, or the empty result of a call that has delivered a vote.
func (e *elections) sent(n sim.NodeID, channel sim.ChanID, now sim.Time) {
	if now < e.server(n).winsUntil && !e.winnersWrite && e.accepters[channel] != n {
		e.elect(n, now)
	}
}

// elect makes n the leader, and ends all campaigns.
func (e *elections) elect(n sim.NodeID, now sim.Time) {
	e.leader = n
	e.electedAt = now
	clear(e.servers)
}

// acknowledged corrects the leader by a write that has succeeded, which only a real leader can cause. This covers
// the elections that have another shape, and systems without durable votes.
func (e *elections) acknowledged(origin sim.NodeID, originatedAt sim.Time) {
	if origin != 0 && origin != e.leader && originatedAt > e.electedAt {
		e.elect(origin, originatedAt)
	}
}

// shown corrects the leader by the one that the servers name themselves, if they do.
func (e *elections) shown(v sim.View) {
	if leader, ok := v.Leader(); ok && leader != e.leader {
		e.elect(leader, v.Now())
	}
}

// isInherited reports whether the leader has stored x, and x is older than its term.
func (e *elections) isInherited(x *value) bool {
	return e.leader != 0 && x.written&only(e.leader) != 0 && x.originatedAt < e.electedAt
}
