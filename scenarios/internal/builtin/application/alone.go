package application

import (
	"bytes"
	"fmt"
	"time"

	"schism/checker"
	"schism/sim"
	"schism/sim/printable"
)

// This file applies drawn logs to a machine without any server.

// drawLog returns a log with n entries of three clients. If hasRetries is set, some of them repeat the last request of
// their client.
func (a *App) drawLog(seed uint64, n int, hasRetries bool) (log []*call) {
	chooser := sim.NewSeeded(seed)
	pick := func(n int) int { return chooser.Index(sim.Key{Decision: sim.DecideWorkload}, n) }
	var numbers [3]uint64
	var last [len(numbers)]*call
	for range n {
		const retryEvery = 5
		i := pick(len(numbers))
		if hasRetries && last[i] != nil && pick(retryEvery) == 0 {
			log = append(log, last[i])
			continue
		}

		numbers[i]++
		op := a.Service.Op(pick, fmt.Sprint(i+1, ".", numbers[i]))
		last[i] = &call{request: &request{Client: sim.Client(i + 1), Number: numbers[i], Op: op}, app: a}
		log = append(log, last[i])
	}
	return log
}

// hasVaryingSnapshots reports whether a machine gives two different snapshots of one state, as it does if it encodes a
// map with package gob. Each run would otherwise find that out at a random position.
func (a *App) hasVaryingSnapshots() bool {
	defer func() { _ = recover() }() // a run reports the panic

	const entries, tries = 60, 8
	m := a.New()
	for _, c := range a.drawLog(1, entries, false) {
		c.applyTo(m)
		first := snapshotOf(m)
		for range tries {
			if !bytes.Equal(first, m.Snapshot()) {
				return true
			}
		}
	}
	return false
}

const day = 24 * time.Hour

// pace describes the time in a bubble. It advances by start before the first machine exists, and by gap before each
// entry. If leaps is set, it also makes one leap.
type pace struct {
	start, gap time.Duration
	leaps      bool
}

// paces has the pace of each log of CompareClocks.
//
// A bubble begins in the year 2000, so a late start passes the deadlines that operations may have as dates. No log
// takes more than 81 years, since Go's runtime crashes after some 260 years of simulated time.
var paces = []pace{
	{}, {gap: time.Millisecond}, {gap: time.Second}, {gap: time.Minute}, {start: lateStart, leaps: true},
	{gap: time.Hour}, {gap: 2 * day}, {gap: 40 * day}, {start: lateStart, gap: 61 * day},
}

const (
	lateStart = 50 * 365 * day
	// clockEntries is the length of the logs.
	clockEntries = 75
	// leapAfter is the number of entries before a leap. Only one machine exists then, and so only one ticker.
	leapAfter = restoreEvery / 2
	// maxGapWithGoroutines is the longest gap for a machine that leaves goroutines running. These may have a ticker,
	// and one of 1 s costs 0.1 s of real time for each simulated day.
	maxGapWithGoroutines = time.Minute
)

// Bubble calls apply under another clock, with a function that advances that clock. It reports whether the machines
// that apply returns have left goroutines running.
type Bubble func(apply func(Sleep) []Machine) (hasGoroutines bool)

// Sleep advances the clock of a bubble, and returns the number of the times that timers have woken goroutines.
type Sleep func(time.Duration) (wakeUps uint64)

// Clocks is the result of CompareClocks.
type Clocks struct {
	// Difference describes the first difference between the two copies, or the panic of both, or is "".
	Difference string
	// Obstacle, if not "", is the reason why Difference shows nothing about the clock.
	Obstacle string
	// Leap is the length of the longest leap.
	Leap time.Duration
	// ComparesSnapshots is false if only the replies could be compared.
	ComparesSnapshots bool
}

// comparison is a call of CompareClocks.
type comparison struct {
	Clocks
	app      *App
	inBubble Bubble
	pulse    func()
	// hasGoroutines is set if the machine leaves goroutines running.
	hasGoroutines bool
}

// CompareClocks applies each of some logs twice, the second time in a bubble, up to the first difference. It calls
// pulse after each log.
func (a *App) CompareClocks(inBubble Bubble, pulse func()) Clocks {
	if a.Flaw != nil {
		return Clocks{Difference: a.Flaw.Error(), Obstacle: "the operations cannot be drawn"}
	}
	c := &comparison{app: a, inBubble: inBubble, pulse: pulse}
	c.ComparesSnapshots = !a.hasVaryingSnapshots()

	// All logs are applied outside first. A global channel or goroutine that the machine makes at its first use would
	// otherwise belong to a bubble, and could not serve the runs.
	var logs [][]*call
	var outside []outcome
	for i := range paces {
		logs = append(logs, a.drawLog(uint64(i+1), clockEntries, a.Service.Repeats))
		outside = append(outside, c.applyOutside(logs[i]))
	}

	for i, p := range paces {
		if c.Difference == "" && (!c.hasGoroutines || p.gap <= maxGapWithGoroutines) {
			c.compare(logs[i], p, outside[i])
		}
	}

	// If the machine has put a timer of a bubble into a pool, this ends the process now, and not in some later run.
	c.applyOutside(logs[0])
	return c.Clocks
}

