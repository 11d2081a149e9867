//go:build linux

package main

import (
	"fmt"
	"path"
	"slices"

	"schism/scenarios"
	"schism/scenarios/programs"
	"schism/scenarios/services"
)

// subject is a program with mistakes. One build holds all of them, and an argument or a variable activates one.
type subject struct {
	name string
	// folder holds the program, relative to the root of the repository.
	folder string
	// complete turns the files of the folder into a module without mistakes.
	complete func(sources) error
	// cluster returns the cluster with a mistake, as a user fills in the test that init writes.
	cluster func(mistake string) programs.Cluster
	// patterns is nil for a single server, which has neither leaders nor replicas to compare.
	patterns *programs.Log
	// raft is Cluster.Raft as JSON, if the subject has patterns.
	raft     string
	mistakes []mistake
}

var subjects = []*subject{hashicorp, exampleRaft, slowRaft, exampleKV, exampleCounter, exampleJournal, exampleQueue}

// mistake is one bug of a subject.
type mistake struct {
	name, doc string
	// report is the address of a public description of such a bug, or "".
	report string
	// edits is empty if the program already has the mistake behind its flag -bug.
	edits []edit
}

// healthy is the name of each subject's control, which is the same build with no active mistake.
const healthy = "healthy"

// The setups. Each is also the first part of the names of its scenarios, as in init/dense.
const (
	initAlone    = "init"
	withPatterns = "patterns"
	// learned is initAlone without the declared status of a refusal, so the clients must learn the replies.
	learned = "learned"
	// withRules is initAlone with the rules of Raft.
	withRules = "rules"
)

var allSetups = []string{initAlone, withPatterns, learned, withRules}

// initWorkload is the workload in the test that init writes.
var initWorkload = services.Workload{Level: "linearizable", ValueSize: []int{16}}

func (s *subject) setups() []string {
	if s.patterns == nil {
		return []string{initAlone}
	}
	return allSetups
}

func (s *subject) control() target { return target{s, mistake{name: healthy, doc: "no mistake"}} }

// target is a subject with one active mistake, or its control.
type target struct {
	subject *subject
	mistake
}

func (t target) String() string { return t.subject.name + "/" + t.name }

func (t target) isControl() bool { return t.name == healthy }

// table builds the target, and returns its default scenarios in the given setups.
func (t target) table(setups ...string) (scenarios.Table, error) {
	dir, err := t.subject.plant()
	if err != nil {
		return nil, fmt.Errorf("planting the mistakes of %s: %w", t.subject.name, err)
	}
	return t.tableIn(dir, setups...)
}

// tableIn is table for a copy of the subject in the directory dir.
func (t target) tableIn(dir string, setups ...string) (table scenarios.Table, _ error) {
	for _, setup := range setups {
		cluster := t.subject.cluster(t.name)
		cluster.Server.Dir = dir
		if setup == withPatterns {
			cluster.Server.Log = *t.subject.patterns
		}
		if setup == withRules {
			setNewFields(&cluster, `{"Raft": `+t.subject.raft+`}`)
		}
		if clients, isHTTP := cluster.Clients.(programs.HTTP); isHTTP && setup == learned {
			clients.Refused = nil
			cluster.Clients = clients
		}
		system, err := cluster.Build()
		if err != nil {
			return nil, err
		}
		system.Availability.MayBeDown = (cluster.Sizes[0] - 1) / 2
		table = append(table, scenarios.Usual(setup, system)...)
	}
	return table, nil
}

func allTargets() (all []target) {
	for _, s := range subjects {
		all = append(all, s.control())
		for _, m := range s.mistakes {
			all = append(all, target{s, m})
		}
	}
	return all
}

func findTarget(name string) (target, error) {
	for _, t := range allTargets() {
		if t.String() == name {
			return t, nil
		}
	}
	return target{}, fmt.Errorf("there is no mistake %q; -list prints all", name)
}

// selectTargets returns the targets that match one of the patterns, such as "raft" or "*/*snapshot*". Without patterns,
// it returns all.
func selectTargets(patterns []string) ([]target, error) {
	all := allTargets()
	if len(patterns) == 0 {
		return all, nil
	}
	for _, pattern := range patterns {
		if !slices.ContainsFunc(all, func(t target) bool { return t.matches(pattern) }) {
			return nil, fmt.Errorf("no mistake matches %q; -list prints all", pattern)
		}
	}
	return slices.DeleteFunc(all, func(t target) bool { return !slices.ContainsFunc(patterns, t.matches) }), nil
}

func (t target) matches(pattern string) bool {
	matched, _ := path.Match(pattern, t.String()) // a malformed pattern matches nothing
	return matched || pattern == t.subject.name
}
