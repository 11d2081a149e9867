//go:build linux && (amd64 || arm64)

package kernel

import (
	"fmt"
	"hash/crc32"
	"math"
	"slices"
	"strings"
	"syscall"
	"testing"
	"unsafe"
)

const cwd = -100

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
	switch s.IntN(14) {
	case 0, 1, 2, 3:
		flags := oneOf(s, syscall.O_RDONLY, syscall.O_WRONLY, syscall.O_RDWR, syscall.O_RDWR|syscall.O_APPEND,
			syscall.O_RDWR|syscall.O_TRUNC) | oneOf(s, 0, syscall.O_CREAT, syscall.O_CREAT,
			syscall.O_CREAT|syscall.O_EXCL, syscall.O_DIRECTORY, syscall.O_NOFOLLOW)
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
	switch b = s.data(6000); s.IntN(9) {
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
		s.call("fallocate", syscall.SYS_FALLOCATE, fd, s.IntN(2), offset, len(b))
	case 7:
		s.call("flock", syscall.SYS_FLOCK, fd,
			oneOf(s, syscall.LOCK_SH, syscall.LOCK_EX, syscall.LOCK_UN)|syscall.LOCK_NB)
	case 8:
		s.keep(s.slot(), s.call("dup", syscall.SYS_DUP, fd))
	}
	s.note("buffer %x", crc32.ChecksumIEEE(b))
}
