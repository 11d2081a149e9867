//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"math/rand/v2"
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

const (
	blockSize = 4096
	// defaultCapacity is the size of a disk for which the scenario sets none.
	defaultCapacity = 1 << 40
)

// fileSystem is the page cache. The world gets each change, and decides which of them survive a loss of power.
type fileSystem struct {
	tree        *fstree.Tree
	cwd         *fstree.Inode
	umask       uintptr
	files       []*file
	locks       []lock
	lockWaiters queue
	syncs       []*pendingSync
	// hashedListing lists directories by the hashes of their names, and not sorted.
	hashedListing bool

	writeErrorPPM, capacity int64
	diskRandom              *rand.Rand
}

type pendingSync struct {
	queue
	failed bool
}

// change applies r to the page cache and passes it to the world.
func (k *Kernel) change(r wire.Record) {
	k.tree.Apply(r)
	k.out.Add(r)
}

// diskError reports to the world that a fault of the disk has reached the program, and returns err.
func (k *Kernel) diskError(call string, n *fstree.Inode, err errno) errno {
	k.out.Add(wire.Record{Op: wire.DiskError, S: call + " " + n.Path(), Data: []byte(err.Error())})
	return err
}

// writeError draws whether a call that changes n fails.
func (k *Kernel) writeError(call string, n *fstree.Inode) errno {
	if k.writeErrorPPM > 0 && k.diskRandom.Int64N(1e6) < k.writeErrorPPM {
		return k.diskError(call, n, syscall.EIO)
	}
	return 0
}

func (k *Kernel) free() int64 { return max(0, cmp.Or(k.capacity, defaultCapacity)-k.tree.Used) }

// sync blocks until the world has made the changes of n durable.
func (k *Kernel) sync(n *fstree.Inode) errno {
	s := new(pendingSync)
	k.syncs = append(k.syncs, s)
	k.out.Add(wire.Record{Op: wire.Sync, A: n.Number, S: n.Path()})
	if k.wait(&s.queue); s.failed {
		return k.diskError("fsync", n, syscall.EIO)
	}
	return 0
}

func (k *Kernel) synced(failed bool) {
	k.syncs[0].failed = failed
	k.wake(&k.syncs[0].queue)
	k.syncs = k.syncs[1:]
}

// release frees n if it has no name and is not open. n may be nil.
func (k *Kernel) release(n *fstree.Inode) {
	if n != nil && n.Links == 0 && !slices.ContainsFunc(k.files, func(f *file) bool { return f.inode == n }) {
		delete(k.tree.Inodes, n.Number)
	}
}

func (k *Kernel) resize(n *fstree.Inode, size int64) errno {
	if size == n.Size {
		return 0
	}
	if err := k.writeError("truncate", n); err != 0 {
		return err
	}
	k.truncateMappings(n, size)
	k.change(wire.Record{Op: wire.Resize, A: n.Number, B: size, C: k.controls.wall, S: n.Path()})
	return 0
}

func (k *Kernel) setAttributes(n *fstree.Inode, permissions, modified int64) {
	k.change(wire.Record{Op: wire.Inode, A: n.Number, B: n.Mode&fstree.TypeMask | permissions&0o7777, C: modified})
}

func stat(n *fstree.Inode) syscall.Stat_t {
	t := syscall.NsecToTimespec(n.Modified)
	return syscall.Stat_t{Dev: 1, Ino: uint64(n.Number), Nlink: linkCount(n.Links), Mode: uint32(n.Mode),
		Size: n.Size + int64(len(n.Target)), Blksize: blockSize, Blocks: (n.Size + 511) / 512, Atim: t, Mtim: t,
		Ctim: t}
}

func (k *Kernel) statfs() syscall.Statfs_t {
	const ext4 = 0xef53
	free := uint64(k.free() / blockSize)
	return syscall.Statfs_t{Type: ext4, Bsize: blockSize, Frsize: blockSize, Namelen: maxName, Files: 1 << 20,
		Ffree: 1 << 20, Blocks: uint64(cmp.Or(k.capacity, defaultCapacity) / blockSize), Bfree: free, Bavail: free}
}
