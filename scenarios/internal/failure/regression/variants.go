package regression

import (
	"slices"
	"time"

	"schism/nemesis"
	"schism/scenarios/harness"
	"schism/scenarios/internal/failure/caseedit"
	"schism/scenarios/internal/failure/pool"
	"schism/scenarios/internal/faults/classify"
	"schism/sim"
)

// The number of variants of a case. A small case has at most smallCase faults and operations. Its runs are cheap, but
// each has a single chance to hit the bug, so it gets more of them.
const (
	smallCase     = 32
	smallVariants = 150
	largeVariants = 50
	leastVariants = 4
)

// leastAimed is the number of runs that even the most expensive system may spend on the other lines of a function.
const leastAimed = 12

// variants returns the number of variants of c that are run.
func variants(c *harness.Case) int {
	if c.Things() <= smallCase {
		return pool.ScaledRuns(c.Scenario, smallVariants, leastVariants)
	}
	return pool.ScaledRuns(c.Scenario, largeVariants, leastVariants)
}

// variant returns the n-th variant of c, counted from 1. It has the faults and operations of c, in the same order.
//
// A large case only gets another seed. A small one was shrunk, which moves each fault to the edge of the window in
// which it triggers the bug, and a change of a timeout moves that window. So its variants also have other times. One in
// three keeps the seed, and with it most often the leader; one in three drops the pins.
func variant(c *harness.Case, n uint64) *harness.Case {
	v := redrawn(c)
	v.Seed += n
	if c.Things() > smallCase {
		return v
	}
	switch n % 3 {
	case 1:
		v.Seed = c.Seed
	case 2:
		v.Pins = nil
	}
	random := sim.NewSeeded(n)
	retime(v, func(limit int) int { return random.Index(sim.Key{Decision: sim.DecidePlan}, limit) })
	return v
}

// redrawn returns a copy of c with the same seed and times, but without the parts that suit only one exact run.
func redrawn(c *harness.Case) *harness.Case {
	v := caseedit.Inputs(c)
	v.Interruptions = nil // their points belong to one seed and one build, so each variant draws its own
	// With other timings, the reads that the shrinker has kept may come too early, or ask for the wrong key.
	caseedit.RestoreFinalReads(v)
	return v
}

// awaitAcknowledgement makes the faults of the variant v that wait for a suspicion of too few copies follow an
// acknowledged write instead, after skipping the given number of them.
//
// Only a faulty system raises that suspicion. For example, once a server syncs before it answers, the fault
// "0s after few-copies crash all losing 100%" never happens, and the case would not test the fix at all.
func awaitAcknowledgement(v *harness.Case, skipped int) {
	// A write may also be acknowledged after the recovery, and a crash would then last until the end of the run.
	recovery := harness.LastInstant(v.Schedule)
	for i := range v.Schedule {
		e := &v.Schedule[i]
		if e.When.Mark != nemesis.MarkFewCopies {
			continue
		}

		e.When.Mark = ""
		e.When.State = sim.StateAcknowledged
		e.When.Nth = max(1, e.When.Nth) + skipped
		fault, expiry := classify.WithoutExpiry(e.Do)
		e.Do = nemesis.Before{At: time.Duration(min(expiry, recovery)), Do: fault}
	}
}

// retime stretches or compresses the times of c. below draws a number from 0 to limit-1. The case stays as it is if its
// faults would outlast those of the scenario.
func retime(c *harness.Case, below func(limit int) int) {
	before := instants(c)
	after := make([]time.Duration, len(before))
	// All gaps change by one factor, as they do with another timeout. Short gaps wait for the network or a disk, which
	// have not changed, so most of them stay. In half of the variants, some gaps get a factor of their own.
	common := drawPercent(below)
	uneven := below(2) == 0
	for i := 1; i < len(before); i++ {
		gap := before[i] - before[i-1]
		percent := common
		switch {
		case uneven && below(3) == 0:
			percent = drawPercent(below)
		case gap < shortGap:
			percent = 100
		}
		after[i] = after[i-1] + max(1, gap*percent/100)
	}
	moved := func(at time.Duration) time.Duration {
		i, _ := slices.BinarySearch(before, at)
		return after[i]
	}
	last := before[len(before)-1]
	if caseedit.Waits(c) || moved(last) > max(last, c.Scenario.HealTime()) {
		return
	}
	for i, e := range c.Schedule {
		c.Schedule[i] = retimed(e, moved)
	}
	c.Waits = c.Waits.Moved(moved)
	for _, lines := range c.Workload {
		at := time.Duration(0)
		for i, line := range lines {
			pause := pauseOf(line)
			lines[i] = harness.WithPause(line, moved(at+pause)-moved(at)-pause)
			at += pause
		}
	}
}

// retimed returns e after applying move to its time, and to the times that its fault names. For example, the backup of
// "restore n2 disk as of 700ms" is complete only if it stays behind the wait that has preceded it.
//
// A turn keeps its time limit, which bounds the whole run and follows no line.
func retimed(e nemesis.Entry, move func(time.Duration) time.Duration) nemesis.Entry {
	fromStart := func(at time.Duration) time.Duration { return move(max(0, at)) }
	e.When.After = fromStart(e.When.After)
	if !e.When.Waits() {
		e.Do = classify.WithInstants(e.Do, fromStart)
	}
	return e
}

// shortGap is less than most timeouts of protocols, and more than most round trips.
const shortGap = 20 * time.Millisecond

// drawPercent draws a factor for times, in percent: usually near 100, sometimes up to 300.
func drawPercent(below func(limit int) int) time.Duration {
	if below(3) == 0 {
		return time.Duration(100 + below(201))
	}
	return time.Duration(75 + below(66))
}

// instants returns 0, the times that [retimed] moves, those of all waits, and the earliest time of each operation,
// sorted and without repetitions.
func instants(c *harness.Case) []time.Duration {
	all := []time.Duration{0}
	for _, e := range c.Schedule {
		retimed(e, func(at time.Duration) time.Duration {
			all = append(all, at)
			return at
		})
	}
	for _, w := range c.Waits {
		all = append(all, w.At)
	}
	for _, lines := range c.Workload {
		at := time.Duration(0)
		for _, line := range lines {
			at += pauseOf(line)
			all = append(all, at)
		}
	}
	slices.Sort(all)
	return slices.Compact(all)
}

// pauseOf returns the pause before the operation in a line of a workload.
func pauseOf(line string) time.Duration {
	pause, _ := harness.CutPause(line)
	return max(0, pause)
}
