//go:build linux && (amd64 || arm64)

package kernel

import (
	"strconv"
	"strings"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
)

const (
	atCwd             = ^uintptr(99) // AT_FDCWD, -100
	atNoFollow        = 0x100
	atRemoveDirectory = 0x200
	atFollow          = 0x400
	atEmptyPath       = 0x1000

	maxName     = 255
	maxPath     = 4096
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

// origin returns the inode of a descriptor, which may be atCwd.
func (k *Kernel) origin(fd uintptr) (*fstree.Inode, errno) {
	if int32(fd) == -100 { // atCwd, with or without the upper half
		return k.cwd, 0
	}
	if d := k.descriptor(fd); d != nil {
		return k.inodeOf(d), 0
	}
	return nil, syscall.EBADF
}

// resolve finds the entry of a path that is relative to the descriptor of a directory.
func (k *Kernel) resolve(fd uintptr, path string, follow following) (entry, errno) {
	switch {
	case path == "":
		return entry{}, syscall.ENOENT
	case len(path) >= maxPath:
		return entry{}, syscall.ENAMETOOLONG
	case path[0] == '/':
		fd = atCwd
	}
	dir, err := k.origin(fd)
	if err != 0 {
		return entry{}, err
	}
	return k.walk(dir, path, follow)
}

func (k *Kernel) walk(dir *fstree.Inode, path string, follow following) (entry, errno) {
	for links := 0; links <= maxSymlinks; {
		if path[0] == '/' {
			if d, ok := k.deviceAt(path); ok {
				return entry{dir: k.tree.Inodes[fstree.Root], inode: d.inode(k), name: path}, 0
			}
			dir, path = k.mount(path)
		}
		name, rest, slash := strings.Cut(path, "/")
		rest = strings.TrimLeft(rest, "/")
		n, err := k.child(dir, name)
		if err != 0 {
			return entry{}, err
		}
		if n != nil && n.Is(fstree.Symlink) && (rest != "" || follow.applies(slash)) {
			links++
			if dir != k.proc.descriptors {
				path = n.Target + path[len(name):]
				continue
			}
			fd, _ := strconv.Atoi(name)
			n = k.inodeOf(k.fds[fd]) // these links lead to the open file, even if it has no name
		}
		switch {
		case rest == "":
			return entry{dir, n, name, slash}, 0
		case n == nil:
			return entry{}, syscall.ENOENT
		}
		dir, path = n, rest
	}
	return entry{}, syscall.ELOOP
}

// mount turns an absolute path into a directory and a path that is relative to it. A real /proc, which the program or
// its initial files have created, hides the simulated one.
func (k *Kernel) mount(path string) (*fstree.Inode, string) {
	root := k.tree.Inodes[fstree.Root]
	rest, ok := strings.CutPrefix(path, "/proc")
	if ok && (rest == "" || rest[0] == '/') && root.Entries["proc"] == nil {
		return k.procRoot(), "." + rest
	}
	return root, "." + path
}

// child returns the inode for a name in dir, or nil.
func (k *Kernel) child(dir *fstree.Inode, name string) (*fstree.Inode, errno) {
	switch {
	case !dir.Is(fstree.Directory):
		return nil, syscall.ENOTDIR
	case len(name) > maxName:
		return nil, syscall.ENAMETOOLONG
	case name == ".":
		return dir, 0
	case name == "..":
		return dir.Parent, 0
	case dir.Links == 0:
		return nil, syscall.ENOENT
	}
	k.refresh(dir)
	if dir.Entries[name] == nil {
		k.refuseOtherProcess(dir, name)
		k.noteMissing(dir, name)
	}
	return dir.Entries[name], 0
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

// lookupAt is lookup with the flags atNoFollow and atEmptyPath.
func (k *Kernel) lookupAt(fd uintptr, path string, flags uintptr) (*fstree.Inode, errno) {
	if path == "" && flags&atEmptyPath != 0 {
		return k.origin(fd)
	}
	return k.lookup(fd, path, flags&atNoFollow == 0)
}

func (k *Kernel) chdir(n *fstree.Inode) errno {
	if !n.Is(fstree.Directory) {
		return syscall.ENOTDIR
	}
	k.cwd = n
	return 0
}

func (k *Kernel) getcwd(b []byte) (int, errno) {
	name := absolutePath(k.cwd) + "\x00"
	switch {
	case k.cwd.Links == 0:
		return 0, syscall.ENOENT
	case len(name) > maxPath:
		return 0, syscall.ENAMETOOLONG
	case len(name) > len(b):
		return 0, syscall.ERANGE
	}
	return copy(b, name), 0
}
