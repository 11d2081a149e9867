package kernel

import "syscall"

// The system calls that the package syscall does not name on every architecture.
const (
	sysFstatat       = syscall.SYS_FSTATAT
	sysDup2          = 999 // arm64 has only dup3
	sysRenameat2     = 276
	sysGetrandom     = 278
	sysCopyFileRange = 285
	sysStatx         = 291
)

const machineName = "aarch64"

type linkCount = uint32
