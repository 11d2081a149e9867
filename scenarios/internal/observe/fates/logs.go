// Package fates follows each write of a run through the logs of the servers, from its request until it is committed,
// removed or lost. The timeline, the film and the report all ask a [Tracker], so that they agree. It judges nothing.
//
// The engine of the teaching page imports this package, so it must not import the harness.
package fates

import (
	"slices"

	"schism/checker"
	"schism/sim"
)

// Log is the part of a [checker.Replica] that a tracker reads. The methods of [checker.Described] are optional.
type Log interface {
	FirstPosition() checker.Position
	LastPosition() checker.Position
	CommittedPosition() checker.Position
	EntryAt(checker.Position) (r sim.Reign, content sim.Digest, ok bool)
}

// builtIn is the [Log] of a server of the built-in Raft or ZAB.
type builtIn interface {
	// RequestAt returns the request that has become an entry. The client is 0 if the session alone identifies it.
	RequestAt(position uint64) (client sim.NodeID, session, number uint64, ok bool)
	// SnapshotReign returns the reign of the entry before the first position.
	SnapshotReign() sim.Reign
	// Stored returns a server with the log that a start would find on a disk, or nil if that log is unreadable.
	Stored(*sim.Disk) sim.Machine
}

// entryID identifies an entry in all logs.
type entryID struct {
	Position checker.Position
	Reign    sim.Reign
	content  sim.Digest
}

// Entry is an entry that some log has had.
type Entry struct {
	entryID
	// Text is the result of [checker.Described.EntryText], or "".
	Text string
	// Write is the operation that has become the entry, or nil.
	Write *Write
	// Holders is the set of servers whose logs or snapshots have the entry now.
	Holders checker.ServerSet
	// Committer is the first server that has committed the entry, in the event Committed. Both are 0 until then.
	Committer sim.NodeID
	Committed uint64

	// before is the log below the entry at the server that had it first.
	before []int
}

// Server is the log of a server: that in its memory while it runs, and that on its disk while it is down.
type Server struct {
	// Log holds the index in Tracker.Entries for each position from 1 on. No element is ever overwritten, so an
	// earlier value stays valid without a copy.
	Log []int
	// Compacted is the number of entries that a snapshot has replaced, and Committed the number of those that the
	// server has learnt to be committed.
	Compacted, Committed int

	// latest is the log as the tracker has read it last, or nil.
	latest Log
}

// Tracker follows the writes and the logs of one run. It needs only LogOf to be set.
type Tracker struct {
	// LogOf returns the log of a machine, or nil if it shows none.
	LogOf func(sim.Machine) Log
	// TextOf, if not nil, prints an operation as its entry would. It serves the systems whose entries name no request.
	TextOf func(input any) string
	// Found, if not nil, is called for each new entry. log is nil if the entry was compacted before any step showed it.
	Found func(e *Entry, server sim.NodeID, log Log)

	// Entries lists all entries in the order of their appearance, and Commits holds their indexes in the order of
	// their first commits.
	Entries []*Entry
	Commits []int
	// Unread is the set of stopped servers whose disks the tracker cannot read. Each counts with its last log, although
	// only its restart shows which entries are left.
	Unread checker.ServerSet

	servers [checker.MaxServers]Server
	indexes map[entryID]int
	writes
}

// Server returns the present log of a server.
func (t *Tracker) Server(n sim.NodeID) Server { return t.servers[n.Number()-1] }

func bitOf(server sim.NodeID) checker.ServerSet { return 1 << (server.Number() - 1) }

// Step must see each event of the run. It returns the writes whose entries the event has moved or committed, some
// perhaps twice. The result is valid until the next call.
func (t *Tracker) Step(v sim.View, s *sim.StepInfo) []*Write {
	t.changed = t.changed[:0]
	switch {
	case s.Event.Kind == sim.Faulted: // a fault may damage the disk of a server that has stopped earlier
		for _, n := range v.Servers() {
			if !v.Up(n) {
				t.readDisk(v, n)
			}
		}
	case s.Node == 0 || s.Node.IsDependency():
	case s.Node.IsClient():
		t.stepClient(s)
	case s.Event.Kind == sim.Crashed:
		t.readDisk(v, s.Node)
	case s.Machine != nil && !s.RefusesStart():
		if log := t.LogOf(s.Machine); log != nil {
			t.read(s.Node, log, s.Event.Kind == sim.Start)
			t.commit(s, log)
		}
	}
	return t.changed
}

// readDisk updates the log of a stopped server.
func (t *Tracker) readDisk(v sim.View, n sim.NodeID) {
	t.Unread |= bitOf(n)
	if server, ok := t.Server(n).latest.(builtIn); ok {
		if stored := server.Stored(v.Disk(n)); stored != nil {
			t.read(n, t.LogOf(stored), true)
		}
	}
}

