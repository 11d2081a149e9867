// Package volume is the disk of a simulated program: a durable file tree, and the changes that are not yet durable.
//
//  1. The crash of a process loses nothing.
//  2. A sync of a file makes its earlier writes and truncations durable. It need not cover any other file.
//  3. Changes of names become durable in order, when a sync commits the journal; see [Names]. In strict mode only a
//     sync of their directory covers them, and they are ordered only within a directory. With ReordersNames, a loss of
//     power keeps only the order of the changes to one name. A rename is atomic.
//  4. A loss of power keeps, for each sector, a prefix of its unsynced writes.
//  5. Names, sizes and blocks share one journal, of which a loss of power keeps a prefix. An append enters it late, so
//     it can be lost before a change that is kept, but cannot be kept after one that is lost. The strict mode, the
//     POSIX mode and ReordersNames do not have this rule.
//  6. After a failed sync of a file, later syncs neither save the writes that it covered nor report an error.
//
// Package [schism/scenarios/programs] lists the syncs that commit the journal.
package volume

import (
	"maps"
	"path"
	"slices"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

// maxDirty is the number of unsynced bytes at which everything is written back. Each change counts as changeCost more.
const maxDirty, changeCost = 64 << 20, 128

// Config describes a volume.
type Config struct {
	Node    sim.NodeID
	Chooser sim.Chooser
	// Files maps the clean absolute paths of the initial files to their content. A directory has a slash at its end.
	Files map[string]string
	Rules
}

// Rules selects the behaviour of the file system.
type Rules struct {
	Names  Names
	Strict bool
	// CachesFailed keeps the writes of a failed sync readable until the power fails. Otherwise the next process does
	// not find them, as if Linux had evicted their pages.
	CachesFailed bool
	// Zeros lets a lost append leave the new size, and zeros in place of its data.
	Zeros bool
	// POSIX lets a loss of power do what the standard allows, but neither ext4 nor XFS does: leave garbage in a torn
	// append, and decide the size of each file apart from the names.
	POSIX bool
	// ReordersNames lets a loss of power keep an unsynced change of a name, and undo an earlier change of another name
	// in the same directory.
	ReordersNames bool
}

// ordersSizes reports whether the sizes and blocks of files are in one sequence with the changes of names.
func (r Rules) ordersSizes() bool { return !r.Strict && !r.POSIX && !r.ReordersNames }

// Volume implements [sim.Volume].
type Volume struct {
	config  Config
	durable *fstree.Tree
	pending []change
	syncs   []sync
	// changes counts all changes. dirty is the cost of the pending ones, and garbage that of the changes since the last
	// call of collect.
	changes, dirty, garbage int
	flaws                   []flaw
	journal                 journal
	reliance                reliance
	// stranded holds the writes that failed syncs have left in the page cache, each within one page.
	stranded []wire.Record

	// Size is the size of all files, as the program's kernel has last reported it.
	Size int64
	// Damaged is set once a fault has hit data that the program had synced.
	Damaged bool
	// Losses describes the effects of faults, for stories. The reader empties it.
	Losses []Loss
	// Undone describes the first changes of names that power losses have undone, for the log. The reader empties it.
	Undone []string
	// undid is set if the latest loss of power has had an effect.
	undid bool
	// found is the result of Found.
	found string
}

type change struct {
	wire.Record
	serial int
	// spared names the latest sync that has left this change of names pending, or is "".
	spared string
}

// sync is a sync in progress. It covers the changes up to its own serial number.
type sync struct {
	change
	failed bool
	// commits is set if the sync commits the journal.
	commits bool
}

// New returns a volume with the initial files.
func New(c Config) *Volume {
	v := &Volume{config: c}
	v.format()
	return v
}

// format leaves only the initial files. They alone have no modification time.
func (v *Volume) format() {
	t := fstree.New()
	var create func(name string, mode int64) *fstree.Inode
	create = func(name string, mode int64) *fstree.Inode {
		if name == "/" {
			return t.Inodes[fstree.Root]
		}
		dir := create(path.Dir(name), fstree.Directory|0o700)
		if dir.Entries[path.Base(name)] == nil {
			t.Apply(wire.Record{Op: wire.Inode, A: t.Last + 1, B: mode})
			t.Apply(wire.Record{Op: wire.Link, A: t.Last, B: dir.Number, S: name})
		}
		return dir.Entries[path.Base(name)]
	}
	for _, name := range slices.Sorted(maps.Keys(v.config.Files)) {
		if clean := path.Clean(name); clean != name {
			create(clean, fstree.Directory|0o700)
		} else {
			n := create(name, fstree.Regular|0o600)
			t.Apply(wire.Record{Op: wire.Write, A: n.Number, Data: []byte(v.config.Files[name])})
		}
	}
	v.replace(t)
}

func (v *Volume) replace(t *fstree.Tree) {
	v.durable, v.pending, v.dirty, v.flaws, v.Size = t, nil, 0, nil, t.Used
	v.journal = journal{inodes: map[int64]logged{}}
	v.stranded = nil
}

// Used implements [sim.Volume].
func (v *Volume) Used() int64 { return v.Size }

// Dirty implements [sim.Volume].
func (v *Volume) Dirty() bool { return len(v.pending) > 0 || len(v.stranded) > 0 }

// Open calls emit with the records that give a new process its page cache.
func (v *Volume) Open(emit func(wire.Record)) {
	v.syncs = nil
	v.reliance = reliance{}
	for _, n := range v.durable.Inodes { // order: each inode is changed by itself
		n.Mode &^= fstree.Linkable
	}
	v.collect()
	v.image(emit)
}

func (v *Volume) image(emit func(wire.Record)) {
	v.durable.Image(emit)
	for _, r := range v.stranded {
		emit(r)
	}
	for _, c := range v.pending {
		emit(c.Record)
	}
}

// Apply records a change or the start of a sync. It keeps r.Data.
func (v *Volume) Apply(r wire.Record) {
	v.changes++
	c := change{Record: r, serial: v.changes}
	v.log(&c)
	v.reliance.record(r)
	switch r.Op {
	case wire.Inode:
		v.setAttributes(r)
	case wire.Sync:
		v.syncs = append(v.syncs, sync{change: c, commits: v.commits(r)})
	default:
		v.pending = append(v.pending, c)
		v.dirty += c.cost()
		if v.dirty > maxDirty {
			v.flush()
		}
		v.garbage += c.cost()
		if v.garbage > maxDirty {
			v.collect()
		}
	}
}

// setAttributes makes attributes durable at once. Pending writes must not bring back an earlier modification time.
func (v *Volume) setAttributes(r wire.Record) {
	if n := v.durable.Inodes[r.A]; n != nil && n.Is(fstree.Regular) {
		for i := range v.pending {
			if c := &v.pending[i]; c.A == r.A && (c.Op == wire.Write || c.Op == wire.Resize) {
				c.C = r.C
			}
		}
	}
	v.durable.Apply(r)
}

func (c *change) cost() int { return changeCost + len(c.Data) }
func (c *change) isData() bool {
	return c.Op == wire.Write || c.Op == wire.Resize || c.Op == wire.Reserve || c.Op == wire.Punch
}

// wholeJournal stands for all directories at once. No inode has this number.
const wholeJournal = 0

// directories returns the directories of a change of names. Unless the mode is strict, all directories count as one.
func (v *Volume) directories(c *change) (from, to int64) {
	switch {
	case !v.config.Strict:
		return wholeJournal, wholeJournal
	case c.Op == wire.Rename:
		return c.B, c.C
	}
	return c.B, c.B
}

// EndSync ends the oldest sync on a disk with the profile p, and returns the name of its file. A sync also fails if
// another one of the same file has failed while it was in progress.
func (v *Volume) EndSync(failed bool, p sim.DiskProfile) (file string, ok bool) {
	s := v.syncs[0]
	v.syncs = v.syncs[1:]
	ownData := func(c *change) bool { return c.serial < s.serial && c.isData() && c.A == s.A }
	if failed || s.failed {
		for i := range v.syncs {
			v.syncs[i].failed = v.syncs[i].failed || failed && v.syncs[i].A == s.A
		}
		v.fail(ownData)
		if v.config.CachesFailed && v.config.ordersSizes() && s.commits {
			// The failed sync may have saved a new size, which must not overtake the earlier changes in the journal.
			v.commit(v.take(func(c *change) bool { return !c.isData() && c.serial < s.serial }))
			v.commitJournal(s.serial)
		}
		return s.S, false
	}
	v.Damaged = v.Damaged || p.SyncLies || p.NamesLie
	if p.SyncLies {
		return s.S, true
	}
	synced := map[int64]bool{wholeJournal: s.commits, s.A: true}
	covered := func(c *change) bool {
		if c.isData() {
			return ownData(c)
		}
		from, to := v.directories(c)
		if p.NamesLie || c.serial > s.serial {
			return false
		}
		if !synced[from] && !synced[to] {
			c.spared = s.String()
			return false
		}
		synced[from], synced[to] = true, true // the earlier changes of both directories go with it
		return true
	}
	v.commit(v.take(covered))
	if s.commits && !p.NamesLie {
		v.commitJournal(s.serial)
	}
	return s.S, true
}

// take removes the pending changes that match, and returns them in order. It calls match for the latest change first.
func (v *Volume) take(match func(*change) bool) (taken []change) {
	for i := len(v.pending) - 1; i >= 0; i-- {
		if c := &v.pending[i]; match(c) {
			taken = append(taken, *c)
			v.dirty = v.dirty - c.cost()
			c.serial = 0
		}
	}
	v.pending = slices.DeleteFunc(v.pending, func(c change) bool { return c.serial == 0 })
	slices.Reverse(taken)
	return taken
}

func all(*change) bool { return true }

func (v *Volume) commit(changes []change) {
	for _, c := range changes {
		v.store(c.Record)
	}
}

func (v *Volume) flush() { v.commit(v.take(all)) }

// store makes one change durable.
func (v *Volume) store(r wire.Record) {
	v.settleStranded(r)
	v.durable.Apply(r)
	v.flaws = slices.DeleteFunc(v.flaws, func(f flaw) bool {
		return f.inode.Number == r.A && f.at >= r.B &&
			(r.Op == wire.Resize || r.Op == wire.Write && f.at < r.B+int64(len(r.Data)) ||
				r.Op == wire.Punch && f.at < r.C)
	})
}

// collect frees the files that have no name and cannot get one.
func (v *Volume) collect() {
	v.garbage = 0
	needed := map[int64]bool{}
	for _, c := range v.pending {
		needed[c.A] = true
	}
	// order: each inode is decided by itself
	maps.DeleteFunc(v.durable.Inodes, func(number int64, n *fstree.Inode) bool {
		return n.Links == 0 && !needed[number] && !n.Is(fstree.Directory) && n.Mode&fstree.Linkable == 0
	})
}
