package application

import (
	"bytes"
	"errors"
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

// clockTrials describes the logs of CompareClocks. Each waits for its start, and then for its gap before each entry.
//
// A bubble begins in the year 2000, so the last trial also passes the deadlines that operations may have as dates. All
// trials together take 71 years, since Go's runtime crashes after some 260 years of simulated time.
var clockTrials = []struct{ start, gap time.Duration }{
	{}, {gap: time.Millisecond}, {gap: time.Second}, {gap: time.Minute}, {gap: time.Hour}, {gap: 2 * day},
	{gap: 40 * day}, {start: 50 * 365 * day, gap: 61 * day},
}

// clockEntries is the length of these logs.
const clockEntries = 75

// Bubble calls apply under another clock, with a function that advances that clock.
type Bubble func(apply func(sleep func(time.Duration)))

// clockDifference is the error for a log whose outcome in a bubble differs from that outside.
type clockDifference struct {
	text string
	// repeats reports whether further copies in a bubble have the outcome of the first one there.
	repeats func() bool
}

// Error implements error.
func (d *clockDifference) Error() string { return d.text }

// CompareClocks applies each of some logs twice, the second time in a bubble, and returns an error for the first
// difference. hasComparedSnapshots is false if only the replies could be compared.
func (a *App) CompareClocks(inBubble Bubble) (hasComparedSnapshots bool, _ error) {
	if a.Flaw != nil {
		return false, a.Flaw
	}
	applyInBubble := func(log []*call, start, gap time.Duration) (o outcome) {
		inBubble(func(sleep func(time.Duration)) {
			sleep(start)
			o = a.applyAlone(log, func() { sleep(gap) })
		})
		return o
	}

	// A snapshot may begin with the time at which it was taken. That is harmless unless a reply shows it.
	ages := applyInBubble(a.drawLog(1, 2, false), 0, 2*day).snapshotsAge
	comparesSnapshots := !ages && !a.hasVaryingSnapshots()
	for i, trial := range clockTrials {
		log := a.drawLog(uint64(i+1), clockEntries, a.Service.Repeats)
		outside := a.applyAlone(log, func() {})
		inside := applyInBubble(log, trial.start, trial.gap)
		if text := firstDifference(log, outside, inside, comparesSnapshots); text != "" {
			repeats := func() bool {
				const copies = 8
				for range copies {
					other := applyInBubble(log, trial.start, trial.gap)
					if firstDifference(log, inside, other, comparesSnapshots) != "" {
						return false
					}
				}
				return true
			}
			text = fmt.Sprintf("%s\nthe second copy had another clock, with %v between entries, so the machine reads "+
				"the clock, or is not deterministic for another reason; put the time into the operation", text,
				trial.gap)
			return false, &clockDifference{text, repeats}
		}
		if outside.panicked != "" { // the rest of the log was not tested
			return false, fmt.Errorf("the machine panics at %s, under any clock: %s", log[len(outside.replies)].name(),
				outside.panicked)
		}
	}
	return comparesSnapshots, nil
}

// FindClock is CompareClocks for the trial of a hunt. It returns the text of a difference, or "". It has no result for
// a machine that panics or varies under one clock, since the hunt reports these with a shrunk case.
func (a *App) FindClock(inBubble Bubble) (difference string, hasResult bool) {
	_, err := a.CompareClocks(inBubble)
	if d, ok := errors.AsType[*clockDifference](err); ok && d.repeats() {
		return d.text, true
	}
	return "", err == nil
}

// outcome holds the results of a machine for each entry of a log.
type outcome struct {
	replies   []any
	snapshots [][]byte
	// snapshotsAge is set if a snapshot has changed without an entry.
	snapshotsAge bool
	// panicked, if not "", describes the panic at the entry after the last reply.
	panicked string
}

// applyAlone applies a log to a machine, and calls wait before each entry. It moves to a new machine now and then,
// since Snapshot and Restore may read the clock too.
func (a *App) applyAlone(log []*call, wait func()) (o outcome) {
	defer func() {
		if cause := recover(); cause != nil {
			o.panicked = printable.Line(cause)
		}
	}()

	const restoreEvery = 20
	m := a.New()
	for i, c := range log {
		wait()
		if i > 0 {
			later := snapshotOf(m)
			o.snapshotsAge = o.snapshotsAge || !bytes.Equal(o.snapshots[i-1], later)
			if i%restoreEvery == 0 {
				m = a.New()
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
