//go:build linux && (amd64 || arm64)

package kernel

import (
	"cmp"

	"schism/scenarios/programs/internal/guest/wire"
)

// interruptions holds the state for reporting and selecting the switches and delays of a run, so that it can be shrunk.
// Each is identified by its [Goroutine.Point].
type interruptions struct {
	mode wire.Mode
	// The mode Listed allows these switches, and has these delays with their durations.
	listedSwitches map[uint64]bool
	listedDelays   map[uint64]int64
	listsDelays    bool
	// delayedUntil is the latest end of a delay that takes time.
	delayedUntil int64
	// places caches placeOf.
	places map[[3]uintptr]string
}

// list handles an Interruption record.
func (k *Kernel) list(r wire.Record) {
	if k.listedSwitches == nil {
		k.listedSwitches, k.listedDelays = map[uint64]bool{}, map[uint64]int64{}
	}
	if r.B == 0 {
		k.listedSwitches[uint64(r.A)] = true
	} else {
		k.listedDelays[uint64(r.A)], k.listsDelays = r.B, true
	}
}

// maySwitch reports whether the scheduler may carry out a switch that it has drawn.
func (k *Kernel) maySwitch(callers [3]uintptr) bool {
	g := k.runtime.Current()
	if k.mode == wire.Listed && !k.listedSwitches[g.Point] {
		return false
	}
	place := k.cachedPlace(callers)
	if place == "" && k.mode == wire.Listed { // a drawn run has too many switches for this
		place = innermostPlace()
	}
	k.reportInterruption(g, g.Point, place, 0)
	return true
}

// moment is added to the point of a delay, since a system call has two moments for one.
type moment uint64

const (
	atPoint moment = iota
	beforeChange
)

// momentOf returns the moment of a lag. The key of one before a change of a file is only the number of the call.
func momentOf(key [2]uintptr) moment { return moment(bit(key[1] == 0)) * beforeChange }

func (k *Kernel) delayIfListed(m moment, name func() string) {
	if d := k.listedDelays[k.runtime.Current().Point+uint64(m)]; d != 0 {
		k.delay(m, cmp.Or(name(), innermostPlace()), d)
	}
}

// delay blocks the calling goroutine for the duration d.
func (k *Kernel) delay(m moment, place string, d int64) { k.sleep(k.beginDelay(m, place, d)) }

// beginDelay records a delay of the calling goroutine, and returns the duration that it really takes.
func (k *Kernel) beginDelay(m moment, place string, d int64) int64 {
	g := k.runtime.Current()
	if g.InBubble && k.isSolo { // its clock cannot advance meanwhile, so a duration would only use up the test's time
		d = 1
	}
	if d > 1 {
		k.delayedUntil = max(k.delayedUntil, k.now+d)
	}
	if k.mode != wire.Drawn {
		k.reportInterruption(g, g.Point+uint64(m), place, d)
	}
	return d
}

func (k *Kernel) reportInterruption(g Goroutine, point uint64, place string, d int64) {
	k.out.Add(wire.Record{Op: wire.Interruption, A: int64(point), B: d, C: int64(g.Number), S: place,
		Data: []byte(k.cachedPlace([3]uintptr{g.Creator}))})
}

func (k *Kernel) cachedPlace(callers [3]uintptr) string {
	if k.places == nil {
		k.places = map[[3]uintptr]string{}
	}
	place, ok := k.places[callers]
	if !ok {
		place = placeOf(callers[0], callers[1], callers[2])
		k.places[callers] = place
	}
	return place
}
