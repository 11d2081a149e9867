//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

// changingCall is a system call that changes a file, or makes a change durable. A goroutine can stall before each such
// call, so that a crash can fall between any two of them.
type changingCall struct {
	trap uintptr
	// noun names the call in stories.
	noun string
	// If lags is set, a goroutine can also lag before the call, and its handler calls [Kernel.beforeChange] once it
	// has found that the call is about a file. Before the other calls, it can only stall.
	lags bool
}

const changeOfDirectory, changeOfAttributes = "a change of a directory", "a change of attributes"

// changingCalls lists the calls that change files. SYS_WRITE stands for all calls that write, such as pwritev and
// copy_file_range. SYS_FSYNC also stands for fdatasync and msync. A store to mapped memory is no call, and so no place.
var changingCalls = [...]changingCall{
	{syscall.SYS_WRITE, "a write", true},
	{syscall.SYS_FSYNC, "an fsync", true},
	{syscall.SYS_MKDIRAT, changeOfDirectory, true},
	{syscall.SYS_UNLINKAT, changeOfDirectory, true},
	{syscall.SYS_RENAMEAT, changeOfDirectory, true},
	{sysRenameat2, changeOfDirectory, true},
	{syscall.SYS_LINKAT, changeOfDirectory, true},
	{syscall.SYS_SYMLINKAT, changeOfDirectory, true},
	{syscall.SYS_OPENAT, "a creation", false},
	{syscall.SYS_TRUNCATE, "a truncation", false},
	{syscall.SYS_FTRUNCATE, "a truncation", false},
	{syscall.SYS_FALLOCATE, "an allocation", false},
	{syscall.SYS_SYNC, "a sync", false},
	{sysSyncfs, "a sync", false},
	{syscall.SYS_FCHMOD, changeOfAttributes, false},
	{syscall.SYS_FCHMODAT, changeOfAttributes, false},
	{sysFchmodat2, changeOfAttributes, false},
	{syscall.SYS_FCHOWN, changeOfAttributes, false},
	{syscall.SYS_FCHOWNAT, changeOfAttributes, false},
	{syscall.SYS_UTIMENSAT, changeOfAttributes, false},
}

// changingCallOf returns the row of changingCalls for a system call, or nil.
func changingCallOf(trap uintptr) *changingCall {
	for i := range changingCalls {
		if changingCalls[i].trap == trap {
			return &changingCalls[i]
		}
	}
	return nil
}

// changing returns the row of changingCalls for c, or nil.
func (c *Call) changing() *changingCall {
	const changingFlags = syscall.O_CREAT | syscall.O_TRUNC | openTemporary
	if c.trap == syscall.SYS_OPENAT && c.arg[2]&changingFlags == 0 {
		return nil
	}
	return changingCallOf(c.trap)
}

// beforeChange may delay one of the changingCalls that lag.
func (k *Kernel) beforeChange(trap uintptr) {
	if k.served != nil {
		k.leaveLagToChild(trap)
		return
	}
	call := changingCallOf(trap)
	k.spendChangeTime()
	k.passChange(call)
	k.lag([2]uintptr{trap}, func() string { return "before " + call.noun })
}

// beforeCall may stall the calling goroutine if c is one of the changingCalls that do not lag. It runs before c has
// looked at any file, since other goroutines can change the files during a stall. A test has no
// crashes, and so needs no such place.
func (k *Kernel) beforeCall(c *Call) {
	if call := c.changing(); call != nil && !call.lags && !k.isSolo {
		k.passChange(call)
	}
}

// passChange reports a call if the world has asked for that, and may stall the calling goroutine before it.
func (k *Kernel) passChange(call *changingCall) {
	if k.reportsChanges {
		var lines callingLines
		names, _ := k.findCallers(lines[:])
		change := wire.FileChange{Call: call.noun, Lines: names}
		k.out.Add(change.Record())
	}
	k.stallBeforeCall()
}

// failedChanges holds the latest changes of files that have failed, such as the renaming of a file that is gone. A
// goroutine that exits soon after one reacts to that error, and is no watchdog of a slow disk.
type failedChanges struct {
	latest [8]failedChange
	count  int
}

type failedChange struct {
	goroutine uint64
	at        int64
}

// noteResult follows each system call of the program.
func (k *Kernel) noteResult(c *Call, err errno) {
	f := &k.failedChanges
	switch {
	case err == 0 && (c.trap == syscall.SYS_FSYNC || c.trap == syscall.SYS_FDATASYNC):
		// The goroutine has continued its work, so it has expected its earlier errors.
		caller := k.runtime.Current().Number
		for i := range f.latest {
			if f.latest[i].goroutine == caller {
				f.latest[i] = failedChange{}
			}
		}
	case err != 0 && c.trap != syscall.SYS_WRITE && c.changing() != nil: // writes to sockets often fail
		f.latest[f.count%len(f.latest)] = failedChange{k.runtime.Current().Number, k.now}
		f.count++
	}
}

// hasJustFailed reports whether a change of a file by the calling goroutine has failed in the last second.
func (k *Kernel) hasJustFailed() bool {
	caller := k.runtime.Current().Number
	return slices.ContainsFunc(k.failedChanges.latest[:], func(f failedChange) bool {
		return f.goroutine == caller && k.now-f.at < second
	})
}
