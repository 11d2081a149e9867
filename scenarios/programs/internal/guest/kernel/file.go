//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// file is an open file or directory.
type file struct {
	description
	inode  *fstree.Inode
	offset int64
	// listed is the last name that getdents has returned since the last seek.
	listed string
	// wasRead is set once a read has returned data.
	wasRead bool
}

// The flags of open that the package syscall lacks. O_TMPFILE is openTemporary with O_DIRECTORY.
const openPath, openTemporary = 0x200000, 0x400000

func (k *Kernel) open(c *Call) (int, errno) {
	flags := c.arg[2] | openLargeFile
	if flags&openPath != 0 {
		flags &= openPath | syscall.O_DIRECTORY | syscall.O_NOFOLLOW | syscall.O_CLOEXEC
	}
	if _, err := k.freeDescriptor(0); err != 0 {
		return 0, err
	}
	n, err := k.openInode(c, flags)
	if err != 0 {
		return 0, err
	}
	flags &^= syscall.O_CREAT | syscall.O_EXCL | syscall.O_NOCTTY | syscall.O_TRUNC
	switch d := slices.Index(k.devices[:], n); {
	case d >= 0:
		return k.install(device(d), flags)
	case isPseudo(n) && (n.Parent == nil || flags&syscall.O_ACCMODE != syscall.O_RDONLY):
		return 0, k.unsupported(c, "a pipe, a socket or a writable file in /proc")
	}
	k.refresh(n)
	f := &file{inode: n}
	f.description = description{object: f, flags: flags &^ syscall.O_CLOEXEC}
	k.files = append(k.files, f)
	if n.Links == 0 {
		k.release(n)
	}
	return k.duplicate(&f.description, 0, flags&syscall.O_CLOEXEC != 0)
}

// openInode finds, creates or truncates the inode for a call of openat.
func (k *Kernel) openInode(c *Call, flags uintptr) (*fstree.Inode, errno) {
	create, mode := flags&syscall.O_CREAT != 0, fstree.Regular|c.arg[3]&0o7777&^k.umask
	if flags&openTemporary != 0 {
		return k.openUnnamed(c, flags, mode)
	}
	exclusive := create && flags&syscall.O_EXCL != 0
	var links following
	if !create {
		links |= followSlash
	}
	if !exclusive && flags&syscall.O_NOFOLLOW == 0 {
		links |= followPlain
	}
	e, err := k.resolve(c.arg[0], c.text(1), links)
	n := e.inode
	switch {
	case err != 0:
	case create && e.slash:
		err = syscall.EISDIR
	case n == nil && create:
		return k.create(e, mode, "")
	case n == nil:
		err = syscall.ENOENT
	case exclusive:
		err = syscall.EEXIST
	case n.Is(fstree.Directory):
		if flags&(syscall.O_ACCMODE|syscall.O_CREAT|syscall.O_TRUNC) != 0 {
			err = syscall.EISDIR
		}
	case e.slash || flags&syscall.O_DIRECTORY != 0:
		err = syscall.ENOTDIR
	case flags&openPath != 0:
	case n.Is(fstree.Symlink):
		err = syscall.ELOOP
	case n.Is(fstree.Socket):
		err = syscall.ENXIO
	case flags&syscall.O_TRUNC != 0 && !isPseudo(n):
		err = k.resize(n, 0)
	}
	return n, err
}

// openUnnamed creates the inode for O_TMPFILE.
func (k *Kernel) openUnnamed(c *Call, flags, mode uintptr) (*fstree.Inode, errno) {
	if flags&(syscall.O_DIRECTORY|syscall.O_CREAT) != syscall.O_DIRECTORY ||
		flags&syscall.O_ACCMODE == syscall.O_RDONLY {
		return nil, syscall.EINVAL
	}
	dir, err := k.lookup(c.arg[0], c.text(1), flags&syscall.O_NOFOLLOW == 0)
	switch {
	case err != 0:
		return nil, err
	case !dir.Is(fstree.Directory):
		return nil, syscall.ENOTDIR
	case flags&syscall.O_EXCL == 0:
		mode |= fstree.Linkable
	}
	return k.newInode(entry{dir: dir, name: "a temporary file"}, mode, "")
}

