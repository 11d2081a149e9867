package steps

import (
	"fmt"
	"slices"
	"strings"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// State is the state of one server at one moment; see [Cluster.State]. It is a copy, which later steps do not change.
// If the server is down, all its fields are zero.
type State struct {
	// Up is set if the server's process exists, even if it is paused.
	Up bool
	// Leads is the server's own claim. A leader that is cut off keeps it for a while.
	Leads bool
	// Role is "follower", "pre-candidate", "candidate" or "leader" in Raft, and "looking", "following", "leading" or
	// "observing" in ZAB. It is "" if the server does not implement [checker.Inspectable].
	Role string
	// Term is Raft's current term, or ZAB's current epoch.
	Term sim.Reign
	// Log lists the entries that the server holds, whether or not they are on its disk yet. It lacks those that a
	// snapshot has replaced.
	Log []Entry
	// Last is the position of the last entry, even if a snapshot has replaced it. Committed is the highest position
	// that the server knows to be committed, and Applied the highest that it has applied.
	Last, Committed, Applied checker.Position
}

// Entry is an entry of a log.
type Entry struct {
	// Position counts from 1. It is Raft's index, or the place of a transaction in ZAB's history.
	Position checker.Position
	// Term is the term or the epoch of the leader that has made the entry.
	Term sim.Reign
	// Operation is the write in the system's own words, such as "put x 1", "create /x 1" or "new membership". It is ""
	// for the protocol's own entries, and if the server does not implement [checker.Described].
	Operation string
	// Digest is a hash of the contents, so that different entries differ also without an Operation.
	Digest sim.Digest
}

// At returns the entry at a position, or the zero Entry if Log does not have it.
func (s State) At(p checker.Position) Entry {
	if i := slices.IndexFunc(s.Log, func(e Entry) bool { return e.Position == p }); i >= 0 {
		return s.Log[i]
	}
	return Entry{}
}

// maxPrinted is the number of entries that a printed state shows. The last ones matter most.
const maxPrinted = 8

// String returns the state on one line:
//
//	leads term 2, committed 2, applied 2, log [1^1, 2^1 put x 1, 3^2]
func (s State) String() string {
	if !s.Up {
		return "down"
	}

	var entries []string
	shown := s.Log[max(0, len(s.Log)-maxPrinted):]
	if covered := s.Last - checker.Position(len(s.Log)); covered > 0 {
		entries = append(entries, fmt.Sprint("snapshot up to ", covered))
	}
	if hidden := len(s.Log) - len(shown); hidden > 0 {
		entries = append(entries, fmt.Sprint(hidden, " more"))
	}
	for _, e := range shown {
		entries = append(entries, e.String())
	}

	role := strings.TrimPrefix(printable.Line(s.Role)+" in", " ")
	if s.Leads {
		role = "leads"
	}
	return fmt.Sprintf("%s term %d, committed %d, applied %d, log [%s]", role, s.Term, s.Committed, s.Applied,
		strings.Join(entries, ", "))
}

// String returns the position, the term and the operation, as in "2^1 put x 1".
func (e Entry) String() string {
	return strings.TrimSuffix(fmt.Sprintf("%d^%d %s", e.Position, e.Term, printable.Line(e.Operation)), " ")
}

// logCopy is the latest copy of one server's log. A condition asks for a state after each event, and most events
// change no log, so the copy spares it the decoding of the entries.
type logCopy struct {
	entries []Entry
	// version is the result of live.LogVersion when the copy was made.
	version uint64
}

// stateOf returns the state of a running server. version changes whenever an entry of its log may have been replaced.
func (c *logCopy) stateOf(r checker.Replica, version uint64) State {
	if version != c.version || !c.hasEndsOf(r) {
		c.update(r)
		c.version = version
	}

	term, leads := r.Reign()
	role := ""
	if inspectable, ok := r.(checker.Inspectable); ok {
		role = inspectable.Role()
	}
	return State{Up: true, Leads: leads, Role: role, Term: term, Log: append([]Entry(nil), c.entries...),
		Last: r.LastPosition(), Committed: r.CommittedPosition(), Applied: r.AppliedPosition()}
}

// hasEndsOf reports whether the copy begins and ends as the log does. A server may change its log in memory some steps
// before it writes.
func (c *logCopy) hasEndsOf(r checker.Replica) bool {
	if len(c.entries) == 0 {
		return r.LastPosition() < r.FirstPosition()
	}
	last := c.entries[len(c.entries)-1]
	term, digest, _ := r.EntryAt(last.Position)
	return c.entries[0].Position == r.FirstPosition() && last.Position == r.LastPosition() && term == last.Term &&
		digest == last.Digest
}

// update copies the log anew. It keeps the texts of the entries that have stayed.
func (c *logCopy) update(r checker.Replica) {
	old := c.entries
	c.entries = make([]Entry, 0, len(old)+1)
	described, isDescribed := r.(checker.Described)
	// Reports of package replicated print an operation as a case has it, but tests compare the text of package fmt.
	printed, isPrinted := r.(interface{ PrintedEntry(checker.Position) string })
	for p := r.FirstPosition(); p <= r.LastPosition(); p++ {
		for len(old) > 0 && old[0].Position < p {
			old = old[1:]
		}

		e := Entry{Position: p}
		e.Term, e.Digest, _ = r.EntryAt(p)
		switch {
		case len(old) > 0 && old[0].Position == p && old[0].Term == e.Term && old[0].Digest == e.Digest:
			e = old[0]
		case isPrinted:
			e.Operation = printed.PrintedEntry(p)
		case isDescribed:
			e.Operation = described.EntryText(p)
		}
		c.entries = append(c.entries, e)
	}
}
