package kernel

import (
	"syscall"
	"testing"
)

func TestOlderCallsBehaveAsOnLinux(t *testing.T) {
	compare(t, func(s *system) {
		for range 60 {
			s.olderCall()
		}
	}, syscall.ENOENT, syscall.EEXIST, syscall.EISDIR, syscall.ENOTDIR, syscall.ENOTEMPTY)
}

// olderCall passes junk in the arguments that a call does not have, as the registers would.
func (s *system) olderCall() {
	const junk = -1
	name, other := oneOf(s, "a", "b", "c", "a/b"), oneOf(s, "a", "b", "c")
	b, st := make([]byte, 64), new(syscall.Stat_t)
	switch s.IntN(13) {
	case 0:
		s.keep(0, s.call("open", syscall.SYS_OPEN, name, oneOf(s, 0, syscall.O_CREAT), 0o640, junk))
	case 1:
		s.keep(0, s.call("open", syscall.SYS_CREAT, name, 0o600, junk, junk))
		s.call("write", syscall.SYS_WRITE, slot(0), b, s.IntN(len(b)))
	case 2:
		s.call("mkdir", syscall.SYS_MKDIR, name, 0o750, junk)
	case 3:
		s.call("rmdir", syscall.SYS_RMDIR, name, junk, junk)
	case 4:
		s.call("unlink", syscall.SYS_UNLINK, name, junk, junk)
	case 5:
		s.call("rename", syscall.SYS_RENAME, name, other, junk, junk, junk)
	case 6:
		s.call("link", syscall.SYS_LINK, name, other, junk, junk, junk)
	case 7:
		s.call("symlink", syscall.SYS_SYMLINK, other, name, junk)
	case 8:
		s.note("%s", b[:max(0, s.call("readlink", syscall.SYS_READLINK, name, b, len(b), junk))])
	case 9:
		s.call("chmod", syscall.SYS_CHMOD, name, 0o700+s.IntN(0o100), junk, junk)
	case 10:
		s.call("access", syscall.SYS_ACCESS, name, 0, junk, junk)
		s.call("chown", syscall.SYS_CHOWN, name, -1, -1, junk, junk)
	case 11, 12:
		times := &[2]syscall.Timeval{{Sec: 5, Usec: 6}, {Sec: s.Int64N(1e9), Usec: 8}}
		s.call("utime", oneOf[uintptr](s, syscall.SYS_UTIME, syscall.SYS_UTIMES), name, bytesOf(times), junk, junk)
		s.call("stat", syscall.SYS_STAT, name, bytesOf(st), junk, junk)
		s.note("modified %d", st.Mtim.Sec)
	}
	s.call("stat", oneOf[uintptr](s, syscall.SYS_STAT, syscall.SYS_LSTAT), name, bytesOf(st), junk, junk)
	s.noteStat(bytesOf(st))
}
