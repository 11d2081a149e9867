package kernel

import "syscall"

// The system calls that the package syscall does not name on every architecture.
const (
	sysFstatat       = syscall.SYS_NEWFSTATAT
	sysDup2          = syscall.SYS_DUP2
	sysRenameat2     = 316
	sysGetrandom     = 318
	sysCopyFileRange = 326
	sysStatx         = 332
)

const machineName = "x86_64"

type linkCount = uint64
