package overlay

import (
	"fmt"
	"go/ast"
	"go/parser"
	"go/token"
	"strings"
)

// An edit changes one declaration of the standard library, and moves no line. If old is empty, text becomes the first
// statement of a function or the last field of a struct. Otherwise text replaces old, which must occur once in the
// function; $ in text stands for old.
type edit struct{ file, decl, old, text string }

const (
	point    = "simPoint()"
	skip     = "if simOn() { return }"
	noBubble = "if bubble == &sim.bubble { return }"
	call3    = "if simOn() { r, e := simCall(trap, a1, a2, a3, 0, 0, 0); return r, 0, Errno(e) }"
	call6    = "if simOn() { r, e := simCall(trap, a1, a2, a3, a4, a5, a6); return r, 0, Errno(e) }"
)

var edits = []edit{
	// One goroutine runs at a time.
	{"runtime/runtime2.go", "g", "", "simParked, simInKernel, simPass bool"},
	{"runtime/proc.go", "ready", "", "if gp.simParked { simReady(gp); return }"},
	{"runtime/proc.go", "park_m", "", "simParking(gp)"},
	{"runtime/proc.go", "goexit0", "", "getg().simPass = gp.bubble == &sim.bubble"},
	{"runtime/proc.go", "schedule", "", "if getg().simPass { simPassOn() }"},
	{"runtime/proc.go", "newproc", "", "if simOn() { simGo(fn, sys.GetCallerPC()); return }"},
	{"runtime/proc.go", "Gosched", "", "if simOn() { simPoint(); simYield(); return }"},
	{"runtime/proc.go", "LockOSThread", "", skip},
	{"runtime/sema.go", "poll_runtime_Semacquire", "waitReasonSemacquire", "waitReasonSyncMutexLock"},
	{"runtime/chan.go", "chansend", "", point},
	{"runtime/chan.go", "chanrecv", "", point},
	{"runtime/select.go", "selectgo", "", point},
	{"sync/mutex.go", "Lock", "", point},
	{"sync/mutex.go", "TryLock", "", point},
	{"sync/rwmutex.go", "RLock", "", point},
	{"internal/sync/mutex.go", "lockSlow", "runtime_canSpin(iter)", "false && $"},

	// Time is that of a synctest bubble, without the bubble's rules.
	{"runtime/synctest.go", "changegstatus", "", noBubble},
	{"runtime/synctest.go", "incActive", "", noBubble},
	{"runtime/synctest.go", "decActive", "", noBubble},
	{"runtime/synctest.go", "synctest_isInBubble", "", "if simOn() { return false }"},
	{"runtime/chan.go", "makechan", "b != nil", "$ && !simOn()"},
	{"runtime/time.go", "newTimer", "", "if simOn() && c != nil { c.bubble = &sim.bubble }"},
	{"runtime/time.go", "cleanHead", "gp.preemptStop", "$ && !simOn()"},
	{"runtime/time.go", "time_runtimeNow", "", "if simOn() { simPoint(); return simNow() }"},
	{"runtime/sema.go", "internal_sync_nanotime", "", "if simOn() { return sim.bubble.now }"},

	// Random numbers come from the seed, and no order depends on an address.
	{"runtime/rand.go", "randinit", "globalRand.state.Init(", "*seed = [32]byte{1}; $"},
	{"runtime/rand.go", "rand", "", "if simOn() && getg().m.locks == 0 { return simDraw(&sim.user) }"},
	{"runtime/rand.go", "maps_rand", "", "if simOn() { return simDraw(&sim.maps) }"},
	{"runtime/select.go", "selectgo", "cheaprandn(", "simRandn("},
	{"runtime/time.go", "maybeAdd", "cheaprand()", "simRandn(1<<32 - 1)"},
	{"runtime/vgetrandom_linux.go", "vgetrandom", "", "if simOn() { return -1, false }"},
	{"runtime/alg.go", "typehash", "", "if h, ok := simHash(t, p, h); ok { return h }"},
	{"runtime/chan.go", "hchan", "", "simSerial uintptr"},
	{"runtime/chan.go", "makechan", "c.elemtype = elem", "$; c.simSerial = atomic.Xadduintptr(&sim.channels, 1)"},
	{"runtime/select.go", "sortkey", "uintptr(unsafe.Pointer(c))", "c.simSerial"},

	// The program observes neither the garbage collector nor the real machine.
	{"runtime/mfinal.go", "SetFinalizer", "", skip},
	{"runtime/mcleanup.go", "AddCleanup", "", "if simActive() { return Cleanup{} }"},
	{"runtime/mheap.go", "internal_weak_runtime_registerWeakPointer", "", "simKeep(p)"},
	{"runtime/mgc.go", "GC", "", skip},
	{"sync/pool.go", "Pool", "", "simItems []any"},
	{"sync/pool.go", "Put", "", "if true { p.simPut(x); return }"},
	{"sync/pool.go", "Get", "", "if true { return p.simGet() }"},
	{"runtime/debug.go", "GOMAXPROCS", "", "if simActive() { return 2 }"},
	{"runtime/debug.go", "NumCPU", "", "if simActive() { return 2 }"},

	// Start, exit, output and signals.
	{"runtime/proc.go", "main", "if haveSysmon", "$ && false"},
	{"runtime/proc.go", "main", "gcenable()", "$; simBoot()"},
	{"runtime/proc.go", "main", "\tfn()", "$; simTrap(simExit, 0, 0, 0)"},
	{"runtime/runtime.go", "syscall_Exit", "", "if simOn() { simTrap(simExit, uintptr(code), 0, 0) }"},
	{"runtime/panic.go", "preprintpanics", "", "if simOn() { simPanicking(p) }"},
	{"runtime/print.go", "gwrite", "", "if simPrint(b) { return }"},
	{"runtime/mem.go", "sysMap", "", "simGrow(n)"},
	{"runtime/sigqueue.go", "signal_disable", "", "if simOn() { simTrap(simSignalAction, uintptr(s), 0, 0); return }"},
	{"runtime/sigqueue.go", "signal_ignore", "", "if simOn() { simTrap(simSignalAction, uintptr(s), 1, 0); return }"},
	{"runtime/sigqueue.go", "signal_enable", "", "if simOn() { simTrap(simSignalAction, uintptr(s), 2, 0); return }"},
	{"runtime/sigqueue.go", "signalWaitUntilIdle", "", skip},
	{"runtime/sigqueue.go", "signal_recv", "", "if simOn() { return uint32(simTrap(simSignalWait, 0, 0, 0)) }"},

	// Most processes are short-lived, so the page faults of a growing heap would be much of their cost.
	{"runtime/mem_linux.go", "sysMapOS", "setVMAName(p, n, vmaName)", "$; sysHugePageOS(v, n)"},

	// System calls and the poller go to the simulated kernel.
	{"syscall/syscall_linux.go", "Syscall", "", call3},
	{"syscall/syscall_linux.go", "Syscall6", "", call6},
	{"syscall/syscall_linux.go", "RawSyscall6", "", call6},
	{"syscall/exec_unix.go", "forkExec", "", "if simOn() { _, _, e := Syscall(SYS_EXECVE, 0, 0, 0); return 0, e }"},
	{"runtime/netpoll.go", "poll_runtime_pollServerInit", "", skip},
	{"runtime/netpoll.go", "poll_runtime_pollOpen", "", "if simOn() { return simOpen(fd) }"},
	{"runtime/netpoll.go", "poll_runtime_pollClose", "", skip},
	{"runtime/netpoll.go", "poll_runtime_pollReset", "", "if simOn() { return simPoll(simPollReset, pd, mode, 0) }"},
	{"runtime/netpoll.go", "poll_runtime_pollWait", "", "if simOn() { return simPoll(simPollWait, pd, mode, 0) }"},
	{"runtime/netpoll.go", "poll_runtime_pollUnblock", "", "if simOn() { simPoll(simPollUnblock, pd, 0, 0); return }"},
	{"runtime/netpoll.go", "poll_runtime_pollSetDeadline", "",
		"if simOn() { simPoll(simPollDeadline, pd, mode, d); return }"},
}

