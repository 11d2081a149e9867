//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"sort"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

const (
	// defaultCapacity is the size of a disk for which the scenario sets none.
	defaultCapacity = 1 << 40
	// maxFileSize is that of ext4.
	maxFileSize = (1<<32 - 1) * blockSize
)

// The modes of fallocate.
const (
	keepSize      = 0x01
	punchHole     = 0x02
	collapseRange = 0x08
	zeroRange     = 0x10
	insertRange   = 0x20
)

// used returns the bytes that files take on the disk.
func (k *Kernel) used() int64 {
	used := k.tree.Used
	for _, n := range k.orphans {
		used += n.Space()
	}
	return used
}

func (k *Kernel) free() int64 { return max(0, cmp.Or(k.capacity, defaultCapacity)-k.used()) }

// room returns the number of bytes of a write to n for which the disk has space.
func (k *Kernel) room(n *fstree.Inode, offset int64, size int) int {
	free := k.free()
	if free >= int64(size)+3*blockSize || n.WriteCost(offset, int64(size)) <= free {
		return size
	}
	return sort.Search(size, func(i int) bool { return n.WriteCost(offset, int64(i+1)) > free })
}

// allocate handles fallocate.
func (f *file) allocate(k *Kernel, c *Call) errno {
	n, mode, from, size := f.inode, c.arg[1], int64(c.arg[2]), int64(c.arg[3])
	to := from + size
	switch operation := mode &^ keepSize; {
	case from < 0 || size <= 0:
		return syscall.EINVAL
	case mode == collapseRange || mode == insertRange:
		return k.unsupported(c, "FALLOC_FL_COLLAPSE_RANGE or FALLOC_FL_INSERT_RANGE")
	case operation != 0 && operation != zeroRange && mode != punchHole|keepSize:
		return syscall.EOPNOTSUPP
	case !f.writable():
		return syscall.EBADF
	case size > maxFileSize-from:
		return syscall.EFBIG
	case operation == punchHole:
		return k.punch(n, from, to)
	}
	if n.ReserveCost(from, to) > k.free() {
		return k.diskError("fallocate", n, syscall.ENOSPC)
	}
	if mode&zeroRange != 0 {
		if err := k.punch(n, from, to); err != 0 {
			return err
		}
	}
	if mode&keepSize == 0 && to > n.Size {
		if err := k.resize(n, to); err != 0 {
			return err
		}
	}
	k.change(wire.Record{Op: wire.Reserve, A: n.Number, B: from, C: to, S: n.Path()})
	return 0
}

// punch makes a hole in n. As on ext4, it leaves the pages after the end of the file reserved.
func (k *Kernel) punch(n *fstree.Inode, from, to int64) errno {
	if from >= n.Size {
		return 0
	}
	if err := k.writeError("fallocate", n); err != 0 {
		return err
	}
	to = min(to, (n.Size+blockSize-1)&^(blockSize-1))
	k.change(wire.Record{Op: wire.Punch, A: n.Number, B: from, C: to, S: n.Path()})
	k.modified(n)
	return 0
}

func (k *Kernel) statfs(n *fstree.Inode) syscall.Statfs_t {
	const ext4, proc = 0xef53, 0x9fa0
	st := syscall.Statfs_t{Type: proc, Bsize: blockSize, Frsize: blockSize, Namelen: maxName}
	if !isPseudo(n) {
		st.Type, st.Files, st.Ffree = ext4, 1<<20, 1<<20
		st.Blocks, st.Bfree = uint64(cmp.Or(k.capacity, defaultCapacity)/blockSize), uint64(k.free()/blockSize)
		st.Bavail = st.Bfree
	}
	return st
}
