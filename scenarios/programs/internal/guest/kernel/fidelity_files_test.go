//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"hash/crc32"
	"math"
	"os"
	"runtime"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"unsafe"
)

const cwd, temporary = -100, openTemporary | syscall.O_DIRECTORY

func TestFilesBehaveAsOnLinux(t *testing.T) {
	compare(t, func(s *system) {
		for range 100 {
			s.pathCall()
			s.fileCall(s.slot())
		}
	}, syscall.ENOENT, syscall.EEXIST, syscall.EISDIR, syscall.ENOTDIR, syscall.ENOTEMPTY, syscall.ELOOP, syscall.EBADF,
		syscall.EINVAL, syscall.EPERM, syscall.EAGAIN)
}

func TestLocksBehaveAsOnLinux(t *testing.T) {
	compare(t, func(s *system) {
		for range 100 {
			s.lockCall(s.slot())
		}
	}, syscall.EAGAIN, syscall.EBADF, syscall.EINVAL, syscall.EOVERFLOW)
}

// bytesOf returns the memory of *p.
func bytesOf[T any](p *T) []byte { return unsafe.Slice((*byte)(unsafe.Pointer(p)), unsafe.Sizeof(*p)) }

func (s *system) lockCall(fd slot) {
	l := &syscall.Flock_t{Type: int16(s.IntN(3)), Whence: int16(s.IntN(3)),
		Start: s.Int64N(12) - 1, Len: s.Int64N(9) - 3}
	switch n := s.IntN(16); {
	case n == 0 || s.fds[fd] < 0:
		mode := oneOf(s, syscall.O_RDWR, syscall.O_RDWR, syscall.O_RDONLY, syscall.O_WRONLY) | syscall.O_CREAT
		s.keep(fd, s.call("open", syscall.SYS_OPENAT, cwd, oneOf(s, "a", "a", "a", "b"), mode, 0o666))
	case n == 1:
		s.keep(s.slot(), s.call("dup", syscall.SYS_DUP, fd))
	case n == 2:
		s.call("write", syscall.SYS_WRITE, fd, "", 1)
	case n == 3:
		s.call("flock", syscall.SYS_FLOCK, fd,
			oneOf(s, syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN)|syscall.LOCK_NB)
	case n < 10:
		if s.IntN(30) == 0 {
			l.Len = math.MaxInt64
		}
		s.call(fmt.Sprint("lock ", *l), syscall.SYS_FCNTL, fd, oneOf(s, syscall.F_SETLK, ofdSetLock), bytesOf(l))
	default: // of several conflicts Linux may report any, but a write lock on one byte is the only one
		l.Type, l.Len = int16(s.IntN(2)), 1
		s.call(fmt.Sprint("query ", *l), syscall.SYS_FCNTL, fd, oneOf(s, syscall.F_GETLK, ofdGetLock), bytesOf(l))
		if s.note("type %d", l.Type); l.Type != syscall.F_RDLCK {
			s.note("from %d, %d bytes, POSIX %t", l.Start, l.Len, l.Pid > 0)
		}
	}
}

// path never leads out of the working directory.
func (s *system) path() string {
	return oneOf(s, "", "", "", "", "./", "a/", "b/", "a//b/") + oneOf(s, "a", "b", "c", "d") +
		oneOf(s, "", "", "", "", "", "", "", "/")
}