func (f *file) close(k *Kernel) {
	k.files = slices.DeleteFunc(k.files, func(other *file) bool { return other == f })
	k.release(f.inode)
	k.dropLocks(holder{inode: f.inode, file: f})
	k.dropLocks(holder{inode: f.inode, file: f, flock: true})
}

func (f *file) read(k *Kernel, b []byte) (int, errno)  { return f.readAt(k, b, &f.offset) }
func (f *file) write(k *Kernel, b []byte) (int, errno) { return f.writeAt(k, b, &f.offset) }

// readAt reads at an offset, and advances it.
func (f *file) readAt(k *Kernel, b []byte, offset *int64) (int, errno) {
	if f.inode.Is(fstree.Directory) {
		return 0, syscall.EISDIR
	}
	if *offset < f.inode.Size && f.misaligned(b, *offset) {
		return 0, syscall.EINVAL
	}
	f.touch(k)
	end := min(*offset, f.inode.Size) + int64(len(b))
	k.fetchPages(f.inode, *offset, end)
	k.collectStores(f.inode, *offset, end)
	n := f.inode.Read(b, *offset)
	if !f.inode.Readable(*offset, n) {
		return 0, k.diskError("read", f.inode, syscall.EIO)
	}
	if n > 0 && !f.wasRead && !k.isSolo && f.inode.Number < firstPseudo {
		f.wasRead = true
		k.reportFileCall()
		k.out.Add(wire.Record{Op: wire.FirstRead, A: f.inode.Number, S: f.inode.Path()})
	}
	*offset += int64(n)
	return n, 0
}

// writeAt writes at an offset, and advances it. On a disk that is nearly full, the write is short.
func (f *file) writeAt(k *Kernel, b []byte, offset *int64) (int, errno) {
	if len(b) == 0 {
		return 0, 0
	}
	k.beforeChange(syscall.SYS_WRITE)
	n := f.inode
	at := *offset
	if f.flags&syscall.O_APPEND != 0 {
		at = n.Size
	}
	switch {
	case at > math.MaxInt64-int64(len(b)) || f.misaligned(b, at):
		return 0, syscall.EINVAL
	case at >= maxFileSize:
		return 0, syscall.EFBIG
	}
	if err := k.writeError("write", n); err != 0 {
		return 0, err
	}
	room := k.room(n, at, int(min(int64(len(b)), maxFileSize-at)))
	if room == 0 {
		return 0, k.diskError("write", n, syscall.ENOSPC)
	}
	b = b[:room]
	k.change(wire.Record{Op: wire.Write, A: n.Number, B: at, C: k.controls.wall, S: n.Path(), Data: b})
	*offset = at + int64(len(b))
	if f.flags&syscall.O_DSYNC != 0 {
		if f.flags&syscall.O_SYNC == syscall.O_SYNC {
			return len(b), k.sync(n, withMetadata)
		}
		return len(b), k.sync(n, dataOnly)
	}
	return len(b), 0
}

// misaligned reports whether O_DIRECT forbids a transfer. Linux also checks the address of the buffer, but that would
// differ from run to run.
func (f *file) misaligned(b []byte, offset int64) bool {
	return f.flags&syscall.O_DIRECT != 0 && len(b) > 0 && (offset|int64(len(b)))%fstree.SectorSize != 0
}

