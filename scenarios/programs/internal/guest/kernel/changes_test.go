//go:build linux && (amd64 || arm64)

package kernel

import (
	"strings"
	"syscall"
	"testing"

	"schism/scenarios/programs/internal/guest/wire"
)

// placesOf makes one call in a kernel that has the file "a", and returns the calls before which the goroutine could
// have stalled. It also reports whether the call has changed or synced a file. The descriptor 3 belongs to that file.
func placesOf(isSolo bool, trap uintptr, args ...any) (places string, changes bool) {
	k, s := alone()
	k.runtime = new(wakeLog) // a sync returns at once
	s.raw(syscall.SYS_WRITE, s.create("a"), "data", 4)
	k.reportsChanges = true
	k.isSolo = isSolo
	k.takeOutput()
	s.raw(trap, args...)
	var calls []string
	for r := range k.takeOutput().Records() {
		if r.Op == wire.Changing {
			calls = append(calls, wire.FileChangeOf(r).Call)
		}
		changes = changes || wire.Inode <= r.Op && r.Op <= wire.Sync || r.Op == wire.Reserve
	}
	return strings.Join(calls, ", "), changes
}

func TestEachCallThatChangesAFileIsAPlace(t *testing.T) {
	const fd = 3
	tested := map[uintptr]bool{}
	for _, tt := range []struct {
		trap uintptr
		args []any
		// want is "" for a call that changes nothing. lags is set if the call is a place under schism test too.
		want string
		lags bool
	}{
		{syscall.SYS_WRITE, []any{fd, "x", 1}, "a write", true},
		{syscall.SYS_PWRITE64, []any{fd, "x", 1, 0}, "a write", true},
		{syscall.SYS_FSYNC, []any{fd}, "an fsync", true},
		{syscall.SYS_FDATASYNC, []any{fd}, "an fsync", true},
		{syscall.SYS_MKDIRAT, []any{cwd, "d", 0o755}, changeOfDirectory, true},
		{syscall.SYS_UNLINKAT, []any{cwd, "a"}, changeOfDirectory, true},
		{syscall.SYS_RENAMEAT, []any{cwd, "a", cwd, "b"}, changeOfDirectory, true},
		{sysRenameat2, []any{cwd, "a", cwd, "b"}, changeOfDirectory, true},
		{syscall.SYS_LINKAT, []any{cwd, "a", cwd, "b"}, changeOfDirectory, true},
		{syscall.SYS_SYMLINKAT, []any{"a", cwd, "b"}, changeOfDirectory, true},
		{syscall.SYS_OPENAT, []any{cwd, "b", syscall.O_CREAT | syscall.O_WRONLY, 0o644}, "a creation", false},
		{syscall.SYS_OPENAT, []any{cwd, "a", syscall.O_TRUNC | syscall.O_WRONLY}, "a creation", false},
		{syscall.SYS_OPENAT, []any{cwd, ".", openTemporary | syscall.O_DIRECTORY | syscall.O_WRONLY}, "a creation",
			false},
		{syscall.SYS_TRUNCATE, []any{"a", 1}, "a truncation", false},
		{syscall.SYS_FTRUNCATE, []any{fd, 1}, "a truncation", false},
		{syscall.SYS_FALLOCATE, []any{fd, 0, 0, 100}, "an allocation", false},
		{syscall.SYS_SYNC, nil, "a sync", false},
		{sysSyncfs, []any{fd}, "a sync", false},
		{syscall.SYS_FCHMOD, []any{fd, 0o600}, changeOfAttributes, false},
		{syscall.SYS_FCHMODAT, []any{cwd, "a", 0o600}, changeOfAttributes, false},
		{sysFchmodat2, []any{cwd, "a", 0o600}, changeOfAttributes, false},
		{syscall.SYS_FCHOWN, []any{fd, 1, 1}, changeOfAttributes, false},
		{syscall.SYS_FCHOWNAT, []any{cwd, "a", 1, 1}, changeOfAttributes, false},
		{syscall.SYS_UTIMENSAT, []any{cwd, "a"}, changeOfAttributes, false},

		{syscall.SYS_OPENAT, []any{cwd, "a", syscall.O_RDWR}, "", false},
		{syscall.SYS_PREAD64, []any{fd, "x", 1, 0}, "", false},
		{syscall.SYS_FSYNC, []any{0}, "", false},
	} {
		tested[tt.trap] = true
		if got, changes := placesOf(false, tt.trap, tt.args...); got != tt.want || changes != (tt.want != "") {
			t.Errorf("call %d %v: the places are %q, want %q; it changes a file: %v", tt.trap, tt.args, got, tt.want,
				changes)
		}
		if got, _ := placesOf(true, tt.trap, tt.args...); (got != "") != tt.lags {
			t.Errorf("call %d %v: the places in a test are %q", tt.trap, tt.args, got)
		}
	}
	for _, call := range changingCalls {
		if !tested[call.trap] {
			t.Errorf("call %d has no test", call.trap)
		}
	}
}
