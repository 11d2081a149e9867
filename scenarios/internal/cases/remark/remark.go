// Package remark holds the notices of a run, and its checks that are off, as values. Code decides by their kinds, and
// only printers read their words. A remark by which nothing decides needs no kind, and may stay a text.
package remark

import (
	"slices"
	"strings"
)

// Remark is a notice, or a check that is off.
type Remark struct {
	Kind Kind `json:"kind,omitempty"`
	// Subject is the fact of a notice, or the name of a check: "equal entries on all servers".
	Subject string `json:"subject"`
	// Remedy is the way to turn a check on, such as "set Log.Applied". It may be "".
	Remedy string `json:"remedy,omitempty"`
	// Field is the pattern that a remark of the kind Unmatched is about, such as "Log.Applied".
	Field string `json:"field,omitempty"`
}

// Kind is the kind of a remark. Shards store its value. The zero value is that of a plain text.
type Kind string

// The kinds of checks that are off.
const (
	// Unclaimed waits for a claim that the test has not made. A pass lists it only among its details.
	Unclaimed Kind = "unclaimed"
	// Unmatched has a pattern that has matched no line of the logs.
	Unmatched Kind = "unmatched"
	// NoOverlap and NoHandover are the reasons why a run could not have shown two holders of a lease.
	NoOverlap  Kind = "no-overlap"
	NoHandover Kind = "no-handover"
	// Forced has ended with a forced member list.
	Forced Kind = "forced"
)

// The kinds of notices.
const (
	// GuessedLeader says that a fault at the leader has hit an inferred or drawn server, and UnknownLeader that there
	// was no way to find one.
	GuessedLeader Kind = "guessed-leader"
	UnknownLeader Kind = "unknown-leader"
	// HushedWrite says that a new log statement would have written to a file. A program may store its data through a
	// logger, so such a run says nothing about today's code.
	HushedWrite Kind = "hushed-write"
	// MayHideLoss names keys that no read has checked.
	MayHideLoss Kind = "may-hide-loss"
	// Refusal names a request that the stand-in for a dependency does not support.
	Refusal Kind = "refusal"
	// ReplacedFault says that a fault has ended an earlier one as a side effect.
	ReplacedFault Kind = "replaced-fault"
	// DrawnRules warns that a case whose faults may be handwritten has the rules for drawn ones.
	DrawnRules Kind = "drawn-rules"
	// ReliesOnJournal says that a program does not sync a directory.
	ReliesOnJournal Kind = "relies-on-journal"
	// Silence names a process whose silence may be a halt on purpose.
	Silence Kind = "silence"
)

// Offer returns a check of the kind Unclaimed.
func Offer(check, remedy string) Remark {
	return Remark{Kind: Unclaimed, Subject: check, Remedy: remedy}
}

// Plain returns the check without a kind whose [Remark.String] is text.
func Plain(text string) Remark {
	if subject, remedy, _ := strings.CutLast(text, ": "); remedy != "" {
		return Remark{Subject: subject, Remedy: remedy}
	}
	return Remark{Subject: text}
}

// String returns "equal entries on all servers: set Log.Applied".
func (r Remark) String() string {
	if r.Remedy == "" {
		return r.Subject
	}
	return r.Subject + ": " + r.Remedy
}

// Texts returns the text of each remark, or nil if there are none.
func Texts(all []Remark) (texts []string) {
	for _, r := range all {
		texts = append(texts, r.String())
	}
	return texts
}

// Has reports whether one of the remarks is of the given kind.
func Has(all []Remark, kind Kind) bool {
	return slices.ContainsFunc(all, func(r Remark) bool { return r.Kind == kind })
}
