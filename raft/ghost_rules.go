package raft

import (
	"encoding/binary"
	"hash/crc32"
	"math/bits"

	"schism/raft/quorum"
	"schism/sim"
	"schism/sim/wire"
)

// The functions of this file decide for observers what a node decides by [Rules] and package quorum, and read what a
// node writes. They were written from the papers and from the descriptions of the formats, and share no code with the
// node: a ghost that called the same function would agree with its mistakes.

// isBehind reports whether a log that ends at a is behind one that ends at b: its last term is lower or, if both are
// equal, it is shorter. Raft §5.4.1.
func isBehind(a, b Position) bool {
	if a.Term == b.Term {
		return a.Index < b.Index
	}
	return a.Term < b.Term
}

// isQuorum reports whether the servers in have can commit under m, confirm a read, or keep a leader in office.
// Without declared quorums, that needs more than half of the voters and, while m is joint, also more than half of the
// voters before. Raft §5.2, thesis §4.3.
func isQuorum(m *Membership, have quorum.Members) bool {
	if d := m.Voters.Declared; d != nil {
		return d.Commit.Spares(^uint64(have))
	}
	return isMost(m.Voters.Incoming, have) && (m.Voters.Outgoing == 0 || isMost(m.Voters.Outgoing, have))
}

// canElect reports whether the servers in have can elect a leader under m.
func canElect(m *Membership, have quorum.Members) bool {
	if d := m.Voters.Declared; d != nil {
		return d.Election.Spares(^uint64(have))
	}
	return isQuorum(m, have)
}

func isMost(voters, have quorum.Members) bool {
	return 2*bits.OnesCount32(uint32(voters&have)) > bits.OnesCount32(uint32(voters))
}

// votersOf returns all servers that vote under m.
func votersOf(m *Membership) quorum.Members { return m.Voters.Incoming | m.Voters.Outgoing }

// Extend returns, for observers, the hash of a log to which e is added, where h is the hash before.
func Extend(h sim.Digest, e *Entry) sim.Digest {
	return h.Mix(uint64(e.Term)<<8 | uint64(e.Type)).Mix(uint64(e.Index)).MixBytes(e.Data)
}

// ReadChange reads the change with which the data of an entry of the type EntryConfig begins, for observers; false if
// there is none.
func ReadChange(data []byte) (Change, bool) {
	d := wire.NewDecoder(data)
	c := Change{Transition: Transition(d.Byte(byte(Leave)))}
	for _, set := range []*quorum.Members{&c.Voters, &c.Learners, &c.Removed} {
		*set = quorum.Members(d.Number())
	}
	twice := c.Voters&c.Learners | c.Voters&c.Removed | c.Learners&c.Removed
	return c, !d.Failed() && twice == 0 && (c.Transition != Leave || c.Voters|c.Learners|c.Removed == 0)
}

// changed returns the membership after the change c of m, false if c is not possible: a joint membership can only be
// left, and without one at most one voter changes. Thesis §4.1, §4.3.
func changed(m Membership, c *Change) (Membership, bool) {
	old := m.Voters.Incoming
	if m.Voters.Outgoing != 0 {
		left := Membership{Learners: m.Learners | m.LearnersNext}
		left.Voters.Incoming = old
		return left, c.Transition == Leave
	}
	next := Membership{Learners: (m.Learners | c.Learners) &^ (c.Voters | c.Removed)}
	next.Voters.Incoming = (old | c.Voters) &^ (c.Learners | c.Removed)
	switch {
	case c.Transition == Leave || next.Voters.Incoming == 0:
		return m, false
	case c.Transition == Simple:
		return next, bits.OnesCount32(uint32(old^next.Voters.Incoming)) <= 1
	}
	next.Voters.Outgoing, next.AutoLeave = old, c.Transition == JointAuto
	next.LearnersNext = c.Learners & old // they vote until the joint membership is left
	next.Learners &^= next.LearnersNext
	return next, true
}

// readRecord reads a record of the log on the disk, in the format that [recordKind] describes; false if it is none.
func readRecord(b []byte) (r record, ok bool) {
	if len(b) < 11 {
		return r, false
	}
	r.kind, r.term = recordKind(b[0]), Term(binary.LittleEndian.Uint64(b[1:]))
	rest := b[9:]
	switch r.kind {
	case recordState:
		r.vote = sim.NodeID(binary.LittleEndian.Uint16(rest))
		return r, len(rest) == 2
	case recordBase, recordEntry:
		if len(rest) < 8 {
			return r, false
		}
		i := Index(binary.LittleEndian.Uint64(rest))
		if rest = rest[8:]; r.kind == recordBase {
			r.base = Position{r.term, i}
			return r, len(rest) == 0
		}
		if len(rest) > 0 {
			r.entry = Entry{r.term, i, EntryType(rest[0]), rest[1:]}
			return r, true
		}
	}
	return r, false
}

// savedSnapshot is the file of a snapshot as an observer reads it.
type savedSnapshot struct {
	last Position
	// members is the membership after last, made by the entry at the index since.
	members Membership
	since   Index
	state   []byte
}

// readSnapshot reads the file of a snapshot, in the format that [imageHead] describes; false if it is damaged.
func readSnapshot(file []byte) (s savedSnapshot, ok bool) {
	if len(file) < 21 || crc32.Checksum(file[4:], castagnoli) != binary.LittleEndian.Uint32(file) {
		return s, false
	}
	s.last = Position{Term(binary.LittleEndian.Uint64(file[4:])), Index(binary.LittleEndian.Uint64(file[12:]))}
	size, rest := int(file[20]), file[21:]
	if size > len(rest) {
		return s, false
	}
	d := wire.NewDecoder(rest[:size])
	s.since, s.state = Index(d.Number()), rest[size:]
	m := &s.members
	for _, set := range []*quorum.Members{&m.Voters.Incoming, &m.Voters.Outgoing, &m.Learners, &m.LearnersNext} {
		*set = quorum.Members(d.Number())
	}
	m.AutoLeave = d.Bool()
	return s, d.Done()
}
