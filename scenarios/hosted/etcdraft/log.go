package etcdraft

import (
	"slices"

	"go.etcd.io/raft/v3"

	"schism/sim"
	"schism/sim/wal"
	"schism/sim/wire"
)

// Log is the log of a server, in memory and on its disk. It implements [raft.Storage].
//
//  1. base is the entry before the first one of the log, and saved the last snapshot: base.index ≤ saved.index.
//  2. entries has all entries after base, without gaps, and sums their digests.
//  3. The memory has each write as soon as it is issued. The server waits until it is durable.
type Log struct {
	log     wal.Log
	state   state
	saved   checkpoint
	base    place
	entries []entry
	sums    []sum
	buffer  []byte

	// drops is the segment at which the log begins once the sync with the token dropsAt has ended; 0 is none.
	drops   wal.SegmentID
	dropsAt sim.Token
}

// place names an entry.
type place struct{ index, term uint64 }

// sum is what checks may see of an entry.
type sum struct {
	term   uint64
	digest sim.Digest
}

// Open reads the log from the disk. An empty disk gives an empty log, in which the servers 1 to voters vote.
func (s *Log) Open(disk *sim.Disk, voters int, out *sim.Effects) (err error) {
	*s = Log{saved: checkpoint{members: firstMembers(voters)}}
	s.log, _, err = wal.Open(disk, "raft", out, s.replay)
	s.state.commit = max(s.state.commit, s.saved.index)
	return err
}

// replay adds a record from the disk.
func (s *Log) replay(data []byte) (err error) {
	d := wire.NewDecoder(data[1:])
	switch data[0] {
	case tagState:
		s.state = readState(&d)
	case tagEntry:
		r := readRecord(&d)
		s.keep(newEntry(r), r)
	case tagCheckpoint:
		s.entries, s.sums = nil, nil
		s.saved, err = readCheckpoint(&d)
		s.base = place{d.Number(), d.Number()}
		for range d.Count(maxEntries) {
			r := readRecord(&d)
			s.keep(newEntry(r), r)
		}
	}
	if !d.Done() {
		return errRecord
	}
	return err
}

// keep adds the entry e, which has the fields r, and discards those from its index on.
func (s *Log) keep(e entry, r record) {
	at := r.index - s.base.index - 1
	if at < uint64(len(s.entries)) {
		s.entries = s.entries[:at:at] // the library may still have the others
	}
	s.entries = append(s.entries, e)
	s.sums = append(s.sums[:at], sum{r.term, sim.Digest(0).Mix(uint64(r.kind)).MixBytes(r.data)})
}

// Save writes the entries and the hard state of a Ready. They are durable after a sync.
func (s *Log) Save(ready *raft.Ready, out *sim.Effects) {
	s.append(ready.Entries, out)
	if !raft.IsEmptyHardState(ready.HardState) {
		s.set(stateOf(ready.HardState), out)
	}
}

// append writes entries.
func (s *Log) append(entries []entry, out *sim.Effects) {
	for _, e := range entries {
		r := recordOf(e)
		s.keep(e, r)
		s.buffer = r.append(append(s.buffer[:0], tagEntry))
		s.log.Append(s.buffer, out)
	}
}

// set writes the hard state.
func (s *Log) set(h state, out *sim.Effects) {
	s.state = h
	s.buffer = h.append(append(s.buffer[:0], tagState))
	s.log.Append(s.buffer, out)
}

// install replaces the whole log by the snapshot c of the leader.
func (s *Log) install(c checkpoint, t sim.Token, out *sim.Effects) {
	s.entries, s.sums, s.base = nil, nil, place{c.index, c.term}
	s.restart(c, t, out)
}

// compact discards the entries up to the index first. c is a snapshot at first or later.
func (s *Log) compact(c checkpoint, first uint64, t sim.Token, out *sim.Effects) {
	if first > s.base.index {
		term, n := s.sums[first-s.base.index-1].term, first-s.base.index
		s.entries, s.sums = s.entries[n:], slices.Delete(s.sums, 0, int(n))
		s.base = place{first, term}
	}
	s.restart(c, t, out)
}

// restart writes the snapshot c and all entries to a new segment. The old segments are dropped once the sync with the
// token t has ended.
func (s *Log) restart(c checkpoint, t sim.Token, out *sim.Effects) {
	s.saved = c
	s.drops, s.dropsAt = s.log.Cut(out), t
	b, err := c.append(append(s.buffer[:0], tagCheckpoint))
	if err != nil {
		panic("etcdraft: restart: " + err.Error())
	}
	b = wire.AppendNumber(wire.AppendNumber(b, s.base.index), s.base.term)
	b = wire.AppendNumber(b, uint64(len(s.entries)))
	for _, e := range s.entries {
		b = recordOf(e).append(b)
	}
	s.buffer = b
	s.log.Append(b, out)
	s.set(s.state, out)
}

// synced drops the old beginning of the log when t is the token of its sync.
func (s *Log) synced(t sim.Token, out *sim.Effects) {
	if s.drops != 0 && t == s.dropsAt {
		s.log.RemoveBefore(s.drops, out)
		s.drops = 0
	}
}

// last returns the index of the last entry.
func (s *Log) last() uint64 { return s.base.index + uint64(len(s.entries)) }

// InitialState implements [raft.Storage].
func (s *Log) InitialState() (hardState, confState, error) {
	return newHardState(s.state), newConfState(s.saved.members), nil
}

// Entries implements [raft.Storage].
func (s *Log) Entries(lo, hi, maxSize uint64) ([]entry, error) {
	switch {
	case lo <= s.base.index:
		return nil, raft.ErrCompacted
	case hi > s.last()+1:
		return nil, raft.ErrUnavailable
	}
	from := lo - s.base.index - 1
	if hi == lo+1 { // one entry is returned whatever its size
		return s.entries[from : from+1 : from+1], nil
	}
	to, size := from+1, sizeOf(s.entries[from])
	for ; to < hi-s.base.index-1; to++ {
		if size += sizeOf(s.entries[to]); size > maxSize {
			break
		}
	}
	return s.entries[from:to:to], nil
}

// Term implements [raft.Storage].
func (s *Log) Term(i uint64) (uint64, error) {
	switch {
	case i < s.base.index:
		return 0, raft.ErrCompacted
	case i == s.base.index:
		return s.base.term, nil
	case i > s.last():
		return 0, raft.ErrUnavailable
	}
	return s.sums[i-s.base.index-1].term, nil
}

// LastIndex implements [raft.Storage].
func (s *Log) LastIndex() (uint64, error) { return s.last(), nil }

// FirstIndex implements [raft.Storage].
func (s *Log) FirstIndex() (uint64, error) { return s.base.index + 1, nil }

// Snapshot implements [raft.Storage].
func (s *Log) Snapshot() (snapshot, error) { return newSnapshot(s.saved), nil }
