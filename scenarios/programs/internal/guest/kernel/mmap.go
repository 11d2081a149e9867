//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"slices"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/fstree"
)

// addressSpace holds the memory that the program has mapped itself.
type addressSpace struct {
	realMemory
	mappings    []mapping
	mappedFiles []*mappedFile
}

// mapping is a region with uniform properties. Mappings do not overlap.
type mapping struct {
	region
	protection uintptr
	// file is nil for anonymous memory.
	file *mappedFile
	// shared is set if stores change the file, and readOnly if its descriptor has not allowed that.
	shared, readOnly bool
}

// wholePages rounds a size up. The result is 0 if it overflows.
func wholePages(size uintptr) uintptr {
	page := uintptr(syscall.Getpagesize())
	return (size + page - 1) &^ (page - 1)
}

// memoryCall handles the calls on mappings.
func (k *Kernel) memoryCall(c *Call) (int, errno) {
	r := region{c.arg[0], wholePages(c.arg[1])}
	switch c.trap {
	case syscall.SYS_MMAP:
		return k.mmap(c, r)
	case syscall.SYS_MLOCK, syscall.SYS_MUNLOCK, syscall.SYS_MLOCKALL, syscall.SYS_MUNLOCKALL: // there is no swap
		return 0, 0
	}
	if r.start != wholePages(r.start) || r.end() < r.start {
		return 0, syscall.EINVAL
	}
	switch c.trap {
	case syscall.SYS_MUNMAP:
		if r.size == 0 {
			return 0, syscall.EINVAL
		}
		k.unmap(r)
	case syscall.SYS_MREMAP:
		return k.mremap(c, r)
	case syscall.SYS_MPROTECT:
		return 0, k.mprotect(c, r)
	case syscall.SYS_MSYNC:
		return 0, k.msync(r, c.arg[2])
	case syscall.SYS_MADVISE:
		return 0, k.madvise(c, r)
	case syscall.SYS_MINCORE:
		resident := unsafe.Slice(pointer[byte](c, 2), r.size/wholePages(1))
		for i := range resident {
			resident[i] = 1
		}
	}
	return 0, 0
}

// isMapped reports whether the program has mapped all of r.
func (k *Kernel) isMapped(r region) bool {
	var mapped uintptr
	for _, m := range k.mappings {
		mapped += m.intersect(r).size
	}
	return mapped == r.size
}

// split divides the mappings at the bounds of r, and returns the indexes of those within it.
func (k *Kernel) split(r region) (inside []int) {
	for _, bound := range [...]uintptr{r.start, r.end()} {
		i := slices.IndexFunc(k.mappings, func(m mapping) bool { return m.start < bound && bound < m.end() })
		if i >= 0 {
			tail := k.mappings[i]
			tail.region, k.mappings[i].size = region{bound, tail.end() - bound}, bound-tail.start
			k.mappings = slices.Insert(k.mappings, i+1, tail)
		}
	}
	for i, m := range k.mappings {
		if m.intersect(r).size > 0 {
			inside = append(inside, i)
		}
	}
	return inside
}

// forget removes r from the list of mappings.
func (k *Kernel) forget(r region) {
	k.split(r)
	k.mappings = slices.DeleteFunc(k.mappings, func(m mapping) bool { return m.intersect(r).size > 0 })
}

func (k *Kernel) unmap(r region) {
	for _, i := range k.split(r) {
		k.real(syscall.SYS_MUNMAP, k.mappings[i].start, k.mappings[i].size)
	}
	k.forget(r)
	k.releaseMappedFiles()
}

// charge returns the bytes of m that count against the limit of memory. Reserved addresses are free.
func (m *mapping) charge() uintptr {
	if m.file != nil || m.protection == syscall.PROT_NONE {
		return 0
	}
	return m.size
}

// affords reports whether the limit of memory allows more bytes of anonymous mappings.
func (k *Kernel) affords(more uintptr) bool {
	used := more
	for _, m := range k.mappings {
		used += m.charge()
	}
	return more <= used && used <= uintptr(k.controls.memory)
}

