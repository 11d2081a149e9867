//go:build linux && (amd64 || arm64)

package kernel

import (
	"slices"
	"syscall"

	"schism/scenarios/programs/internal/guest/fstree"
	"schism/scenarios/programs/internal/guest/wire"
)

// firstPid is the ID of the first process of a host. Its descendants get the following numbers.
const firstPid = 100

// task is the entry of a process in the table of its host: its descriptors, its directory and its relatives.
//
// Most hosts have one process. The kernel of a test also has a task for each child, and [Kernel.task] points to that
// while the kernel serves a call of the child. So the handlers of system calls need not know who has called them.
type task struct {
	pid       int
	args, env []string
	// program is the path of the executable of a child.
	program string
	fds     []*descriptor
	cwd     *fstree.Inode
	umask   uintptr
	limits  [resources]syscall.Rlimit
	proc    procFiles

	// parent is nil for the first process, and for a child whose parent has ended.
	parent         *task
	group, session int
	deathSignal    uintptr
	// test is the number of the test to which a child belongs.
	test int
	// hasEnded is set from the end of a child until its parent has waited for it. status is then its wait status.
	hasEnded bool
	status   syscall.WaitStatus
}

// family holds the processes of a test.
type family struct {
	// own is the task of the process into which this kernel is linked.
	own *task
	// children holds all its descendants, until they have ended and their parents have waited for them.
	children []*task
	// spawned counts the descendants that have ever started.
	spawned int
	// exits holds the callers that wait for the end of a child.
	exits queue
}

// childWith returns the descendant with an ID, or nil.
func (f *family) childWith(pid int) *task {
	if i := slices.IndexFunc(f.children, func(t *task) bool { return t.pid == pid }); i >= 0 {
		return f.children[i]
	}
	return nil
}

func (f *family) hasLiveChildren() bool {
	return slices.ContainsFunc(f.children, func(t *task) bool { return !t.hasEnded })
}

// hasCompany reports whether another process of the host is alive, and so could change the state of this one.
func (k *Kernel) hasCompany() bool { return k.isChild || k.hasLiveChildren() }

// taskWith returns the process with an ID, or the caller if there is none.
func (k *Kernel) taskWith(pid uintptr) *task {
	if pid == firstPid {
		return k.own
	}
	if t := k.childWith(int(pid)); t != nil {
		return t
	}
	return k.task
}

// parentPid is getppid. The first process has no parent, and init adopts an orphan.
func (t *task) parentPid() int {
	const initPid = 1
	switch {
	case t.parent != nil:
		return t.parent.pid
	case t.pid == firstPid:
		return 0
	}
	return initPid
}

// bury handles the end of a child.
func (k *Kernel) bury(t *task, status syscall.WaitStatus) {
	caller := k.task
	k.task = t
	for fd := range t.fds {
		k.close(uintptr(fd))
	}
	k.task = caller
	t.hasEnded = true
	t.status = status
	for _, orphan := range slices.Clone(k.children) {
		if orphan.parent == t {
			orphan.parent = nil
			k.signalTask(orphan, orphan.deathSignal)
		}
	}
	k.children = slices.DeleteFunc(k.children, func(t *task) bool { return t.hasEnded && t.parent == nil })
	if t.parent != nil {
		k.signalTask(t.parent, uintptr(syscall.SIGCHLD))
	}
	k.wake(&k.exits)
}

// signalTask sends a signal to a process. The number 0 is no signal.
func (k *Kernel) signalTask(t *task, number uintptr) {
	switch {
	case t.hasEnded || number == 0:
	case t == k.own:
		k.signal(number)
	default:
		k.out.Add(wire.Record{Op: wire.Signal, A: int64(number), B: int64(t.pid)})
		if syscall.Signal(number) == syscall.SIGKILL {
			k.bury(t, syscall.WaitStatus(number))
		}
	}
}

