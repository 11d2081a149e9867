//go:build linux && (amd64 || arm64)

package kernel

import (
	"math/rand/v2"
	"path"
	"runtime"
	"slices"
	"strconv"
	"strings"
	"time"
	"unsafe"

	"schism/scenarios/programs/internal/guest/wire"
)

const (
	second = int64(time.Second)
	// fuel is the number of scheduling points in a step. A step that spends it takes busyStep of virtual time, so that
	// a loop that polls a lock or the clock ends. After maxBusySteps of them in a row, the program counts as hung.
	fuel         = 20_000
	busyStep     = int64(time.Millisecond)
	maxBusySteps = 2000
)

// Computing takes no virtual time, so a goroutine would never be overtaken by a message or a sync. Lags make up for
// that. They are concentrated on a few places in each process, since a race usually needs a long delay at one place.
const (
	// One in slowSites places is slow. A goroutine that passes it lags with a chance of 1 in 2.
	slowSites = 3
	// All lags together take at most one part in lagShare of the time, and those of one place half of that.
	lagShare = 4
)

// scheduler holds the state of lags and of busy steps.
type scheduler struct {
	maxLag    int64
	lagRandom *rand.Rand
	// sites maps the return addresses at a scheduling point to its place, or to nil if goroutines do not lag there.
	sites     map[[2]uintptr]*site
	nextLag   int64
	sleepers  []*sleeper
	busySteps int
}

// site is a place in the program at which goroutines lag.
type site struct {
	name    string
	nextLag int64
}

type sleeper struct {
	queue
	until int64
}

// queue holds blocked goroutines.
type queue []unsafe.Pointer

func (k *Kernel) wait(q *queue) {
	*q = append(*q, nil)
	k.runtime.Park(&(*q)[len(*q)-1])
}

func (k *Kernel) wake(q *queue) {
	for _, g := range *q {
		k.runtime.Ready(g)
	}
	*q = (*q)[:0]
}

func (k *Kernel) sleep(d int64) {
	s := &sleeper{until: k.now + max(d, 1)}
	k.sleepers = append(k.sleepers, s)
	k.wait(&s.queue)
}

// run runs the program for one step, and returns the time of the next one, or 0 if it only waits for input.
func (k *Kernel) run() int64 {
	if k.exited {
		return 0
	}
	k.expire()
	k.controls.fuel, k.controls.watch = fuel, k.maxLag > 0 || k.busySteps >= maxBusySteps
	next, busy := k.runtime.Run(k.now)
	if k.logged > k.logLimit && !k.exited { // by println, which makes no system call
		k.stop(wire.Record{A: wire.LogFlood, B: k.logLimit})
	}
	if busy {
		k.busySteps++
		return k.now + busyStep
	}
	if len(k.sleepers) == 0 {
		k.busySteps = 0
	}
	return earlier(next, k.expire())
}

// expire handles the timers of the kernel that are due, and returns the time of the next one, or 0.
func (k *Kernel) expire() (next int64) {
	k.sleepers = slices.DeleteFunc(k.sleepers, func(s *sleeper) bool {
		if s.until > k.now {
			next = earlier(next, s.until)
			return false
		}
		k.wake(&s.queue)
		return true
	})
	for _, d := range k.fds {
		if s := d.socket(); s != nil {
			next = earlier(next, earlier(k.expireDeadlines(d, s), k.expireConnection(s)))
		}
	}
	return next
}

// earlier returns the earlier of two times, of which 0 is never.
func earlier(a, b int64) int64 {
	if a == 0 || b == 0 {
		return a + b
	}
	return min(a, b)
}

// schedulingPoint is called before a lock, a channel operation, a reading of the clock or a system call.
func (k *Kernel) schedulingPoint(callers [2]uintptr) {
	if k.busySteps >= maxBusySteps && k.controls.fuel < fuel/2 { // by now, only the culprits are running
		k.exit(wire.Spinning, maxBusySteps*fuel, "")
	}
	k.lag(callers, func() string { return placeOf(callers) })
}

// lagBefore may delay a call that changes a file, so that a crash can fall between two such calls.
func (k *Kernel) lagBefore(trap uintptr, name string) {
	k.lag([2]uintptr{trap}, func() string { return "before " + name })
}

// lag may delay the calling goroutine. name describes the place with the given key, or returns "" to exclude it.
func (k *Kernel) lag(key [2]uintptr, name func() string) {
	if k.maxLag == 0 || k.now < k.nextLag {
		return
	}
	s, seen := k.sites[key]
	if !seen {
		if k.lagRandom.IntN(slowSites) == 0 {
			if name := name(); name != "" {
				s = &site{name: name}
			}
		}
		k.sites[key] = s
	}
	if s == nil || k.now < s.nextLag || k.lagRandom.IntN(2) == 0 {
		return
	}
	d := (1 + k.lagRandom.Int64N(100)) * k.maxLag / 100
	k.nextLag, s.nextLag = k.now+lagShare*d, k.now+2*lagShare*d
	k.note("a goroutine "+s.name, "lags "+time.Duration(d).String())
	k.sleep(d)
}

// standardLibrary lists the top directories of the standard library that have scheduling points.
const standardLibrary = " compress context crypto database encoding expvar go hash html internal io log math mime " +
	"net os reflect regexp strings syscall text unique vendor "

// placeOf returns "at store.go:31" for the caller of a scheduling point, or "" if it is in the standard library.
func placeOf(callers [2]uintptr) string {
	for frames, more := runtime.CallersFrames(callers[:]), true; more; {
		var f runtime.Frame
		f, more = frames.Next()
		switch top, _, _ := strings.Cut(f.File, "/"); {
		case top == "runtime" || top == "sync" || top == "time":
		case top == "" || strings.Contains(standardLibrary, " "+top+" "):
			return ""
		default:
			return "at " + path.Base(f.File) + ":" + strconv.Itoa(f.Line)
		}
	}
	return ""
}
