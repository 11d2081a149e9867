package kernel

import (
	"syscall"
	"unsafe"
)

// modernize replaces a system call that only the older architectures have by its successor: open by openat, and so on.
// Go's standard library makes none of them, but code that was translated from C does.
func (c *Call) modernize() {
	cwd, a, b, third := number(atCwd), c.argument(0), c.argument(1), c.argument(2)
	switch c.trap {
	case syscall.SYS_OPEN:
		c.become(syscall.SYS_OPENAT, cwd, a, b, third)
	case syscall.SYS_CREAT:
		c.become(syscall.SYS_OPENAT, cwd, a, number(syscall.O_CREAT|syscall.O_WRONLY|syscall.O_TRUNC), b)
	case syscall.SYS_STAT:
		c.become(sysFstatat, cwd, a, b)
	case syscall.SYS_LSTAT:
		c.become(sysFstatat, cwd, a, b, number(atNoFollow))
	case syscall.SYS_ACCESS:
		c.become(syscall.SYS_FACCESSAT, cwd, a, b)
	case syscall.SYS_MKDIR:
		c.become(syscall.SYS_MKDIRAT, cwd, a, b)
	case syscall.SYS_MKNOD:
		c.become(syscall.SYS_MKNODAT, cwd, a, b, third)
	case syscall.SYS_RMDIR:
		c.become(syscall.SYS_UNLINKAT, cwd, a, number(atRemoveDirectory))
	case syscall.SYS_UNLINK:
		c.become(syscall.SYS_UNLINKAT, cwd, a)
	case syscall.SYS_RENAME:
		c.become(syscall.SYS_RENAMEAT, cwd, a, cwd, b)
	case syscall.SYS_LINK:
		c.become(syscall.SYS_LINKAT, cwd, a, cwd, b)
	case syscall.SYS_SYMLINK:
		c.become(syscall.SYS_SYMLINKAT, a, cwd, b)
	case syscall.SYS_READLINK:
		c.become(syscall.SYS_READLINKAT, cwd, a, b, third)
	case syscall.SYS_CHMOD:
		c.become(syscall.SYS_FCHMODAT, cwd, a, b)
	case syscall.SYS_CHOWN:
		c.become(syscall.SYS_FCHOWNAT, cwd, a, b, third)
	case syscall.SYS_LCHOWN:
		c.become(syscall.SYS_FCHOWNAT, cwd, a, b, third, number(atNoFollow))
	case syscall.SYS_UTIME:
		c.become(syscall.SYS_UTIMENSAT, cwd, a, fromSeconds(pointer[syscall.Utimbuf](c, 1)))
	case syscall.SYS_UTIMES:
		c.become(syscall.SYS_UTIMENSAT, cwd, a, fromMicroseconds(pointer[[2]syscall.Timeval](c, 1)))
	case syscall.SYS_FUTIMESAT:
		c.become(syscall.SYS_UTIMENSAT, a, b, fromMicroseconds(pointer[[2]syscall.Timeval](c, 2)))
	case syscall.SYS_PIPE:
		c.become(syscall.SYS_PIPE2, a)
	case syscall.SYS_GETPGRP:
		c.become(syscall.SYS_GETPGID)
	}
}

func fromSeconds(t *syscall.Utimbuf) argument {
	if t == nil {
		return argument{}
	}
	return fromMicroseconds(&[2]syscall.Timeval{{Sec: t.Actime}, {Sec: t.Modtime}})
}

// fromMicroseconds returns the access and modification times as the argument of utimensat.
func fromMicroseconds(t *[2]syscall.Timeval) argument {
	if t == nil {
		return argument{}
	}
	times := new([2]syscall.Timespec)
	for i := range times {
		times[i] = syscall.Timespec{Sec: t[i].Sec, Nsec: t[i].Usec * 1000}
	}
	return argument{moving: unsafe.Pointer(times)}
}
