//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"
)

// The mappings of a program are real ones, so that loads and stores cost nothing and fault where they would on Linux.
// This file has all calls to the real kernel. They touch only memory: anonymous mappings, and files from memfd_create.

// RealCalls lists the system calls that the kernel passes to [Runtime.Real].
var RealCalls = [...]uint32{
	syscall.SYS_MMAP, syscall.SYS_MUNMAP, syscall.SYS_MREMAP, syscall.SYS_MPROTECT, syscall.SYS_MADVISE,
	sysMemfdCreate, syscall.SYS_FTRUNCATE, syscall.SYS_FALLOCATE, syscall.SYS_PREAD64, syscall.SYS_PWRITE64,
	syscall.SYS_LSEEK, syscall.SYS_CLOSE,
}

const (
	// firstAddress is far from the heap, the stacks and the addresses that Linux chooses at random.
	firstAddress = 0x2000_0000_0000
	lastAddress  = 0x6000_0000_0000

	mapFixedNoReplace = 0x10_0000
	noDescriptor      = ^uintptr(0)
	// transferSize is the most bytes that one real call reads or writes.
	transferSize = 64 << 10
)

// region is a range of addresses.
type region struct{ start, size uintptr }

func (r region) end() uintptr { return r.start + r.size }

// intersect returns the common part of two regions. Its size is 0 if there is none.
func (r region) intersect(other region) region {
	start := max(r.start, other.start)
	return region{start, max(min(r.end(), other.end()), start) - start}
}

// realMemory hands out the same addresses in each run, since allocators act on their alignment, and never the same one
// twice, so that a stale pointer faults.
type realMemory struct {
	// taken is the number of bytes from firstAddress on that have been handed out.
	taken uintptr
	// bounce holds data for the real kernel, which cannot follow a buffer on a stack that moves.
	bounce []byte
}

func (k *Kernel) real(trap uintptr, args ...uintptr) (uintptr, errno) {
	var all [6]uintptr
	copy(all[:], args)
	return k.runtime.Real(trap, all)
}

// claim makes r an inaccessible mapping, and reports whether the addresses were free.
func (k *Kernel) claim(r region) bool {
	at, err := k.real(syscall.SYS_MMAP, r.start, r.size, syscall.PROT_NONE,
		syscall.MAP_PRIVATE|syscall.MAP_ANON|syscall.MAP_NORESERVE|mapFixedNoReplace, noDescriptor)
	if err == 0 && at != r.start { // an emulator may take the address as a hint
		k.real(syscall.SYS_MUNMAP, at, r.size)
	}
	return err == 0 && at == r.start
}

// claimNew claims addresses that have never been used.
func (k *Kernel) claimNew(size uintptr) (region, errno) {
	const detour = 1 << 40
	for taken := k.taken; size <= lastAddress-firstAddress && firstAddress+taken+size <= lastAddress; taken += detour {
		if r := (region{firstAddress + taken, size}); k.claim(r) {
			k.taken = taken + size
			return r, 0
		}
	}
	return region{}, syscall.ENOMEM
}

// wasClaimed reports whether r has come from claimNew.
func (k *Kernel) wasClaimed(r region) bool { return r.intersect(region{firstAddress, k.taken}) == r }

// memoryFile is the descriptor of a real file that exists only in memory.
type memoryFile uintptr

// buffer returns size bytes of k.bounce, and their address.
func (k *Kernel) buffer(size int) ([]byte, uintptr) {
	if k.bounce == nil {
		k.bounce = make([]byte, transferSize)
	}
	return k.bounce[:size], uintptr(unsafe.Pointer(&k.bounce[0]))
}

func (k *Kernel) newMemoryFile() (memoryFile, errno) {
	name, address := k.buffer(1)
	name[0] = 0
	fd, err := k.real(sysMemfdCreate, address)
	return memoryFile(fd), err
}

// call makes a real call on f that can only fail if the machine has no memory left.
func (f memoryFile) call(k *Kernel, trap, a, b, c uintptr) uintptr {
	n, err := k.real(trap, uintptr(f), a, b, c)
	if err != 0 {
		panic("the memory for a mapped file is not available: " + err.Error())
	}
	return n
}

func (f memoryFile) close(k *Kernel) { f.call(k, syscall.SYS_CLOSE, 0, 0, 0) }

func (f memoryFile) resize(k *Kernel, size int64) {
	f.call(k, syscall.SYS_FTRUNCATE, uintptr(size), 0, 0)
}

// zero clears the bytes from to to-1.
func (f memoryFile) zero(k *Kernel, from, to int64) {
	const punchHoleAndKeepSize = 3
	f.call(k, syscall.SYS_FALLOCATE, punchHoleAndKeepSize, uintptr(from), uintptr(to-from))
}

func (f memoryFile) write(k *Kernel, data []byte, offset int64) {
	for len(data) > 0 {
		b, address := k.buffer(min(len(data), transferSize))
		n := f.call(k, syscall.SYS_PWRITE64, address, uintptr(copy(b, data)), uintptr(offset))
		data, offset = data[n:], offset+int64(n)
	}
}

// read returns the first bytes from to to-1. They are valid until the next call on any memory file.
func (f memoryFile) read(k *Kernel, from, to int64) []byte {
	b, address := k.buffer(int(min(to-from, transferSize)))
	return b[:f.call(k, syscall.SYS_PREAD64, address, uintptr(len(b)), uintptr(from))]
}

// touched returns the first range from an offset on that may have been stored to. It is empty if there is none.
func (f memoryFile) touched(k *Kernel, offset int64) (from, to int64) {
	const seekData, seekHole = 3, 4
	start, err := k.real(syscall.SYS_LSEEK, uintptr(f), uintptr(offset), seekData)
	if err != 0 {
		return 0, 0
	}
	return int64(start), int64(f.call(k, syscall.SYS_LSEEK, start, seekHole, 0))
}
