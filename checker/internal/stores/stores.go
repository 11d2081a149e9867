// Package stores judges the histories that runs of schism's own stores write into files:
//
//	store, _ := stores.Find("raft/kv")
//	history, err := store.Read(file)
//	reports := store.Judge(history.Ops, checker.DefaultBudget)
//
// The judges see only what clients saw. In a run, schism also checks the servers.
//
// This package serves schism's other packages, and is not stable API.
package stores

import (
	"io"
	"regexp"

	"schism/checker"
	"schism/checker/kvspec"
	"schism/checker/record"
	"schism/checker/zkspec"
	"schism/raft/kvapi"
	"schism/sim"
	"schism/zab/zkapi"
)

// Store is a store of schism.
type Store struct {
	// Name is the beginning of the names of its scenarios.
	Name    string
	service record.Service
	// Judge returns the reports on what must hold of a history that Read returned.
	Judge func(history []sim.Op, budget checker.Budget) []checker.Report
}

// all is the table of the stores.
var all = []Store{
	{"raft/kv", record.Service{
		ParseInput: parser(kvapi.ParseOp), NewOutput: func() any { return new(kvapi.Output) },
	}, kvspec.Judge},
	{"zab/zk", record.Service{
		ParseInput: parser(zkapi.ParseOp), NewOutput: func() any { return new(zkapi.Output) },
	}, zkspec.Judge},
}

// Names returns the names of the stores.
func Names() []string {
	var names []string
	for _, s := range all {
		names = append(names, s.Name)
	}
	return names
}

// Find returns the store with a name, false if there is none.
func Find(name string) (Store, bool) {
	for _, s := range all {
		if s.Name == name {
			return s, true
		}
	}
	return Store{}, false
}

// Read reads a history, as checker.WriteAnnotated writes it.
func (s Store) Read(r io.Reader) (*record.History, error) { return record.ReadService(r, s.service) }

// writeToResource matches an operation of the scenarios with locks that uses the protected resource, not the store.
var writeToResource = regexp.MustCompile(`^write \d+ with the token `)

// parser returns a function that reads the inputs of a store.
func parser[Op any](parse func(string) (Op, error)) func(text string) (any, error) {
	return func(text string) (any, error) {
		if writeToResource.MatchString(text) {
			return nil, nil
		}
		op, err := parse(text)
		return &op, err
	}
}
