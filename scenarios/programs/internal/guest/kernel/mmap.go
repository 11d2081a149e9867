//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/fstree"
)

// mapping is real anonymous memory. If it maps a file, each write to the file is copied into it.
type mapping struct {
	memory []byte
	inode  *fstree.Inode
	offset int64
}

func (m *mapping) address() uintptr { return uintptr(unsafe.Pointer(&m.memory[0])) }

// write copies the part of b that m covers; at is the offset of b in the file.
func (m *mapping) write(b []byte, at int64) {
	if at -= m.offset; at < int64(len(m.memory)) && -at < int64(len(b)) {
		copy(m.memory[max(at, 0):], b[max(-at, 0):])
	}
}

func (k *Kernel) mmap(c *Call) (int, errno) {
	size, protection, flags, d := c.arg[1], c.arg[2], c.arg[3], k.descriptor(c.arg[4])
	m := mapping{offset: int64(c.arg[5])}
	switch {
	case size == 0 || m.offset%blockSize != 0:
		return 0, syscall.EINVAL
	case flags&syscall.MAP_FIXED != 0 || protection&syscall.PROT_EXEC != 0:
		return 0, k.unsupported(c, "MAP_FIXED or PROT_EXEC")
	case flags&syscall.MAP_ANON != 0:
		if int64(size) > k.controls.memory-k.anonymous() {
			return 0, syscall.ENOMEM
		}
	case protection&syscall.PROT_WRITE != 0:
		return 0, k.unsupported(c, "a writable mapping of a file")
	case d == nil:
		return 0, syscall.EBADF
	default:
		f, ok := d.object.(*file)
		if !ok || !f.inode.Is(fstree.Regular) {
			return 0, syscall.ENODEV
		}
		if m.inode = f.inode; !m.inode.Readable(m.offset, int(size)) {
			return 0, k.diskError("mmap", m.inode, syscall.EIO)
		}
	}
	if m.memory = k.runtime.Map(size); m.memory == nil {
		return 0, syscall.ENOMEM
	}
	if m.inode != nil {
		for at, data := range m.inode.Extents() {
			m.write(data, at)
		}
	}
	k.mappings = append(k.mappings, m)
	return int(m.address()), 0
}

// anonymous returns the size of the mappings without a file.
func (k *Kernel) anonymous() (size int64) {
	for _, m := range k.mappings {
		if m.inode == nil {
			size += int64(len(m.memory))
		}
	}
	return size
}

func (k *Kernel) munmap(address uintptr) errno {
	i := slices.IndexFunc(k.mappings, func(m mapping) bool { return m.address() == address })
	if i < 0 {
		return syscall.EINVAL
	}
	k.runtime.Unmap(k.mappings[i].memory)
	k.mappings = slices.Delete(k.mappings, i, i+1)
	return 0
}

func (k *Kernel) writeMappings(n *fstree.Inode, b []byte, at int64) {
	for _, m := range k.mappings {
		if m.inode == n {
			m.write(b, at)
		}
	}
}

// truncateMappings clears the data of n from the offset size on.
func (k *Kernel) truncateMappings(n *fstree.Inode, size int64) {
	if size >= n.Size || len(k.mappings) == 0 {
		return
	}
	for at, data := range n.Extents() {
		if from, end := max(at, size), at+int64(len(data)); from < end {
			k.writeMappings(n, make([]byte, end-from), from)
		}
	}
}
