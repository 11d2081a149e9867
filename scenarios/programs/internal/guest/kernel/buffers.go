//go:build linux && (amd64 || arm64)

package kernel

import (
	"syscall"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

// callBuffers describes the memory to which each argument of a call points.
type callBuffers [6]callBuffer

// callBuffer is the zero value for an argument that is no pointer.
type callBuffer struct {
	direction wire.Direction
	size      uintptr
}

// path describes the C string in the argument i.
func (c *Call) path(i int) callBuffer { return callBuffer{wire.In, uintptr(len(c.text(i)) + 1)} }

// input and output describe the argument i, whose size is the next argument.
func (c *Call) input(i int) callBuffer  { return callBuffer{wire.In, c.arg[i+1]} }
func (c *Call) output(i int) callBuffer { return callBuffer{wire.Out, c.arg[i+1]} }

// sized describes the argument i, to whose size the next argument points.
func (c *Call) sized(i int) callBuffer {
	b := callBuffer{direction: wire.InOut}
	if size := pointer[uint32](c, i+1); size != nil {
		b.size = uintptr(*size)
	}
	return b
}

// structure describes a pointer to a T.
func structure[T any]() callBuffer {
	var value T
	return callBuffer{wire.InOut, unsafe.Sizeof(value)}
}

// buffers describes the arguments of a call that a child forwards to the kernel of its test. For any other call,
// isForwarded is false.
func (c *Call) buffers() (_ callBuffers, isForwarded bool) {
	switch c.trap {
	case pollOpen, pollReset, pollWait, pollDeadline, pollUnblock, syscall.SYS_CLOSE, syscall.SYS_DUP, sysDup2,
		syscall.SYS_DUP3, syscall.SYS_LSEEK, syscall.SYS_FTRUNCATE, syscall.SYS_FALLOCATE, syscall.SYS_FSYNC,
		syscall.SYS_FDATASYNC, syscall.SYS_SYNC, sysSyncfs, syscall.SYS_SYNC_FILE_RANGE, syscall.SYS_FADVISE64,
		syscall.SYS_READAHEAD, syscall.SYS_FLOCK, syscall.SYS_FCHMOD, syscall.SYS_FCHOWN, syscall.SYS_FCHDIR,
		syscall.SYS_UMASK, syscall.SYS_SOCKET, syscall.SYS_LISTEN, syscall.SYS_SHUTDOWN, syscall.SYS_KILL,
		syscall.SYS_GETPPID, syscall.SYS_GETPGID, syscall.SYS_GETSID:
		return callBuffers{}, true
	case syscall.SYS_FCNTL, trapFcntl:
		switch c.arg[1] {
		case syscall.F_GETLK, syscall.F_SETLK, syscall.F_SETLKW, ofdGetLock, ofdSetLock, ofdSetLockWait:
			return callBuffers{2: structure[syscall.Flock_t]()}, true
		}
		return callBuffers{}, true
	case syscall.SYS_IOCTL:
		if request := uint32(c.arg[1]); request == ioctlUnread || request == ioctlNonblocking {
			return callBuffers{2: structure[int32]()}, true
		}
		return callBuffers{}, true
	case syscall.SYS_READ, syscall.SYS_PREAD64, syscall.SYS_GETDENTS64:
		return callBuffers{1: c.output(1)}, true
	case syscall.SYS_WRITE, syscall.SYS_PWRITE64:
		return callBuffers{1: c.input(1)}, true
	case syscall.SYS_FSTAT:
		return callBuffers{1: structure[syscall.Stat_t]()}, true
	case syscall.SYS_FSTATFS:
		return callBuffers{1: structure[syscall.Statfs_t]()}, true
	case syscall.SYS_SENDFILE:
		return callBuffers{2: structure[int64]()}, true
	case sysCopyFileRange:
		return callBuffers{1: structure[int64](), 3: structure[int64]()}, true
	case trapSpawn:
		return callBuffers{0: c.input(0)}, true
	case syscall.SYS_WAIT4: // the kernel does not store the use of resources
		return callBuffers{1: structure[syscall.WaitStatus](), 3: {direction: wire.In}}, true
	case syscall.SYS_WAITID:
		return callBuffers{2: structure[childInfo](), 4: {direction: wire.In}}, true
	case syscall.SYS_GETRLIMIT, syscall.SYS_SETRLIMIT:
		return callBuffers{1: structure[syscall.Rlimit]()}, true
	case syscall.SYS_PRLIMIT64:
		return callBuffers{2: structure[syscall.Rlimit](), 3: structure[syscall.Rlimit]()}, true
	}
	if buffers, ok := c.pathBuffers(); ok {
		return buffers, true
	}
	return c.socketBuffers()
}

// pathBuffers is [Call.buffers] for the calls that take or return a path.
func (c *Call) pathBuffers() (_ callBuffers, ok bool) {
	switch c.trap {
	case syscall.SYS_OPENAT, syscall.SYS_MKDIRAT, syscall.SYS_UNLINKAT, syscall.SYS_FCHMODAT, sysFchmodat2,
		syscall.SYS_FCHOWNAT, syscall.SYS_FACCESSAT, sysFaccessat2:
		return callBuffers{1: c.path(1)}, true
	case syscall.SYS_RENAMEAT, sysRenameat2, syscall.SYS_LINKAT:
		return callBuffers{1: c.path(1), 3: c.path(3)}, true
	case syscall.SYS_SYMLINKAT:
		return callBuffers{0: c.path(0), 2: c.path(2)}, true
	case sysFstatat:
		return callBuffers{1: c.path(1), 2: structure[syscall.Stat_t]()}, true
	case sysStatx:
		return callBuffers{1: c.path(1), 4: structure[statx]()}, true
	case syscall.SYS_READLINKAT:
		return callBuffers{1: c.path(1), 2: c.output(2)}, true
	case syscall.SYS_UTIMENSAT:
		return callBuffers{1: c.path(1), 2: structure[[2]syscall.Timespec]()}, true
	case syscall.SYS_TRUNCATE, syscall.SYS_CHDIR:
		return callBuffers{0: c.path(0)}, true
	case syscall.SYS_STATFS:
		return callBuffers{0: c.path(0), 1: structure[syscall.Statfs_t]()}, true
	case syscall.SYS_GETCWD:
		return callBuffers{0: c.output(0)}, true
	}
	return callBuffers{}, false
}

// socketBuffers is [Call.buffers] for the calls on sockets and pipes.
func (c *Call) socketBuffers() (_ callBuffers, ok bool) {
	size := structure[uint32]()
	switch c.trap {
	case syscall.SYS_PIPE2:
		return callBuffers{0: structure[[2]int32]()}, true
	case syscall.SYS_SOCKETPAIR:
		return callBuffers{3: structure[[2]int32]()}, true
	case syscall.SYS_BIND, syscall.SYS_CONNECT:
		return callBuffers{1: c.input(1)}, true
	case syscall.SYS_ACCEPT4, syscall.SYS_GETSOCKNAME, syscall.SYS_GETPEERNAME:
		return callBuffers{1: c.sized(1), 2: size}, true
	case syscall.SYS_SETSOCKOPT:
		return callBuffers{3: c.input(3)}, true
	case syscall.SYS_GETSOCKOPT:
		return callBuffers{3: c.sized(3), 4: size}, true
	case syscall.SYS_SENDTO:
		return callBuffers{1: c.input(1), 4: c.input(4)}, true
	case syscall.SYS_RECVFROM:
		return callBuffers{1: c.output(1), 4: c.sized(4), 5: size}, true
	}
	return callBuffers{}, false
}