// isSelected reports whether the first argument of kill or wait4 selects t. A positive number is one process, 0 the
// group of the caller, -1 each other process, and a lower number a group.
func (k *Kernel) isSelected(t *task, selector int) bool {
	switch {
	case selector > 0:
		return t.pid == selector
	case selector == 0:
		return t.group == k.group
	case selector == -1:
		return t != k.task
	}
	return t.group == -selector
}

// kill sends a signal to the selected processes.
func (k *Kernel) kill(c *Call, selector, number uintptr) errno {
	var targets []*task
	for _, t := range append([]*task{k.own}, k.children...) {
		if k.isSelected(t, int(int32(selector))) {
			targets = append(targets, t)
		}
	}
	switch {
	case len(targets) == 0:
		return syscall.ESRCH
	case number >= uintptr(len(k.actions)):
		return syscall.EINVAL
	case slices.ContainsFunc(targets, func(t *task) bool { return !k.canSignal(t, syscall.Signal(number)) }):
		return k.unsupported(c, "a signal that stops the process")
	}
	for _, t := range targets {
		k.signalTask(t, number)
	}
	if k.exited && k.served == nil {
		k.wait(new(queue))
	}
	return 0
}

// canSignal reports whether the effect of a signal on t is simulated. The world stops a child by taking no steps for
// it, so it cannot stop the caller in the middle of its step, and must be sure that the signal has no handler.
func (k *Kernel) canSignal(t *task, s syscall.Signal) bool {
	switch s {
	case syscall.SIGSTOP:
		return t != k.own && t != k.task
	case syscall.SIGTSTP, syscall.SIGTTIN, syscall.SIGTTOU:
		return t == k.own && k.actions[s] != signalDefault
	}
	return true
}

// waitCall handles wait4 and waitid.
func (k *Kernel) waitCall(c *Call) (int, errno) {
	const anyChild, oneChild = 0, 1
	selector := int(int32(c.arg[0]))
	options := c.arg[2]
	simulated := uintptr(syscall.WNOHANG)
	if c.trap == syscall.SYS_WAITID {
		selector = int(int32(c.arg[1]))
		if c.arg[0] == anyChild {
			selector = -1
		}
		options = c.arg[3] ^ syscall.WEXITED // that option is required
		simulated |= syscall.WNOWAIT
	}
	switch {
	case !k.controls.testing:
		return 0, k.unsupported(c, "")
	case options&^simulated != 0 || c.trap == syscall.SYS_WAITID && c.arg[0] > oneChild:
		return 0, k.unsupported(c, "these options")
	}
	t, err := k.await(selector, options)
	switch {
	case t == nil:
		return 0, err
	case c.trap == syscall.SYS_WAITID:
		if info := pointer[childInfo](c, 2); info != nil {
			*info = t.info()
		}
		return 0, 0
	}
	if status := pointer[syscall.WaitStatus](c, 1); status != nil {
		*status = t.status
	}
	return t.pid, 0
}

// await waits for the end of a selected child of the caller. Under WNOHANG it returns nil if none has ended.
func (k *Kernel) await(selector int, options uintptr) (*task, errno) {
	isCandidate := func(t *task) bool { return t.parent == k.task && k.isSelected(t, selector) }
	for slices.ContainsFunc(k.children, isCandidate) {
		if i := slices.IndexFunc(k.children, func(t *task) bool { return isCandidate(t) && t.hasEnded }); i >= 0 {
			t := k.children[i]
			if options&syscall.WNOWAIT == 0 {
				k.children = slices.Delete(k.children, i, i+1)
			}
			return t, 0
		}
		if options&syscall.WNOHANG != 0 {
			return nil, 0
		}
		k.wait(&k.exits)
	}
	return nil, syscall.ECHILD
}

// childInfo is the start of a siginfo_t for SIGCHLD.
type childInfo struct{ signal, _, code, _, pid, _, status int32 }

func (t *task) info() childInfo {
	const exited, killed = 1, 2
	info := childInfo{signal: int32(syscall.SIGCHLD), code: exited, pid: int32(t.pid),
		status: int32(t.status.ExitStatus())}
	if t.status.Signaled() {
		info.code = killed
		info.status = int32(t.status.Signal())
	}
	return info
}
