//go:build linux && (amd64 || arm64)

package kernel

import (
	"math"
	"syscall"
)

const (
	kernelRelease = "6.0.0"
	// cpus is also the result of runtime.NumCPU.
	cpus = 2

	// resources is the number of kinds of limits.
	resources = 16
	unlimited = ^uint64(0)
	// The first limit for descriptors, and the highest that a process can set.
	defaultDescriptors, maxDescriptors = 1 << 16, 1 << 20
)

func defaultLimits() (limits [resources]syscall.Rlimit) {
	for i := range limits {
		limits[i] = syscall.Rlimit{Cur: unlimited, Max: unlimited}
	}
	limits[syscall.RLIMIT_NOFILE] = syscall.Rlimit{Cur: defaultDescriptors, Max: defaultDescriptors}
	return limits
}

// resourceCall handles the calls on limits, processors and sleep.
func (k *Kernel) resourceCall(c *Call) (int, errno) {
	switch c.trap {
	case syscall.SYS_GETRLIMIT:
		return 0, k.limit(c, c.arg[0], nil, pointer[syscall.Rlimit](c, 1))
	case syscall.SYS_SETRLIMIT:
		return 0, k.limit(c, c.arg[0], pointer[syscall.Rlimit](c, 1), nil)
	case syscall.SYS_PRLIMIT64:
		if k.taskWith(c.arg[0]) != k.task {
			return 0, k.unsupported(c, "another process")
		}
		if !k.isSelf(c.arg[0]) {
			return 0, syscall.ESRCH
		}
		return 0, k.limit(c, c.arg[1], pointer[syscall.Rlimit](c, 2), pointer[syscall.Rlimit](c, 3))
	case syscall.SYS_SCHED_GETAFFINITY:
		switch {
		case c.arg[1] == 0 || c.arg[1]%8 != 0:
			return 0, syscall.EINVAL
		case !k.isSelf(c.arg[0]):
			return 0, syscall.ESRCH
		}
		*pointer[uint64](c, 2) = 1<<cpus - 1
		return 8, 0
	case sysGetcpu:
		for i := range 2 { // the processor and its NUMA node
			if p := pointer[uint32](c, i); p != nil {
				*p = 0
			}
		}
	case syscall.SYS_GETPRIORITY:
		return 20, 0 // a nice value of 0
	case syscall.SYS_TIMES:
		if t := pointer[syscall.Tms](c, 0); t != nil {
			*t = syscall.Tms{}
		}
		return int(k.now / (second / 100)), 0
	case syscall.SYS_CLOCK_GETRES:
		if _, err := k.clock(c); err != 0 {
			return 0, err
		}
		if t := pointer[syscall.Timespec](c, 1); t != nil {
			*t = syscall.Timespec{Nsec: 1}
		}
	case syscall.SYS_NANOSLEEP:
		return 0, k.nanosleep(pointer[syscall.Timespec](c, 0), 0)
	case syscall.SYS_CLOCK_NANOSLEEP:
		const absolute = 1
		now, err := k.clock(c)
		if err != 0 {
			return 0, err
		}
		return 0, k.nanosleep(pointer[syscall.Timespec](c, 2), now*int64(c.arg[1]&absolute))
	default:
		return 0, k.unsupported(c, "")
	}
	return 0, 0
}

func (k *Kernel) isSelf(pid uintptr) bool { return pid == 0 || int(pid) == k.pid }

// limit stores the limit of a resource in old, and replaces it with next; either may be nil. Only the limit for
// descriptors is enforced. The others bound resources of which the process uses none, by its own account.
func (k *Kernel) limit(c *Call, resource uintptr, next, old *syscall.Rlimit) errno {
	if resource >= resources {
		return syscall.EINVAL
	}
	before := k.limits[resource]
	switch {
	case next == nil:
	case next.Cur > next.Max:
		return syscall.EINVAL
	case resource == syscall.RLIMIT_NOFILE && next.Max > maxDescriptors:
		return syscall.EPERM
	case resource == syscall.RLIMIT_FSIZE && next.Cur < maxFileSize:
		return k.unsupported(c, "RLIMIT_FSIZE")
	default:
		k.limits[resource] = *next
	}
	if old != nil {
		*old = before
	}
	return 0
}

// clock returns the time of the clock in the first argument. Those for CPU time run as the monotonic one does.
func (k *Kernel) clock(c *Call) (int64, errno) {
	const realtime, realtimeCoarse, realtimeAlarm, removed, atomicTime = 0, 5, 8, 10, 11
	switch id := int32(c.arg[0]); {
	case id == realtime || id == realtimeCoarse || id == realtimeAlarm || id == atomicTime:
		return k.controls.wall, 0
	case id == removed || id > atomicTime:
		return 0, syscall.EINVAL
	}
	return k.now, 0
}

// nanosleep sleeps for the duration t, less the given nanoseconds.
func (k *Kernel) nanosleep(t *syscall.Timespec, less int64) errno {
	if t.Sec < 0 || t.Nsec < 0 || t.Nsec >= second {
		return syscall.EINVAL
	}
	k.sleep(min(t.Sec, math.MaxInt64/2/second)*second + t.Nsec - less)
	return 0
}
