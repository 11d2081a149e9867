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
	// listedHold is the point of the listed delay that is a hold, or 0.
	listedHold uint64
	// reportsChanges is [wire.SchedulingRules.ReportsChanges].
	reportsChanges bool
	// places caches placeOf.
	places map[[3]uintptr]string
}

// configureInterruptions handles a Scheduling record.
func (k *Kernel) configureInterruptions(rules wire.SchedulingRules) {
	k.mode = rules.Mode
	k.reportsChanges = rules.ReportsChanges
	k.controls.asks = k.mode != wire.Drawn
	k.controls.parksIdle = !k.isSolo // only a world knows which loops are idle
	k.maxPollers = rules.MaxPollers
	if rules.HidesLayout {
		k.controls.layoutSeed = k.controls.user | 1
	}
	k.controls.key = k.controls.sched | 1
	// A goroutine of the program that made or emptied one of these maps would draw from the program's random numbers,
	// and so the mode would change the run.
	k.listedSwitches = map[uint64]bool{}
	k.listedDelays = map[uint64]int64{}
	k.places = map[[3]uintptr]string{}
}

// list handles an Interruption record.
func (k *Kernel) list(i wire.Interrupt) {
	if i.Delay == 0 {
		k.listedSwitches[uint64(i.Point)] = true
	} else {
		k.listedDelays[uint64(i.Point)] = i.Delay
		k.listsDelays = true
	}
	if i.IsHold {
		k.listedHold = uint64(i.Point)
	}
}

// maySwitch reports whether the scheduler may carry out a switch that it has drawn.
func (k *Kernel) maySwitch(m moment, callers [3]uintptr) bool {
	if k.mode == wire.Listed && !k.listedSwitches[k.runtime.Current().Point+uint64(m)] {
		return false
	}
	place := k.cachedPlace(callers)
	if place == "" && k.mode == wire.Listed { // a drawn run has too many switches for this
		place = k.lines.innermostPlace()
	}
	k.reportInterruption(m, place, 0)
	return true
}

// moment is added to the point of an interruption. A system call has two moments for a delay, and each point has a
// second kind of switch, at which a timer fires.
type moment uint64

const (
	atPoint moment = iota
	beforeChange
	withTimer
)

// momentOf returns the moment of a lag. The key of one before a change of a file is only the number of the call.
func momentOf(key [2]uintptr) moment { return moment(bit(key[1] == 0)) * beforeChange }

func (k *Kernel) delayIfListed(m moment, name func() string) {
	point := k.runtime.Current().Point + uint64(m)
	d := k.listedDelays[point]
	if d == 0 {
		return
	}
	place := cmp.Or(name(), k.lines.innermostPlace())
	if point == k.listedHold {
		k.holdBack(place)
		return
	}
	if !k.isSolo && d > 1 { // the shortest delay only lets the other goroutines go first
		k.noteLag(place, d)
	}
	k.delay(m, place, d)
}

// delay blocks the calling goroutine for the duration d.
func (k *Kernel) delay(m moment, place string, d int64) { k.sleep(k.beginDelay(m, place, d)) }

// beginDelay records a delay of the calling goroutine, and returns the duration that it really takes.
func (k *Kernel) beginDelay(m moment, place string, d int64) int64 {
	if !k.isSolo {
		if k.mode != wire.Drawn {
			k.reportInterruption(m, place, d)
		}
		return d
	}
	if k.runtime.Current().InBubble { // its clock cannot advance meanwhile, so a duration would only use up time
		d = 1
	}
	d = earlier(d, k.tests.MaxDelay)
	if d > 1 {
		k.controls.pausedUntil = max(k.controls.pausedUntil, k.now+d+wakeTime)
	}
	k.reportInterruption(m, place, d)
	return d
}

// wakeTime is the time after a delay in which a timer still counts as expired during it. The delayed goroutine itself
// finds its timer expired only then.
const wakeTime = millisecond

func (k *Kernel) reportInterruption(m moment, place string, d int64) {
	k.sendInterruption(m, wire.Interrupt{Place: place, Delay: d})
}

// sendInterruption completes an interruption of the calling goroutine, and sends it.
func (k *Kernel) sendInterruption(m moment, i wire.Interrupt) {
	g := k.runtime.Current()
	if m == beforeChange { // it is no scheduling point, so an observation has not seen it
		k.reportPoint()
	}
	k.locateInterruption()
	i.Point = int64(g.Point + uint64(m))
	i.Timer = m == withTimer
	i.At = k.now
	i.Goroutine = int64(g.Number)
	i.Creator = k.cachedPlace([3]uintptr{g.Creator})
	k.addSilently(i.Record())
}

func (k *Kernel) cachedPlace(callers [3]uintptr) string {
	place, ok := k.places[callers]
	if !ok {
		place = placeOf(callers[0], callers[1], callers[2])
		k.places[callers] = place
	}
	return place
}
