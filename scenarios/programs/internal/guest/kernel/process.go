//go:build linux && (amd64 || arm64)

package kernel

import (
	"math/rand/v2"
	"runtime"
	"strings"
	"syscall"

	"schism/scenarios/programs/internal/guest/wire"
)

// The actions for a signal; any other value is a handler.
const (
	signalDefault = iota
	signalIgnore
)

// process holds the signals and the standard streams of the program.
type process struct {
	hostName string
	entropy  *rand.Rand
	exited   bool
	// showedArgs is set once the program has opened the file with its arguments.
	showedArgs bool
	// tolerant makes unsupported calls return ENOSYS instead of ending the process.
	tolerant bool
	// started is the monotonic time of the first step.
	started int64

	actions       [65]uintptr
	signals       []uintptr
	signalReaders queue

	logged, logLimit int64
	// maxGoroutines is 0 for no limit.
	maxGoroutines  int64
	control        []byte
	hasPipes       bool // the standard input and output are the control device
	controlReaders queue
}

// stop ends the process with an Exit record. No goroutine gets the turn again.
func (k *Kernel) stop(r wire.Record) {
	k.log(nil)
	k.collectAllStores()
	r.Op = wire.Exit
	k.out.Add(r)
	k.exited = true
	k.controls.fuel = 0
}

// exit ends the process with the stack of the calling goroutine. It does not return.
func (k *Kernel) exit(cause, number int64, text string) {
	if k.served != nil {
		k.abandon(wire.CallResult{Outcome: wire.Exits, Cause: cause, Value: number, Text: text})
	}
	if cause == wire.Unsupported && k.isLingering() {
		k.wait(new(queue)) // the tests have passed without this call
	}
	k.noteOfCaller(wire.TestExits, "")
	k.stop(wire.Record{A: cause, B: number, C: int64(bit(k.hasJustFailed())), S: text,
		Data: k.stacks(make([]byte, 32<<10), false)})
	k.wait(new(queue))
}

// unsupported refuses a system call, or the given variant of it.
func (k *Kernel) unsupported(c *Call, variant string) errno {
	if !k.tolerant {
		k.exit(wire.Unsupported, int64(c.trap), variant)
	}
	return syscall.ENOSYS
}

// probed is unsupported for a call that Go's standard library tries first, and replaces by equivalent ones after err.
func (k *Kernel) probed(c *Call, variant string, err errno) errno {
	if k.isCalledByLibrary() {
		return err
	}
	return k.unsupported(c, variant)
}

func (k *Kernel) isCalledByLibrary() bool {
	if k.served != nil {
		return k.served.request.ByLibrary
	}
	return calledByLibrary()
}

// calledByLibrary reports whether the first caller outside the kernel and the package syscall is an internal package of
// the standard library.
func calledByLibrary() bool {
	var callers [16]uintptr
	frames := runtime.CallersFrames(callers[:runtime.Callers(0, callers[:])])
	for more := true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		if !strings.HasPrefix(f.Function, "runtime.") && !strings.HasPrefix(f.Function, "syscall.") &&
			!strings.HasPrefix(f.Function, "internal/schism/") {
			return strings.HasPrefix(f.Function, "internal/")
		}
	}
	return false
}

func (k *Kernel) signal(number uintptr) {
	switch k.actions[number] {
	case signalIgnore:
	case signalDefault:
		switch s := syscall.Signal(number); s { // a Go program ignores the others
		case syscall.SIGHUP, syscall.SIGINT, syscall.SIGQUIT, syscall.SIGABRT, syscall.SIGKILL, syscall.SIGTERM,
			syscall.SIGILL, syscall.SIGTRAP, syscall.SIGBUS, syscall.SIGFPE, syscall.SIGSEGV, syscall.SIGSYS:
			k.stop(wire.Record{A: wire.Signaled, B: int64(number), S: s.String()})
		}
	default:
		k.signals = append(k.signals, number)
		k.wake(&k.signalReaders)
	}
}

func (k *Kernel) setAction(number, action uintptr) {
	if number > 0 && number < uintptr(len(k.actions)) && syscall.Signal(number) != syscall.SIGKILL {
		k.actions[number] = action
	}
}

