package stacks

import (
	"cmp"
	"maps"
	"path"
	"slices"
	"strings"

	"schism/scenarios/internal/observe/programio"
)

// This file adds up the waiting time of a server by its lines. The results are facts, and give a violation no place.

// leastGrowth is the number of percentage points by which the share of a line must exceed its usual one.
const leastGrowth = 20

// lineWaits holds the samples in which some goroutine has waited at one line.
type lineWaits struct {
	count int
	// isLong is set if a wait has been long.
	isLong  bool
	example *waiter
	// blocked is the number of long waits in the last of the samples.
	blocked int
	// beginnings is as in [Share].
	beginnings map[int64]int
}

// Share is a line at which a server spends more time than healthy ones. Its Wait lacks the facts of the world.
type Share struct {
	programio.Wait
	// Samples is the number of the samples with a wait at the line. Beginnings counts them by the times of the
	// program's clock at which their newest wait and their long ones have begun. Each may be for another peer.
	Samples    int
	Beginnings map[int64]int
}

// addLines counts the lines of the last state n times.
func (s *Samples) addLines(n int) {
	newest := map[Frame]*waiter{}
	long := map[Frame][]int64{}
	for _, w := range s.last {
		isParked := strings.HasPrefix(w.State, "select (no cases)") // on purpose, and for good
		if !w.waits() || isParked {
			continue
		}
		line := w.ownLine()
		if s.lines[line] == nil {
			s.lines[line] = &lineWaits{beginnings: map[int64]int{}}
		}
		s.lines[line].isLong = s.lines[line].isLong || w.wait.IsLong
		if w.wait.IsLong {
			long[line] = append(long[line], w.wait.Since)
		}
		if other := newest[line]; other == nil || other.wait.Since < w.wait.Since {
			newest[line] = w
		}
	}
	for line, w := range newest { // order: each has its own entry
		l := s.lines[line]
		l.count += n
		l.example = w
		l.blocked = len(long[line])
		beginnings := append(long[line], w.wait.Since)
		slices.Sort(beginnings)
		for _, since := range slices.Compact(beginnings) {
			l.beginnings[since] += n
		}
	}
}

func (s *Samples) percent(l *lineWaits) int { return (100*l.count + s.count/2) / s.count }

// Grown returns the lines whose share of the samples exceeds that among the healthy servers, which may be nil.
func (s *Samples) Grown(healthy *Healthy) (shares []Share) {
	hasCause := false
	for _, line := range slices.SortedFunc(maps.Keys(s.lines), Compare) {
		l := s.lines[line]
		role, isRelevant := healthy.roleOf(l.example)
		w := programio.Wait{Role: role, Share: s.percent(l), Place: line.Place(), Lines: l.example.ownLines(),
			Goroutines: l.blocked}
		if healthy != nil {
			w.Baseline = healthy.baseline()
			w.UsualShare = healthy.shares[line]
			w.IsUnusual = !healthy.lines[line]
		}
		if isRelevant && w.Share-w.UsualShare >= leastGrowth {
			shares = append(shares, Share{w, l.count, l.beginnings})
			hasCause = hasCause || role < programio.EndedLoop
		}
	}
	if hasCause || healthy == nil || len(s.last) == 0 {
		return shares
	}
	return append(shares, s.endedLoops(healthy)...)
}

// roleOf returns the role of w. A goroutine without a line of the user's is only relevant as a loop: the protocol may
// lie wholly in a library, but a transport also starts goroutines for each lost connection. h may be nil.
func (h *Healthy) roleOf(w *waiter) (role programio.Role, isRelevant bool) {
	isOwn := w.ownIndex() >= 0
	isLoop := w.Number == mainGoroutine || h.hasLoop(w)
	switch {
	case w.wait.ForLock:
		role = programio.LockWaiter
	case w.isHandler():
		role = programio.Request
	case !isLoop:
		role = programio.Job
	case isOwn:
		role = programio.OwnLoop
	default:
		role = programio.LibraryLoop
	}
	isListening := w.IsIn("(*netFD).accept") && w.Number != mainGoroutine
	return role, (isOwn || isLoop) && !isListening
}

// endedLoops returns the loops that all healthy servers have, and that the last sample lacks. Those of a library's
// connections come and go.
func (s *Samples) endedLoops(healthy *Healthy) (ended []Share) {
	isPresent := map[string]bool{}
	for _, w := range s.last {
		job, _ := healthy.jobOf(w)
		isPresent[job] = true
		for _, f := range w.calls {
			isPresent[f.Function] = true
		}
	}

	for _, w := range healthy.common {
		job, f := healthy.jobOf(w)
		if isPresent[job] || isPresent[f.Function] || w.ownIndex() < 0 {
			continue
		}
		text := "no goroutine runs " + path.Base(f.Function) + ", which every server had at " + f.Place()
		ended = append(ended, Share{Wait: programio.Wait{Role: programio.EndedLoop, Baseline: healthy.baseline(),
			IsUnusual: true, Place: f.Place(), Lines: []string{text}}})
	}
	return ended
}

func (h *Healthy) baseline() programio.Baseline {
	if h.isProven {
		return programio.WorkingBaseline
	}
	return programio.IdleBaseline
}

// ownIndex returns the index of the innermost call of w in the user's own modules, or -1.
func (w *waiter) ownIndex() int {
	return slices.IndexFunc(w.calls, func(f Frame) bool { return !strings.Contains(f.File, "@") })
}

// ownLine returns the line of that call, or else of the innermost one. It has no function, whose name depends on
// inlining.
func (w *waiter) ownLine() Frame {
	f := w.calls[max(0, w.ownIndex())]
	return Frame{File: f.File, Line: f.Line}
}

// ownLines describes w from its ownLine on.
func (w *waiter) ownLines() []string {
	outer := *w
	own := max(0, w.ownIndex())
	outer.calls = w.calls[own:]
	if own > 0 {
		outer.callee = cmp.Or(path.Base(w.calls[own-1].Function), w.callee)
	}
	return []string{outer.String(), "  in " + path.Base(outer.calls[0].Function)}
}