// read updates the log of the server n. A step changes only the end of a log, so the search for the change starts
// there, unless the log comes from a disk.
func (t *Tracker) read(n sim.NodeID, log Log, isFromDisk bool) {
	server := &t.servers[n.Number()-1]
	server.latest = log
	server.Compacted = int(max(1, log.FirstPosition())) - 1
	t.Unread &^= bitOf(n)

	last := max(server.Compacted, int(log.LastPosition()))
	entries := t.withSnapshot(n, log)
	agreed := min(last, len(entries))
	for p := agreed; p > server.Compacted; p-- {
		if t.Entries[entries[p-1]].entryID != idAt(log, p) {
			agreed = p - 1
		} else if !isFromDisk {
			break
		}
	}
	if agreed < len(entries) {
		entries = slices.Clip(entries[:agreed])
	}
	for p := agreed + 1; p <= last; p++ {
		entries = t.extend(entries, idAt(log, p), n, log)
	}

	kept := Common(server.Log, entries)
	t.move(server.Log[kept:], n, false)
	t.move(entries[kept:], n, true)
	server.Log = entries
	server.Committed = min(server.Committed, kept)
}

func idAt(log Log, position int) entryID {
	reign, content, _ := log.EntryAt(checker.Position(position))
	return entryID{checker.Position(position), reign, content}
}

// Common returns the number of entries at the start of two values of Server.Log that are the same. It takes constant
// time if one has only grown from the other, apart from the rare moves to a larger array.
func Common(a, b []int) int {
	shorter := min(len(a), len(b))
	if shorter == 0 || &a[0] == &b[0] {
		return shorter
	}

	count := 0
	for count < shorter && a[count] == b[count] {
		count++
	}
	return count
}

// withSnapshot returns a log that begins with the entries in the snapshot of the server n. That is its own log, unless
// it has received the snapshot from another server.
func (t *Tracker) withSnapshot(n sim.NodeID, log Log) []int {
	own := t.Server(n)
	size := own.Compacted
	var reign sim.Reign
	if server, ok := log.(builtIn); ok {
		reign = server.SnapshotReign()
	}
	isLast := func(e *Entry) bool {
		return int(e.Position) == size && (e.Reign == reign || reign == 0 && e.Committer != 0)
	}
	fits := func(s Server) bool { return len(s.Log) >= size && isLast(t.Entries[s.Log[size-1]]) }
	if size == 0 || fits(own) {
		return own.Log
	}

	// After a forced restart, two clusters may have the same reign. So the log of the server's leader comes first.
	sources := t.servers[:]
	if l, ok := log.(interface{ Follows() sim.NodeID }); ok && l.Follows() != 0 {
		sources = append([]Server{t.Server(l.Follows())}, sources...)
	}
	if i := slices.IndexFunc(sources, fits); i >= 0 {
		return slices.Clip(sources[i].Log[:size])
	}
	if i := slices.IndexFunc(t.Entries, isLast); i >= 0 { // no log has it any more, but a backup may
		return append(t.Entries[i].before, i)
	}

	// The server has committed and compacted these entries in one step.
	entries := own.Log
	for len(entries) < size {
		entries = t.extend(entries, entryID{Position: checker.Position(len(entries) + 1), Reign: reign}, n, nil)
	}
	return entries
}

// extend appends an entry to the entries of the server n. log is nil if it does not show the entry.
func (t *Tracker) extend(entries []int, id entryID, n sim.NodeID, log Log) []int {
	if known, ok := t.indexes[id]; ok {
		return append(entries, known)
	}

	e := &Entry{entryID: id, before: slices.Clip(entries)}
	if described, ok := log.(checker.Described); ok {
		e.Text = described.EntryText(id.Position)
	}
	if e.Write = t.writerOf(e, log); e.Write != nil {
		e.Write.Entries = append(e.Write.Entries, e)
	}

	if t.indexes == nil {
		t.indexes = map[entryID]int{}
	}
	t.indexes[id] = len(t.Entries)
	t.Entries = append(t.Entries, e)
	if t.Found != nil {
		t.Found(e, n, log)
	}
	return append(entries, t.indexes[id])
}

// move records that the server n has gained or lost some entries.
func (t *Tracker) move(entries []int, n sim.NodeID, isGained bool) {
	for _, i := range entries {
		e := t.Entries[i]
		e.Holders &^= bitOf(n)
		if isGained {
			e.Holders |= bitOf(n)
		}
		if e.Write != nil {
			e.Write.Former |= e.Holders
			t.changed = append(t.changed, e.Write)
		}
	}
}

// commit records the entries that the server of the step s is the first to commit.
func (t *Tracker) commit(s *sim.StepInfo, log Log) {
	server := &t.servers[s.Node.Number()-1]
	count := min(max(server.Compacted, int(log.CommittedPosition())), len(server.Log))
	for _, i := range server.Log[min(server.Committed, count):count] {
		e := t.Entries[i]
		if e.Committer != 0 {
			continue
		}
		e.Committer = s.Node
		e.Committed = s.Seq
		t.Commits = append(t.Commits, i)
		if e.Write != nil {
			t.changed = append(t.changed, e.Write)
		}
	}
	server.Committed = count
}
