package main

import (
	"encoding/json"
	"hash/crc32"
	"io"
	"maps"
	"strings"
	"sync"

	"github.com/hashicorp/raft"
)

// Replace this file with your own state machine.

// store maps keys to lists. Its command is "append KEY VALUE", and its query "read KEY".
type store struct {
	mu     sync.Mutex
	values values
}

func newFSM() fsm { return &store{values: values{}} }

func (s *store) IsQuery(op string) bool { return strings.HasPrefix(op, "read ") }

func (s *store) Query(op string) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	key, _, _ := strings.Cut(strings.TrimPrefix(op, "read "), " ") // a final read ends with "at n2"
	return struct{ Values []string }{s.values[key]}
}

func (s *store) Apply(entry *raft.Log) any {
	s.mu.Lock()
	defer s.mu.Unlock()
	key, value, _ := strings.Cut(strings.TrimPrefix(string(entry.Data), "append "), " ")
	s.values[key] = append(s.values[key], value)
	return nil
}

func (s *store) Checksum() uint32 {
	s.mu.Lock()
	defer s.mu.Unlock()
	sorted, _ := json.Marshal(s.values)
	return crc32.ChecksumIEEE(sorted)
}

func (s *store) Snapshot() (raft.FSMSnapshot, error) {
	s.mu.Lock()
	defer s.mu.Unlock()
	return maps.Clone(s.values), nil
}

func (s *store) Restore(r io.ReadCloser) error {
	var restored values
	if err := json.NewDecoder(r).Decode(&restored); err != nil {
		return err
	}
	s.mu.Lock()
	defer s.mu.Unlock()
	s.values = restored
	return nil
}

// values is a raft.FSMSnapshot. A copy may share its lists, since appends change no element.
type values map[string][]string

func (v values) Persist(sink raft.SnapshotSink) error { return json.NewEncoder(sink).Encode(v) }
func (values) Release()                               {}
