package explain

import (
	"bytes"

	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// diskLog records the operations of machines and whole programs on their files, in one form.
type diskLog struct {
	// accesses lists the changes, reads and starts in order. writes and starts list those of one kind.
	accesses, writes, starts []*fileWrite
	// unsynced holds the writes of each machine that may not be durable.
	unsynced map[sim.NodeID][]machineWrite
	// inodes numbers the names of the files of machines.
	inodes map[string]int64
	// pages holds the pages that the starts of programs have found, by their digests.
	pages map[sim.Digest][]byte
}

func newDiskLog() diskLog {
	return diskLog{unsynced: map[sim.NodeID][]machineWrite{}, inodes: map[string]int64{},
		pages: map[sim.Digest][]byte{}}
}

// fileWrite is a write by the task head, or another one of the accesses.
type fileWrite struct {
	programio.FileChange
	node sim.NodeID
	// seq is the step of the write. synced is the step at which a sync has covered it, or 0.
	head, seq, synced uint64
	// number is its position among the accesses, from 1.
	number int
	// kind is the effect of a machine. Its Offset is known only for a truncation.
	kind sim.EffectKind
	*foundDisk
}

// foundDisk is the disk that a start has found. Its fields are those of [programio.Condition].
type foundDisk struct {
	files  []programio.FileChange
	undone []programio.Loss
}

// machineWrite is a change of a machine's file that may not be durable yet.
type machineWrite struct {
	*fileWrite
	number sim.WriteSeq
}

// isSyncedAt reports whether a sync has covered w by the event seq.
func (w *fileWrite) isSyncedAt(seq uint64) bool { return w.synced != 0 && w.synced <= seq }

// includes reports whether c is the operation w, or a part of that write.
func (w *fileWrite) includes(c programio.FileChange) bool {
	from := c.Offset - w.Offset
	return c.Op == w.Op && c.Inode == w.Inode && c.To == w.To && c.Resizes == w.Resizes &&
		0 <= from && from <= int64(len(w.Data)) && bytes.HasPrefix(w.Data[from:], c.Data)
}

// addAccess records an operation of the step e, which belongs to the task head.
func (l *diskLog) addAccess(e *event, head uint64, c programio.FileChange) *fileWrite {
	w := &fileWrite{FileChange: c, node: e.Node, head: head, seq: e.Seq, number: len(l.accesses) + 1}
	l.accesses = append(l.accesses, w)
	if c.Op == programio.Write {
		l.writes = append(l.writes, w)
	}
	return w
}

// addStart records the files that the start e finds.
func (l *diskLog) addStart(e *event, files []programio.FileChange) {
	start := l.addAccess(e, e.Seq, programio.FileChange{Op: opStart})
	start.foundDisk = &foundDisk{files, e.undone}
	l.starts = append(l.starts, start)
}

// sharePages replaces the pages of the files by equal ones of earlier starts, so that a restart costs little memory.
func (l *diskLog) sharePages(files []programio.FileChange) []programio.FileChange {
	for i, page := range files {
		digest := sim.Digest(0).MixBytes(page.Data)
		if !bytes.Equal(l.pages[digest], page.Data) {
			l.pages[digest] = page.Data
		}
		files[i].Data = l.pages[digest]
	}
	return files
}

// finalName returns the name of the file of w after its next rename, if there is one.
func (l *diskLog) finalName(w *fileWrite) string {
	for _, later := range l.accesses[w.number:] {
		if later.node == w.node && later.Op == programio.Rename && later.Inode == w.Inode {
			return later.To
		}
	}
	return w.Name
}

// recordDisk records the writes of a machine's step. At a start, it finds the writes that a power failure has undone.
// A program reports these by itself; see recordProgram.
func (t *causalTrace) recordDisk(e *event, r *sim.Record) {
	if t.View == nil || e.Kind == sim.Crashed {
		return
	}
	pending := t.unsynced[e.Node]
	if e.Kind == sim.Start && r.Event.Disk != nil {
		if t.followsPowerLoss(e) {
			e.findUndone(pending, r.Event.Disk)
		}
		t.addStart(e, t.filesOn(r.Event.Disk))
	}
	// The writes of an earlier incarnation are not followed further, so a report must not call them unsynced.
	for len(pending) > 0 && (e.Kind == sim.Start || pending[0].number <= t.View.Durable(e.Node)) {
		pending[0].synced = e.Seq
		pending = pending[1:]
	}
	number := t.View.Written(e.Node)
	for _, f := range r.Effects {
		switch f.Kind {
		case sim.EffectAppend, sim.EffectReplace, sim.EffectTruncate, sim.EffectRemove:
			number++
			w := t.addAccess(e, e.Seq, t.changeOf(f))
			w.kind = f.Kind
			pending = append(pending, machineWrite{w, number})
		case sim.EffectSendSafe:
			e.sendsSafely = e.sendsSafely || !f.To.IsClient()
		}
	}
	t.unsynced[e.Node] = pending
}

// changeOf converts a machine's change of a file.
func (l *diskLog) changeOf(f sim.Effect) programio.FileChange {
	c := programio.FileChange{Op: programio.Write, Name: f.Name, Inode: l.inodeOf(f.Name), Data: bytes.Clone(f.Data)}
	switch f.Kind {
	case sim.EffectRemove:
		c.Op = programio.Remove
	case sim.EffectTruncate:
		c.Resizes = true
		c.Offset = int64(f.Min)
	}
	return c
}

// filesOn lists the files of a machine as [programio.Condition] does. A file that cannot be read has no data.
func (l *diskLog) filesOn(disk *sim.Disk) (files []programio.FileChange) {
	for _, name := range disk.Files() {
		data, _ := disk.ReadFile(name)
		files = append(files, programio.FileChange{Op: programio.Create, Name: name, Inode: l.inodeOf(name)},
			programio.FileChange{Op: programio.Write, Inode: l.inodeOf(name), Data: data})
	}
	return files
}

func (l *diskLog) inodeOf(name string) int64 {
	if l.inodes[name] == 0 {
		l.inodes[name] = int64(len(l.inodes) + 1)
	}
	return l.inodes[name]
}
