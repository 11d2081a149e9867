package inflight

import (
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
)

// This file records the results of a worker, so that its supervisor can report them if the worker dies.

// Found records that r has failed with r.Violation. Of the runs of a scenario that fail in the same way, the first is
// recorded, and the others are counted.
func Found(r Run) { count(r, true) }

// Passed counts a run that is no failure. If it has a known violation, r.Violation is set.
func Passed(r Run) { count(r, false) }

// tally is a line of talliesFile.
type tally struct {
	Runs      int
	IsFailure bool
	First     Run
}

// A line of talliesFile begins with its count, padded to a fixed width. So a run costs one small write in place, and
// the file does not grow with the hunt.
const tallyStart = `{"Runs":%20d`

// tallies writes talliesFile.
type tallies struct {
	file *os.File
	size int64
	// lines has a key for each line. It is the tally without the fields in which its runs differ.
	lines map[tally]*tallyLine
}

type tallyLine struct {
	offset int64
	runs   int
}

// newTallies returns the writer for the record in dir, or nil if the file cannot be made.
func newTallies(dir string) *tallies {
	file, err := os.Create(filepath.Join(dir, talliesFile))
	if err != nil {
		return nil
	}
	return &tallies{file: file, lines: make(map[tally]*tallyLine)}
}

func count(r Run, isFailure bool) {
	record.Lock()
	defer record.Unlock()
	t := record.tallies
	if t == nil {
		return
	}
	key := tally{IsFailure: isFailure, First: r}
	key.First.Seed = 0
	key.First.Name = ""
	key.First.Without = ""
	key.First.Detail = ""
	if line := t.lines[key]; line != nil {
		line.runs++
		_, _ = t.file.WriteAt(fmt.Appendf(nil, tallyStart, line.runs), line.offset)
		return
	}
	first, _ := json.Marshal(r) // plain data
	text := fmt.Appendf(nil, tallyStart+`,"IsFailure":%t,"First":%s}`+"\n", 1, isFailure, first)
	_, _ = t.file.WriteAt(text, t.size)
	t.lines[key] = &tallyLine{offset: t.size, runs: 1}
	t.size += int64(len(text))
}

// Checkpoint stores state as JSON, in place of the one before. If the worker dies, its supervisor gets the latest in
// Ending.State. In other processes Checkpoint does nothing.
func Checkpoint(state any) {
	if _, supervised := Supervised(); !supervised {
		return
	}
	const draft = stateFile + "-draft" // the worker may die in the middle of the write
	name := filepath.Join(record.dir, draft)
	if data, err := json.Marshal(state); err == nil && os.WriteFile(name, data, 0o600) == nil {
		_ = os.Rename(name, filepath.Join(record.dir, stateFile))
	}
}

// readResults fills in the results of the record in dir.
func (e *Ending) readResults(dir string) {
	for _, t := range readLines[tally](dir, talliesFile) {
		t.First.Runs = t.Runs
		if t.IsFailure {
			e.Found = append(e.Found, t.First)
		} else {
			e.Passed = append(e.Passed, t.First)
		}
	}
	e.State, _ = os.ReadFile(filepath.Join(dir, stateFile)) // there may have been no checkpoint
}
