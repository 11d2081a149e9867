//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"encoding/binary"
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
)

// listedEntry is an entry of a directory with its position, which is the offset of the directory before it is read.
type listedEntry struct {
	name     string
	inode    *fstree.Inode
	position int64
}

// firstName is the position after "." and "..".
const firstName = 2

// unlisted returns the entries of a directory that f has not yet returned, in order.
//
// As on ext4, the place of a name in the order does not depend on the other names. So a listing returns each entry that
// exists throughout exactly once, and one that is added meanwhile only if its place is still ahead.
func (f *file) unlisted(k *Kernel) []listedEntry {
	dir := f.inode
	entries := []listedEntry{{".", dir, 0}, {"..", dir.Parent, 1}}[min(f.offset, firstName):]
	byName := k.listingSalt == 0 && f.listed != "" // the positions of sorted names shift
	for i, name := range dir.Names() {
		e := listedEntry{name, dir.Entries[name], firstName + int64(i)}
		if k.listingSalt != 0 {
			e.position = firstName + int64(hashName(k.listingSalt, name)>>2)
		}
		if byName && name > f.listed || !byName && e.position >= f.offset {
			entries = append(entries, e)
		}
	}
	slices.SortStableFunc(entries, func(a, b listedEntry) int { return cmp.Compare(a.position, b.position) })
	return entries
}

func hashName(salt uint64, name string) uint64 {
	const golden = 0x9e3779b97f4a7c15
	h := salt
	for i := range len(name) {
		h = (h ^ uint64(name[i])) * golden
		h ^= h >> 32
	}
	return h * golden
}

// list fills b with the next entries of a directory, each a struct linux_dirent64.
func (f *file) list(k *Kernel, b []byte) (used int, _ errno) {
	const nextAt, sizeAt, typeAt, nameAt = 8, 16, 18, 19
	switch {
	case !f.inode.Is(fstree.Directory):
		return 0, syscall.ENOTDIR
	case f.inode.Links == 0:
		return 0, syscall.ENOENT
	}
	k.refresh(f.inode)
	f.touch(k)
	for _, e := range f.unlisted(k) {
		size := (nameAt + len(e.name) + 8) &^ 7
		if size > len(b) && used == 0 {
			return 0, syscall.EINVAL
		}
		if used+size > len(b) {
			break
		}
		entry := b[used : used+size]
		if used, f.offset = used+size, e.position+1; e.position >= firstName {
			f.listed = e.name
		}
		clear(entry)
		binary.LittleEndian.PutUint64(entry, uint64(e.inode.Number))
		binary.LittleEndian.PutUint64(entry[nextAt:], uint64(f.offset))
		binary.LittleEndian.PutUint16(entry[sizeAt:], uint16(size))
		entry[typeAt] = byte(e.inode.Mode >> 12)
		copy(entry[nameAt:], e.name)
	}
	return used, 0
}