func (s *system) pathCall() {
	b := make([]byte, 256)
	switch s.IntN(19) {
	case 0, 1, 2, 3:
		flags := oneOf(s, syscall.O_RDONLY, syscall.O_WRONLY, syscall.O_RDWR, syscall.O_RDWR|syscall.O_APPEND,
			syscall.O_RDWR|syscall.O_TRUNC) | oneOf(s, 0, syscall.O_CREAT, syscall.O_CREAT,
			syscall.O_CREAT|syscall.O_EXCL, syscall.O_DIRECTORY, syscall.O_NOFOLLOW, syscall.O_CLOEXEC,
			openPath|syscall.O_NOFOLLOW)
		if fd := s.call("open", syscall.SYS_OPENAT, cwd, s.path(), flags, 0o666); fd >= 0 {
			s.keep(s.slot(), fd)
		}
	case 4:
		s.call("mkdir", syscall.SYS_MKDIRAT, oneOf[any](s, cwd, cwd, s.slot()), s.path(), 0o777)
	case 5, 6:
		s.call("unlink", syscall.SYS_UNLINKAT, cwd, s.path(), oneOf(s, 0, atRemoveDirectory))
	case 7, 8:
		if from, to := s.path(), s.path(); strings.HasSuffix(from, "/") || strings.HasSuffix(to, "/") {
			n, _ := s.raw(syscall.SYS_RENAMEAT, cwd, from, cwd, to) // two errors may apply, and POSIX allows either
			s.note("rename %s %s = %d", from, to, n)
		} else {
			s.call("rename", syscall.SYS_RENAMEAT, cwd, from, cwd, to)
		}
	case 9:
		s.call("link", syscall.SYS_LINKAT, cwd, s.path(), cwd, s.path(), 0)
	case 10:
		s.call("symlink", syscall.SYS_SYMLINKAT, s.path(), cwd, s.path())
	case 11:
		s.note("%s", b[:max(0, s.call("readlink", syscall.SYS_READLINKAT, cwd, s.path(), b, len(b)))])
		s.call("chmod", syscall.SYS_FCHMODAT, cwd, s.path(), 0o750)
	case 12:
		s.call("stat", sysFstatat, cwd, s.path(), b, oneOf(s, 0, atNoFollow))
		s.noteStat(b)
	case 13:
		s.call("truncate", syscall.SYS_TRUNCATE, s.path(), s.IntN(9000))
	case 14:
		s.call("access", syscall.SYS_FACCESSAT, cwd, s.path(), oneOf(s, 0, 1, 6))
		s.call("chown", syscall.SYS_FCHOWNAT, cwd, s.path(), -1, -1, oneOf(s, 0, atNoFollow))
	case 15:
		s.call("stat", sysFstatat, s.slot(), "", b, atEmptyPath)
		s.noteStat(b)
	case 16:
		s.timesCall()
	case 17, 18:
		s.optionalPathCall()
	}
}

func (s *system) timesCall() {
	const omit = 1<<30 - 2
	name, flags, st := s.path(), oneOf(s, 0, atNoFollow), new(syscall.Stat_t)
	first := &[2]syscall.Timespec{{Sec: 2e9}, {Sec: s.Int64N(1e9)}} // a later access does not change these
	s.call("utimensat", syscall.SYS_UTIMENSAT, cwd, name, bytesOf(first), flags)
	next := &[2]syscall.Timespec{{Sec: 2e9 + 1, Nsec: oneOf[int64](s, 0, omit)}, {Sec: 7}}
	s.call("utimensat", syscall.SYS_UTIMENSAT, cwd, name, bytesOf(next), flags)
	s.call("stat", sysFstatat, cwd, name, bytesOf(st), flags)
	s.note("accessed %d, modified %d", st.Atim.Sec, st.Mtim.Sec)
}

// onExt4 reports whether the tests may use the features that some file systems lack.
var onExt4 = sync.OnceValue(func() bool {
	var st syscall.Statfs_t
	return syscall.Statfs(os.TempDir(), &st) == nil && st.Type == 0xef53
})

func (s *system) optionalPathCall() {
	const noReplace = 1
	if !onExt4() {
		return
	}
	switch name, fd := oneOf(s, "a", "b", "a/c"), s.slot(); s.IntN(3) {
	case 0:
		s.call("rename", sysRenameat2, cwd, oneOf(s, "a", "c"), cwd, name, noReplace)
	case 1:
		flags := temporary | oneOf(s, syscall.O_RDWR, syscall.O_RDWR, syscall.O_WRONLY|syscall.O_EXCL, syscall.O_RDONLY)
		s.keep(fd, s.call("open", syscall.SYS_OPENAT, cwd, oneOf(s, ".", "a"), flags, 0o666))
	case 2:
		n, err := s.raw(syscall.SYS_LINKAT, cwd, fmt.Sprint("/proc/self/fd/", s.fds[fd]), cwd, name, atFollow)
		s.note("link %d %s = %d, %v", fd, name, n, err)
	}
}

