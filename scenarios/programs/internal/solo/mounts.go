package solo

import (
	"cmp"
	"fmt"
	"io"
	"io/fs"
	"maps"
	"path"
	"slices"
	"strings"
	"sync"
	"time"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// maxFileSize bounds a mounted file that a process opens, since that may need a copy of the whole file.
const maxFileSize = 512 << 20

// mountTime is the time at which each mounted file was last modified, in nanoseconds. The real time is that of the
// checkout, which differs between machines and can lie after the date of a run. A zip file can hold this one in any
// zone.
var mountTime = time.Date(1980, time.January, 2, 0, 0, 0, 0, time.UTC).UnixNano()

// Mounts holds real folders, of which each run gets a private copy. A directory or file is copied when the process
// first uses it, and a large file in parts, so the size of a folder costs nothing. Mounts is safe for concurrent runs.
type Mounts struct {
	folders map[string]fs.FS
	// listings maps the path of a directory to its []entry, so that all runs see the same names.
	listings sync.Map
}

// NewMounts returns the mounts for a map from clean absolute paths to folders. One may lie within another, but not in a
// directory of [Config.Disk] other than the root.
func NewMounts(folders map[string]fs.FS) *Mounts { return &Mounts{folders: folders} }

// entry is a name in a mounted directory. Its mode is that of Linux.
type entry struct {
	name, target string
	mode, size   int64
}

// locate returns the innermost folder that contains a path, and the name in it. The folder is nil if there is none.
func (m *Mounts) locate(file string) (fs.FS, string) {
	for dir := file; dir != "/"; dir = path.Dir(dir) {
		if folder := m.folders[dir]; folder != nil {
			return folder, cmp.Or(strings.TrimPrefix(file[len(dir):], "/"), ".")
		}
	}
	return nil, ""
}

// list returns the sorted entries of a directory.
func (m *Mounts) list(dir string) ([]entry, error) {
	if known, ok := m.listings.Load(dir); ok {
		return known.([]entry), nil
	}
	entries := map[string]entry{}
	for point := range m.folders { // order: fills a map
		if below, ok := strings.CutPrefix(point, strings.TrimSuffix(dir, "/")+"/"); ok {
			name, _, _ := strings.Cut(below, "/")
			entries[name] = entry{name: name, mode: fstree.Directory | 0o755}
		}
	}
	if folder, name := m.locate(dir); folder != nil {
		found, err := fs.ReadDir(folder, name)
		if err != nil && len(entries) == 0 {
			return nil, err
		}
		for _, f := range found {
			e, ok := describe(folder, path.Join(name, f.Name()))
			if _, leadsToMount := entries[e.name]; ok && (!leadsToMount || e.mode&fstree.TypeMask == fstree.Directory) {
				entries[e.name] = e
			}
		}
	}
	sorted := slices.SortedFunc(maps.Values(entries), func(a, b entry) int { return cmp.Compare(a.name, b.name) })
	known, _ := m.listings.LoadOrStore(dir, sorted)
	return known.([]entry), nil
}

// describe returns the entry for a name in a folder. ok is false for a device, a pipe or a socket. A symbolic link that
// leads out of the folder becomes a copy of its target, since that is not mounted. The entry has only the permissions
// that Git records, since the others depend on the umask of the checkout.
func describe(folder fs.FS, name string) (e entry, ok bool) {
	info, err := fs.Lstat(folder, name)
	if err != nil {
		return e, false
	}
	if info.Mode()&fs.ModeSymlink != 0 {
		e.target, _ = fs.ReadLink(folder, name)
		leaves := path.IsAbs(e.target) || !fs.ValidPath(path.Join(path.Dir(name), e.target))
		if target, err := fs.Stat(folder, name); err == nil && leaves {
			info = target
			e.target = ""
		}
	}
	e.name = path.Base(name)
	switch info.Mode().Type() {
	case 0:
		e.mode = fstree.Regular | 0o644
		if info.Mode()&0o100 != 0 {
			e.mode |= 0o111
		}
		e.size = info.Size()
	case fs.ModeDir:
		e.mode = fstree.Directory | 0o755
	case fs.ModeSymlink:
		e.mode = fstree.Symlink | 0o777
	default:
		return e, false
	}
	return e, true
}

// remoteFile is a mounted file or directory whose content a process has not fetched.
type remoteFile struct {
	path string
	entry
}

// copier answers the Fetch records of one process. It maps the numbers of its inodes to their sources.
type copier map[int64]remoteFile

// begin adds the record that makes the process fetch the mounts, and returns its copier.
func (m *Mounts) begin(in *wire.Frame) copier {
	in.Add(wire.Record{Op: wire.Remote, A: fstree.Root})
	return copier{fstree.Root: {"/", entry{mode: fstree.Directory}}}
}

// fetch adds the answer to a Fetch or FetchPages record to a frame.
func (m *Mounts) fetch(c copier, request wire.Record, in *wire.Frame) error {
	inode := request.A
	f := c[request.A]
	if f.mode&fstree.TypeMask == fstree.Regular {
		return m.fetchFile(f, request, in)
	}
	entries, err := m.list(f.path)
	for i, e := range entries {
		number := request.B + int64(i)
		in.Add(wire.Record{Op: wire.Inode, A: number, B: e.mode, C: mountTime, Data: []byte(e.target)})
		in.Add(wire.Record{Op: wire.Link, A: number, B: inode, S: e.name})
		if e.size > 0 {
			in.Add(wire.Record{Op: wire.Resize, A: number, B: e.size, C: mountTime})
		}
		if e.size > 0 || e.mode&fstree.TypeMask == fstree.Directory {
			in.Add(wire.Record{Op: wire.Remote, A: number})
			c[number] = remoteFile{path.Join(f.path, e.name), e}
		}
	}
	return err
}

// fetchFile is fetch for a regular file.
func (m *Mounts) fetchFile(f remoteFile, request wire.Record, in *wire.Frame) error {
	if f.size > maxFileSize {
		return fmt.Errorf("%s has more than %d MiB", f.path, maxFileSize>>20)
	}
	folder, name := m.locate(f.path)
	file, err := folder.Open(name)
	if err != nil {
		return err
	}
	defer file.Close()
	switch parts, ok := file.(io.ReaderAt); {
	case !ok || f.size <= wire.FetchUnit:
		data, err := io.ReadAll(file)
		in.Add(wire.Record{Op: wire.Resize, A: request.A, B: int64(len(data))})
		in.Add(wire.Record{Op: wire.Write, A: request.A, Data: data})
		return err
	case request.Op == wire.FetchPages:
		data := make([]byte, request.C-request.B)
		if n, err := parts.ReadAt(data, request.B); n < len(data) {
			return fmt.Errorf("reading %s, which had %d bytes: %w", f.path, f.size, err)
		}
		in.Add(wire.Record{Op: wire.Write, A: request.A, B: request.B, Data: data})
	default:
		in.Add(wire.Record{Op: wire.Resize, A: request.A, B: f.size})
		in.Add(wire.Record{Op: wire.Absent, A: request.A})
	}
	return nil
}
