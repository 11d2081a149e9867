//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"
	"runtime"
	"slices"

	"schism/scenarios/programs/internal/guest/wire"
)

// The steps with a mutex, in the order of the overlay's constants.
const (
	lockWanted = iota
	lockTaken
	lockReleased
	lockTakenToRead
	lockReleasedByReader
)

// locks holds the holders of the program's mutexes, if they are tracked. A mutex is known by its address, which is no
// reference: a leaked goroutine must not become reachable. No key is deleted; see [Kernel.configureSolo].
type locks struct {
	holds map[uintptr][]hold
	// wanted maps a goroutine to the mutex for which it may be waiting, or to 0.
	wanted map[int64]uintptr
}

type hold struct {
	goroutine int64
	reads     bool
	callers   [16]uintptr
}

func newLocks() locks { return locks{holds: map[uintptr][]hold{}, wanted: map[int64]uintptr{}} }

// trackLock handles a step of the calling goroutine with the mutex at the address m.
func (k *Kernel) trackLock(m, step uintptr) {
	l := &k.tests.locks
	caller := int64(k.runtime.Current().Number)
	switch step {
	case lockWanted:
		l.wanted[caller] = m
	case lockTaken, lockTakenToRead:
		h := hold{goroutine: caller, reads: step == lockTakenToRead}
		runtime.Callers(0, h.callers[:])
		l.wanted[caller] = 0
		l.holds[m] = append(l.holds[m], h)
	default:
		l.release(m, caller, step == lockReleasedByReader)
	}
}

// release removes the hold of a goroutine, or else the oldest one, since any goroutine may unlock a mutex.
func (l *locks) release(m uintptr, goroutine int64, reads bool) {
	holds := l.holds[m]
	i := slices.IndexFunc(holds, func(h hold) bool { return h.reads == reads && h.goroutine == goroutine })
	if i < 0 {
		i = slices.IndexFunc(holds, func(h hold) bool { return h.reads == reads })
	}
	if i >= 0 {
		l.holds[m] = slices.Delete(holds, i, i+1)
	}
}

// holdersFor returns the holders of the mutex for which a goroutine waits.
func (l *locks) holdersFor(goroutine int64) (holders []wire.Holder) {
	for _, h := range l.holds[l.wanted[goroutine]] {
		holder := wire.Holder{Goroutine: h.goroutine, Reads: h.reads}
		frames := runtime.CallersFrames(h.callers[:])
		for more := true; more && holder.Place == ""; {
			var f runtime.Frame
			f, more = frames.Next()
			if isProgram(f) {
				holder.Place = lineOf(f)
			}
		}
		holders = append(holders, holder)
	}
	return holders
}

// stacks returns the stack of the caller or those of all goroutines, with the kernel's frames, as far as they fit in b.
func (k *Kernel) stacks(b []byte, all bool) []byte {
	hidden := k.controls.hidesKernel
	k.controls.hidesKernel = false
	b = b[:runtime.Stack(b, all)]
	k.controls.hidesKernel = hidden
	return b
}

// reportStacks answers a Stacks record.
func (k *Kernel) reportStacks(onlyLeaks bool) {
	const stackSize, maxSize = 4 << 10, 256 << 20
	size := 1 << 20
	var waiters []wire.Waiter
	if k.controls.testing {
		waiters = k.runtime.Waiters()
		if onlyLeaks && len(waiters) > 0 { // the collection costs as much as a short test
			k.runtime.FindLeaks()
			waiters = k.runtime.Waiters()
		}
		size = min(size+runtime.NumGoroutine()*stackSize, maxSize)
	}
	mayHaveLeaked := func(w wire.Waiter) bool { return w.Leaked || w.ForLock && k.tests.settled }
	if onlyLeaks && !slices.ContainsFunc(waiters, mayHaveLeaked) {
		return
	}
	k.out.Add(wire.Record{Op: wire.Stacks, Data: k.stacks(make([]byte, size), true)})
	slices.SortFunc(waiters, func(a, b wire.Waiter) int { return cmp.Compare(a.Goroutine, b.Goroutine) })
	for _, w := range waiters {
		w.Settled = k.tests.settled
		w.IsLate = k.tests.endedAt != 0 && w.Since > k.tests.endedAt+lateWait
		w.IsLong = k.isChild && k.now-w.Since > wire.LongWait
		if w.ForLock {
			w.Holders = k.tests.holdersFor(w.Goroutine)
		}
		k.out.Add(w.Record())
	}
}