func (k *Kernel) mmap(c *Call, wanted region) (int, errno) {
	const (
		sharing  = syscall.MAP_SHARED | syscall.MAP_PRIVATE
		fixed    = syscall.MAP_FIXED | mapFixedNoReplace
		mapSync  = 0x8_0000
		harmless = syscall.MAP_NORESERVE | syscall.MAP_POPULATE | syscall.MAP_NONBLOCK | syscall.MAP_LOCKED |
			syscall.MAP_STACK
		simulated = sharing | fixed | harmless | syscall.MAP_ANON
	)
	flags, offset := c.arg[3], c.arg[5]
	m := mapping{region: wanted, protection: c.arg[2], shared: flags&syscall.MAP_SHARED != 0}
	switch {
	case c.arg[1] == 0 || flags&sharing == 0 || offset != wholePages(offset):
		return 0, syscall.EINVAL
	case flags&fixed != 0 && m.start != wholePages(m.start):
		return 0, syscall.EINVAL
	case m.size == 0 || flags&syscall.MAP_HUGETLB != 0: // no huge pages are reserved
		return 0, syscall.ENOMEM
	case flags&mapSync != 0: // the disk is no persistent memory
		return 0, syscall.EOPNOTSUPP
	case m.protection&syscall.PROT_EXEC != 0:
		return 0, k.unsupported(c, "PROT_EXEC")
	case flags&^simulated != 0:
		return 0, k.unsupported(c, "these flags")
	case flags&syscall.MAP_ANON != 0 && !k.affords(m.charge()):
		return 0, syscall.ENOMEM
	}
	defer k.releaseMappedFiles()
	fd, kind := noDescriptor, uintptr(syscall.MAP_PRIVATE)
	if m.shared {
		kind = syscall.MAP_SHARED
	}
	if flags&syscall.MAP_ANON != 0 {
		kind |= syscall.MAP_ANON
	} else if err := k.attach(c, &m); err != 0 {
		return 0, err
	} else {
		fd = uintptr(m.file.copy)
	}
	if err := k.place(c, &m.region); err != 0 {
		return 0, err
	}
	_, err := k.real(syscall.SYS_MMAP, m.start, m.size, m.protection, kind|syscall.MAP_FIXED|syscall.MAP_NORESERVE, fd,
		offset)
	if err != 0 {
		return 0, err
	}
	k.forget(m.region)
	k.mappings = append(k.mappings, m)
	m.allowStores()
	return int(m.start), 0
}

// attach sets the file of the new mapping m.
func (k *Kernel) attach(c *Call, m *mapping) (err errno) {
	d := k.descriptor(c.arg[4])
	if d == nil {
		return syscall.EBADF
	}
	f, ok := d.object.(*file)
	switch m.readOnly = m.shared && !d.writable(); {
	case !d.readable() || m.readOnly && m.protection&syscall.PROT_WRITE != 0:
		return syscall.EACCES
	case !ok && d.socket() == nil:
		return k.unsupported(c, "a device")
	case !ok || !f.inode.Is(fstree.Regular):
		return syscall.ENODEV
	case !f.inode.Readable(int64(c.arg[5]), int(c.arg[1])):
		return k.diskError("mmap", f.inode, syscall.EIO)
	}
	if m.file, err = k.mapFile(f.inode); err != 0 {
		return k.unsupported(c, "more files than the real machine allows to be open")
	}
	return 0
}

// place claims the addresses of a new mapping. It chooses them unless the call has fixed them.
func (k *Kernel) place(c *Call, r *region) (err errno) {
	switch flags := c.arg[3]; {
	case flags&(syscall.MAP_FIXED|mapFixedNoReplace) == 0:
		*r, err = k.claimNew(r.size)
	case flags&mapFixedNoReplace != 0 && len(k.split(*r)) > 0:
		err = syscall.EEXIST
	case k.wasClaimed(*r) || k.isMapped(*r):
	case r.end() > lastAddress || !k.claim(*r):
		err = k.unsupported(c, "a fixed address that the Go runtime may need")
	}
	return err
}

