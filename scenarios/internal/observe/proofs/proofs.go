// Package proofs remembers the results of the reruns that tell a stuck or divergent cluster from a slow one. A failing
// run is repeated several times for its report, and such a rerun often costs more than the run itself.
package proofs

import (
	"crypto/sha256"
	"slices"
	"sync"
)

// capacity is the number of results that a [Memory] keeps.
const capacity = 512

// Memory holds the latest results for one system under test. Its zero value is empty, and it is safe for concurrent
// use. A result follows from its key alone, so losing one costs time, but changes no run.
type Memory struct {
	mu      sync.Mutex
	entries []entry
}

type entry struct {
	key    [sha256.Size]byte
	result any
}

// Recall returns the result for a key, which must describe all inputs of the run and the question. If m lacks that
// result, Recall calls prove, and keeps its result if that is complete.
func (m *Memory) Recall(key []byte, prove func() (result any, isComplete bool)) any {
	hash := sha256.Sum256(key)
	if result, isKnown := m.find(hash); isKnown {
		return result
	}

	result, isComplete := prove()
	if isComplete {
		m.mu.Lock()
		defer m.mu.Unlock()
		m.entries = append(m.entries[max(0, len(m.entries)+1-capacity):], entry{hash, result})
	}
	return result
}

func (m *Memory) find(key [sha256.Size]byte) (result any, isKnown bool) {
	m.mu.Lock()
	defer m.mu.Unlock()
	i := slices.IndexFunc(m.entries, func(e entry) bool { return e.key == key })
	if i < 0 {
		return nil, false
	}
	return m.entries[i].result, true
}

// Wait controls and describes the long wait of one run for servers that differ.
type Wait struct {
	// IsSkipped makes the run end as if the wait had been in vain, so its violation may be a false alarm.
	IsSkipped bool
	// The run sets IsNeeded if its servers differ at the end of the usual window, and IsInVain if it has waited, and
	// their answers have stayed the same.
	IsNeeded, IsInVain bool
}
