package volume

import (
	"fmt"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// Change is a record about files as an effect of a step. One of the kind Synced only shows that a sync has ended.
type Change struct {
	Volume *Volume
	Record wire.Record
	// Caller is as in [programio.FileChange].
	Caller string
}

// Apply implements [sim.VolumeChange].
func (c *Change) Apply() {
	if c.Record.Op != wire.Synced {
		c.Volume.Apply(c.Record)
	}
}

// Fold implements [sim.VolumeChange].
func (c *Change) Fold(d sim.Digest) sim.Digest {
	r := &c.Record
	return d.Mix(uint64(r.Op)).Mix(uint64(r.A)).Mix(uint64(r.B)).Mix(uint64(r.C)).MixString(r.S).MixBytes(r.Data)
}

// String implements [sim.VolumeChange].
func (c *Change) String() string {
	switch r := &c.Record; r.Op {
	case wire.Link:
		return "creates " + r.S
	case wire.Unlink:
		return "removes " + r.S
	case wire.Rename:
		return fmt.Sprintf("renames %s to %s", r.S, r.Data)
	case wire.Write:
		return "writes " + r.S
	case wire.Resize:
		return fmt.Sprintf("resizes %s to %d bytes", r.S, r.B)
	case wire.Reserve:
		return fmt.Sprintf("reserves %d bytes for %s at %d", r.C-r.B, r.S, r.B)
	case wire.Punch:
		return fmt.Sprintf("zeroes %d bytes of %s at %d", r.C-r.B, r.S, r.B)
	case wire.Sync:
		return "starts fsync " + r.S
	case wire.Synced:
		return "ends fsync " + r.S
	}
	return ""
}

// File implements [programio.Change].
func (c *Change) File() programio.FileChange {
	r := &c.Record
	f := programio.FileChange{Name: r.S, Inode: r.A, Caller: c.Caller}
	switch r.Op {
	case wire.Link:
		f.Op = programio.Create
	case wire.Unlink:
		f.Op = programio.Remove
	case wire.Rename:
		f.Op, f.To = programio.Rename, string(r.Data)
	case wire.Write, wire.Resize, wire.Reserve, wire.Punch:
		f.Op, f.Data = programio.Write, r.Data
		f.Offset = r.B
		f.Resizes = r.Op == wire.Resize
		if r.Op == wire.Punch {
			f.Zeros = r.C - r.B
		}
	case wire.Sync:
		f.Op = programio.StartSync
	case wire.Synced:
		f.Op = programio.EndSync
	}
	return f
}

// Files returns the regular files that a new process would find, as in [programio.Condition].
func (v *Volume) Files() (files []programio.FileChange) {
	tree := fstree.New()
	v.image(tree.Apply)
	var visit func(dir *fstree.Inode)
	visit = func(dir *fstree.Inode) {
		for _, name := range dir.Names() {
			n := dir.Entries[name]
			if !n.Is(fstree.Regular) {
				visit(n)
				continue
			}
			files = append(files, programio.FileChange{Op: programio.Create, Name: dir.Join(name), Inode: n.Number})
			for at, page := range n.Extents() {
				write := programio.FileChange{Op: programio.Write, Inode: n.Number, Offset: at, Data: page}
				files = append(files, write)
			}
		}
	}
	visit(tree.Inodes[fstree.Root])
	return files
}

// noun names a pending change.
func noun(r wire.Record) string {
	switch r.Op {
	case wire.Link:
		return "the creation of " + r.S
	case wire.Unlink:
		return "the removal of " + r.S
	case wire.Rename:
		return fmt.Sprintf("the rename of %s to %s", r.S, r.Data)
	case wire.Resize:
		return fmt.Sprintf("the resizing of %s to %d bytes", r.S, r.B)
	case wire.Reserve:
		return fmt.Sprintf("the reservation of %d bytes for %s at %d", r.C-r.B, r.S, r.B)
	case wire.Punch:
		return fmt.Sprintf("the zeroing of %d bytes of %s at %d", r.C-r.B, r.S, r.B)
	}
	return fmt.Sprintf("the write of %d bytes to %s at %d", len(r.Data), r.S, r.B)
}
