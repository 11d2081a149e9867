//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"maps"
	"math/rand/v2"
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

const blockSize = fstree.PageSize

// fileSystem is the page cache. The world gets each change, and decides which of them survive a loss of power.
type fileSystem struct {
	tree        *fstree.Tree
	files       []*file
	locks       []lock
	lockWaiters queue
	syncs       []*pendingSync
	// orphans holds the open files without a name. They still take space.
	orphans []*fstree.Inode
	// If listingSalt is not 0, directories are listed by the hashes of their names, and not sorted.
	listingSalt uint64
	// pseudoInodes counts the inodes that are not on the disk.
	pseudoInodes int64
	// devices holds the inodes of the devices that were used.
	devices [deviceCount]*fstree.Inode

	writeErrorPPM, capacity int64
	diskRandom              *rand.Rand
	// hasHadDiskError is set once wire.DiskErrorLine was written.
	hasHadDiskError bool
}

type pendingSync struct {
	queue
	failed bool
}

// change applies r to the page cache and passes it to the world.
func (k *Kernel) change(r wire.Record) {
	if r.Op == wire.Write || r.Op == wire.Resize || r.Op == wire.Punch {
		k.fetchAllPages(k.tree.Inodes[r.A])
	}
	k.tree.Apply(r)
	k.mirror(r)
	k.reportFileCall()
	k.out.Add(r)
}

// diskError reports to the world that a fault of the disk has reached the program, and returns err.
func (k *Kernel) diskError(call string, n *fstree.Inode, err errno) errno {
	k.reportFileCall()
	k.out.Add(wire.Record{Op: wire.DiskError, S: call + " " + n.Path(), Data: []byte(err.Error())})
	if !k.hasHadDiskError && !k.controls.testing { // no disk error excuses the end of a test
		k.hasHadDiskError = true
		k.runtime.WriteStderr(wire.DiskErrorLine)
	}
	return err
}

// writeError draws whether a call that changes n fails. /proc and the devices cannot be changed.
func (k *Kernel) writeError(call string, n *fstree.Inode) errno {
	if isPseudo(n) {
		return syscall.EPERM
	}
	if k.writeErrorPPM > 0 && k.diskRandom.Int64N(1e6) < k.writeErrorPPM {
		return k.diskError(call, n, syscall.EIO)
	}
	return 0
}

// syncKind distinguishes fsync from fdatasync.
type syncKind int64

const (
	withMetadata syncKind = iota
	dataOnly
)

// sync blocks until the world has made the changes of n durable.
func (k *Kernel) sync(n *fstree.Inode, kind syncKind) errno {
	k.collectStores(n, 0, n.Size)
	if k.served != nil { // a test has no loss of power, so only the duration matters
		k.served.result.Outcome = wire.Syncs
		return 0
	}
	s := new(pendingSync)
	k.syncs = append(k.syncs, s)
	k.out.Add(wire.Record{Op: wire.Sync, A: n.Number, B: int64(kind), S: n.Path()})
	k.wait(&s.queue)
	if s.failed {
		return k.diskError("fsync", n, syscall.EIO)
	}
	return 0
}

func (k *Kernel) synced(failed bool) {
	k.syncs[0].failed = failed
	k.wake(&k.syncs[0].queue)
	k.syncs = k.syncs[1:]
}

// syncAll syncs each file that a program has written, and each directory.
func (k *Kernel) syncAll() (err errno) {
	for _, number := range slices.Sorted(maps.Keys(k.tree.Inodes)) {
		n := k.tree.Inodes[number]
		if n != nil && (n.Is(fstree.Directory) || n.Is(fstree.Regular) && n.Changed != 0) {
			err = cmp.Or(k.sync(n, withMetadata), err)
		}
	}
	return err
}

// release frees n if it has no name and is not open. n may be nil.
func (k *Kernel) release(n *fstree.Inode) {
	if n == nil {
		return
	}
	k.orphans = slices.DeleteFunc(k.orphans, func(other *fstree.Inode) bool { return other == n })
	switch {
	case n.Links > 0:
	case slices.ContainsFunc(k.files, func(f *file) bool { return f.inode == n }):
		k.orphans = append(k.orphans, n)
	default:
		k.endLinkable(n)
		delete(k.tree.Inodes, n.Number)
	}
}

// endLinkable records that a file from O_TMPFILE has got its first name or was closed. Until then the world keeps it.
func (k *Kernel) endLinkable(n *fstree.Inode) {
	if a := n.Attributes; a.Mode&fstree.Linkable != 0 {
		a.Mode &^= fstree.Linkable
		k.setAttributes(n, a)
	}
}

func (k *Kernel) resize(n *fstree.Inode, size int64) errno {
	k.fetch(n)
	switch {
	case isPseudo(n):
		return syscall.EPERM
	case size > maxFileSize:
		return syscall.EFBIG
	case size == n.Size && !n.ReservesBeyondEnd():
		k.modified(n)
		return 0
	}
	if err := k.writeError("truncate", n); err != 0 {
		return err
	}
	k.change(wire.Record{Op: wire.Resize, A: n.Number, B: size, C: k.controls.wall, S: n.Path()})
	return 0
}
