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
	// Headline says what has happened; see [Headline]. That of a family is a format, whose argument is the part of
	// the ID after the colon. It is "" if a check of a built-in protocol covers several rules.
	Headline string `json:"-"`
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
