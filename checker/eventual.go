package checker

import (
	"fmt"

	"schism/sim"
)

// Visibility is the evidence that the answer of a read gives about an update.
type Visibility uint8

// The visibilities.
const (
	// NoEvidence means that the answer proves neither of the others, for instance because it is about another key.
	NoEvidence Visibility = iota
	// Visible means that the answer reflects the update, or one that supersedes it.
	Visible
	// Invisible means that a server that had the update could not have given the answer.
	Invisible
)

// Sessions judges the session guarantees of an eventually consistent system (Terry et al., 1994). All fields are
// required. A check calls Sees at most once for each pair of a read and an update.
type Sessions struct {
	// IsUpdate distinguishes updates from reads.
	IsUpdate func(op *sim.Op) bool
	// Sees compares a successful read with an update. The outcome of the update may be unknown: then it has no output.
	Sees func(read, update *sim.Op) Visibility
	// Of returns the session of a successful operation, such as op.Process. Operations of a session do not overlap.
	Of func(op *sim.Op) int
}

// ReadYourWrites checks that no read misses an update that was acknowledged earlier in its session.
func (s Sessions) ReadYourWrites(history []sim.Op) Report {
	r, checked := Passed("read-your-writes", 0), 0
	updates := map[int][]*sim.Op{}
	for _, op := range byCall(history, func(op *sim.Op) bool { return op.Outcome == sim.OK }) {
		session := s.Of(op)
		if s.IsUpdate(op) {
			updates[session] = append(updates[session], op)
			continue
		}
		for _, update := range updates[session] {
			if s.Sees(op, update) == Invisible {
				r.Contradict(update, op, fmt.Sprintf("`%v` of %s misses its own `%v`, which was acknowledged at %s",
					op.Input, op.Client, update.Input, update.Return))
				return r
			}
		}
		checked += min(1, len(updates[session]))
	}
	r.Examined(checked, "reads miss no earlier update of their session")
	return r
}

// MonotonicReads checks that no read misses an update that an earlier read of its session has seen.
func (s Sessions) MonotonicReads(history []sim.Op) Report {
	r, checked := Passed("monotonic-reads", 0), 0
	updates := byCall(history, func(op *sim.Op) bool { return op.Outcome != sim.Failed && s.IsUpdate(op) })
	// seenBy holds, for each session and update, the last read that has seen the update.
	seenBy := map[int][]*sim.Op{}
	for _, read := range byCall(history, func(op *sim.Op) bool { return op.Outcome == sim.OK && !s.IsUpdate(op) }) {
		seen, follows := seenBy[s.Of(read)]
		if follows {
			checked++
		} else {
			seen = make([]*sim.Op, len(updates))
			seenBy[s.Of(read)] = seen
		}
		for i, update := range updates {
			if update.CallSeq > read.ReturnSeq {
				break
			}
			switch visibility := s.Sees(read, update); {
			case visibility == Visible:
				seen[i] = read
			case visibility == Invisible && seen[i] != nil:
				r.Contradict(seen[i], read, fmt.Sprintf("`%v` of %s misses `%v`, which its read at %s had seen",
					read.Input, read.Client, update.Input, seen[i].Return))
				return r
			}
		}
	}
	r.Examined(checked, "reads miss no update that their session had seen")
	return r
}

// byCall returns the operations for which keep returns true, in the order of their calls.
func byCall(history []sim.Op, keep func(*sim.Op) bool) []*sim.Op {
	return Chosen(history, keep, func(op *sim.Op) uint64 { return op.CallSeq })
}
