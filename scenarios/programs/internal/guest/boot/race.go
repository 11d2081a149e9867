//go:build linux && (amd64 || arm64)

package boot

import (
	"runtime"
	"syscall"
)

// AllowLibrary adds the calls of the C library to the seccomp filter f. The race detector needs that library, which
// then starts the threads. Calls for which it has a fallback fail with ENOSYS: a filter cannot read the flags of
// clone3, and malloc would open a file to count the processors.
func AllowLibrary(f []syscall.SockFilter) []syscall.SockFilter {
	const (
		ifEqual, result = 0x15, 0x06
		allow, absent   = 0x7fff0000, 0x50000 | uint32(syscall.ENOSYS)
		clone3          = 435
	)
	rseq, getrandom := uint32(293), uint32(278)
	if runtime.GOARCH == "amd64" {
		rseq, getrandom = 334, 318
	}
	add := func(action uint32, calls ...uint32) {
		for _, n := range calls {
			f = append(f, syscall.SockFilter{Code: ifEqual, K: n, Jf: 1}, syscall.SockFilter{Code: result, K: action})
		}
	}
	add(allow, syscall.SYS_BRK, syscall.SYS_SET_ROBUST_LIST, rseq, syscall.SYS_SCHED_GETAFFINITY,
		syscall.SYS_CLOCK_NANOSLEEP, syscall.SYS_GETTIMEOFDAY)
	add(absent, clone3, getrandom, syscall.SYS_OPENAT)
	return f
}
