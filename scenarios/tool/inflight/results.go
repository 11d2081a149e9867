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

// newTallies returns the writer for the record in dir.
func newTallies(dir string) *tallies {
	file, _ := os.Create(filepath.Join(dir, talliesFile)) // the writes to a nil file fail, as on a full disk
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
	key.First.Line = ""
	key.First.Detail = ""
	if line := t.lines[key]; line != nil {
		line.runs++
		_, _ = t.file.WriteAt(fmt.Appendf(nil, tallyStart, line.runs), line.offset)
		return
	}
	send(message{Tally: &tally{Runs: 1, IsFailure: isFailure, First: r}})
	first, _ := json.Marshal(r) // plain data
	text := fmt.Appendf(nil, tallyStart+`,"IsFailure":%t,"First":%s}`+"\n", 1, isFailure, first)
	_, _ = t.file.WriteAt(text, t.size)
	t.lines[key] = &tallyLine{offset: t.size, runs: 1}
	t.size += int64(len(text))
}

// Checkpoint sends state as JSON, in place of the one before. If the worker dies, its supervisor gets the latest in
// Ending.State. In other processes Checkpoint does nothing.
func Checkpoint(state any) {
	if _, supervised := Supervised(); !supervised {
		return
	}
	if data, err := json.Marshal(state); err == nil {
		send(message{State: data})
	}
}

// addTallies adds the tallies that a worker has sent, with their counts from its record in dir. If the disk was full,
// the file ends early, and each further tally counts only its first run.
func (e *Ending) addTallies(sent []tally, dir string) {
	counted := readLines[tally](dir, talliesFile)
	for i, t := range sent {
		t.First.Runs = t.Runs
		if i < len(counted) {
			t.First.Runs = counted[i].Runs
		}
		if t.IsFailure {
			e.Found = append(e.Found, t.First)
		} else {
			e.Passed = append(e.Passed, t.First)
		}
	}
}
