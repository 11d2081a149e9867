package main

import (
	"errors"
	"io"
	"log"
	"os"
	"path/filepath"
	"sync"

	"github.com/hashicorp/raft"
	raftboltdb "github.com/hashicorp/raft-boltdb/v2"
)

// logStore is raft-boltdb with a guard against a bug of bbolt.
//
// bbolt reuses the pages that its latest meta page calls free, also if that page is only in the page cache: after a
// failed sync, or after the previous process has ended before its sync. A power loss then brings back the older meta
// page, whose tree has been overwritten. So logStore saves the meta pages at its start and after each error.
type logStore struct {
	*raftboltdb.BoltStore
	file string
}

// openLog opens the database. A new one is prepared under another name, since neither bbolt's first write nor
// BootstrapCluster is atomic.
func openLog(file string, bootstrap func(logStore) error) (s logStore, err error) {
	_, err = os.Stat(file)
	if errors.Is(err, os.ErrNotExist) {
		s.BoltStore, err = create(file, bootstrap)
	} else if err = saveMetaPages(file); err == nil {
		s.BoltStore, err = raftboltdb.NewBoltStore(file)
	}
	if s.file = file; err != nil {
		return s, err
	}
	dir, err := os.Open(filepath.Dir(file)) // also for an old file, whose process may have ended after the rename
	if err != nil {
		return s, err
	}
	defer dir.Close()
	return s, dir.Sync()
}

func create(file string, bootstrap func(logStore) error) (*raftboltdb.BoltStore, error) {
	draft := file + ".new"
	if err := os.RemoveAll(draft); err != nil {
		return nil, err
	}
	db, err := raftboltdb.NewBoltStore(draft)
	if err != nil {
		return nil, err
	}
	if err := bootstrap(logStore{db, draft}); err != nil {
		return nil, err
	}
	return db, os.Rename(draft, file)
}

// saveMetaPages writes the first two pages again, and syncs them. A sync alone would not do: after a failed one, Linux
// takes the pages for clean.
func saveMetaPages(file string) error {
	f, err := os.OpenFile(file, os.O_RDWR, 0)
	if err != nil {
		return err
	}
	defer f.Close()
	pages := make([]byte, 2*os.Getpagesize())
	if _, err := io.ReadFull(f, pages); err != nil {
		return err
	}
	if _, err := f.WriteAt(pages, 0); err != nil {
		return err
	}
	return f.Sync()
}

// writing keeps other transactions from starting between an error and the repair.
var writing sync.Mutex

// guard makes one transaction.
func (s logStore) guard(transaction func() error) error {
	writing.Lock()
	defer writing.Unlock()
	err := transaction()
	if err != nil {
		if err := saveMetaPages(s.file); err != nil {
			log.Fatal(err)
		}
	}
	return err
}

// GetLog also logs a read of an entry before the first. That is the evidence for a known finding.
func (s logStore) GetLog(index uint64, entry *raft.Log) error {
	err := s.BoltStore.GetLog(index, entry)
	if errors.Is(err, raft.ErrLogNotFound) {
		if first, _ := s.FirstIndex(); index < first {
			log.Printf("entry %d is compacted", index)
		}
	}
	return err
}

func (s logStore) StoreLog(entry *raft.Log) error { return s.StoreLogs([]*raft.Log{entry}) }

func (s logStore) StoreLogs(entries []*raft.Log) error {
	return s.guard(func() error { return s.BoltStore.StoreLogs(entries) })
}

func (s logStore) DeleteRange(first, last uint64) error {
	return s.guard(func() error { return s.BoltStore.DeleteRange(first, last) })
}

func (s logStore) Set(key, value []byte) error {
	return s.guard(func() error { return s.BoltStore.Set(key, value) })
}

func (s logStore) SetUint64(key []byte, value uint64) error {
	return s.guard(func() error { return s.BoltStore.SetUint64(key, value) })
}
