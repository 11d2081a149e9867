//go:build linux && (amd64 || arm64)

package boot

import (
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/kernel"
)

// goRuntime implements [kernel.Runtime] with the functions that the overlay adds to the runtime.
type goRuntime struct{}

func (goRuntime) Exec(args, env []string)   { simExec(args, env) }
func (goRuntime) Run() (int64, bool)        { return simRun() }
func (goRuntime) Park(slot *unsafe.Pointer) { simPark(slot) }
func (goRuntime) Ready(g unsafe.Pointer)    { simReady(g) }
func (goRuntime) Printed() []byte           { return simPrinted() }
func (goRuntime) Restart()                  { simRestart() }

func (goRuntime) Current() (g kernel.Goroutine) {
	g.Number, g.Point, g.Creator, g.InBubble, g.Timed = simCurrent()
	return g
}

func (goRuntime) Real(trap uintptr, a [6]uintptr) (uintptr, syscall.Errno) {
	defer simSwap(simSwap(nil))
	r, _, errno := syscall.RawSyscall6(trap, a[0], a[1], a[2], a[3], a[4], a[5])
	return r, errno
}

//go:linkname simInit runtime.simInit
func simInit(func(*kernel.Call) (uintptr, syscall.Errno)) (*kernel.Controls, []string)

//go:linkname simExec runtime.simExec
func simExec(args, env []string)

//go:linkname simJoin runtime.simJoin
func simJoin()

//go:linkname simRun runtime.simRun
func simRun() (next int64, busy bool)

//go:linkname simSwap runtime.simSwap
func simSwap(unsafe.Pointer) unsafe.Pointer

//go:linkname simPark runtime.simPark
func simPark(*unsafe.Pointer)

//go:linkname simReady runtime.simReady
func simReady(unsafe.Pointer)

//go:linkname simRestart runtime.simRestart
func simRestart()

//go:linkname simCurrent runtime.simCurrent
func simCurrent() (number, point uint64, creator uintptr, nested, timed bool)

//go:linkname simPrinted runtime.simPrinted
func simPrinted() []byte
