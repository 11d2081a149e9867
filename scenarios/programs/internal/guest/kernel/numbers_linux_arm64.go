package kernel

import "syscall"

// The system calls that the package syscall does not name on every architecture.
const (
	sysFstatat       = syscall.SYS_FSTATAT
	sysDup2          = 999 // arm64 has only dup3
	sysTime          = 998 // and only clock_gettime
	sysSyncfs        = 267
	sysGetcpu        = 168
	sysRenameat2     = 276
	sysMemfdCreate   = 279
	sysGetrandom     = 278
	sysCopyFileRange = 285
	sysPreadv2       = 286
	sysPwritev2      = 287
	sysStatx         = 291
)

const openLargeFile = 0x20000

const machineName = "aarch64"

type linkCount = uint32

// modernize does nothing, since arm64 has none of the older system calls.
func (*Call) modernize() {}
