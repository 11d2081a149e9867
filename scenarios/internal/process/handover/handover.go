// Package handover passes results from a supervisor to its workers. A worker repeats the start of its supervisor, and
// would otherwise repeat expensive work, such as the check that a binary is up to date. It also could not
// read a pipe again.
package handover

import (
	"encoding/json"
	"os"
	"path/filepath"
	"sync"
)

// prefix begins the names of the files.
const prefix = "handover-"

var (
	offers sync.Map
	// received is the directory that has the offers of this process's supervisor, or "".
	received string
)

// Offer makes a value available to later workers, as JSON. The key becomes a part of a file name.
func Offer(key string, value any) { offers.Store(key, value) }

// Write writes all offers into the directory of a new worker. It ignores errors, since the worker can do without.
func Write(dir string) {
	for key, value := range offers.Range {
		if text, err := json.Marshal(value); err == nil {
			_ = os.WriteFile(filepath.Join(dir, prefix+key.(string)), text, 0o600)
		}
	}
}

// Receive names the directory from which [Take] reads. A worker calls it at its start.
func Receive(dir string) { received = dir }

// Take decodes the supervisor's offer with the key into value, and reports whether it could.
func Take(key string, value any) bool {
	if received == "" {
		return false
	}
	text, err := os.ReadFile(filepath.Join(received, prefix+key))
	return err == nil && json.Unmarshal(text, value) == nil
}
