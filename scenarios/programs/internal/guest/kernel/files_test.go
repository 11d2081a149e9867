//go:build linux && (amd64 || arm64)

package kernel

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strings"
	"syscall"
	"testing"

	"schism/scenarios/programs/internal/guest/wire"
)

// These tests cover the results that depend on the file system or the host, and so cannot be compared with Linux.

// alone returns a kernel in which unsupported calls return ENOSYS, and a system that makes calls to it.
func alone(records ...wire.Record) (*Kernel, *system) {
	k := New(noRuntime{}, &Controls{wall: second, memory: 1 << 30})
	k.args, k.tolerant = []string{"server", "-v"}, true
	for _, r := range records {
		k.handle(r)
	}
	return k, &system{syscall: func(trap uintptr, args [6]uintptr) (uintptr, errno) {
		return k.Call(&Call{trap: trap, arg: args})
	}}
}

func (s *system) open(name string, flags int) int {
	return s.call("open", syscall.SYS_OPENAT, cwd, name, flags, 0o666)
}

func (s *system) create(name string) int { return s.open(name, syscall.O_CREAT|syscall.O_RDWR) }

func (s *system) stat(name string) *syscall.Stat_t {
	st := new(syscall.Stat_t)
	s.call("stat", sysFstatat, cwd, name, bytesOf(st), 0)
	return st
}

// next returns the next name in a directory with the position after it, or "" at the end.
func (s *system) next(fd int) (string, int) {
	b := make([]byte, 24) // for one name of up to four letters
	s.call("getdents", syscall.SYS_GETDENTS64, fd, b, len(b))
	name, _, _ := strings.Cut(string(b[19:]), "\x00")
	return name, int(binary.LittleEndian.Uint64(b[8:]))
}

func (s *system) rest(fd int) (names []string) {
	for name, _ := s.next(fd); name != ""; name, _ = s.next(fd) {
		names = append(names, name)
	}
	return names
}

func equal[T comparable](t *testing.T, subject string, got, want T) {
	t.Helper()
	if got != want {
		t.Errorf("%s: got %v, want %v", subject, got, want)
	}
}

func TestListingsDependOnTheSaltAndSurviveChanges(t *testing.T) {
	orders := map[string]bool{}
	for _, salt := range []int64{0, 1, 1, 2} {
		_, s := alone(wire.Record{Op: wire.Host, B: salt})
		for i := range 20 {
			s.create(fmt.Sprint(10 + i))
		}
		dir := s.open(".", 0)
		all := s.rest(dir)
		orders[fmt.Sprint(all)] = true
		equal(t, "sorted", slices.IsSorted(all), salt == 0)
		equal(t, "the first entries", fmt.Sprint(len(all), all[:2]), "22 [. ..]")

		s.call("rewind", syscall.SYS_LSEEK, dir, 0, 0)
		var position int
		for range 10 {
			_, position = s.next(dir)
		}
		s.rest(dir)
		s.call("seek", syscall.SYS_LSEEK, dir, position, 0)
		name, _ := s.next(dir)
		equal(t, "the entry after a seek", name, all[10])
		for _, name := range []string{all[3], all[10], all[21]} {
			s.call("unlink", syscall.SYS_UNLINKAT, cwd, name, 0)
		}
		equal(t, "the entries after removals", fmt.Sprint(s.rest(dir)), fmt.Sprint(all[11:21]))
	}
	equal(t, "orders", len(orders), 3)
}

func TestOnlyDataAndReservationsFillTheDisk(t *testing.T) {
	_, s := alone(wire.Record{Op: wire.Disk, B: 10 * blockSize})
	b := make([]byte, 20*blockSize)
	write := func(fd, size, offset int) int { return s.call("pwrite", syscall.SYS_PWRITE64, fd, b, size, offset) }
	seek := func(fd, offset, whence int) int { return s.call("lseek", syscall.SYS_LSEEK, fd, offset, whence) }
	sparse, log, unnamed := s.create("sparse"), s.create("log"), s.open(".", temporary|syscall.O_RDWR)

	s.call("ftruncate", syscall.SYS_FTRUNCATE, sparse, 1<<30)
	equal(t, "a write into a hole", write(sparse, 2*blockSize, 1<<20), 2*blockSize)
	equal(t, "its sectors", s.stat("sparse").Blocks, 16)
	equal(t, "SEEK_DATA", seek(sparse, 5, 3), 1<<20)
	equal(t, "SEEK_HOLE", seek(sparse, 1<<20, 4), 1<<20+2*blockSize)
	equal(t, "SEEK_DATA after the last data", seek(sparse, 1<<21, 3), -1)

	s.call("fallocate", syscall.SYS_FALLOCATE, log, keepSize, 0, 3*blockSize)
	equal(t, "reserved sectors", s.stat("log").Blocks, 24)
	equal(t, "a write that fills the disk", write(unnamed, len(b), 0), 5*blockSize)
	equal(t, "an overwrite", write(sparse, 1, 1<<20), 1)
	equal(t, "a write into a hole of a full disk", write(sparse, 1, 0), -1)
	equal(t, "a write into reserved space", write(log, len(b), 0), 3*blockSize)

	s.call("punch", syscall.SYS_FALLOCATE, sparse, punchHole|keepSize, 1<<20, blockSize+1)
	equal(t, "a write after a punch", write(log, len(b), 3*blockSize), blockSize)
	s.call("close", syscall.SYS_CLOSE, unnamed)
	equal(t, "a write after a close", write(log, len(b), 4*blockSize), 5*blockSize)
}

