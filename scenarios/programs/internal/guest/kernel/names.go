//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// nameCall handles the calls that change directories.
func (k *Kernel) nameCall(c *Call) errno {
	k.lagBefore(c.trap, "a change of a directory")
	switch c.trap {
	case syscall.SYS_SYMLINKAT:
		if c.text(0) == "" {
			return syscall.ENOENT
		}
		e, err := k.vacant(c.arg[1], c.text(2))
		if err == 0 {
			_, err = k.create(e, fstree.Symlink|0o777, c.text(0))
		}
		return err
	case syscall.SYS_LINKAT:
		return k.link(c)
	}
	e, err := k.resolve(c.arg[0], c.text(1), 0)
	switch {
	case err != 0:
		return err
	case c.trap == syscall.SYS_UNLINKAT:
		return k.unlink(e, c.arg[2] != 0)
	case c.trap == syscall.SYS_MKDIRAT && e.inode != nil:
		return syscall.EEXIST
	case c.trap == syscall.SYS_MKDIRAT:
		_, err = k.create(e, fstree.Directory|c.arg[2]&0o1777&^k.umask, "")
		return err
	case c.trap == sysRenameat2 && c.arg[4] != 0:
		return syscall.EINVAL // as on a file system without these flags
	}
	to, err := k.resolve(c.arg[2], c.text(3), 0)
	if err != 0 {
		return err
	}
	return k.rename(e, to)
}

// vacant is resolve for the new name of something that is no directory.
func (k *Kernel) vacant(fd uintptr, path string) (entry, errno) {
	e, err := k.resolve(fd, path, 0)
	switch {
	case e.inode != nil:
		err = syscall.EEXIST
	case e.slash:
		err = syscall.ENOENT
	}
	return e, err
}

// create makes a new inode with the name e. target is for a symbolic link.
func (k *Kernel) create(e entry, mode uintptr, target string) (*fstree.Inode, errno) {
	if err := k.writeError("create "+e.name+" in", e.dir); err != 0 {
		return nil, err
	}
	number := k.tree.Last + 1
	k.change(wire.Record{Op: wire.Inode, A: number, B: int64(mode), C: k.controls.wall, Data: []byte(target)})
	k.change(wire.Record{Op: wire.Link, A: number, B: e.dir.Number, S: e.path()})
	return k.tree.Inodes[number], 0
}

func (k *Kernel) link(c *Call) errno {
	n, err := k.lookup(c.arg[0], c.text(1), c.arg[4] != 0)
	if err != 0 {
		return err
	}
	e, err := k.vacant(c.arg[2], c.text(3))
	if err != 0 {
		return err
	}
	if n.Is(fstree.Directory) {
		return syscall.EPERM
	}
	k.change(wire.Record{Op: wire.Link, A: n.Number, B: e.dir.Number, S: e.path()})
	return 0
}

func (k *Kernel) unlink(e entry, rmdir bool) errno {
	n := e.inode
	switch {
	case n == nil:
		return syscall.ENOENT
	case !rmdir && n.Is(fstree.Directory):
		return syscall.EISDIR
	case (rmdir || e.slash) && !n.Is(fstree.Directory):
		return syscall.ENOTDIR
	case e.name == ".":
		return syscall.EINVAL
	case len(n.Entries) > 0 || e.isDots():
		return syscall.ENOTEMPTY
	}
	if err := k.writeError("remove", n); err != 0 {
		return err
	}
	k.change(wire.Record{Op: wire.Unlink, A: n.Number, B: e.dir.Number, S: e.path()})
	k.release(n)
	return 0
}

func (k *Kernel) rename(from, to entry) errno {
	n, old := from.inode, to.inode
	switch {
	case from.isDots() || to.isDots():
		return syscall.EBUSY
	case n == nil:
		return syscall.ENOENT
	case (from.slash || to.slash) && !n.Is(fstree.Directory):
		return syscall.ENOTDIR
	case within(to.dir, n):
		return syscall.EINVAL
	case old == nil:
	case within(from.dir, old):
		return syscall.ENOTEMPTY
	case old == n:
		return 0
	case n.Is(fstree.Directory) && !old.Is(fstree.Directory):
		return syscall.ENOTDIR
	case !n.Is(fstree.Directory) && old.Is(fstree.Directory):
		return syscall.EISDIR
	case len(old.Entries) > 0:
		return syscall.ENOTEMPTY
	}
	if err := k.writeError("rename", n); err != 0 {
		return err
	}
	k.change(wire.Record{Op: wire.Rename, A: n.Number, B: from.dir.Number, C: to.dir.Number, S: from.path(),
		Data: []byte(to.path())})
	k.release(old)
	return 0
}

// within reports whether dir is ancestor or lies below it.
func within(dir, ancestor *fstree.Inode) bool {
	for dir != ancestor && dir.Number != fstree.Root {
		dir = dir.Parent
	}
	return dir == ancestor
}