// noteStat leaves out the size and the links of a directory, which depend on the file system.
func (s *system) noteStat(b []byte) (directory bool) {
	st := (*syscall.Stat_t)(unsafe.Pointer(&b[0]))
	if directory = st.Mode&syscall.S_IFMT == syscall.S_IFDIR; directory {
		st.Size, st.Nlink = 0, 0
	}
	s.note("mode %o, size %d, links %d", st.Mode&^syscall.S_ISGID, st.Size, st.Nlink)
	return directory
}

func (s *system) fileCall(fd slot) {
	b, offset := make([]byte, 1024), s.IntN(10_000)-500
	if s.call("fstat", syscall.SYS_FSTAT, fd, b); s.noteStat(b) {
		s.call("lseek", syscall.SYS_LSEEK, fd, 0, 0)
		s.call("read", syscall.SYS_READ, fd, b, len(b))
		n, _ := s.raw(syscall.SYS_GETDENTS64, fd, b, len(b))
		_, _, names := syscall.ParseDirent(b[:max(0, n)], -1, nil)
		s.note("entries %v", slices.Sorted(slices.Values(names)))
		return
	}
	switch b = s.data(6000); s.IntN(14) {
	case 0:
		s.call("read", syscall.SYS_READ, fd, b, len(b))
	case 1:
		s.call("write", syscall.SYS_WRITE, fd, b, len(b))
	case 2:
		s.call("pread", syscall.SYS_PREAD64, fd, b, len(b), offset)
	case 3:
		s.call("pwrite", syscall.SYS_PWRITE64, fd, b, len(b), offset)
	case 4:
		s.call("lseek", syscall.SYS_LSEEK, fd, offset-2000, s.IntN(3))
	case 5:
		s.call("ftruncate", syscall.SYS_FTRUNCATE, fd, offset)
	case 6:
		mode := oneOf(s, 0, keepSize)
		if onExt4() {
			mode |= oneOf(s, 0, punchHole, zeroRange)
		}
		s.call("fallocate", syscall.SYS_FALLOCATE, fd, mode, offset, len(b))
	case 7:
		s.call("flock", syscall.SYS_FLOCK, fd,
			oneOf(s, syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN)|syscall.LOCK_NB)
	case 8:
		s.keep(s.slot(), s.call("dup", syscall.SYS_DUP, fd))
	case 9:
		var pinner runtime.Pinner
		defer pinner.Unpin()
		pinner.Pin(&b[0])
		half := len(b) / 2
		v := &[2]syscall.Iovec{{Base: &b[half], Len: uint64(len(b) - half)}, {Base: &b[0], Len: uint64(half)}}
		trap := oneOf[uintptr](s, syscall.SYS_READV, syscall.SYS_WRITEV, syscall.SYS_PREADV, syscall.SYS_PWRITEV)
		s.call(fmt.Sprint("vector call ", trap), trap, fd, bytesOf(v), len(v), offset)
	case 10:
		s.call("fcntl", syscall.SYS_FCNTL, fd, oneOf(s, syscall.F_GETFL, syscall.F_GETFD, syscall.F_SETFD), s.IntN(2))
	case 11:
		s.call("fcntl", syscall.SYS_FCNTL, fd, syscall.F_SETFL, oneOf(s, 0, syscall.O_APPEND))
	case 12, 13:
		s.copyCall(fd, len(b))
	}
	s.note("buffer %x", crc32.ChecksumIEEE(b))
}

// copyCall copies from one file to a new one, and reads that.
func (s *system) copyCall(from slot, size int) {
	to := s.call("open", syscall.SYS_OPENAT, cwd, "copy", syscall.O_CREAT|syscall.O_TRUNC|syscall.O_RDWR, 0o666)
	defer s.raw(syscall.SYS_CLOSE, to)
	offset := s.Int64N(5000)
	at := oneOf[any](s, 0, bytesOf(&offset))
	trap, args := uintptr(syscall.SYS_SENDFILE), []any{to, from, at, size}
	if s.IntN(2) == 0 && onExt4() {
		trap, args = sysCopyFileRange, []any{from, at, to, 0, size, 0}
	}
	n, err := s.raw(trap, args...)
	b := make([]byte, size)
	s.raw(syscall.SYS_PREAD64, to, b, len(b), 0)
	s.note("copy call %d from %d = %d, %v; offset %d, buffer %x", trap, from, n, err, offset, crc32.ChecksumIEEE(b))
}
