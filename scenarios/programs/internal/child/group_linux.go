package child

import (
	"os"
	"runtime"
	"slices"
	"strconv"
	"sync"
	"time"
	"unsafe"

	"golang.org/x/sys/unix"
)

// Group keeps the processes of one world, and the thread that steps them, on one CPU. Only one of them runs at a time,
// and waking another CPU for each step would cost about as much as the step. The zero value is ready.
//
// Pinning affects only the speed, so its errors are ignored. It is off if GOMAXPROCS is set.
type Group struct {
	processes []int
	// thread is the pinned thread, or 0.
	thread, cpu int
	steps       int
	// earlierTime is the CPU time of the threads that the group has freed, while it had them. pinnedAt is the reading
	// of the current thread's CPU clock when the group got it.
	earlierTime, pinnedAt time.Duration
}

// ThreadTime returns the CPU time that the stepping thread has used while the group had processes. It returns 0 if
// pinning is off, since the caller then has no thread of its own.
func (g *Group) ThreadTime() time.Duration {
	if g.thread == 0 {
		return g.earlierTime
	}
	return g.earlierTime + threadTime(g.thread) - g.pinnedAt
}

// rebalanceEvery is the number of steps after which Linux may move a group to an idle CPU.
const rebalanceEvery = 1000

// allowed returns the CPUs that this process may use.
var allowed = sync.OnceValue(func() *unix.CPUSet {
	var set unix.CPUSet
	_ = unix.SchedGetaffinity(0, &set)
	return &set
})

// load counts the groups of this process on each CPU.
var load struct {
	sync.Mutex
	groups [8 * unsafe.Sizeof(unix.CPUSet{})]int
}

// add adds a process that has just started.
func (g *Group) add(pid int) {
	g.claimThread()
	g.processes = append(g.processes, pid)
	if g.thread != 0 {
		g.pinProcess(pid)
	}
}

// rejoin adds the processes again that the group had last. They are still on its last CPU, and have one thread each.
func (g *Group) rejoin(pids ...int) {
	before := g.cpu
	g.claimThread()
	g.processes = append(g.processes, pids...)
	if g.cpu != before {
		for _, pid := range pids {
			g.pinThread(pid)
		}
	}
}

// replace replaces a process, if the group has it, by one that is on the group's CPU already.
func (g *Group) replace(old, pid int) {
	g.processes = append(g.processes, pid)
	g.remove(old)
}

// claimThread pins the calling thread before the first process is added.
func (g *Group) claimThread() {
	if len(g.processes) == 0 && allowed().Count() > 1 && os.Getenv("GOMAXPROCS") == "" {
		runtime.LockOSThread()
		g.thread = unix.Gettid()
		g.pinnedAt = threadTime(g.thread)
		g.cpu = claim()
		g.pinThread(g.thread)
	}
}

// remove removes a process. The last one frees the thread.
func (g *Group) remove(pid int) {
	g.processes = slices.DeleteFunc(g.processes, func(p int) bool { return p == pid })
	if len(g.processes) > 0 || g.thread == 0 {
		return
	}
	g.earlierTime = g.ThreadTime()
	release(g.cpu)
	_ = unix.SchedSetaffinity(g.thread, allowed())
	if unix.Gettid() == g.thread {
		runtime.UnlockOSThread()
	}
	g.thread = 0
}

// step counts a step. Now and then it frees the thread for a few steps, and then the processes follow it.
func (g *Group) step() {
	const free = 4
	if g.thread == 0 {
		return
	}
	g.steps++
	switch g.steps {
	case rebalanceEvery - free:
		_ = unix.SchedSetaffinity(g.thread, allowed())
	case rebalanceEvery:
		before := g.cpu
		release(before)
		g.cpu = claim()
		g.steps = 0
		g.pinThread(g.thread)
		if g.cpu != before {
			for _, pid := range g.processes {
				g.pinProcess(pid)
			}
		}
	}
}

func (g *Group) pinThread(id int) {
	var set unix.CPUSet
	set.Set(g.cpu)
	_ = unix.SchedSetaffinity(id, &set)
}

func (g *Group) pinProcess(pid int) {
	g.pinThread(pid) // first, since new threads inherit the setting
	threads, _ := os.ReadDir("/proc/" + strconv.Itoa(pid) + "/task")
	for _, t := range threads {
		if id, err := strconv.Atoi(t.Name()); err == nil && id != pid {
			g.pinThread(id)
		}
	}
}

// claim returns the caller's CPU, or one with fewer groups, and counts a group on it.
func claim() int {
	var current uint32
	_, _, _ = unix.RawSyscall(unix.SYS_GETCPU, uintptr(unsafe.Pointer(&current)), 0, 0)
	load.Lock()
	defer load.Unlock()
	best := int(current) % len(load.groups)
	for cpu, groups := range &load.groups {
		if groups < load.groups[best] && allowed().IsSet(cpu) {
			best = cpu
		}
	}
	load.groups[best]++
	return best
}

func release(cpu int) {
	load.Lock()
	defer load.Unlock()
	load.groups[cpu]--
}
