package raft

import (
	"encoding/binary"

	"schism/sim"
	"schism/sim/wal"
)

// This file keeps the state that must survive a crash: the term, the vote and the log (Raft figure 2). A write is not
// durable until a sync has ended, and the node keeps working meanwhile. So each promise waits for the sync that covers
// it: Node.reply holds messages back, and Node.synced counts the node's own vote and copy.
//
// A node that forgot its vote could help to elect two leaders in one term. One that forgot its term could acknowledge
// the entries of a deposed leader, which would then commit entries that the new leader lacks.
//
// The commit index may be lost. Committed entries stay in the logs of a majority, so the next leader has them. It
// commits them again with the first entry of its own term, and tells the followers. Only membership changes need more;
// see inferCommit.
//
// But a commit must not outlast its term: nothing durable shows a commit before the term that brought it is durable.
// The leader of an earlier term may lack a committed entry (§5.4), and only the later term makes this node reject that
// leader. Without it, the node would be told to replace a committed entry, or would acknowledge an index that the
// leader does not have. A loss of power treats each file on its own, so a snapshot waits for the term (saveSnapshot),
// and Config.SavedCommit comes with it (useSavedCommit).

// LogFile and SnapshotFile name the files of a node: the segments of its write-ahead log begin with
// the one, the other is its last snapshot.
const (
	LogFile      = "raft-log"
	SnapshotFile = "raft-snapshot"
)

// The write-ahead log is a sequence of records, each of which changes what a restart finds:
//
//	state  term, vote
//	entry  replaces the entry at its index and removes all that follow, unless one of the same term
//	       is there already
//	base   the log begins after this position; it keeps what follows it if it has an entry there,
//	       and is empty if not
type recordKind byte

const (
	recordState recordKind = iota + 1
	recordEntry
	recordBase
)

// record is a decoded record.
type record struct {
	kind  recordKind
	term  Term
	vote  sim.NodeID
	base  Position
	entry Entry // Data aliases the bytes decoded
}

// appendState encodes the record of a term and a vote.
func appendState(b []byte, t Term, vote sim.NodeID) []byte {
	b = binary.LittleEndian.AppendUint64(append(b, byte(recordState)), uint64(t))
	return binary.LittleEndian.AppendUint16(b, uint16(vote))
}

// appendEntry encodes the record of an entry.
func appendEntry(b []byte, e *Entry) []byte {
	b = binary.LittleEndian.AppendUint64(append(b, byte(recordEntry)), uint64(e.Term))
	b = binary.LittleEndian.AppendUint64(b, uint64(e.Index))
	return append(append(b, byte(e.Type)), e.Data...)
}

// appendBase encodes the record of a new beginning of the log.
func appendBase(b []byte, p Position) []byte {
	b = binary.LittleEndian.AppendUint64(append(b, byte(recordBase)), uint64(p.Term))
	return binary.LittleEndian.AppendUint64(b, uint64(p.Index))
}

// decodeRecord decodes what the three functions above encode; false for anything else.
func decodeRecord(b []byte) (r record, ok bool) {
	if len(b) < 11 {
		return r, false
	}
	r.kind = recordKind(b[0])
	r.term = Term(binary.LittleEndian.Uint64(b[1:]))
	switch {
	case r.kind == recordState && len(b) == 11:
		r.vote = sim.NodeID(binary.LittleEndian.Uint16(b[9:]))
	case r.kind == recordBase && len(b) == 17:
		r.base = Position{r.term, Index(binary.LittleEndian.Uint64(b[9:]))}
	case r.kind == recordEntry && len(b) >= 18:
		i := Index(binary.LittleEndian.Uint64(b[9:]))
		r.entry = Entry{r.term, i, EntryType(b[17]), b[18:]}
	default:
		return r, false
	}
	return r, true
}

