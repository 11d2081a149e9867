// Package fstree is a tree of directories and sparse files that is changed by records. The kernel of a program uses one
// as its page cache, and the world uses one for the durable content of the disk.
package fstree

import (
	"maps"
	"path"
	"slices"
	"strconv"

	"schism/scenarios/programs/internal/guest/wire"
)

// The types of inodes, as in the mode of Linux.
const (
	TypeMask  = 0o170000
	Directory = 0o040000
	Regular   = 0o100000
	Symlink   = 0o120000
	Socket    = 0o140000
)

// Linkable is set in the mode of a file that was created without a name, for as long as it can get one.
const Linkable = 1 << 32

// Root is the number of the root directory.
const Root = 1

// Tree is a file system.
type Tree struct {
	Inodes map[int64]*Inode
	// Last is the highest number of an inode so far.
	Last int64
	// Used is the space that the files with a name take.
	Used int64
}

// Inode is a file, a directory, a symbolic link or the name of a socket.
type Inode struct {
	Content
	Attributes
	Number int64
	// Links is the number of names. Parent and Name are the latest of them.
	Links  int
	Parent *Inode
	Name   string
	// Entries is nil unless the inode is a directory.
	Entries        map[string]*Inode
	Subdirectories int
	Target         string
}

// New returns a tree with an empty root directory.
func New() *Tree {
	root := &Inode{Number: Root, Links: 1, Entries: map[string]*Inode{}}
	root.Mode, root.Parent = Directory|0o755, root
	return &Tree{Inodes: map[int64]*Inode{Root: root}, Last: Root}
}

// Is reports whether n has the given type.
func (n *Inode) Is(kind int64) bool { return n.Mode&TypeMask == kind }

// Names returns the sorted names in a directory.
func (n *Inode) Names() []string { return slices.Sorted(maps.Keys(n.Entries)) }

// Path returns the latest path of n, relative to the root.
func (n *Inode) Path() string {
	if n.Number == Root {
		return "."
	}
	if n.Parent == nil { // as Linux shows a file from O_TMPFILE
		return "#" + strconv.FormatInt(n.Number, 10)
	}
	return n.Parent.Join(n.Name)
}

// Join returns the path of an entry of the directory n.
func (n *Inode) Join(name string) string {
	if n.Number == Root {
		return name
	}
	return n.Path() + "/" + name
}

// Apply performs a change. It ignores inodes that were deleted from t.Inodes.
func (t *Tree) Apply(r wire.Record) {
	n := t.Inodes[r.A]
	if n == nil && r.Op == wire.Inode {
		n = &Inode{Number: r.A, Attributes: attributesOf(r.B, r.C, nil), Target: string(r.Data)}
		if n.Is(Directory) {
			n.Entries = map[string]*Inode{}
		}
		t.Inodes[r.A] = n
		t.Last = max(t.Last, r.A)
		return
	}
	if n == nil {
		return
	}
	space := n.Space()
	switch r.Op {
	case wire.Inode:
		n.Attributes = attributesOf(r.B, r.C, r.Data)
	case wire.Link:
		t.setEntry(r.B, r.S, n)
	case wire.Unlink:
		t.setEntry(r.B, r.S, nil)
	case wire.Rename:
		t.setEntry(r.B, r.S, nil)
		t.setEntry(r.C, string(r.Data), n)
	case wire.Write:
		n.Write(r.Data, r.B)
		n.Modified = r.C
		n.Changed = r.C
	case wire.Resize:
		n.resize(r.B)
		n.Modified = r.C
		n.Changed = r.C
	case wire.Absent:
		n.addAbsentPages()
	case wire.Reserve:
		n.setReserved(pagesOf(r.B, r.C), true)
	case wire.Punch:
		n.punch(r.B, r.C)
	case wire.BadSector:
		n.Bad = append(n.Bad, r.B)
	}
	if n.Links > 0 {
		t.Used += n.Space() - space
	}
}

// setEntry makes the last element of a path refer to n in a directory, or to nothing if n is nil.
func (t *Tree) setEntry(directory int64, file string, n *Inode) {
	dir := t.Inodes[directory]
	name := path.Base(file)
	if dir == nil {
		return
	}
	if old := dir.Entries[name]; old != nil {
		delete(dir.Entries, name)
		t.count(dir, old, -1)
	}
	if n != nil {
		dir.Entries[name], n.Parent, n.Name = n, dir, name
		t.count(dir, n, +1)
	}
}

// count updates the counters after dir has got an entry for n (sign is +1) or has lost one (-1).
func (t *Tree) count(dir, n *Inode, sign int) {
	if n.Is(Directory) {
		dir.Subdirectories += sign
	}
	named := n.Links > 0
	n.Links += sign
	if named != (n.Links > 0) {
		t.Used += int64(sign) * n.Space()
	}
}

// Image calls emit with records that make a new tree equal to t. Their Data belong to t.
func (t *Tree) Image(emit func(wire.Record)) {
	numbers := slices.Sorted(maps.Keys(t.Inodes))
	for _, number := range numbers {
		n := t.Inodes[number]
		emit(wire.Record{Op: wire.Inode, A: number, B: n.Mode, C: n.Modified, Data: []byte(n.Target)})
		for at, data := range n.Extents() {
			emit(wire.Record{Op: wire.Write, A: number, B: at, Data: data})
		}
		emit(wire.Record{Op: wire.Resize, A: number, B: n.Size, C: n.Modified})
		for from, to := range n.reservations() {
			emit(wire.Record{Op: wire.Reserve, A: number, B: from, C: to})
		}
		emit(n.Record(number))
		for _, sector := range n.Bad {
			emit(wire.Record{Op: wire.BadSector, A: number, B: sector})
		}
	}
	for _, number := range numbers {
		dir := t.Inodes[number]
		for _, name := range dir.Names() {
			emit(wire.Record{Op: wire.Link, A: dir.Entries[name].Number, B: number, S: name})
		}
	}
}
