// Package changes works out what a step has changed in a server, by comparing the server with its state before the
// step. Stories and explanations both use it, so that they agree. The safety checks keep their own state.
package changes

import (
	"slices"

	"schism/checker"
	"schism/sim"
)

// Role is the role of a server after its last step. The zero value does not lead.
type Role struct {
	Leads bool
	// Led is the last reign that the server has led.
	Led sim.Reign
}

// Update reads the role of l. It reports whether l has begun to lead, also if it led another reign before, and whether
// it has ceased to.
func (r *Role) Update(l sim.Leader) (began, ceased bool) {
	reign, leads := l.Reign()
	began, ceased = leads && (!r.Leads || reign != r.Led), r.Leads && !leads
	if r.Leads = leads; leads {
		r.Led = reign
	}
	return began, ceased
}

// Entry identifies an entry of a replicated log.
type Entry struct {
	Position checker.Position
	Reign    sim.Reign
	Content  sim.Digest
}

// Log is the log of a server after its last step. The zero value is empty.
type Log struct {
	// entries holds the entry with the position i+1 at index i. It keeps compacted entries. One that was compacted
	// before any step showed it has only its position.
	entries []Entry
}

// Last returns the highest position of the log.
func (l *Log) Last() checker.Position { return checker.Position(len(l.entries)) }

// At returns the entry at p, which must be from 1 to Last.
func (l *Log) At(p checker.Position) Entry { return l.entries[p-1] }

// Between returns the entries from one position to another, as far as the log has them. They are valid until Update.
func (l *Log) Between(from, to checker.Position) []Entry {
	to = min(to, l.Last())
	return l.entries[min(max(1, from)-1, to):to]
}

// Update reads the log of r, and returns the entries that have left and entered it. It searches from the end for an
// entry that has not changed: if two logs agree at an entry, they agree at all entries below it.
func (l *Log) Update(r checker.Replica) (removed, appended []Entry) {
	last := r.LastPosition()
	agreed := min(last, l.Last())
	for ; agreed > 0; agreed-- {
		if reign, content, ok := r.EntryAt(agreed); !ok || l.At(agreed) == (Entry{agreed, reign, content}) {
			break
		}
	}
	removed, l.entries = slices.Clone(l.entries[agreed:]), l.entries[:agreed]
	for p := agreed + 1; p <= last; p++ {
		reign, content, _ := r.EntryAt(p)
		l.entries = append(l.entries, Entry{p, reign, content})
	}
	return removed, l.entries[agreed:]
}