// apply returns the source of a file with the edit.
func (e edit) apply(src string) (string, error) {
	f, err := parser.ParseFile(token.NewFileSet(), "", src, parser.SkipObjectResolution)
	if err != nil {
		return "", err
	}
	var from, to, found int // positions count from 1, so that of a brace is the offset after it
	ast.Inspect(f, func(n ast.Node) bool {
		switch n := n.(type) {
		case *ast.FuncDecl:
			if n.Name.Name == e.decl && n.Body != nil {
				from, to, found = int(n.Body.Lbrace), int(n.Body.Rbrace), found+1
			}
			return false
		case *ast.TypeSpec:
			if s, ok := n.Type.(*ast.StructType); ok && n.Name.Name == e.decl {
				from, to, found = int(s.Fields.Closing)-1, int(s.Fields.Closing), found+1
			}
		}
		return true
	})
	if found != 1 {
		return "", fmt.Errorf("%d declarations of %s, want 1", found, e.decl)
	}
	if e.old == "" {
		return src[:from] + e.text + ";" + src[from:], nil
	}
	if n := strings.Count(src[from:to], e.old); n != 1 {
		return "", fmt.Errorf("%q occurs %d times in %s, want 1", e.old, n, e.decl)
	}
	return src[:from] + strings.Replace(src[from:], e.old, strings.ReplaceAll(e.text, "$", e.old), 1), nil
}