// compare applies log in a bubble, and records a difference from its outcome outside.
func (c *comparison) compare(log []*call, p pace, outside outcome) {
	inside := c.applyInBubble(log, p)
	text := firstDifference(log, outside, inside, c.ComparesSnapshots)

	// A snapshot may begin with the time at which it was taken. That is harmless unless a reply shows it.
	if text != "" && c.ComparesSnapshots && c.applyInBubble(log[:2], pace{leaps: true}).snapshotsAge {
		c.ComparesSnapshots = false
		text = firstDifference(log, outside, inside, false)
	}

	switch {
	case text != "":
		c.Difference = fmt.Sprintf("%s\nthe second copy had another clock, with up to %v between entries, so the "+
			"machine reads the clock, or is not deterministic for another reason; put the time into the operation",
			text, p.gap+inside.leap)

		// A run cannot show a variation that needs the time to pass, so that counts as a use of the clock.
		if c.varies(log, inside, func() outcome { return c.applyInBubble(log, p) }) &&
			c.varies(log, outside, func() outcome { return c.applyOutside(log) }) {
			c.Obstacle = "the machine is not deterministic under one clock"
		}
	case outside.panicked != "": // the rest of the log was not tested
		c.Difference = fmt.Sprintf("the machine panics at %s, under any clock: %s", log[len(outside.replies)].name(),
			outside.panicked)
		c.Obstacle = "the machine panics"
	}
}

// varies reports whether one of some further outcomes of log differs from the first.
func (c *comparison) varies(log []*call, first outcome, next func() outcome) bool {
	const copies = 8
	for range copies {
		if firstDifference(log, first, next(), c.ComparesSnapshots) != "" {
			return true
		}
	}
	return false
}

func (c *comparison) applyOutside(log []*call) outcome {
	defer c.pulse()
	o := c.app.applyAlone(log, func(int) {})
	o.machines = nil // they may be large
	return o
}

func (c *comparison) applyInBubble(log []*call, p pace) (o outcome) {
	hasGoroutines := c.inBubble(func(sleep Sleep) []Machine {
		sleep(p.start)
		var leapt time.Duration
		o = c.app.applyAlone(log, func(applied int) {
			sleep(p.gap)
			if p.leaps && applied == min(leapAfter, len(log)-1) {
				leapt = leap(sleep, c.pulse)
			}
		})
		o.leap = leapt
		return o.machines
	})
	c.hasGoroutines = c.hasGoroutines || hasGoroutines
	c.Leap = max(c.Leap, o.leap)
	c.pulse()
	return o
}

// outcome holds the results of a machine for each entry of a log.
type outcome struct {
	replies   []any
	snapshots [][]byte
	machines  []Machine
	// leap is the length of the leap, or 0.
	leap time.Duration
	// snapshotsAge is set if a snapshot has changed without an entry.
	snapshotsAge bool
	// panicked, if not "", describes the panic at the entry after the last reply.
	panicked string
}

// restoreEvery is the number of entries after which applyAlone moves to a new machine.
const restoreEvery = 20

// applyAlone applies a log to a machine, and calls wait before each entry. It moves to a new machine now and then,
// since Snapshot and Restore may read the clock too.
func (a *App) applyAlone(log []*call, wait func(applied int)) (o outcome) {
	defer func() {
		if cause := recover(); cause != nil {
			o.panicked = printable.Line(cause)
		}
	}()

	m := a.New()
	o.machines = append(o.machines, m)
	for i, c := range log {
		wait(i)
		if i > 0 {
			later := snapshotOf(m)
			o.snapshotsAge = o.snapshotsAge || !bytes.Equal(o.snapshots[i-1], later)
			if i%restoreEvery == 0 {
				m = a.New()
				o.machines = append(o.machines, m)
				m.Restore(later)
			}
		}
		reply := c.applyTo(m)
		o.snapshots = append(o.snapshots, snapshotOf(m))
		o.replies = append(o.replies, reply)
	}
	return o
}

// firstDifference describes the first entry at which two outcomes of a log differ, after the entries before it. It
// returns "" if there is none. A difference of replies says more than an earlier one of snapshots, so it comes first.
func firstDifference(log []*call, a, b outcome, comparesSnapshots bool) string {
	common := min(len(a.replies), len(b.replies))
	report := func(i int, format string, args ...any) string {
		const shown = 10
		text := fmt.Sprintf("two copies of the machine differ at position %d (%s): ", i+1, log[i].name()) +
			fmt.Sprintf(format, args...)
		for j := max(0, i-shown); j < i; j++ {
			text += fmt.Sprintf("\n  position %d: %s -> %s", j+1, log[j].name(), replyText(a.replies[j]))
		}
		return text
	}

	for i := range common {
		if !isEqual(a.replies[i], b.replies[i]) {
			d := differentReplies(checker.Position(i+1), a.replies[i], b.replies[i])
			return report(i, "their replies are %s and %s", d.want, d.got)
		}
	}
	for i := range common {
		if comparesSnapshots && !bytes.Equal(a.snapshots[i], b.snapshots[i]) {
			d := differentSnapshots(checker.Position(i+1), a.snapshots[i], b.snapshots[i])
			return report(i, "their snapshots are %s and %s", d.want, d.got)
		}
	}
	if len(a.replies) != len(b.replies) {
		return report(common, "only one of them panics: %s", a.panicked+b.panicked)
	}
	return ""
}
