//go:build linux && (amd64 || arm64)

package boot

import (
	"runtime"
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/kernel"
)

// runtimeCalls lists the real system calls of the Go runtime. None of them opens a file or a socket.
var runtimeCalls = [...]uint32{
	syscall.SYS_READ, syscall.SYS_WRITE, syscall.SYS_FUTEX, syscall.SYS_MMAP, syscall.SYS_MUNMAP, syscall.SYS_MADVISE,
	syscall.SYS_EXIT, syscall.SYS_EXIT_GROUP, syscall.SYS_GETTID, syscall.SYS_GETPID, syscall.SYS_TGKILL,
	syscall.SYS_RT_SIGACTION, syscall.SYS_RT_SIGPROCMASK, syscall.SYS_RT_SIGRETURN, syscall.SYS_SIGALTSTACK,
	syscall.SYS_SCHED_YIELD, syscall.SYS_NANOSLEEP, syscall.SYS_CLOCK_GETTIME, syscall.SYS_EPOLL_CREATE1,
	syscall.SYS_EPOLL_CTL, syscall.SYS_EPOLL_PWAIT, syscall.SYS_EVENTFD2, syscall.SYS_PRCTL,
	syscall.SYS_RESTART_SYSCALL, syscall.SYS_SETITIMER,
}

// zeroCalls lists the calls that golang.org/x/sys/unix makes from assembly, and that return 0 without any effect.
var zeroCalls = [...]uint32{
	syscall.SYS_GETUID, syscall.SYS_GETEUID, syscall.SYS_GETGID, syscall.SYS_GETEGID, syscall.SYS_GETPPID,
	syscall.SYS_UMASK,
}

// templateCalls lists the further calls of a template and its copies. They are allowed only with templateMark as their
// sixth argument, which Linux ignores, so that the program's own assembly code meets the same filter in each process.
var templateCalls = [...]uint32{syscall.SYS_CLONE, syscall.SYS_WAIT4, syscall.SYS_MINCORE}

const templateMark = 0x5c415301

// confine installs a seccomp filter. Any other system call, which can only come from assembly code, then ends the
// process with SIGSYS and a stack trace.
func confine() {
	const (
		load, ifEqual, ifSet, result  = 0x20, 0x15, 0x45, 0x06 // instructions
		number, architecture, arg0    = 0, 4, 16               // offsets in seccomp_data
		allow, zero, trap             = 0x7fff0000, 0x50000, 0x30000
		noNewPrivileges, archPrctl    = 38, 158
		setModeFilter, syncAllThreads = 1, 1
	)
	seccomp := uintptr(277)
	audit := uint32(0xc00000b7)
	allowed := append(runtimeCalls[:], kernel.RealCalls[:]...)
	if runtime.GOARCH == "amd64" {
		seccomp = 317
		audit = 0xc000003e
		allowed = append(allowed, archPrctl)
	}
	type op = syscall.SockFilter
	f := []op{{Code: load, K: architecture}, {Code: ifEqual, K: audit, Jt: 1}, {Code: result, K: trap},
		{Code: load, K: number}}
	for _, n := range allowed {
		f = append(f, op{Code: ifEqual, K: n, Jf: 1}, op{Code: result, K: allow})
	}
	for _, n := range zeroCalls {
		f = append(f, op{Code: ifEqual, K: n, Jf: 1}, op{Code: result, K: zero})
	}
	if template.stage != "" {
		for _, n := range templateCalls {
			f = append(f, op{Code: ifEqual, K: n, Jf: 4}, op{Code: load, K: arg0 + 5*8},
				op{Code: ifEqual, K: templateMark, Jf: 1}, op{Code: result, K: allow}, op{Code: load, K: number})
		}
	}
	// Otherwise clone may start a thread, but no process.
	f = append(f, op{Code: ifEqual, K: syscall.SYS_CLONE, Jf: 3}, op{Code: load, K: arg0},
		op{Code: ifSet, K: syscall.CLONE_THREAD, Jf: 1}, op{Code: result, K: allow}, op{Code: result, K: trap})
	program := syscall.SockFprog{Len: uint16(len(f)), Filter: &f[0]}
	syscall.RawSyscall(syscall.SYS_PRCTL, noNewPrivileges, 1, 0)
	r, _, errno := syscall.RawSyscall(seccomp, setModeFilter, syncAllThreads, uintptr(unsafe.Pointer(&program)))
	if r != 0 {
		fail("cannot install a seccomp filter: " + errno.Error() +
			"; in a container, use an image for the processor of the host, not an emulated one")
	}
}
