package explain

import (
	"bytes"
	"maps"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// station is a stage on the way of a value through one server.
type station int

const (
	received station = iota + 1
	written
	synced
	// survived means that a file held the value at the latest start, and readBack that the process has read that file.
	survived
	readBack
)

// fate says what has become of a value on one server. It follows one fact, "a file of this server holds the value",
// through all changes of the files. Each start takes that fact from the disk itself, whatever the faults have done.
//
// A store often has a value in several files, such as a synced log and a state that is derived from it. The loss of the
// state alone is no loss, and a report that said so would lead its reader to a sync that cures nothing.
type fate struct {
	node     sim.NodeID
	arrivals []*event
	// station is the last one that the value has reached, or 0. From written on, by is the access that took it there,
	// and file the name of its file at that time.
	station station
	by      *fileWrite
	file    string
	// doubtful is the first write with the characters of the value in a longer number, or nil.
	doubtful *fileWrite
	// first is the first write of the value, or nil. hasRestarted is set if a start follows it and all arrivals.
	first        *fileWrite
	hasRestarted bool
	// loss is the access since which no file holds the value, or nil. leftIn is the draft that still does, or "".
	loss   *fileWrite
	leftIn string
	// behind is a write that a crash has interrupted, and behind which the value was synced, or nil. A program that
	// does not truncate a torn record appends after it. Its next recovery stops there, and misses all later records.
	behind *fileWrite
}

// lostAt returns the step of the loss, or 0.
func (f *fate) lostAt() uint64 {
	if f.loss == nil {
		return 0
	}
	return f.loss.seq
}

// isUndone reports whether the value was lost in a power failure.
func (f *fate) isUndone() bool {
	return f.loss != nil && f.loss.Op == opStart && len(f.loss.undone) > 0
}

// fatesOf returns the fates of v at the event end, on the servers that have had it.
func (t *causalTrace) fatesOf(v *value, end uint64) (fates []*fate) {
	for _, n := range slices.Sorted(maps.Keys(t.states)) {
		last := t.lastStepOf(n, func(e *event) bool { return e.Seq <= end })
		if f := t.fateAt(v, last); f.station != 0 {
			fates = append(fates, f)
		}
	}
	return fates
}

// fateOf divides the servers that had written v to a file before the violation: a power failure has left the losers
// without it. A server that writes the value again after its loss is a keeper.
func (q *inquiry) fateOf(v *value) (losers, keepers []sim.NodeID) {
	for _, f := range q.fatesOf(v, q.violation.Seq) {
		if f.isUndone() {
			losers = append(losers, f.node)
		} else if f.station >= written {
			keepers = append(keepers, f.node)
		}
	}
	return losers, keepers
}

// fateAt returns the fate of v on the server of last, up to that step. If either is nil, the fate is empty.
func (t *causalTrace) fateAt(v *value, last *event) *fate {
	if v == nil || last == nil {
		return new(fate)
	}
	f := &fate{node: last.Node, arrivals: t.arrivals(v, last)}
	var got uint64
	if len(f.arrivals) > 0 {
		f.station = received
		got = f.arrivals[len(f.arrivals)-1].Seq
	}

	d := &valueDisk{value: v, files: map[int64]*valueFile{}, names: map[string]int64{}}
	for _, w := range t.accesses {
		if w.node != last.Node || w.seq > last.Seq {
			continue
		}
		isCopy := f.advance(w, d)
		// A start ends the wait of a machine for its sync.
		if isCopy && f.station == written && w.isSyncedAt(last.Seq) && t.Events[w.synced].Kind != sim.Start {
			f.reach(synced, w, w.Name)
			f.behind = d.file(w.Inode).unfinished
		}
		f.hasRestarted = f.hasRestarted || w.Op == opStart && w.seq > got && f.station != 0
	}
	return f
}

func (f *fate) reach(s station, by *fileWrite, file string) { f.station, f.by, f.file = s, by, file }

// advance applies an access to d, and updates f. It reports whether the access writes the value.
func (f *fate) advance(w *fileWrite, d *valueDisk) (isCopy bool) {
	isCopy = d.apply(w)
	holder, draft := d.holders()
	switch {
	case isCopy && (f.station < written || f.loss != nil):
		f.reach(written, w, w.Name)
		f.loss = nil
	case w.Op == opStart && holder != "":
		f.reach(survived, w, holder)
	case w.Op == programio.Read && len(d.file(w.Inode).copies) > 0 && (f.station == survived || f.leftIn != ""):
		f.reach(readBack, w, w.Name)
	}
	if isCopy && f.first == nil {
		f.first = w
	}
	isUnwritten := f.station == received && f.doubtful == nil && w.seq >= d.value.write.CallSeq
	if isUnwritten && d.value.pattern.MayStandIn(w.Data, d.value.longer) {
		f.doubtful = w
	}

	if holder != "" {
		f.loss, f.leftIn = nil, ""
	} else if f.station >= written && f.loss == nil {
		f.loss, f.leftIn = w, draft
	}
	return isCopy
}

// valueDisk is the disk of a server, reduced to the places of one value.
type valueDisk struct {
	value *value
	files map[int64]*valueFile
	names map[string]int64
}

// valueFile is a file of a valueDisk.
type valueFile struct {
	copies []valueCopy
	// isChance holds the offsets at which the file had the bytes of the value before its operation was called, as in
	// "format 1.1". A start still finds them there, but they are no copy.
	isChance map[int64]bool
	// size is the end of the last write, at which a machine appends. tail holds the last bytes that were written before
	// it without a gap, since a full buffer can split a value between two writes.
	size int64
	tail []byte
	// drafts lists the names from which the file was renamed. If a power failure undoes such a rename, the data is
	// still on the disk, but under a name at which the program does not look. It counts again once the file is read.
	drafts []string
	// latest is the last write. unfinished is the first one that was the last of its process, and was not synced.
	latest, unfinished *fileWrite
}

// valueCopy is the value, in any encoding, at an offset of a file.
type valueCopy struct {
	at   int64
	data []byte
}

// isKeptBy reports whether a write of data at an offset leaves c as it is, and does not hold all of it. A program that
// rewrites a file page by page does that to a copy that spans two pages.
func (c valueCopy) isKeptBy(at int64, data []byte) bool {
	from, to := max(at, c.at), min(at+int64(len(data)), c.at+int64(len(c.data)))
	return from >= to || to-from < int64(len(c.data)) && bytes.Equal(data[from-at:to-at], c.data[from-c.at:to-c.at])
}

func (d *valueDisk) file(inode int64) *valueFile {
	if d.files[inode] == nil {
		d.files[inode] = &valueFile{isChance: map[int64]bool{}}
	}
	return d.files[inode]
}

// holders returns the greatest name of a file with the value, and that of such a draft. Either may be "".
func (d *valueDisk) holders() (holder, draft string) {
	for name, inode := range d.names { // order: a maximum
		switch f := d.file(inode); {
		case len(f.copies) == 0:
		case slices.Contains(f.drafts, name):
			draft = max(draft, name)
		default:
			holder = max(holder, name)
		}
	}
	return holder, draft
}

// apply applies an access, and reports whether it writes the value.
func (d *valueDisk) apply(w *fileWrite) bool {
	switch w.Op {
	case opStart:
		d.restart(w)
	case programio.Create:
		d.names[w.Name] = w.Inode
		d.file(w.Inode).drafts = nil
	case programio.Read:
		d.file(w.Inode).drafts = nil
	case programio.Remove:
		delete(d.names, w.Name)
		d.file(w.Inode).size = 0
	case programio.Rename:
		d.rename(w.Name, w.To)
	case programio.Write:
		return d.write(w)
	}
	return false
}

// rename renames a file, or a directory with all its files.
func (d *valueDisk) rename(from, to string) {
	for _, name := range slices.Sorted(maps.Keys(d.names)) {
		rest, isBelow := strings.CutPrefix(name, from)
		if !isBelow || rest != "" && rest[0] != '/' {
			continue
		}
		inode := d.names[name]
		delete(d.names, name)
		d.names[to+rest] = inode
		f := d.file(inode)
		f.drafts = append(slices.DeleteFunc(f.drafts, func(draft string) bool { return draft == to+rest }), name)
	}
}

// write applies a write or a change of the size, and reports whether it has the value.
func (d *valueDisk) write(w *fileWrite) bool {
	f := d.file(w.Inode)
	at := w.Offset
	if w.kind == sim.EffectAppend {
		at = f.size
	}
	if w.kind == sim.EffectAppend || w.kind == sim.EffectReplace { // these also create the file
		d.names[w.Name] = w.Inode
	}
	if at != f.size || len(w.Data) == 0 {
		f.tail = nil
	}
	f.size = at + int64(len(w.Data))
	isOpenEnded := w.Resizes || w.kind == sim.EffectReplace || w.kind == sim.EffectAppend
	f.copies = slices.DeleteFunc(f.copies, func(c valueCopy) bool {
		isCut := at < c.at+int64(len(c.data)) && (isOpenEnded || max(at, c.at) < at+w.Zeros)
		return isCut || !c.isKeptBy(at, w.Data)
	})
	if f.unfinished != nil && at <= f.unfinished.Offset {
		f.unfinished = nil
	}
	if len(w.Data) > 0 {
		f.latest = w
	}
	return d.addCopies(f, w, at, w.Data)
}

// addCopies adds the copies that end in data, which w has written or found at an offset, and reports whether there are
// any.
func (d *valueDisk) addCopies(f *valueFile, w *fileWrite, at int64, data []byte) bool {
	before := len(f.copies)
	v := d.value
	add := func(place int64, found []byte) {
		f.isChance[place] = w.seq < v.write.CallSeq || w.Op == opStart && f.isChance[place]
		if !f.isChance[place] {
			f.copies = append(f.copies, valueCopy{place, bytes.Clone(found)})
		}
	}

	maxTail := 4 * len(v.text) // for the value in any encoding, and for its neighbours
	seam := slices.Concat(f.tail, data[:min(len(data), maxTail)])
	for from, to := range v.pattern.Places(seam, v.longer) {
		if from < len(f.tail) && to > len(f.tail) {
			add(at+int64(from-len(f.tail)), seam[from:to])
		}
	}
	for from, to := range v.pattern.Places(data, v.longer) {
		add(at+int64(from), data[from:to])
	}

	if w.Op != opStart {
		f.tail = append(f.tail, data[max(0, len(data)-maxTail):]...)
		f.tail = f.tail[max(0, len(f.tail)-maxTail):]
	}
	return len(f.copies) > before
}

// restart replaces the names and the copies by those that a start has found.
func (d *valueDisk) restart(start *fileWrite) {
	clear(d.names)
	for _, f := range d.files { // order: each file is changed by itself
		if f.unfinished == nil && f.latest != nil && !f.latest.isSyncedAt(start.seq) {
			f.unfinished = f.latest
		}
		f.copies, f.size, f.latest = nil, 0, nil
		f.tail = nil
	}

	var run []byte // adjacent pages, since a value may span two of them
	for i, c := range start.files {
		if c.Op == programio.Create {
			d.names[c.Name] = c.Inode
			continue
		}
		f := d.file(c.Inode)
		f.size = c.Offset + int64(len(c.Data))
		run = append(run, c.Data...)
		if rest := start.files[i+1:]; len(rest) == 0 || rest[0].Op == programio.Create || rest[0].Offset != f.size {
			d.addCopies(f, start, f.size-int64(len(run)), run)
			run = run[:0]
		}
	}
}
