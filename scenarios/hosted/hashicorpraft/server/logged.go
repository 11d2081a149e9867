package main

import (
	"encoding/binary"
	"fmt"
	"io"
	"log"
	"strings"
	"sync/atomic"

	"github.com/hashicorp/raft"
)

// logged prints each position and the state after it, for the checks that all servers apply the same entries, reach the
// same states and memberships, and catch up. The library calls its methods one at a time.
type logged struct {
	fsm
	// last is the index of the last command in the state. The library passes no index to Restore, so snapshots begin
	// with this one.
	last uint64
	// raft is nil while the library starts.
	raft atomic.Pointer[raft.Raft]
	log  raft.LogStore
}

func (l *logged) Apply(entry *raft.Log) any {
	for l.last++; l.last < entry.Index; l.last++ { // no-ops, barriers and configurations do not reach Apply
		log.Printf("passed %d", l.last)
	}
	l.last = entry.Index
	result := l.fsm.Apply(entry)
	log.Printf("applied %d: %q, state %x", l.last, entry.Data, l.Checksum())
	l.printMembers(l.last)
	return result
}

// printMembers prints the configuration in force as that of a committed index, unless a later entry may have changed
// it. It may be called concurrently.
func (l *logged) printMembers(committed uint64) {
	const maxLater = 4
	r := l.raft.Load()
	if r == nil {
		return
	}
	end, ok := l.end(r)
	if !ok || end.Index < committed || end.Index > committed+maxLater {
		return
	}
	for index := committed + 1; index <= end.Index; index++ {
		var entry raft.Log
		if l.log.GetLog(index, &entry) != nil || entry.Type == raft.LogConfiguration {
			return
		}
	}
	var members []string
	for _, s := range r.GetConfiguration().Configuration().Servers {
		members = append(members, fmt.Sprintf("%s (%v)", s.ID, s.Suffrage))
	}
	if now, ok := l.end(r); ok && now.Index == end.Index && now.Term == end.Term {
		log.Printf("members at %d: %s", committed, strings.Join(members, ", "))
	}
}

// end returns the last entry, unless the library is changing the log. A follower updates the store first, then the
// configuration, and then its cached last index.
func (l *logged) end(r *raft.Raft) (entry raft.Log, ok bool) {
	stored, err := l.log.LastIndex()
	ok = err == nil && stored == r.LastIndex() && l.log.GetLog(stored, &entry) == nil
	return entry, ok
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
	if last < l.last {
		log.Printf("the snapshot is older than the state at %d", l.last) // the evidence for a known finding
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