// disk is what a node has written and what of it is durable. At most one sync is under way; writes
// made meanwhile wait for the next one (group commit).
type disk struct {
	wal     wal.Log
	scratch []byte // of the record being written; nothing is kept in it
	// durable is the last entry that is durable, and term the last term. Both are 0 until the first sync has ended.
	durable Index
	term    Term
	// dirty says that something was written that no sync has been asked for.
	dirty bool
	// snapshot is set if a snapshot file has been written since the last sync began. segment, if not 0, is the new
	// segment into which the log has been rewritten since then.
	snapshot bool
	segment  wal.SegmentID
	// missesSnapshot is set if the log on the disk ended before the snapshot at the start, or disagreed with it, as
	// after a crash in the middle of its installation. The log can be rewritten only once that snapshot is surely
	// durable, since a loss of power could otherwise keep the new log and lose the snapshot. Until then the node
	// ignores all messages, since a new entry would leave a gap after the old log.
	missesSnapshot bool

	// busy says that the sync token is under way; covers is what will be durable after it.
	busy   bool
	token  sim.Token
	covers covered
}

// covered is what a sync makes durable.
type covered struct {
	last     Index
	term     Term
	snapshot bool
	segment  wal.SegmentID
}

// flush asks for a sync if there are new writes, and no sync is in flight.
func (d *disk) flush(last Index, t Term, out *sim.Effects) {
	if !d.dirty || d.busy {
		return
	}

	// The sync covers only the writes so far. Entries that arrive while it runs must wait for the next one.
	d.covers = covered{last, t, d.snapshot, d.segment}
	d.dirty, d.snapshot, d.segment = false, false, 0
	d.busy = true
	d.token++
	out.Sync(d.token)
}

// write writes the record rec.
func (d *disk) write(rec []byte, out *sim.Effects) {
	d.scratch = rec[:0]
	d.wal.Append(rec, out)
	d.dirty = true
}

// saveState writes the term and the vote as one record, so that a crash cannot keep one without the other.
func (n *Node) saveState(out *sim.Effects) {
	n.disk.write(appendState(n.disk.scratch[:0], n.rules.TermSaved(n.role, n.term), n.vote), out)
}

// appendLog adds e to the log, in memory and on the disk.
func (n *Node) appendLog(e Entry, out *sim.Effects) {
	n.log.append(e)
	n.disk.write(appendEntry(n.disk.scratch[:0], &e), out)
	if e.Type == EntryConfig {
		n.addConfig(&e)
	}
}

// cutLog removes every entry after last from the log in memory. On the disk, the record of the next entry does that. A
// restart before then finds the old entries, as if the conflicting message had never arrived.
func (n *Node) cutLog(last Index) {
	n.log.cut(last)
	if len(n.configs.list) > 1 {
		n.cutConfigs(last)
	}

	// New entries will reuse these indexes. Neither an earlier sync nor the one in flight has covered them, so they
	// must not count as durable (TestSyncOfReplacedEntriesDoesNotCoverTheNewOnes).
	n.disk.durable = n.rules.DurableAfterCut(n.disk.durable, last)
	n.disk.covers.last = n.rules.DurableAfterCut(n.disk.covers.last, last)
}

// synced handles the end of the sync t.
func (n *Node) synced(t sim.Token, out *sim.Effects) {
	d := &n.disk
	if !d.busy || t != d.token {
		return
	}

	d.busy = false
	done := d.covers
	d.durable = max(d.durable, done.last)
	d.term = done.term
	if n.snapshots.awaited != 0 {
		n.writeSnapshot(out)
	}

	// Each step of a compaction waits until the one before is durable: first the snapshot, then the new segment of the
	// log, and then the removal of the old segments. In another order, a loss of power could leave neither the entries
	// nor the snapshot that replaces them (TestSnapshotCompactsTheLogWhenItIsDurable).
	if d.missesSnapshot {
		d.missesSnapshot = false
		n.rewriteLog(out)
	}
	if done.segment != 0 {
		d.wal.RemoveBefore(done.segment, out)
		d.dirty = true // what is promised from now on waits for the removal too
	}
	if done.snapshot {
		n.snapshotSaved(out)
	}

	// The node can now count itself: a candidate has its own vote on the disk, and a leader its new entries.
	switch {
	case n.role == Candidate && done.term == n.term:
		n.countVote(n.self, true, out)
	case n.role == Leader:
		n.ackOwnLog(out)
	}
}
