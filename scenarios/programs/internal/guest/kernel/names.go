//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// nameCall handles the calls that change directories.
func (k *Kernel) nameCall(c *Call) errno {
	k.beforeChange(c.trap)
	switch c.trap {
	case syscall.SYS_SYMLINKAT:
		if c.text(0) == "" {
			return syscall.ENOENT
		}
		if len(c.text(0)) >= maxPath {
			return syscall.ENAMETOOLONG
		}
		e, err := k.vacant(c.arg[1], c.text(2))
		if err == 0 {
			_, err = k.create(e, fstree.Symlink|0o777, c.text(0))
		}
		return err
	case syscall.SYS_LINKAT:
		return k.link(c)
	case syscall.SYS_RENAMEAT, sysRenameat2:
		return k.renameCall(c)
	}
	e, err := k.resolve(c.arg[0], c.text(1), 0)
	switch {
	case c.trap == syscall.SYS_UNLINKAT && c.arg[2]&^atRemoveDirectory != 0:
		return syscall.EINVAL
	case err != 0:
		return err
	case c.trap == syscall.SYS_UNLINKAT:
		return k.unlink(e, c.arg[2] != 0)
	case e.inode != nil:
		return syscall.EEXIST
	}
	_, err = k.create(e, fstree.Directory|c.arg[2]&0o1777&^k.umask, "")
	return err
}

func (k *Kernel) renameCall(c *Call) errno {
	const noReplace, exchange, whiteout = 1, 2, 4
	var flags uintptr
	if c.trap == sysRenameat2 {
		flags = c.arg[4]
	}
	switch flags {
	case 0, noReplace:
	case exchange, whiteout, whiteout | noReplace:
		return k.unsupported(c, "RENAME_EXCHANGE or RENAME_WHITEOUT")
	default:
		return syscall.EINVAL
	}
	from, err := k.resolve(c.arg[0], c.text(1), 0)
	if err != 0 {
		return err
	}
	to, err := k.resolve(c.arg[2], c.text(3), 0)
	switch {
	case err != 0:
		return err
	case isPseudo(from.dir) != isPseudo(to.dir) || to.inode != nil && isPseudo(to.inode):
		return syscall.EXDEV
	case flags == noReplace && from.inode != nil && !from.isDots() && to.inode != nil:
		return syscall.EEXIST
	}
	return k.rename(from, to)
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
	n, err := k.newInode(e, mode, target)
	if err == 0 {
		k.changeName(wire.Record{Op: wire.Link, A: n.Number, B: e.dir.Number, S: e.path()}, n, e.dir)
	}
	return n, err
}

// newInode makes an inode for the directory of e, and gives it no name.
func (k *Kernel) newInode(e entry, mode uintptr, target string) (*fstree.Inode, errno) {
	if err := k.writeError("create "+e.name+" in", e.dir); err != 0 {
		return nil, err
	}
	number := k.tree.Last + 1
	k.change(wire.Record{Op: wire.Inode, A: number, B: int64(mode), C: k.controls.wall, Data: []byte(target)})
	n := k.tree.Inodes[number]
	a := n.Attributes
	if e.dir.Mode&syscall.S_ISGID != 0 {
		a.Group = e.dir.Group
		if n.Is(fstree.Directory) {
			a.Mode |= syscall.S_ISGID
		}
		k.setAttributes(n, a)
	}
	return n, 0
}

// changeName makes a change to a name of n, and sets the times of n and of the directories.
func (k *Kernel) changeName(r wire.Record, n *fstree.Inode, directories ...*fstree.Inode) {
	k.change(r)
	n.Changed = k.controls.wall // as the access time, this does not outlast the process
	for _, dir := range directories {
		k.modified(dir)
	}
}

func (k *Kernel) link(c *Call) errno {
	flags := c.arg[4]
	if flags&^(atFollow|atEmptyPath) != 0 {
		return syscall.EINVAL
	}
	if flags&atFollow == 0 {
		flags |= atNoFollow
	}
	n, err := k.lookupAt(c.arg[0], c.text(1), flags)
	if err != 0 {
		return err
	}
	e, err := k.vacant(c.arg[2], c.text(3))
	switch {
	case err != 0:
		return err
	case isPseudo(n) || isPseudo(e.dir):
		return syscall.EXDEV
	case n.Is(fstree.Directory):
		return syscall.EPERM
	case n.Links == 0 && n.Mode&fstree.Linkable == 0:
		return syscall.ENOENT
	}
	k.changeName(wire.Record{Op: wire.Link, A: n.Number, B: e.dir.Number, S: e.path()}, n, e.dir)
	k.endLinkable(n)
	k.release(n)
	return 0
}

func (k *Kernel) unlink(e entry, rmdir bool) errno {
	n := e.inode
	k.fetchEntries(n)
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
	k.changeName(wire.Record{Op: wire.Unlink, A: n.Number, B: e.dir.Number, S: e.path()}, n, e.dir)
	k.release(n)
	return 0
}

func (k *Kernel) rename(from, to entry) errno {
	n, old := from.inode, to.inode
	k.fetchEntries(old)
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
	k.changeName(wire.Record{Op: wire.Rename, A: n.Number, B: from.dir.Number, C: to.dir.Number, S: from.path(),
		Data: []byte(to.path())}, n, from.dir, to.dir)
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
