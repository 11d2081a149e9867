//go:build linux && (amd64 || arm64)

package boot

import (
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/kernel"
)

// goRuntime implements [kernel.Runtime] with the functions that the overlay adds to the runtime.
type goRuntime struct{}

func (goRuntime) Exec(args, env []string)     { simExec(args, env) }
func (goRuntime) Run(now int64) (int64, bool) { return simRun(now) }
func (goRuntime) Park(slot *unsafe.Pointer)   { simPark(slot) }
func (goRuntime) Ready(g unsafe.Pointer)      { simReady(g) }
func (goRuntime) Printed() []byte             { return simPrinted() }

func (goRuntime) Map(size uintptr) []byte {
	defer simSwap(simSwap(nil))
	at, _, errno := syscall.RawSyscall6(syscall.SYS_MMAP, 0, size, syscall.PROT_READ|syscall.PROT_WRITE,
		syscall.MAP_PRIVATE|syscall.MAP_ANON|syscall.MAP_NORESERVE, ^uintptr(0), 0)
	if errno != 0 {
		return nil
	}
	return unsafe.Slice(*(**byte)(unsafe.Pointer(&at)), size)
}

// Unmap frees the memory but keeps its addresses. If Linux could use them again, it would decide whether two pointers
// are equal, and so the order of maps.
func (goRuntime) Unmap(b []byte) {
	defer simSwap(simSwap(nil))
	syscall.RawSyscall6(syscall.SYS_MMAP, uintptr(unsafe.Pointer(&b[0])), uintptr(len(b)), syscall.PROT_NONE,
		syscall.MAP_FIXED|syscall.MAP_PRIVATE|syscall.MAP_ANON|syscall.MAP_NORESERVE, ^uintptr(0), 0)
}

//go:linkname simInit runtime.simInit
func simInit(func(*kernel.Call) (uintptr, syscall.Errno)) (*kernel.Controls, []string)

//go:linkname simExec runtime.simExec
func simExec(args, env []string)

//go:linkname simJoin runtime.simJoin
func simJoin()

//go:linkname simRun runtime.simRun
func simRun(now int64) (next int64, busy bool)

//go:linkname simSwap runtime.simSwap
func simSwap(unsafe.Pointer) unsafe.Pointer

//go:linkname simPark runtime.simPark
func simPark(*unsafe.Pointer)

//go:linkname simReady runtime.simReady
func simReady(unsafe.Pointer)

//go:linkname simPrinted runtime.simPrinted
func simPrinted() []byte
