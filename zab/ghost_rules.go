package zab

import (
	"encoding/binary"
	"hash/crc32"
	"math/bits"

	"schism/sim"
)

// The functions of this file decide for observers what a peer decides by [Rules] and by the methods of [Ensemble], and
// read what a peer writes. They were written from the papers, from ZooKeeper's QuorumVerifier and from the descriptions
// of the formats, and share no code with the peer: a ghost that called the same function would agree with its mistakes.

// IsQuorum reports, for observers, whether the servers in have can elect a leader, or commit, in e: more than half of
// the voters (QuorumMaj) or, in most of the groups, more than half of the weight (QuorumHierarchical). Groups without
// weight do not count.
func IsQuorum(e *Ensemble, have Servers) bool {
	if len(e.Groups) == 0 {
		return 2*bits.OnesCount32(uint32(have&e.Voters)) > bits.OnesCount32(uint32(e.Voters))
	}
	balance := 0 // the groups that are won, less those that are lost
	for i := range e.Groups {
		g := &e.Groups[i]
		weight, missing := 0, 0
		for rest := uint32(g.Members); rest != 0; rest &= rest - 1 {
			slot := bits.TrailingZeros32(rest)
			weight += int(g.Weights[slot])
			if have>>slot&1 == 0 {
				missing += int(g.Weights[slot])
			}
		}
		switch {
		case weight == 0:
		case 2*missing < weight:
			balance++
		default:
			balance--
		}
	}
	return balance > 0
}

// votersOf returns the servers that vote in the ensemble in force, or in the one that is to replace it, as p has them.
func votersOf(p *Peer) Servers {
	all := p.ensemble.Voters
	if p.proposed != nil {
		all |= p.proposed.Voters
	}
	return all
}

// mayLead reports whether the server s can be elected in e: it votes, and its vote weighs something.
func mayLead(e *Ensemble, s Slot) bool {
	weighs := len(e.Groups) == 0
	for i := range e.Groups {
		g := &e.Groups[i]
		weighs = weighs || g.Members>>s&1 != 0 && g.Weights[s] > 0
	}
	return weighs && e.Voters>>s&1 != 0
}

// isNext reports whether z can stand behind prev in a history: it is the next of its epoch, or the first of a later
// one (ZAB 2011 §III).
func isNext(prev, z Zxid) bool {
	before, after := uint64(prev), uint64(z)
	return after == before+1 && after>>32 == before>>32 || after>>32 > before>>32 && uint32(after) == 1
}

// Extend returns, for observers, the hash of a history to which t is added, where h is the hash before.
func Extend(h sim.Digest, t *Txn) sim.Digest {
	h = h.Mix(uint64(t.Zxid)).MixBytes(t.Data)
	if e := t.Ensemble; e != nil {
		h = h.Mix(uint64(e.Version)).Mix(uint64(e.Voters)<<32 | uint64(e.Observers)).Mix(uint64(len(e.Groups)))
		for i := range e.Groups {
			h = h.Mix(uint64(e.Groups[i].Members)).MixBytes(e.Groups[i].Weights[:])
		}
	}
	return h
}

// readRecord reads a record of the log on the disk, in the format that [recordKind] describes; false if it is none.
func readRecord(b []byte) (r record, ok bool) {
	if len(b) < 17 {
		return r, false
	}
	r.kind, r.data = recordKind(b[0]), b[17:]
	r.at = Position{Zxid(binary.LittleEndian.Uint64(b[1:])), Index(binary.LittleEndian.Uint64(b[9:]))}
	switch r.kind {
	case recordTxn:
		return r, true
	case recordCut, recordBase:
		return r, len(r.data) == 0
	case recordReconfig, recordActive:
		r.ensemble, r.data = readEnsemble(r.data)
		return r, r.ensemble != nil
	}
	return r, false
}

// readEnsemble reads an ensemble, in the format that [ensembleHead] describes, and returns what follows it; nil if
// there is none.
func readEnsemble(b []byte) (*Ensemble, []byte) {
	const head, group = 17, 4 + MaxServers
	if len(b) < head || len(b) < head+int(b[head-1])*group {
		return nil, nil
	}
	e := &Ensemble{Version: Zxid(binary.LittleEndian.Uint64(b)), Voters: Servers(binary.LittleEndian.Uint32(b[8:])),
		Observers: Servers(binary.LittleEndian.Uint32(b[12:])), Groups: make([]Group, b[head-1])}
	b = b[head:]
	for i := range e.Groups {
		e.Groups[i].Members = Servers(binary.LittleEndian.Uint32(b))
		copy(e.Groups[i].Weights[:], b[4:group])
		b = b[group:]
	}
	return e, b
}

// readSnapshot returns the position up to which the file of a snapshot goes; false if it is damaged.
func readSnapshot(file []byte) (at Position, ok bool) {
	if len(file) < 20 || crc32.Checksum(file[4:], castagnoli) != binary.LittleEndian.Uint32(file) {
		return at, false
	}
	const flag = 1 << 63 // of an ensemble before the state
	at = Position{Zxid(binary.LittleEndian.Uint64(file[4:])), Index(binary.LittleEndian.Uint64(file[12:]) &^ flag)}
	return at, true
}

// readSavedEnsemble returns the ensemble in the file of a snapshot. If there is none, the result has the version 0.
func readSavedEnsemble(file []byte) *Ensemble {
	if len(file) > 20 && file[19]>>7 != 0 {
		if e, _ := readEnsemble(file[20:]); e != nil {
			return e
		}
	}
	return &Ensemble{}
}
