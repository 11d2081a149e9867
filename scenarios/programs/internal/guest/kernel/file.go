//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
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
	// listed is the last name that getdents has returned.
	listed string
}

func (k *Kernel) open(c *Call) (int, errno) {
	const tmpfile = 0x400000
	flags := c.arg[2]
	if d, ok := deviceAt(c.text(1)); ok {
		return k.install(d, flags)
	}
	create := flags&syscall.O_CREAT != 0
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
	case flags&tmpfile != 0:
		err = syscall.EOPNOTSUPP
	case create && e.slash:
		err = syscall.EISDIR
	case n == nil && create:
		n, err = k.create(e, fstree.Regular|c.arg[3]&0o7777&^k.umask, "")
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
	case n.Is(fstree.Symlink):
		err = syscall.ELOOP
	case n.Is(fstree.Socket):
		err = syscall.ENXIO
	case flags&syscall.O_TRUNC != 0:
		err = k.resize(n, 0)
	}
	if err != 0 {
		return 0, err
	}
	f := &file{inode: n}
	f.description = description{object: f, flags: flags}
	k.files = append(k.files, f)
	return k.duplicate(&f.description, 0)
}

func (f *file) close(k *Kernel) {
	k.files = slices.DeleteFunc(k.files, func(other *file) bool { return other == f })
	k.release(f.inode)
	k.dropLocks(holder{f.inode, f, false})
	k.dropLocks(holder{f.inode, f, true})
}

func (f *file) read(k *Kernel, b []byte) (int, errno)  { return f.readAt(k, b, &f.offset) }
func (f *file) write(k *Kernel, b []byte) (int, errno) { return f.writeAt(k, b, &f.offset) }

// readAt reads at an offset, and advances it.
func (f *file) readAt(k *Kernel, b []byte, offset *int64) (int, errno) {
	if f.inode.Is(fstree.Directory) {
		return 0, syscall.EISDIR
	}
	n := f.inode.Read(b, *offset)
	if !f.inode.Readable(*offset, n) {
		return 0, k.diskError("read", f.inode, syscall.EIO)
	}
	*offset += int64(n)
	return n, 0
}

// writeAt writes at an offset, and advances it. On a disk that is nearly full, the write is short.
func (f *file) writeAt(k *Kernel, b []byte, offset *int64) (int, errno) {
	if len(b) == 0 {
		return 0, 0
	}
	k.lagBefore(syscall.SYS_WRITE, "a write")
	n, at := f.inode, *offset
	if f.flags&syscall.O_APPEND != 0 {
		at = n.Size
	}
	if err := k.writeError("write", n); err != 0 {
		return 0, err
	}
	room := n.Size + k.free() - at
	if room <= 0 {
		return 0, k.diskError("write", n, syscall.ENOSPC)
	}
	b = b[:min(int64(len(b)), room)]
	k.change(wire.Record{Op: wire.Write, A: n.Number, B: at, C: k.controls.wall, S: n.Path(), Data: b})
	k.writeMappings(n, b, at)
	if *offset = at + int64(len(b)); f.flags&syscall.O_DSYNC != 0 {
		return len(b), k.sync(n)
	}
	return len(b), 0
}

// fileCall handles the calls that take the descriptor of a file.
func (k *Kernel) fileCall(c *Call) (int, errno) {
	positioned := c.trap == syscall.SYS_PREAD64 || c.trap == syscall.SYS_PWRITE64
	if positioned && int64(c.arg[3]) < 0 || c.trap == syscall.SYS_FTRUNCATE && int64(c.arg[1]) < 0 {
		return 0, syscall.EINVAL
	}
	d := k.descriptor(c.arg[0])
	if d == nil {
		return 0, syscall.EBADF
	}
	f, ok := d.object.(*file)
	switch {
	case ok:
		return f.call(k, c)
	case c.trap == syscall.SYS_LSEEK || positioned:
		return 0, syscall.ESPIPE
	}
	return 0, syscall.EINVAL
}

// call ignores fchown and the calls that only give advice.
func (f *file) call(k *Kernel, c *Call) (int, errno) {
	switch c.trap {
	case syscall.SYS_PREAD64, syscall.SYS_PWRITE64:
		switch offset := int64(c.arg[3]); {
		case c.trap == syscall.SYS_PREAD64 && f.readable():
			return f.readAt(k, c.bytes(1), &offset)
		case c.trap == syscall.SYS_PWRITE64 && f.writable():
			return f.writeAt(k, c.bytes(1), &offset)
		}
		return 0, syscall.EBADF
	case syscall.SYS_LSEEK:
		bases := [...]int64{0, f.offset, f.inode.Size}
		if c.arg[2] >= uintptr(len(bases)) || bases[c.arg[2]]+int64(c.arg[1]) < 0 {
			return 0, syscall.EINVAL
		}
		f.offset, f.listed = bases[c.arg[2]]+int64(c.arg[1]), ""
		return int(f.offset), 0
	case syscall.SYS_FTRUNCATE:
		if !f.writable() {
			return 0, syscall.EINVAL
		}
		return 0, k.resize(f.inode, int64(c.arg[1]))
	case syscall.SYS_FALLOCATE:
		return 0, f.allocate(k, c.arg[1], int64(c.arg[2]), int64(c.arg[3]))
	case syscall.SYS_FSYNC, syscall.SYS_FDATASYNC:
		k.lagBefore(syscall.SYS_FSYNC, "an fsync")
		return 0, k.sync(f.inode)
	case syscall.SYS_GETDENTS64:
		return f.list(c.bytes(1))
	case syscall.SYS_FLOCK:
		return 0, k.flock(f, c.arg[1])
	case syscall.SYS_FCHMOD:
		k.setAttributes(f.inode, int64(c.arg[1]), f.inode.Modified)
	case syscall.SYS_FCHDIR:
		return 0, k.chdir(f.inode)
	case syscall.SYS_FSTATFS:
		*pointer[syscall.Statfs_t](c, 1) = k.statfs()
	}
	return 0, 0
}

func (f *file) allocate(k *Kernel, mode uintptr, offset, size int64) errno {
	const keepSize = 1
	switch {
	case offset < 0 || size <= 0:
		return syscall.EINVAL
	case !f.writable():
		return syscall.EBADF
	case mode > keepSize:
		return syscall.EOPNOTSUPP
	case offset+size > f.inode.Size+k.free():
		return k.diskError("fallocate", f.inode, syscall.ENOSPC)
	case mode == keepSize:
		return 0
	}
	return k.resize(f.inode, max(f.inode.Size, offset+size))
}

// list fills b with the next entries of a directory, each a struct linux_dirent64.
func (f *file) list(b []byte) (used int, _ errno) {
	const sizeAt, typeAt, nameAt = 16, 18, 19
	switch {
	case !f.inode.Is(fstree.Directory):
		return 0, syscall.ENOTDIR
	case f.inode.Links == 0:
		return 0, syscall.ENOENT
	}
	for _, name := range f.inode.Names() {
		if name <= f.listed {
			continue
		}
		size := (nameAt + len(name) + 8) &^ 7
		if used+size > len(b) {
			break
		}
		entry, n := b[used:used+size], f.inode.Entries[name]
		clear(entry)
		binary.LittleEndian.PutUint64(entry, uint64(n.Number))
		binary.LittleEndian.PutUint16(entry[sizeAt:], uint16(size))
		entry[typeAt] = byte(n.Mode >> 12)
		copy(entry[nameAt:], name)
		used, f.listed = used+size, name
	}
	return used, 0
}
