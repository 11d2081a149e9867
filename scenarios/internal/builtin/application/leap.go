package application

import (
	"fmt"
	"slices"
	"time"

	"schism/sim/printable"
)

// This file advances the clock of a bubble as far as the machine's tickers allow. A leap costs only the wake-ups in it:
// a day is free for most machines, and takes two minutes with a ticker of a millisecond.

// leapSteps lists the lengths to which a leap grows. Each machine gets the first.
var leapSteps = []time.Duration{day + time.Hour, 45 * day, 400 * day, 30 * 365 * day}

// maxWakeUps is the greatest expected cost of a leap that grows. The steps then need tickers of 25 s, 4 min and
// 100 min. Common periods lie at least a sixth away from these, which is more than the error of the count.
const maxWakeUps = 160_000

// leap advances the clock, and returns the distance. It calls pulse now and then.
func leap(sleep Sleep, pulse func()) (leapt time.Duration) {
	const parts = 25
	var part time.Duration
	var wakeUps uint64
	for _, length := range leapSteps {
		if part > 0 && wakeUps*uint64(length/part) > maxWakeUps {
			break
		}

		// Goroutines outside the bubble can only add to a count, so the least one is that of the machine.
		part = (length - leapt) / parts
		var counts []uint64
		for range parts {
			counts = append(counts, sleep(part))
			pulse()
		}
		wakeUps = slices.Min(counts)
		leapt = length
	}
	return leapt
}

// Gap describes the periods that a complete check has left out, or returns "".
func (c *Clocks) Gap() string {
	if c.Leap == 0 || c.Leap == leapSteps[len(leapSteps)-1] {
		return ""
	}
	return fmt.Sprintf("a machine that reads the clock for periods of over %s: its goroutines wake up too often",
		printable.Count(int(c.Leap/day), "day"))
}