// allowStores makes the kernel look for stores to the file of m, if m can make them.
func (m *mapping) allowStores() {
	if m.file != nil && m.shared && m.protection&syscall.PROT_WRITE != 0 {
		m.file.writable = true
	}
}

// mremap grows a mapping only by moving it, as Linux must if the next addresses are taken.
func (k *Kernel) mremap(c *Call, old region) (int, errno) {
	const mayMove, fixed = 1, 2
	size, flags := wholePages(c.arg[2]), c.arg[3]
	switch {
	case size == 0:
		return 0, syscall.EINVAL
	case flags&^mayMove != 0 || old.size == 0:
		return 0, k.unsupported(c, "MREMAP_FIXED, MREMAP_DONTUNMAP or an old size of 0")
	case !k.isMapped(old):
		return 0, syscall.EFAULT
	case size <= old.size:
		k.unmap(region{old.start + size, old.size - size})
		return int(old.start), 0
	}
	m := k.mappings[k.split(old)[0]]
	if flags&mayMove == 0 || m.charge() > 0 && !k.affords(size-old.size) {
		return 0, syscall.ENOMEM
	}
	var err errno
	if m.region, err = k.claimNew(size); err != 0 {
		return 0, err
	}
	if _, err = k.real(syscall.SYS_MREMAP, old.start, old.size, size, mayMove|fixed, m.start); err != 0 {
		return 0, err
	}
	k.forget(old)
	k.mappings = append(k.mappings, m)
	return int(m.start), 0
}

func (k *Kernel) mprotect(c *Call, r region) errno {
	protection := c.arg[2]
	switch {
	case protection&syscall.PROT_EXEC != 0:
		return k.unsupported(c, "PROT_EXEC")
	case !k.isMapped(r) && k.wasClaimed(r):
		return syscall.ENOMEM
	case !k.isMapped(r):
		return k.unsupported(c, "memory of the Go runtime")
	}
	for _, i := range k.split(r) {
		m := k.mappings[i]
		old := m.charge()
		switch m.protection = protection; {
		case m.readOnly && protection&syscall.PROT_WRITE != 0:
			return syscall.EACCES
		case m.charge() > old && !k.affords(m.size):
			return syscall.ENOMEM
		}
		if _, err := k.real(syscall.SYS_MPROTECT, m.start, m.size, protection); err != 0 {
			return err
		}
		k.mappings[i] = m
		m.allowStores()
	}
	return 0
}

// msync is fdatasync for each file in r. As on Linux, MS_ASYNC does nothing.
func (k *Kernel) msync(r region, flags uintptr) (err errno) {
	const both = syscall.MS_SYNC | syscall.MS_ASYNC
	switch {
	case flags&^(both|syscall.MS_INVALIDATE) != 0 || flags&both == both:
		return syscall.EINVAL
	case !k.isMapped(r):
		return syscall.ENOMEM
	case flags&syscall.MS_SYNC == 0:
		return 0
	}
	var files []*fstree.Inode
	for _, m := range k.mappings {
		if m.intersect(r).size > 0 && m.isSynced() && !slices.Contains(files, m.file.inode) {
			files = append(files, m.file.inode)
		}
	}
	for _, n := range files {
		k.beforeChange(syscall.SYS_FSYNC)
		err = cmp.Or(err, k.sync(n, dataOnly))
	}
	return err
}

// isSynced reports whether msync syncs the file of m.
func (m *mapping) isSynced() bool { return m.file != nil && m.shared && !m.readOnly }

// madvise ignores the advice that cannot change any content.
func (k *Kernel) madvise(c *Call, r region) (err errno) {
	switch advice := c.arg[2]; {
	case advice == syscall.MADV_REMOVE:
		err = k.unsupported(c, "MADV_REMOVE")
	case advice != syscall.MADV_DONTNEED:
	case k.isMapped(r):
		_, err = k.real(syscall.SYS_MADVISE, r.start, r.size, advice)
	case k.wasClaimed(r):
		err = syscall.ENOMEM
	default:
		err = k.unsupported(c, "MADV_DONTNEED for memory of the Go runtime")
	}
	return err
}
