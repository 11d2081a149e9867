//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"

	"schism/scenarios/programs/internal/guest/wire"
)

// An idle loop consists of one select whose default case is empty:
//
//	for {
//		select {
//		case <-ticker.C:
//			...
//		default:
//		}
//	}
//
// A pass that takes the default has no effect, and neither has any later pass until another goroutine has run or a
// timer has expired. So the kernel leaves these passes out: it suspends the goroutine until then.
//
// Only the source shows that a default is empty. At run time, the loop looks like a computation that checks for its
// cancellation, which would never end if it were suspended. So the kernel asks the world about each select that often
// takes its default, and treats it like any other polling until it has the answer; see spin.go.

// askAfter is the number of times that a select takes its default before the kernel asks about it.
const askAfter = 100

// idleLoops holds the state of the goroutines that are suspended in idle loops. They are among the pollers.
type idleLoops struct {
	// selects maps the return addresses of the selects that have taken their default.
	selects map[returnAddress]*selectSite
	// idlers counts the suspended goroutines.
	idlers int
	// idleUntil is the first expiry among the timers in their selects, or 0. otherTimer is that of the runtime's next
	// timer at their suspension, or 0. With GODEBUG=asynctimerchan=1, that one can fill a channel without waking any
	// goroutine.
	idleUntil, otherTimer int64
}

// selectSite is a select with a default case.
type selectSite struct {
	defaults int64
	isIdle   bool
	// idleFor is the time for which goroutines have been suspended there.
	idleFor int64
}

// tookDefault handles a select that has taken its default, and reports whether it has suspended the calling goroutine.
// timer is the first expiry among the timers of the select, or 0. isRepeated is set if the goroutine has done nothing
// else since its last suspension.
func (k *Kernel) tookDefault(caller returnAddress, timer int64, isRepeated bool) bool {
	s := k.selects[caller]
	if s == nil {
		s = new(selectSite)
		k.selects[caller] = s
	}
	if !s.isIdle {
		s.defaults++
		if s.defaults == askAfter {
			k.askAboutSelect(caller)
		}
		return false
	}
	if s.idleFor >= namedAge && !k.named {
		k.nameLoop()
	}
	k.idlers++
	k.idleUntil = earlier(k.idleUntil, timer)
	k.otherTimer = earlier(k.otherTimer, k.runtime.NextTimer())
	since := k.now
	if isRepeated {
		k.suspend()
	} else { // the goroutine may have done something that the other pollers must see
		k.wait(&k.pollers)
	}
	s.idleFor += k.now - since
	return true
}

func (k *Kernel) askAboutSelect(caller returnAddress) {
	if f, _ := runtime.CallersFrames([]uintptr{uintptr(caller)}).Next(); isProgram(f) {
		k.addSilently(wire.SelectPlace{ID: int64(caller), File: f.File, Line: f.Line}.Record())
	}
}

// markIdle handles the world's answer that a select is that of an idle loop.
func (k *Kernel) markIdle(place wire.SelectPlace) { k.selects[returnAddress(place.ID)].isIdle = true }

// hasIdleTimerExpired reports whether a timer may have made the select of a suspended goroutine ready.
func (k *Kernel) hasIdleTimerExpired() bool {
	first := earlier(k.idleUntil, k.otherTimer)
	return first != 0 && first <= k.now
}

// areAllIdle reports whether all pollers are in idle loops, and have seen all that has happened so far.
func (k *Kernel) areAllIdle() bool {
	return k.idlers == len(k.pollers) && k.controls.waits == k.seenWaits && !k.hasIdleTimerExpired()
}
