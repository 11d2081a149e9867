package kernel

import "syscall"

// The system calls that the package syscall does not name on every architecture.
const (
	sysFstatat       = syscall.SYS_NEWFSTATAT
	sysDup2          = syscall.SYS_DUP2
	sysTime          = syscall.SYS_TIME
	sysSyncfs        = 306
	sysGetcpu        = 309
	sysRenameat2     = 316
	sysMemfdCreate   = 319
	sysGetrandom     = 318
	sysCopyFileRange = 326
	sysPreadv2       = 327
	sysPwritev2      = 328
	sysStatx         = 332
)

const openLargeFile = 0x8000

const machineName = "x86_64"

type linkCount = uint64
