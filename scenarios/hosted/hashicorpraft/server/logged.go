package main

import (
	"encoding/binary"
	"io"
	"log"

	"github.com/hashicorp/raft"
)

// logged prints each position and the state after it, for the checks that all servers apply the same entries, reach the
// same states, and catch up. The library calls its methods one at a time.
type logged struct {
	fsm
	// last is the index of the last command in the state. The library passes no index to Restore, so snapshots begin
	// with this one.
	last uint64
}

func (l *logged) Apply(entry *raft.Log) any {
	for l.last++; l.last < entry.Index; l.last++ { // no-ops, barriers and configurations do not reach Apply
		log.Printf("passed %d", l.last)
	}
	l.last = entry.Index
	result := l.fsm.Apply(entry)
	log.Printf("applied %d: %q, state %x", l.last, entry.Data, l.Checksum())
	return result
}

func (l *logged) Snapshot() (raft.FSMSnapshot, error) {
	s, err := l.fsm.Snapshot()
	return indexed{s, l.last}, err
}

func (l *logged) Restore(r io.ReadCloser) error {
	var last uint64
	if err := binary.Read(r, binary.BigEndian, &last); err != nil {
		return err
	}
	if err := l.fsm.Restore(r); err != nil {
		return err
	}
	l.last = last
	log.Printf("restored %d, state %x", l.last, l.Checksum())
	return nil
}

// indexed is a snapshot with the index of its last command.
type indexed struct {
	raft.FSMSnapshot
	last uint64
}

func (s indexed) Persist(sink raft.SnapshotSink) error {
	if err := binary.Write(sink, binary.BigEndian, s.last); err != nil {
		return err
	}
	return s.FSMSnapshot.Persist(sink)
}
