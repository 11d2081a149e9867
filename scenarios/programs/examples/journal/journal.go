package main

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
)

// record is one line of a segment.
type record struct {
	Do       string
	Key      string `json:",omitempty"`
	Value    string `json:",omitempty"`
	Sequence int    `json:",omitempty"`
}

var (
	state = struct {
		values map[string]string
		queue  []record
		// sequence is the number of the last element that was pushed.
		sequence int
	}{values: map[string]string{}}

	// segment is the file that gets new records, and number its place in the journal.
	segment *os.File
	number  int
)

func apply(r record) {
	switch r.Do {
	case "reset":
		clear(state.values)
		state.queue = nil
		state.sequence = r.Sequence
	case "put":
		state.values[r.Key] = r.Value
	case "delete":
		delete(state.values, r.Key)
	case "push":
		state.queue = append(state.queue, r)
		state.sequence = r.Sequence
	case "take":
		state.queue = state.queue[min(1, len(state.queue)):] // an interrupted compaction may have removed the push
	}
}

func encode(records ...record) (data []byte) {
	for _, r := range records {
		line, err := json.Marshal(r)
		check(err)
		data = fmt.Appendf(data, "%s\n", line)
	}
	return data
}

// commit makes a record durable, and applies it.
func commit(r record) {
	_, err := segment.Write(encode(r))
	check(err)
	check(segment.Sync())
	apply(r)
}

func segmentName(n int) string { return fmt.Sprintf("segment-%06d", n) }

func segments() []string {
	names, err := filepath.Glob("segment-*")
	check(err)
	return names
}

// load replays the journal. It writes the last segment again, since its end may be torn or not yet durable.
func load() {
	var last []record
	for _, name := range segments() {
		data, err := os.ReadFile(name)
		check(err)
		_, err = fmt.Sscanf(name, "segment-%d", &number)
		check(err)
		last = nil
		for line := range bytes.Lines(data) {
			var r record
			if json.Unmarshal(line, &r) != nil {
				break
			}
			apply(r)
			last = append(last, r)
		}
	}
	replace(segmentName(number), last)
	rotate()
}

// rotate begins the next segment.
func rotate() {
	if segment != nil {
		check(segment.Close())
	}
	number++
	var err error
	segment, err = os.Create(segmentName(number))
	check(err)
	fsync(".")
}

// compact replaces the closed segments by one that holds the state. Clients are served meanwhile.
func compact() {
	compacting.Lock()
	defer compacting.Unlock()
	mu.Lock()
	records := snapshot()
	target := segmentName(number)
	if *bug != "late-rotation" {
		rotate()
	}
	mu.Unlock()

	if *bug == "early-removal" {
		removeBefore(target)
	}
	replace(target, records)
	if *bug == "late-rotation" {
		mu.Lock()
		rotate()
		mu.Unlock()
	}
	removeBefore(target)
}

// snapshot returns records that make up the state. The first cancels all earlier segments, which a crash can leave.
func snapshot() []record {
	records := []record{{Do: "reset", Sequence: state.sequence}}
	switch *bug {
	case "deleted-key-returns":
		records = nil
	case "sequence-reset":
		records[0].Sequence = 0
	}
	for _, key := range slices.Sorted(maps.Keys(state.values)) {
		records = append(records, record{Do: "put", Key: key, Value: state.values[key]})
	}
	return append(records, state.queue...)
}

// replace gives a file new contents, all at once and durably.
func replace(name string, records []record) {
	check(os.WriteFile("new", encode(records...), 0o644))
	fsync("new")
	check(os.Rename("new", name))
	fsync(".")
}

func removeBefore(first string) {
	for _, name := range segments() {
		if name < first {
			check(os.Remove(name))
		}
	}
	fsync(".")
}

func fsync(name string) {
	f, err := os.Open(name)
	check(err)
	check(errors.Join(f.Sync(), f.Close()))
}
