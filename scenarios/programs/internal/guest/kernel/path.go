//go:build linux && (amd64 || arm64)

package kernel

import (
	"strings"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
)

const (
	atCwd             = ^uintptr(99) // AT_FDCWD, -100
	atNoFollow        = 0x100
	atRemoveDirectory = 0x200

	maxName     = 255
	maxSymlinks = 40
)

// entry is a name in a directory. inode is nil if the name does not exist.
type entry struct {
	dir, inode *fstree.Inode
	name       string
	// slash is set if the path ends with a slash, and so must be that of a directory.
	slash bool
}

func (e entry) path() string { return e.dir.Join(e.name) }
func (e entry) isDots() bool { return e.name == "." || e.name == ".." }

// following is the set of cases in which a symbolic link at the end of a path is followed.
type following uint8

const (
	followPlain following = 1 << iota // "link"
	followSlash                       // "link/"
)

func (f following) applies(slash bool) bool {
	return slash && f&followSlash != 0 || !slash && f&followPlain != 0
}

// resolve finds the entry of a path that is relative to the descriptor of a directory.
func (k *Kernel) resolve(fd uintptr, path string, follow following) (entry, errno) {
	if path == "" {
		return entry{}, syscall.ENOENT
	}
	dir := k.cwd
	if fd != atCwd && path[0] != '/' {
		d := k.descriptor(fd)
		if d == nil {
			return entry{}, syscall.EBADF
		}
		f, ok := d.object.(*file)
		if !ok {
			return entry{}, syscall.ENOTDIR
		}
		dir = f.inode
	}
	return k.walk(dir, path, follow)
}

func (k *Kernel) walk(dir *fstree.Inode, path string, follow following) (entry, errno) {
	for links := 0; links <= maxSymlinks; {
		if path[0] == '/' {
			dir, path = k.tree.Inodes[fstree.Root], "."+path
		}
		name, rest, slash := strings.Cut(path, "/")
		rest = strings.TrimLeft(rest, "/")
		n := dir.Entries[name]
		switch {
		case !dir.Is(fstree.Directory):
			return entry{}, syscall.ENOTDIR
		case len(name) > maxName:
			return entry{}, syscall.ENAMETOOLONG
		case name == ".":
			n = dir
		case name == "..":
			n = dir.Parent
		case dir.Links == 0:
			return entry{}, syscall.ENOENT
		}
		switch {
		case n != nil && n.Is(fstree.Symlink) && (rest != "" || follow.applies(slash)):
			path, links = n.Target+path[len(name):], links+1
		case rest == "":
			return entry{dir, n, name, slash}, 0
		case n == nil:
			return entry{}, syscall.ENOENT
		default:
			dir, path = n, rest
		}
	}
	return entry{}, syscall.ELOOP
}

// lookup is resolve for a path that must exist.
func (k *Kernel) lookup(fd uintptr, path string, follow bool) (*fstree.Inode, errno) {
	links := followSlash
	if follow {
		links |= followPlain
	}
	e, err := k.resolve(fd, path, links)
	switch {
	case err != 0:
		return nil, err
	case e.inode == nil:
		return nil, syscall.ENOENT
	case e.slash && !e.inode.Is(fstree.Directory):
		return nil, syscall.ENOTDIR
	}
	return e.inode, 0
}

// operand returns the inode that a call of inodeCall names.
func (k *Kernel) operand(c *Call) (*fstree.Inode, errno) {
	switch c.trap {
	case syscall.SYS_TRUNCATE, syscall.SYS_CHDIR, syscall.SYS_STATFS:
		return k.lookup(atCwd, c.text(0), true)
	case sysFstatat, syscall.SYS_UTIMENSAT:
		return k.lookup(c.arg[0], c.text(1), c.arg[3]&atNoFollow == 0)
	}
	return k.lookup(c.arg[0], c.text(1), c.trap != syscall.SYS_READLINKAT)
}

// inodeCall handles the calls that take the path of an existing file. Owners and permissions have no effect.
func (k *Kernel) inodeCall(c *Call) (int, errno) {
	if c.trap == syscall.SYS_READLINKAT && c.text(1) == "/proc/self/exe" {
		return copy(c.bytes(2), "/"+k.args[0]), 0
	}
	if c.trap == sysFstatat {
		if _, ok := deviceAt(c.text(1)); ok {
			*pointer[syscall.Stat_t](c, 2) = deviceStat()
			return 0, 0
		}
	}
	n, err := k.operand(c)
	if err != 0 {
		return 0, err
	}
	switch c.trap {
	case sysFstatat:
		*pointer[syscall.Stat_t](c, 2) = stat(n)
	case syscall.SYS_STATFS:
		*pointer[syscall.Statfs_t](c, 1) = k.statfs()
	case syscall.SYS_READLINKAT:
		if !n.Is(fstree.Symlink) {
			return 0, syscall.EINVAL
		}
		return copy(c.bytes(2), n.Target), 0
	case syscall.SYS_FCHMODAT:
		k.setAttributes(n, int64(c.arg[2]), n.Modified)
	case syscall.SYS_UTIMENSAT:
		const now, omit = 1<<30 - 1, 1<<30 - 2
		if times := pointer[[2]syscall.Timespec](c, 2); times == nil || times[1].Nsec == now {
			k.setAttributes(n, n.Mode, k.controls.wall)
		} else if times[1].Nsec != omit {
			k.setAttributes(n, n.Mode, times[1].Nano())
		}
	case syscall.SYS_TRUNCATE:
		if n.Is(fstree.Directory) {
			return 0, syscall.EISDIR
		}
		if !n.Is(fstree.Regular) || int64(c.arg[1]) < 0 {
			return 0, syscall.EINVAL
		}
		return 0, k.resize(n, int64(c.arg[1]))
	case syscall.SYS_CHDIR:
		return 0, k.chdir(n)
	}
	return 0, 0
}

func (k *Kernel) chdir(n *fstree.Inode) errno {
	if !n.Is(fstree.Directory) {
		return syscall.ENOTDIR
	}
	k.cwd = n
	return 0
}
