package inflight

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"time"
)

// Run identifies a run: by Case if that is set, else by File, else by Scenario and Seed.
type Run struct {
	Scenario string
	Seed     uint64
	// Without is the value of the flag --without that the seed needs, or "".
	Without string `json:",omitempty"`
	// Line is that of a run of a sweep, or "".
	Line string `json:",omitempty"`
	// Name, if not "", names the run in place of Scenario and Seed, which may not repeat it.
	Name string `json:",omitempty"`
	// RapidSeed, if not 0, repeats the run of a test in place of Seed, or together with it if NeedsSeed is set.
	RapidSeed uint64 `json:",omitempty"`
	NeedsSeed bool   `json:",omitempty"`
	// IsTrial is set for the work of [Try], which has a Name and no seed.
	IsTrial bool `json:",omitempty"`
	// File names a saved case.
	File string `json:",omitempty"`
	// Case is the text of a case that a generator has drawn. A lost one is saved in the directory Artifacts.
	Case, Artifacts string `json:",omitempty"`
	// Violation is the ID with which the run has failed. For a run in flight it is set while the failure is shrunk and
	// explained, which takes many other runs.
	Violation string `json:",omitempty"`
	// Subkind and Place are those of the violation, and Detail describes it, or says why the run has no verdict. They
	// are set only for [Found].
	Subkind, Place, Detail string `json:",omitempty"`
	// Runs is set in an [Ending]. It counts the runs of the scenario that have ended as this first one has.
	Runs int `json:",omitempty"`
	// Test is the pattern that selects the test of the run, and Command the command that runs this test.
	Test, Command string `json:",omitempty"`
}

// String returns the file, the name, or the scenario and the seed.
func (r Run) String() string {
	if r.Case != "" {
		return r.Scenario + ", a drawn case"
	}
	return cmp.Or(r.File, r.Name, fmt.Sprintf("%s seed %d", r.Scenario, r.Seed))
}

// same reports whether r and other are the same run.
func (r Run) same(other Run) bool {
	return r.Scenario == other.Scenario && r.Seed == other.Seed && r.Line == other.Line && r.File == other.File &&
		r.IsTrial == other.IsTrial
}

// entry is the record of a run in flight.
type entry struct {
	Run
	Start time.Time
	// Hang describes the stall with which the run has ended the process, "" if it has not.
	Hang string `json:",omitempty"`
	// Advice is that of the latest trial of the process, or "".
	Advice string `json:",omitempty"`
}

// The files in the directory of a record. Each has lines of JSON.
const (
	// slotPrefix and a number name a file whose first line is an entry, or is empty.
	slotPrefix = "slot-"
	// talliesFile has a tally for each way in which runs have ended.
	talliesFile = "tallies"
	// onlyFile holds the run that the process repeats alone.
	onlyFile = "only"
	// adviceFile holds the advice of the trials of a test.
	adviceFile = "advice"
	// crashFile gets Go's output for a crash after such a trial, and so is no JSON.
	crashFile = "crash"
)

// record is the record of this process. It is written without buffers, so it is complete whenever the process dies.
// Errors are ignored: a full disk must not fail a hunt.
var record struct {
	sync.Mutex
	// dir is "" if nothing is recorded.
	dir   string
	slots []*slot
	// tallies is nil unless the process is a worker.
	tallies *tallies
	// only is the content of onlyFile, nil if there is none.
	only *Run
	// advice is the Advice of new entries.
	advice string
}

// slot is a file for one run in flight at a time. Its entry is nil while it is free.
type slot struct {
	file  *os.File
	entry *entry
}

// set stores e, which may be nil. The rest of a longer entry stays in the file, after the first line.
func (s *slot) set(e *entry) {
	var line []byte
	if s.entry = e; e != nil {
		line, _ = json.Marshal(e) // plain data
	}
	_, _ = s.file.WriteAt(append(line, '\n'), 0)
}

// Do calls run, and records meanwhile that r is in flight. Any number of runs can be in flight at once. Nothing is
// recorded unless the process is watched or supervised.
func Do(r Run, run func()) { DoForTest(r, run, func() bool { return false }) }

// DoForTest is [Do] for a run that calls functions of a test. Such a function may end the run with t.Fatal, and the
// test then reports that itself. If run does not return, hasTestEndedIt says whether that is the reason.
func DoForTest(r Run, run func(), hasTestEndedIt func() bool) {
	s, returned := begin(r), false
	if s != nil {
		defer func() { s.end(returned || hasTestEndedIt()) }()
	}
	run()
	returned = true
}

// begin returns the slot in which it has recorded r, nil if there is none.
func begin(r Run) *slot {
	record.Lock()
	defer record.Unlock()
	s := freeSlot()
	if s != nil {
		s.set(&entry{Run: r, Start: time.Now(), Advice: record.advice})
	}
	return s
}

// end frees the slot of a run. If the run has not returned, a worker is about to die of a panic, and the run stays in
// its record. A test may recover, or may have called FailNow, so it reports the run at once.
func (s *slot) end(returned bool) {
	record.Lock()
	defer record.Unlock()
	switch _, supervised := Supervised(); {
	case !returned && supervised:
		return
	case !returned:
		s.entry.loss(Unfinished, "a panic or runtime.Goexit has ended the run\n").print()
	}
	survived := record.only != nil && record.only.same(s.entry.Run)
	s.set(nil)
	if survived {
		os.Exit(1) // the result of the repetition is not needed
	}
}

// freeSlot returns a slot without an entry, nil if nothing can be recorded.
func freeSlot() *slot {
	if i := slices.IndexFunc(record.slots, func(s *slot) bool { return s.entry == nil }); i >= 0 {
		return record.slots[i]
	}
	if record.dir == "" {
		return nil
	}
	file, err := os.Create(filepath.Join(record.dir, fmt.Sprint(slotPrefix, len(record.slots))))
	if err != nil {
		return nil
	}
	s := &slot{file: file}
	record.slots = append(record.slots, s)
	return s
}

// appendLine appends v to a file of the record in dir.
func appendLine(dir, name string, v any) error {
	f, err := os.OpenFile(filepath.Join(dir, name), os.O_WRONLY|os.O_CREATE|os.O_APPEND, 0o600)
	if err != nil {
		return err
	}
	defer f.Close()
	return json.NewEncoder(f).Encode(v)
}

// readLines returns the values in a file of the record in dir, up to the first line that is not one.
func readLines[T any](dir, name string) (all []T) {
	data, _ := os.ReadFile(filepath.Join(dir, name)) // a missing file has none
	for line := range bytes.Lines(data) {
		var v T
		if json.Unmarshal(line, &v) != nil {
			break
		}
		all = append(all, v)
	}
	return all
}

// readEntries returns the runs that are in flight in the record in dir, by seed.
func readEntries(dir string) (all []entry) {
	files, _ := os.ReadDir(dir)
	for i := range files { // there are no more slots than files
		if lines := readLines[entry](dir, fmt.Sprint(slotPrefix, i)); len(lines) > 0 {
			all = append(all, lines[0])
		}
	}
	slices.SortFunc(all, func(a, b entry) int {
		return cmp.Or(cmp.Compare(a.Seed, b.Seed), cmp.Compare(a.String(), b.String()))
	})
	return all
}