func TestTimesFollowReadsAndChanges(t *testing.T) {
	k, s := alone()
	fd := s.create("a")
	for _, step := range []struct {
		call func()
		want string // the seconds of the directory's modification, and of the file's access, modification and change
	}{
		{func() { s.call("write", syscall.SYS_WRITE, fd, "x", 1) }, "1 1 2 2"},
		{func() { s.call("pread", syscall.SYS_PREAD64, fd, "x", 1, 0) }, "1 3 2 2"},
		{func() { s.call("pread", syscall.SYS_PREAD64, fd, "x", 1, 0) }, "1 3 2 2"},
		{func() { s.call("chmod", syscall.SYS_FCHMOD, fd, 0o600) }, "1 3 2 5"},
		{func() { s.call("link", syscall.SYS_LINKAT, cwd, "a", cwd, "b", 0) }, "6 3 2 6"},
		{func() { s.call("rename", syscall.SYS_RENAMEAT, cwd, "b", cwd, "c") }, "7 3 2 7"},
		{func() { s.call("unlink", syscall.SYS_UNLINKAT, cwd, "c", 0) }, "8 3 2 8"},
		{func() { s.call("ftruncate", syscall.SYS_FTRUNCATE, fd, 1) }, "8 3 9 9"},
	} {
		k.controls.wall += second
		step.call()
		name, st := s.log[len(s.log)-1], s.stat("a")
		equal(t, name, fmt.Sprint(s.stat(".").Mtim.Sec, st.Atim.Sec, st.Mtim.Sec, st.Ctim.Sec), step.want)
	}
}

func TestDirectTransfersMustBeAligned(t *testing.T) {
	_, s := alone()
	fd, b := s.open("a", syscall.O_CREAT|syscall.O_RDWR|syscall.O_DIRECT), make([]byte, 1024)
	for _, trap := range []uintptr{syscall.SYS_PWRITE64, syscall.SYS_PREAD64} {
		for _, tt := range [][3]int{{1024, 512, 1024}, {100, 0, -1}, {512, 3, -1}} {
			equal(t, fmt.Sprint(trap, tt), s.call("transfer", trap, fd, b, tt[0], tt[1]), tt[2])
		}
	}
}

func TestProcIsReadOnlyAndUnknownToTheWorld(t *testing.T) {
	k, s := alone()
	b := make([]byte, 1024)
	read := func(name string) string {
		return string(b[:max(0, s.call("read", syscall.SYS_READ, s.open(name, 0), b, len(b)))])
	}
	equal(t, "cmdline", read("/proc/self/cmdline"), "server\x00-v\x00")
	equal(t, "fields of stat", len(strings.Fields(read("/proc/100/stat"))), 52)
	equal(t, "descriptors", fmt.Sprint(s.rest(s.open("/proc/self/fd", 0))), "[. .. 0 1 2 3 4 5]")
	equal(t, "standard error", s.stat("/proc/self/fd/2").Mode&syscall.S_IFMT, syscall.S_IFIFO)
	for _, result := range []int{
		s.create("/proc/a"), s.open("/proc/stat", syscall.O_WRONLY),
		s.call("unlink", syscall.SYS_UNLINKAT, cwd, "/proc/stat", 0),
		s.call("unlink", syscall.SYS_UNLINKAT, cwd, "/dev/null", 0),
		s.call("chmod", syscall.SYS_FCHMODAT, cwd, "/proc/stat", 0),
		s.call("truncate", syscall.SYS_TRUNCATE, "/proc/stat", 0),
		s.call("rename", syscall.SYS_RENAMEAT, cwd, "/proc/stat", cwd, "a"),
		s.call("link", syscall.SYS_LINKAT, cwd, "/proc/stat", cwd, "a", 0),
		s.call("fsync", syscall.SYS_FSYNC, s.open("/proc", 0)),
	} {
		equal(t, "a change", result, -1)
	}
	equal(t, "bytes for the world", len(k.out), 0)
}

func TestMissingFeaturesAreUnsupported(t *testing.T) {
	const exchange, getFlags, setLease = 2, 0x80086601, 1024
	_, s := alone()
	fd, b := s.create("a"), make([]byte, 16)
	s.log = nil
	s.call("rename", sysRenameat2, cwd, "a", cwd, "a", exchange)
	s.call("fallocate", syscall.SYS_FALLOCATE, fd, collapseRange, 0, blockSize)
	s.call("ioctl", syscall.SYS_IOCTL, fd, getFlags, b)
	s.call("fcntl", syscall.SYS_FCNTL, fd, setLease, 0)
	s.call("preadv2", sysPreadv2, fd, 0, 0, 0, 0, 1)
	s.call("splice", syscall.SYS_SPLICE, fd, 0, 1, 0, 1, 0)
	s.call("setrlimit", syscall.SYS_SETRLIMIT, syscall.RLIMIT_FSIZE, b)
	s.call("kill", syscall.SYS_KILL, 0, int(syscall.SIGSTOP))
	for _, line := range s.log {
		if !strings.HasSuffix(line, syscall.ENOSYS.Error()) {
			t.Error(line)
		}
	}
}

func TestDescriptorsHaveALimit(t *testing.T) {
	_, s := alone()
	s.call("setrlimit", syscall.SYS_SETRLIMIT, syscall.RLIMIT_NOFILE, bytesOf(&syscall.Rlimit{Cur: 4, Max: 9}))
	equal(t, "the last descriptor", s.create("a"), 3)
	_, err := s.raw(syscall.SYS_OPENAT, cwd, "b", syscall.O_CREAT, 0)
	equal(t, "one more", err, syscall.EMFILE)
	equal(t, "its inode", s.stat("b").Ino, 0)
}
