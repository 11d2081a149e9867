// Package store is a minimal embedded key-value store, which stands for the library under test.
package store

import (
	"bytes"
	"encoding/json"
	"errors"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"sync"
)

// ErrNotFound is the error of Get for a key without a value.
var ErrNotFound = errors.New("store: key not found")

// DB is an open store. It is safe for concurrent use. Once an update has failed, all later calls fail too.
type DB struct {
	dir   string
	limit int

	mu     sync.Mutex
	values record
	log    *os.File
	// updates counts the records since the last compaction.
	updates int
	err     error
}

// record is one line of the log. A nil value deletes its key.
type record map[string][]byte

// Open opens the store in an existing directory. The store compacts its log after every limit updates.
func Open(dir string, limit int) (*DB, error) {
	data, err := os.ReadFile(filepath.Join(dir, "log"))
	if err != nil && !errors.Is(err, fs.ErrNotExist) {
		return nil, err
	}

	db := &DB{dir: dir, limit: limit, values: record{}}
	for line := range bytes.Lines(data) {
		var r record
		if json.Unmarshal(line, &r) != nil {
			break
		}
		maps.Copy(db.values, r)
	}

	// The end of the log may be torn, or not yet durable.
	return db, db.Compact()
}

// Get returns the value of a key.
func (db *DB) Get(key string) ([]byte, error) {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.err == nil && db.values[key] == nil {
		return nil, ErrNotFound
	}
	return bytes.Clone(db.values[key]), db.err
}

// Put durably sets the value of a key.
func (db *DB) Put(key string, value []byte) error {
	return db.update(record{key: append([]byte{}, value...)})
}

// Delete durably removes a key.
func (db *DB) Delete(key string) error { return db.update(record{key: nil}) }

// Compact replaces the log by one record.
func (db *DB) Compact() error { return db.locked(db.compact) }

// Close closes the log.
func (db *DB) Close() error {
	return db.locked(func() error { return db.log.Close() })
}

// locked calls change with the lock held, unless an earlier change has failed.
func (db *DB) locked(change func() error) error {
	db.mu.Lock()
	defer db.mu.Unlock()
	if db.err == nil {
		db.err = change()
	}
	return db.err
}

func (db *DB) update(r record) error {
	return db.locked(func() error {
		maps.Copy(db.values, r)
		db.updates++
		if db.updates >= db.limit {
			return db.compact()
		}
		return db.write(r)
	})
}

func (db *DB) write(r record) error {
	if err := json.NewEncoder(db.log).Encode(r); err != nil {
		return err
	}
	return db.log.Sync()
}

func (db *DB) compact() error {
	next, err := os.Create(filepath.Join(db.dir, "log.new"))
	if err != nil {
		return err
	}
	if db.log != nil {
		db.log.Close()
	}
	db.log = next
	db.updates = 0

	maps.DeleteFunc(db.values, func(_ string, value []byte) bool { return value == nil })
	if err := db.write(db.values); err != nil {
		return err
	}
	if err := os.Rename(next.Name(), filepath.Join(db.dir, "log")); err != nil {
		return err
	}

	dir, err := os.Open(db.dir)
	if err != nil {
		return err
	}
	return errors.Join(dir.Sync(), dir.Close())
}
