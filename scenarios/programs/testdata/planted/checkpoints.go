package main

import (
	"encoding/json"
	"maps"
	"os"
	"sync"
	"time"
)

// In the modes "checkpoints" and "early-position", the server saves its values with the number of records that they
// cover, and after a start applies only the later records of its log.

type checkpoint struct {
	Position int
	Values   map[string]string
}

var (
	checkpoints = mode == "checkpoints" || mode == "early-position"

	store    sync.Mutex // guards position, and changes of values
	position int
	// covered is the number of records at the start of the log that the checkpoint covers.
	covered int
)

func loadCheckpoint() {
	c := checkpoint{Values: values}
	if b, err := os.ReadFile("checkpoint"); err == nil {
		check(json.Unmarshal(b, &c))
	}
	covered = c.Position
}

// applyCounted applies the next record of the log.
func applyCounted(record string) {
	store.Lock()
	if position++; mode == "early-position" { // a checkpoint between the two locks counts a record that it lacks
		store.Unlock()
		store.Lock() // the window
	}
	if position > covered {
		apply(record)
	}
	store.Unlock()
}

func saveCheckpoints() {
	for range time.Tick(time.Second) {
		store.Lock()
		c := checkpoint{position, maps.Clone(values)}
		store.Unlock()
		f, err := os.Create("checkpoint.new")
		check(err)
		check(json.NewEncoder(f).Encode(c))
		check(f.Sync())
		f.Close()
		check(os.Rename("checkpoint.new", "checkpoint"))
	}
}
