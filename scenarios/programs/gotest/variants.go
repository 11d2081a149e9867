package gotest

import (
	"math/rand/v2"
	"slices"
	"time"

	"schism/scenarios/internal/cases/sites"
	"schism/scenarios/internal/faults/interruptions"
	"schism/scenarios/programs/internal/guest/wire"
	"schism/scenarios/programs/internal/solo"
)

// defaultVariants is the number of variants of a new case.
const defaultVariants = 100

// timerReach is the time within which a timer can fire at a scheduling point. A pause of that length lets it fire too.
const timerReach = 100 * time.Microsecond

// vary turns the run that has found the failure of c into its variant with the given number.
//
// Variant 1 is that run itself, which shows the failure for certain as long as the code is the same. In the others,
// each need becomes a stall at its line, and variant 2 keeps all else. The later ones draw other passes, durations and
// lines of the same functions, and most of them other random numbers. All keep the date and the time of day.
func (c *savedCase) vary(config *solo.Config, number uint64) {
	if number <= 1 {
		return
	}
	r := rand.New(rand.NewPCG(c.seed, number))
	isExact := number == 2
	targets := c.targets
	if c.lostHold != nil && number%2 == 0 { // the other half still looks for needs that are unknown
		targets = []target{*c.lostHold}
	}
	if !isExact && (len(targets) == 0 || r.IntN(4) > 0) {
		seed, settings := draw(r.Uint64(), countedPause)
		config.Seed = seed
		config.Yield = settings.Yield
		config.Policy = pick(r, config.Policy, settings.Policy)
		if len(targets) == 0 && r.IntN(2) == 0 { // the needs may only be unknown
			settings.Hold = config.Hold
			config.Settings = settings
			return
		}
	}
	// The failure may now need a switch that it did not need before.
	if isExact || r.IntN(4) > 0 {
		config.Yield = 0
	}
	config.Lag = 0
	config.Stalls = nil
	if len(targets) > 0 { // they include the hold if the failure needs it
		config.Hold = wire.Hold{}
	}
	for _, t := range targets {
		stall := t.aim()
		if !isExact {
			t.varyStall(r, &stall)
		}
		if stall.At != "" {
			config.Stalls = append(config.Stalls, stall)
		}
	}
	// Locating walks the stack at each scheduling point in the standard library, so it is off if an edit has removed
	// the functions of all needs.
	config.Tests.Locates = len(config.Stalls) > 0
}

// aim returns the stall for t. It has no place if the statement is gone.
func (t target) aim() wire.GoroutineStall {
	stall := wire.GoroutineStall{At: t.place(), Pass: t.pass, For: int64(max(t.delay, interruptions.Overtake))}
	if t.timer {
		stall.For = int64(timerReach)
	}
	return stall
}

// varyStall draws the parts of a stall that an edit may have shifted.
func (t target) varyStall(r *rand.Rand, stall *wire.GoroutineStall) {
	others := yielding(t.lines)
	if len(t.below) > 0 { // each group gets an equal share, so that many lines below cannot crowd out the likely ones
		groups := [][]sites.Line{others, t.below, t.alike}
		others = pick(r, slices.DeleteFunc(groups, func(lines []sites.Line) bool { return len(lines) == 0 })...)
	}
	if len(others) > 0 && (stall.At == "" || r.IntN(4) == 0) {
		stall.At = pick(r, others...).Place
	}
	stall.Pass = max(1, pick(r, stall.Pass, stall.Pass, stall.Pass-2+r.Int64N(5), 1+r.Int64N(2*stall.Pass)))
	if stall.For == int64(interruptions.Overtake) { // the durations decide which of two stalls ends first
		stall.For = pick(r, stall.For, 1+r.Int64N(int64(timerReach)))
	} else { // a longer pause would excuse the failure
		stall.For = min(stall.For+pick(r, 0, r.Int64N(stall.For)), max(stall.For, int64(countedPause)))
	}
}
