package main

import (
	"fmt"
	"os"
	"runtime/debug"
	"unsafe"

	"golang.org/x/sys/unix"
)

const page, readWrite = 4096, unix.PROT_READ | unix.PROT_WRITE

func mapFile(f *os.File, size, protection, flags int) []byte {
	return must(unix.Mmap(int(f.Fd()), 0, size, protection, flags))
}

// faults reports whether f accesses memory that it must not.
func faults(f func()) (faulted bool) {
	defer debug.SetPanicOnFault(debug.SetPanicOnFault(true))
	defer func() { faulted = recover() != nil }()
	f()
	return false
}

// The probes of mappings print the same on Linux, except for the address.
var mappings = map[string]func(){
	"mapped-file": func() {
		f := must(os.Create("mapped"))
		must(0, f.Truncate(2*page))
		a, b := mapFile(f, 4*page, readWrite, unix.MAP_SHARED), mapFile(f, page, unix.PROT_READ, unix.MAP_SHARED)
		private := mapFile(f, page, readWrite, unix.MAP_PRIVATE)
		copy(a, "store")
		must(f.WriteAt([]byte("write"), 5))
		private[0] = 'P'
		fmt.Printf("%s %s %s", b[:10], must(os.ReadFile("mapped"))[:10], private[:10])
		fmt.Print(" ", faults(func() { b[0] = 1 }), faults(func() { a[2*page] = 1 }))
		must(0, f.Truncate(3))
		must(0, f.Truncate(8*page))
		a = must(unix.Mremap(a, 8*page, unix.MREMAP_MAYMOVE))
		a[7*page] = 'x'
		fmt.Printf(" %q", a[:4])
		must(0, unix.Munmap(a))
		_, err := unix.Mmap(int(must(os.Open("mapped")).Fd()), 0, page, readWrite, unix.MAP_SHARED)
		fmt.Printf(" %c %v\n", must(os.ReadFile("mapped"))[7*page], err)
	},
	"mapped-memory": func() {
		const flags = unix.MAP_PRIVATE | unix.MAP_ANON
		p := must(unix.MmapPtr(-1, 0, nil, 8*page, readWrite, flags))
		b, at := unsafe.Slice((*byte)(p), 8*page), func(n int) unsafe.Pointer { return unsafe.Add(p, n*page) }
		for i := range 8 {
			b[i*page] = 1
		}
		must(0, unix.MunmapPtr(at(0), page))
		must(0, unix.MunmapPtr(at(2), page))
		must(unix.MmapPtr(-1, 0, at(3), page, readWrite, flags|unix.MAP_FIXED))
		must(0, unix.Madvise(b[4*page:5*page], unix.MADV_DONTNEED))
		must(0, unix.Mprotect(b[5*page:6*page], unix.PROT_READ))
		moved := unsafe.Slice((*byte)(must(unix.MremapPtr(at(6), page, nil, 2*page, unix.MREMAP_MAYMOVE))), 2*page)
		_, err := unix.MmapPtr(-1, 0, at(1), page, readWrite, flags|unix.MAP_FIXED_NOREPLACE)
		fmt.Println(b[page], b[3*page], b[4*page], b[7*page], moved[0], moved[page], faults(func() { b[5*page] = 2 }), err)
		fmt.Printf("address %x\n", uintptr(p))
	},
	"beyond-the-end": overrun,
}

func overrun() { mapFile(must(os.Create("empty")), page, readWrite, unix.MAP_SHARED)[0] = 1 }
