//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
)

// maxTransfer is the most that one call copies from a file. Linux too may copy less than it was asked for.
const maxTransfer = 64 << 10

// position returns *given, or the offset of f if given is nil.
func (f *file) position(given *int64) *int64 {
	if given == nil {
		return &f.offset
	}
	return given
}

// transfer reads up to size bytes at *offset, passes them to write, and advances *offset by the number written.
func (f *file) transfer(k *Kernel, offset *int64, size uintptr, write func([]byte) (int, errno)) (int, errno) {
	at := *offset
	b := make([]byte, max(0, min(int64(min(size, maxTransfer)), f.inode.Size-at)))
	n, err := f.readAt(k, b, &at)
	if n == 0 {
		return 0, err
	}
	if n, err = write(b[:n]); err == 0 {
		*offset += int64(n)
	}
	return n, err
}

func (k *Kernel) sendfile(c *Call) (int, errno) {
	to, from, offset := k.descriptor(c.arg[0]), k.descriptor(c.arg[1]), pointer[int64](c, 2)
	if from == nil || to == nil || !from.readable() || !to.writable() {
		return 0, syscall.EBADF
	}
	f := from.file()
	switch {
	case f == nil:
		return 0, k.probed(c, "a source that is not a file", syscall.EINVAL)
	case !f.inode.Is(fstree.Regular) || to.flags&syscall.O_APPEND != 0 || *f.position(offset) < 0:
		return 0, syscall.EINVAL
	}
	return f.transfer(k, f.position(offset), c.arg[3], func(b []byte) (int, errno) { return k.write(to, b) })
}

func (k *Kernel) copyFileRange(c *Call) (int, errno) {
	source, target := k.descriptor(c.arg[0]), k.descriptor(c.arg[2])
	from, to := source.file(), target.file()
	switch {
	case source == nil || target == nil:
		return 0, syscall.EBADF
	case from == nil || to == nil || c.arg[5] != 0:
		return 0, syscall.EINVAL
	case from.inode.Is(fstree.Directory) || to.inode.Is(fstree.Directory):
		return 0, syscall.EISDIR
	case !from.readable() || !to.writable() || to.flags&syscall.O_APPEND != 0:
		return 0, syscall.EBADF
	case isPseudo(from.inode):
		return 0, syscall.EXDEV
	}
	in, out := from.position(pointer[int64](c, 1)), to.position(pointer[int64](c, 3))
	size := max(0, min(int64(min(c.arg[4], maxFileSize)), from.inode.Size-*in))
	if *in < 0 || *out < 0 || from.inode == to.inode && *in < *out+size && *out < *in+size {
		return 0, syscall.EINVAL
	}
	return from.transfer(k, in, uintptr(size), func(b []byte) (int, errno) { return to.writeAt(k, b, out) })
}
