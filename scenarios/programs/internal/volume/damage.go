package volume

import (
	"fmt"
	"maps"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/programio"
	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/sim"
)

const damage = programio.DiskFault

// flaw is a durable byte that differs from the written one in the bits of mask.
type flaw struct {
	inode *fstree.Inode
	at    int64
	mask  byte
}

func (f flaw) flip() {
	var b [1]byte
	f.inode.Read(b[:], f.at)
	b[0] ^= f.mask
	f.inode.Write(b[:], f.at)
}

// sector is a durable sector of a file. data belongs to the file.
type sector struct {
	file  string
	inode *fstree.Inode
	at    int64
	data  []byte
}

// files returns the durable regular files by their paths, relative to the root.
func (v *Volume) files() map[string]*fstree.Inode {
	files := map[string]*fstree.Inode{}
	var walk func(prefix string, dir *fstree.Inode)
	walk = func(prefix string, dir *fstree.Inode) {
		for _, name := range dir.Names() {
			if n := dir.Entries[name]; n.Is(fstree.Regular) {
				files[prefix+name] = n
			} else {
				walk(prefix+name+"/", n)
			}
		}
	}
	walk("", v.durable.Inodes[fstree.Root])
	return files
}

func (v *Volume) index(n int) int {
	return v.config.Chooser.Index(sim.Key{Decision: sim.DecideRot, From: v.config.Node}, n)
}

// oneFile is a volume in which damage hits only the file that pattern names; "" is all that the program has written.
type oneFile struct {
	*Volume
	pattern string
}

// InFile is for [sim.Control.InFile].
func (v *Volume) InFile(pattern string) sim.Volume { return oneFile{v, pattern} }

// Rot implements [sim.Volume].
func (v *Volume) Rot(count int) { oneFile{Volume: v}.Rot(count) }

// BreakSectors implements [sim.Volume].
func (v *Volume) BreakSectors(count int) { oneFile{Volume: v}.BreakSectors(count) }

// Misdirect implements [sim.Volume].
func (v *Volume) Misdirect(count int) { oneFile{Volume: v}.Misdirect(count) }

// victims draws count durable sectors, or none if there are none.
func (v oneFile) victims(count int) (drawn []sector) {
	var sectors []sector
	files, only := v.files(), ""
	if v.pattern != "" {
		if only = v.match(files, v.pattern); only == "" {
			return nil
		}
	}
	for _, name := range slices.Sorted(maps.Keys(files)) {
		if n := files[name]; name == only || only == "" && n.Modified != 0 {
			for at, extent := range n.Extents() {
				for data := range slices.Chunk(extent, fstree.SectorSize) {
					sectors, at = append(sectors, sector{name, n, at, data}), at+fstree.SectorSize
				}
			}
		}
	}
	for len(sectors) > 0 && len(drawn) < count {
		drawn, v.Damaged = append(drawn, sectors[v.index(len(sectors))]), true
	}
	return drawn
}

// spoil flips bits in the byte i of a sector.
func (v *Volume) spoil(s sector, i int, mask byte) {
	s.data[i] ^= mask
	v.flaws = append(v.flaws, flaw{s.inode, s.at + int64(i), mask})
}

// Rot implements [sim.Volume].
func (v oneFile) Rot(count int) {
	for _, s := range v.victims(count) {
		i := v.index(len(s.data))
		v.spoil(s, i, 1<<v.index(8))
		v.lose(damage, s.file, fmt.Sprintf("flipped a bit of %s at %d", s.file, s.at+int64(i)))
	}
}

// BreakSectors implements [sim.Volume].
func (v oneFile) BreakSectors(count int) {
	for _, s := range v.victims(count) {
		s.inode.Bad = append(s.inode.Bad, s.at/fstree.SectorSize)
		v.lose(damage, s.file, fmt.Sprintf("made %s unreadable at %d", s.file, s.at))
	}
}

// Misdirect implements [sim.Volume].
func (v oneFile) Misdirect(count int) {
	for pair := range slices.Chunk(v.victims(2*count), 2) {
		from, to := pair[0], pair[1]
		for i, b := range from.data {
			if i < len(to.data) {
				v.spoil(to, i, to.data[i]^b)
			}
			v.spoil(from, i, b)
		}
		v.lose(damage, from.file, fmt.Sprintf("misdirected the sector of %s at %d", from.file, from.at))
	}
}

// Repair implements [sim.Volume].
func (v *Volume) Repair() {
	for _, f := range v.flaws {
		f.flip()
	}
	v.flaws = nil
	for _, n := range v.durable.Inodes { // order: each inode is changed by itself
		n.Bad = nil
	}
}

// Wipe implements [sim.Volume]. The initial files are installed again.
func (v *Volume) Wipe() {
	v.format()
	v.Damaged = true
}

// Backup implements [sim.Volume].
func (v *Volume) Backup() (restore func()) {
	var image wire.Frame
	v.image(image.Add)
	return func() {
		t := fstree.New()
		for r := range image.Records() {
			t.Apply(r)
		}
		v.replace(t)
		v.Damaged = true
	}
}

// LoseFile implements [sim.Volume].
func (v *Volume) LoseFile(pattern string) {
	if name, n := v.find(pattern); n != nil {
		dir, parts := v.durable.Inodes[fstree.Root], strings.Split(name, "/")
		for _, part := range parts[:len(parts)-1] {
			dir = dir.Entries[part]
		}
		v.store(wire.Record{Op: wire.Unlink, A: n.Number, B: dir.Number, S: name})
		v.lose(damage, name, "removed "+name)
	}
}

// CutFile implements [sim.Volume].
func (v *Volume) CutFile(pattern string, bytes int) {
	if name, n := v.find(pattern); n != nil {
		v.store(wire.Record{Op: wire.Resize, A: n.Number, B: max(0, n.Size-int64(max(0, bytes))), C: n.Modified})
		v.lose(damage, name, fmt.Sprintf("cut %s to %d bytes", name, n.Size))
	}
}

// find makes everything durable, and returns the file that a fault names, or nil.
func (v *Volume) find(pattern string) (string, *fstree.Inode) {
	v.flush()
	files := v.files()
	name := v.match(files, pattern)
	v.Damaged = v.Damaged || name != ""
	return name, files[name]
}

// match returns the name of the file that a fault names, or "". A pattern that ends with * names the last file with
// that prefix.
func (v *Volume) match(files map[string]*fstree.Inode, pattern string) string {
	prefix, several := strings.CutSuffix(strings.TrimPrefix(pattern, "/"), "*")
	for _, name := range slices.Backward(slices.Sorted(maps.Keys(files))) {
		if name == prefix || several && strings.HasPrefix(name, prefix) {
			v.found = name
			return name
		}
	}
	v.found = ""
	v.lose(damage, pattern, "found no file "+pattern)
	return ""
}

// Found returns the file that the latest fault with a name has hit, or ""; see [sim.Volume].
func (v *Volume) Found() string { return v.found }
