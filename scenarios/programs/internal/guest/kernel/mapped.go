//go:build linux && (amd64 || arm64)

package kernel

import (
	"bytes"
	"slices"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// mappedFile is the copy of a file that all its mappings share.
//
//  1. Each change of the file is applied to the copy at once.
//  2. A store to the copy becomes a write to the file when it is collected: at the end of the step, and before any call
//     that could observe it. So crashes, syncs and stories need no notion of a mapping.
//
// Stores are found by comparing contents, so the writes do not depend on the pages that the real kernel holds.
type mappedFile struct {
	inode *fstree.Inode
	copy  memoryFile
	// writable is set once the file has had a shared mapping that allows stores.
	writable bool
}

// mappedFile returns the copy of n, or nil if n is not mapped.
func (k *Kernel) mappedFile(n *fstree.Inode) *mappedFile {
	for _, f := range k.mappedFiles {
		if f.inode == n {
			return f
		}
	}
	return nil
}

// mapFile returns the copy of n, and makes it if necessary.
func (k *Kernel) mapFile(n *fstree.Inode) (*mappedFile, errno) {
	if f := k.mappedFile(n); f != nil {
		return f, 0
	}
	k.fetchAllPages(n)
	memory, err := k.newMemoryFile()
	if err != 0 {
		return nil, err
	}
	f := &mappedFile{inode: n, copy: memory}
	k.mappedFiles = append(k.mappedFiles, f)
	f.resize(k)
	var run []byte // adjacent pages, which take one real call
	var start int64
	for at, data := range n.Extents() {
		if at != start+int64(len(run)) || len(run) >= transferSize {
			f.copy.write(k, run, start)
			run = run[:0]
			start = at
		}
		run = append(run, data...)
	}
	f.copy.write(k, run, start)
	return f, 0
}

// resize gives the copy the size of the file, so that an access beyond it raises SIGBUS.
func (f *mappedFile) resize(k *Kernel) { f.copy.resize(k, f.inode.Size) }

// releaseMappedFiles frees the copies that have no mapping left.
func (k *Kernel) releaseMappedFiles() {
	k.mappedFiles = slices.DeleteFunc(k.mappedFiles, func(f *mappedFile) bool {
		if slices.ContainsFunc(k.mappings, func(m mapping) bool { return m.file == f }) {
			return false
		}
		k.collectStores(f.inode, 0, f.inode.Size)
		f.copy.close(k)
		return true
	})
}

// mirror applies a change of the page cache to the copy of its file, if there is one.
func (k *Kernel) mirror(r wire.Record) {
	if len(k.mappedFiles) == 0 {
		return
	}
	switch f := k.mappedFile(k.tree.Inodes[r.A]); {
	case f == nil:
	case r.Op == wire.Write:
		f.copy.write(k, r.Data, r.B)
	case r.Op == wire.Resize:
		f.resize(k)
	case r.Op == wire.Punch:
		f.copy.zero(k, r.B, r.C)
	}
}

func (k *Kernel) collectAllStores() {
	for _, f := range k.mappedFiles {
		k.collectStores(f.inode, 0, f.inode.Size)
	}
}

// collectStores turns the stores to the pages of n with the bytes from to to-1 into writes.
func (k *Kernel) collectStores(n *fstree.Inode, from, to int64) {
	f := k.mappedFile(n)
	if f == nil || !f.writable || k.tree.Inodes[n.Number] == nil { // a removed and closed file is only memory
		return
	}
	to = min((min(to, n.Size)+blockSize-1)&^(blockSize-1), n.Size)
	for at, end := from&^(blockSize-1), int64(0); at < to; {
		if at >= end {
			if at, end = f.copy.touched(k, at); at == end || at >= to {
				return
			}
		}
		stored := f.copy.read(k, at, min(end, to))
		for page := range slices.Chunk(stored, blockSize) {
			k.collectPage(n, page, at)
			at += int64(len(page))
		}
	}
}

// collectPage writes the part of a page from its first to its last changed byte.
func (k *Kernel) collectPage(n *fstree.Inode, page []byte, at int64) {
	var buffer [blockSize]byte
	old := buffer[:n.Read(buffer[:len(page)], at)]
	if bytes.Equal(page, old) {
		return
	}
	first := 0
	last := len(page) - 1
	for page[first] == old[first] {
		first++
	}
	for page[last] == old[last] {
		last--
	}
	r := wire.Record{Op: wire.Write, A: n.Number, B: at + int64(first), C: k.controls.wall, S: n.Path(),
		Data: page[first : last+1]}
	k.tree.Apply(r)
	k.out.Add(r)
}