// processCall handles exits, signals and child processes.
func (k *Kernel) processCall(c *Call) (int, errno) {
	switch c.trap {
	case trapExit, syscall.SYS_EXIT_GROUP:
		k.exit(wire.Exited, int64(c.arg[0]), "")
	case trapPanic: // the runtime has printed the value, from the given offset on
		printed := k.runtime.Printed()
		k.log(printed)
		k.exit(wire.Panicked, 0, strings.TrimSuffix(string(printed[c.arg[0]:]), "\n"))
	case trapSignalAction:
		k.setAction(c.arg[0], c.arg[1])
	case syscall.SYS_RT_SIGACTION:
		if c.arg[0] == 0 || c.arg[0] >= uintptr(len(k.actions)) {
			return 0, syscall.EINVAL
		}
		before := k.actions[c.arg[0]]
		if handler := pointer[uintptr](c, 1); handler != nil {
			k.setAction(c.arg[0], *handler)
		}
		if old := pointer[[4]uintptr](c, 2); old != nil {
			*old = [4]uintptr{before}
		}
	case trapSignalWait:
		for len(k.signals) == 0 {
			k.wait(&k.signalReaders)
		}
		first := k.signals[0]
		k.signals = k.signals[1:]
		return int(first), 0
	case trapBrokenPipe: // a write to the standard output or error has failed with EPIPE
		if k.actions[syscall.SIGPIPE] == signalDefault {
			k.exit(wire.Signaled, int64(syscall.SIGPIPE), syscall.SIGPIPE.String())
		}
		k.signal(uintptr(syscall.SIGPIPE))
	case syscall.SYS_EXECVE:
		return k.execve(c)
	case trapSpawn:
		return k.spawn(c)
	case syscall.SYS_WAIT4, syscall.SYS_WAITID:
		return k.waitCall(c)
	case syscall.SYS_KILL, syscall.SYS_TKILL:
		return 0, k.kill(c, c.arg[0], c.arg[1])
	case syscall.SYS_TGKILL:
		return 0, k.kill(c, c.arg[1], c.arg[2])
	}
	return 0, 0
}

// infoCall handles questions about the process and its host. The process belongs to root.
func (k *Kernel) infoCall(c *Call) (int, errno) {
	switch c.trap {
	case syscall.SYS_GETPID, syscall.SYS_GETTID:
		return k.pid, 0
	case syscall.SYS_GETPPID:
		return k.parentPid(), 0
	case syscall.SYS_GETPGID:
		return k.taskWith(c.arg[0]).group, 0
	case syscall.SYS_GETSID:
		return k.taskWith(c.arg[0]).session, 0
	case syscall.SYS_GETUID, syscall.SYS_GETEUID, syscall.SYS_GETGID, syscall.SYS_GETEGID, syscall.SYS_GETGROUPS,
		syscall.SYS_SCHED_YIELD:
	case syscall.SYS_GETRESUID, syscall.SYS_GETRESGID:
		*pointer[uint32](c, 0) = 0
		*pointer[uint32](c, 1) = 0
		*pointer[uint32](c, 2) = 0
	case sysGetrandom:
		return randomDevice.read(k, c.bytes(0))
	case syscall.SYS_UMASK:
		old := k.umask
		k.umask = c.arg[0] & 0o777
		return int(old), 0
	case syscall.SYS_GETCWD:
		return k.getcwd(c.bytes(0))
	case syscall.SYS_UNAME:
		for i, s := range [...]string{"Linux", k.hostName, kernelRelease, "schism", machineName} {
			copy(pointer[[6][65]byte](c, 0)[i][:], s+"\x00")
		}
	case syscall.SYS_GETRUSAGE:
		*pointer[syscall.Rusage](c, 1) = syscall.Rusage{}
	case syscall.SYS_SYSINFO:
		memory := uint64(k.controls.memory)
		*pointer[syscall.Sysinfo_t](c, 0) = syscall.Sysinfo_t{Uptime: k.now / second, Totalram: memory, Freeram: memory,
			Procs: 1, Unit: 1}
	case syscall.SYS_GETTIMEOFDAY:
		if t := pointer[syscall.Timeval](c, 0); t != nil {
			*t = syscall.NsecToTimeval(k.controls.wall)
		}
	case syscall.SYS_CLOCK_GETTIME:
		now, err := k.clock(c)
		if err != 0 {
			return 0, err
		}
		*pointer[syscall.Timespec](c, 1) = syscall.NsecToTimespec(now)
	case sysTime:
		if t := pointer[int64](c, 0); t != nil {
			*t = k.controls.wall / second
		}
		return int(k.controls.wall / second), 0
	default:
		return k.resourceCall(c)
	}
	return 0, 0
}
