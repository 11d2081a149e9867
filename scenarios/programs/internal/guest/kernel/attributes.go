//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
)

// inodeCall handles the calls that take the path of an existing file. Owners and permissions are stored, but have no
// effect, since the process belongs to root.
func (k *Kernel) inodeCall(c *Call) (int, errno) {
	if c.trap == syscall.SYS_READLINKAT && c.text(1) == "/proc/self/exe" { // also on a host without /proc
		return copy(c.bytes(2), k.executable()), 0
	}
	n, err := k.operand(c)
	if err != 0 {
		return 0, err
	}
	switch c.trap {
	case sysFstatat:
		*pointer[syscall.Stat_t](c, 2) = k.stat(n)
	case sysStatx:
		*pointer[statx](c, 4) = extend(k.stat(n))
	case syscall.SYS_STATFS:
		*pointer[syscall.Statfs_t](c, 1) = k.statfs(n)
	case syscall.SYS_READLINKAT:
		if !n.Is(fstree.Symlink) || c.arg[3] == 0 {
			return 0, syscall.EINVAL
		}
		return copy(c.bytes(2), n.Target), 0
	case syscall.SYS_FACCESSAT, sysFaccessat2:
		return 0, access(n, c.arg[2])
	case syscall.SYS_FCHMODAT, sysFchmodat2:
		return 0, k.chmod(n, c.arg[2])
	case syscall.SYS_FCHOWNAT:
		return 0, k.chown(n, c.arg[2], c.arg[3])
	case syscall.SYS_UTIMENSAT:
		return 0, k.setTimes(n, pointer[[2]syscall.Timespec](c, 2))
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

// operand returns the inode that a call of inodeCall names.
func (k *Kernel) operand(c *Call) (*fstree.Inode, errno) {
	const effectiveIDs, noAutomount, statxSync = 0x200, 0x800, 0x6000
	var flags, ignored uintptr
	switch c.trap {
	case syscall.SYS_TRUNCATE, syscall.SYS_CHDIR, syscall.SYS_STATFS:
		return k.lookup(atCwd, c.text(0), true)
	case syscall.SYS_READLINKAT:
		if n, err := k.lookupAt(c.arg[0], c.text(1), atNoFollow|atEmptyPath); c.text(1) != "" ||
			err != 0 || n.Is(fstree.Symlink) {
			return n, err
		}
		return nil, syscall.ENOENT
	case syscall.SYS_UTIMENSAT:
		flags = c.arg[3]
		if pointer[byte](c, 1) == nil { // futimens
			flags |= atEmptyPath
		}
	case sysFstatat:
		flags = c.arg[3]
		ignored = noAutomount | statxSync
	case sysStatx:
		flags = c.arg[2]
		ignored = noAutomount | statxSync
	case sysFaccessat2:
		flags = c.arg[3]
		ignored = effectiveIDs
	case sysFchmodat2:
		flags = c.arg[3]
	case syscall.SYS_FCHOWNAT:
		flags = c.arg[4]
	}
	if flags&^(atNoFollow|atEmptyPath|ignored) != 0 {
		return nil, syscall.EINVAL
	}
	if n := k.noteStatus(c.text(1)); n != nil {
		return n, 0
	}
	return k.lookupAt(c.arg[0], c.text(1), flags)
}

// access refuses root only the execution of a file that no user may execute.
func access(n *fstree.Inode, mode uintptr) errno {
	switch {
	case mode > 7:
		return syscall.EINVAL
	case mode&1 != 0 && n.Mode&0o111 == 0 && !n.Is(fstree.Directory):
		return syscall.EACCES
	}
	return 0
}

func (k *Kernel) chmod(n *fstree.Inode, permissions uintptr) errno {
	if n.Is(fstree.Symlink) {
		return syscall.EOPNOTSUPP
	}
	a := n.Attributes
	a.Mode = a.Mode&^0o7777 | int64(permissions)&0o7777
	return k.setAttributes(n, a)
}

// chown leaves an ID of -1 unchanged.
func (k *Kernel) chown(n *fstree.Inode, owner, group uintptr) errno {
	a := n.Attributes
	if int32(owner) != -1 {
		a.Owner = int64(uint32(owner))
	}
	if int32(group) != -1 {
		a.Group = int64(uint32(group))
	}
	if !n.Is(fstree.Directory) {
		a.Mode &^= syscall.S_ISUID
		if a.Mode&syscall.S_IXGRP != 0 {
			a.Mode &^= syscall.S_ISGID
		}
	}
	return k.setAttributes(n, a)
}

// setTimes sets the times of the last access and modification; nil is the present.
func (k *Kernel) setTimes(n *fstree.Inode, times *[2]syscall.Timespec) errno {
	const now, omit = 1<<30 - 1, 1<<30 - 2
	a := n.Attributes
	for i, field := range [...]*int64{&a.Accessed, &a.Modified} {
		switch {
		case times == nil || times[i].Nsec == now:
			*field = k.controls.wall
		case times[i].Nsec == omit:
		case times[i].Nsec < 0 || times[i].Nsec >= second:
			return syscall.EINVAL
		default:
			*field = times[i].Nano()
		}
	}
	if times != nil && times[1].Nsec == omit && times[0].Nsec == omit {
		return 0
	}
	return k.setAttributes(n, a)
}

func (k *Kernel) setAttributes(n *fstree.Inode, a fstree.Attributes) errno {
	a.Changed = k.controls.wall
	switch {
	case isPseudo(n) && n.Parent != nil:
		return syscall.EPERM
	case isPseudo(n): // a device, a pipe or a socket
		n.Attributes = a
	default:
		k.change(a.Record(n.Number))
	}
	return 0
}

// modified sets the modification time of n, for a change whose own record has no time.
func (k *Kernel) modified(n *fstree.Inode) {
	if a := n.Attributes; a.Modified != k.controls.wall || a.Changed != k.controls.wall {
		a.Modified = k.controls.wall
		k.setAttributes(n, a)
	}
}

// touch sets the access time after a read, by the rule of the default mount option relatime. The world gets it only
// with the next change of an attribute, so that a read never counts as a change of the disk.
func (f *file) touch(k *Kernel) {
	const day = 24 * 3600 * second
	n, now := f.inode, k.controls.wall
	if f.flags&syscall.O_NOATIME == 0 && (n.Accessed <= max(n.Modified, n.Changed) || now-n.Accessed >= day) {
		n.Accessed = now
	}
}

func (k *Kernel) stat(n *fstree.Inode) syscall.Stat_t {
	k.fetchEntries(n) // they decide the number of its links
	st := syscall.Stat_t{Dev: 1, Ino: uint64(n.Number), Nlink: linkCount(n.Links), Mode: uint32(n.Mode),
		Uid: uint32(n.Owner), Gid: uint32(n.Group), Size: n.Size + int64(len(n.Target)), Blksize: blockSize,
		Blocks: n.Pages() * (blockSize / 512), Atim: syscall.NsecToTimespec(n.Accessed),
		Mtim: syscall.NsecToTimespec(n.Modified), Ctim: syscall.NsecToTimespec(n.Changed)}
	switch {
	case isPseudo(n):
		st.Dev = 2
		st.Size = 0
		st.Blocks = 0
		if n == k.proc.descriptors {
			st.Size = int64(len(k.openDescriptors()))
		}
	case n.Is(fstree.Directory) && n.Links > 0:
		st.Size = blockSize
		st.Blocks = blockSize / 512
		st.Nlink = linkCount(2 + n.Subdirectories)
	}
	return st
}

// statx is the struct of the same name. Its times have the layout of a Timespec on little-endian machines.
type statx struct {
	mask, blockSize                uint32
	_                              uint64
	links, owner, group, mode      uint32
	inode, size, blocks, _         uint64
	accessed, _, changed, modified syscall.Timespec
	_, _, _, deviceMinor           uint32
	_                              [14]uint64
}

// extend returns the basic fields of statx, which are those of stat.
func extend(st syscall.Stat_t) statx {
	const basic = 0x7ff
	return statx{mask: basic, blockSize: blockSize, links: uint32(st.Nlink), owner: st.Uid, group: st.Gid,
		mode: st.Mode, inode: st.Ino, size: uint64(st.Size), blocks: uint64(st.Blocks), accessed: st.Atim,
		changed: st.Ctim, modified: st.Mtim, deviceMinor: uint32(st.Dev)}
}
