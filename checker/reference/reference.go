// Package reference describes each violation ID: the rule that was broken, its usual causes, and where to look. Reports
// quote it, "schism explain ID" prints it, and docs/reference/violations.md is generated from it.
//
// This package serves schism's other packages, and is not stable API.
package reference

import (
	"fmt"
	"strings"
)

// Entry describes one violation ID.
type Entry struct {
	// ID stands for a family of IDs if it ends with a colon, such as "panic:".
	ID string `json:"id"`
	// Rule is the guarantee that the violation breaks, as a sentence. It says "must" or "may", since a plain statement
	// would read like a description of the bug.
	Rule string `json:"rule"`
	// Causes lists common bugs that break the rule, and Look names the part of a run that distinguishes them.
	Causes string `json:"causes"`
	Look   string `json:"look"`
}

// Group holds the entries for one subject.
type Group struct {
	Title   string
	Entries []Entry
}

// Table holds all entries.
var Table = []Group{histories, logs, raftRules, progress, runs, maelstrom, raft, etcd, zab, zookeeper, paxos}

// Find returns the entry of a violation ID, or of its family. It returns false for the ID of a user's own check.
func Find(id string) (Entry, bool) {
	family, _, _ := strings.Cut(id, ":")
	for _, g := range Table {
		for _, e := range g.Entries {
			if e.ID == id || e.ID == family+":" {
				return e, true
			}
		}
	}
	return Entry{}, false
}

// For returns e, the entry of the violation id, with the advice for a subkind.
func (e Entry) For(id, subkind string) Entry {
	switch {
	case subkind != "diverged" || e.ID != "level:":
	case id == "level:local-reads": // its updates have one order, so nothing is merged
		e.Causes = "servers that commit different entries at one position; an entry that is skipped, or applied " +
			"twice; a snapshot that lacks a part of the state"
		e.Look = "the changes of leader and the restarts around the last updates of the key"
	default:
		e.Causes = "a merge that depends on the order of arrival; an update or a delete that is dropped, or never " +
			"sent again; two updates of one key that race within a server"
		e.Look = "the order in which the two servers got the last updates of the key"
	}
	return e
}

// IDs returns the IDs of all entries.
func IDs() (all []string) {
	for _, g := range Table {
		for _, e := range g.Entries {
			all = append(all, e.ID)
		}
	}
	return all
}

// Advice returns the usual causes and where to look, on two lines with labels.
func (e Entry) Advice() string {
	return fmt.Sprintf("usually  %s\nlook at  %s\n", e.Causes, e.Look)
}
