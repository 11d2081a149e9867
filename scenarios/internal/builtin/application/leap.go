package application

import (
	"fmt"
	"slices"
	"time"

	"schism/sim/printable"
)

// This file advances the clock of a bubble as far as the machine's tickers allow. A leap costs only the wake-ups in it:
// a day is free for most machines, and takes two minutes with a ticker of a millisecond.

// leapSteps lists the lengths to which a leap grows, each with the most wake-ups that it may be expected to cost.
//
// Each machine gets the first. The others need tickers of at least 2.5 s, 4 min and 100 min. The second is generous,
// since the count also includes the busy goroutines of parallel tests: a ticker of a minute gets that step even if they
// multiply its count by 20.
var leapSteps = []struct {
	length  time.Duration
	wakeUps uint64
}{{day + time.Hour, 0}, {45 * day, 1_600_000}, {400 * day, 160_000}, {30 * 365 * day, 160_000}}

// leap advances the clock, and returns the distance. It calls pulse now and then.
func leap(sleep Sleep, pulse func()) (leapt time.Duration) {
	const parts = 25
	var part time.Duration
	var wakeUps uint64
	for _, step := range leapSteps {
		if part > 0 && wakeUps*uint64(step.length/part) > step.wakeUps {
			break
		}

		// Goroutines outside the bubble can only add to a count, so the least one is the best.
		part = (step.length - leapt) / parts
		var counts []uint64
		for range parts {
			counts = append(counts, sleep(part))
			pulse()
		}
		wakeUps = slices.Min(counts)
		leapt = step.length
	}
	return leapt
}

// Gap describes the periods that a complete check has left out, or returns "".
func (c *Clocks) Gap() string {
	if c.Leap == 0 || c.Leap == leapSteps[len(leapSteps)-1].length {
		return ""
	}
	return fmt.Sprintf("a machine that reads the clock for periods of over %s: goroutines wake up too often",
		printable.Count(int(c.Leap/day), "day"))
}