// fileCall handles the calls that are meant for the descriptor of a file.
func (k *Kernel) fileCall(c *Call) (int, errno) {
	if c.trap == syscall.SYS_FTRUNCATE && int64(c.arg[1]) < 0 {
		return 0, syscall.EINVAL
	}
	d := k.descriptor(c.arg[0])
	if d == nil || d.flags&openPath != 0 && c.trap != syscall.SYS_FCHDIR && c.trap != syscall.SYS_FSTATFS {
		return 0, syscall.EBADF
	}
	switch n := k.inodeOf(d); {
	case c.trap == syscall.SYS_FCHMOD:
		return 0, k.chmod(n, c.arg[1])
	case c.trap == syscall.SYS_FCHOWN:
		return 0, k.chown(n, c.arg[1], c.arg[2])
	case c.trap == syscall.SYS_FCHDIR:
		return 0, k.chdir(n)
	case d.file() != nil:
		return d.file().call(k, c)
	case c.trap == syscall.SYS_FTRUNCATE && n == k.devices[assertionDevice]: // older releases of the SDK insist
		return 0, 0
	case c.trap == syscall.SYS_GETDENTS64:
		return 0, syscall.ENOTDIR
	case c.trap == syscall.SYS_LSEEK && n.Is(syscall.S_IFCHR),
		c.trap == syscall.SYS_FADVISE64 && !n.Is(syscall.S_IFIFO):
		return 0, 0
	case c.trap == syscall.SYS_LSEEK, c.trap == syscall.SYS_FADVISE64, c.trap == syscall.SYS_SYNC_FILE_RANGE,
		c.trap == syscall.SYS_FALLOCATE && n.Is(syscall.S_IFIFO):
		return 0, syscall.ESPIPE
	case c.trap == syscall.SYS_FALLOCATE:
		return 0, syscall.ENODEV
	case c.trap == syscall.SYS_FLOCK, c.trap == syscall.SYS_FSTATFS, c.trap == sysSyncfs:
		return 0, k.unsupported(c, "a socket, a pipe or a device")
	}
	return 0, syscall.EINVAL
}

// call ignores the calls that only give advice. sync_file_range is one of them, since it makes nothing durable.
func (f *file) call(k *Kernel, c *Call) (int, errno) {
	switch c.trap {
	case syscall.SYS_LSEEK:
		return f.seek(k, int64(c.arg[1]), c.arg[2])
	case syscall.SYS_FTRUNCATE:
		if !f.writable() {
			return 0, syscall.EINVAL
		}
		return 0, k.resize(f.inode, int64(c.arg[1]))
	case syscall.SYS_FALLOCATE:
		return 0, f.allocate(k, c)
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		if isPseudo(f.inode) {
			return 0, syscall.EINVAL
		}
		k.beforeChange(syscall.SYS_FSYNC)
		if c.trap == syscall.SYS_FDATASYNC {
			return 0, k.sync(f.inode, dataOnly)
		}
		return 0, k.sync(f.inode, withMetadata)
	case sysSyncfs:
		return 0, k.syncAll()
	case syscall.SYS_GETDENTS64:
		return f.list(k, c.bytes(1))
	case syscall.SYS_FLOCK:
		return 0, k.flock(f, c.arg[1])
	case syscall.SYS_FSTATFS:
		*pointer[syscall.Statfs_t](c, 1) = k.statfs(f.inode)
	}
	return 0, 0
}

func (f *file) seek(k *Kernel, offset int64, whence uintptr) (int, errno) {
	const start, current, end, data, hole = 0, 1, 2, 3, 4
	n := f.inode
	switch whence {
	case start:
	case current:
		if offset == 0 {
			return int(f.offset), 0
		}
		offset += f.offset
	case end:
		offset += n.Size
	case data, hole:
		if offset < 0 || offset >= n.Size {
			return 0, syscall.ENXIO
		}
		k.collectStores(n, offset, n.Size)
		if whence == hole {
			offset = n.NextHole(offset)
		} else if offset = n.NextData(offset); offset == n.Size {
			return 0, syscall.ENXIO
		}
	default:
		return 0, syscall.EINVAL
	}
	if offset < 0 || offset > maxFileSize && !n.Is(fstree.Directory) {
		return 0, syscall.EINVAL
	}
	f.offset = offset
	f.listed = ""
	if offset == 0 {
		k.refresh(n)
	}
	return int(offset), 0
}
