//go:build linux && (amd64 || arm64)

package kernel

import (
	"runtime"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
)

// A stall stops one goroutine at one place, for longer than the program's timeouts, and may end in a crash. Unlike a
// lag, it is a fault that the world orders. A place is a line of the program together with the line that has called its
// function, so that the lock of a store is another place for each of its users.

// surveyTime is the time for which a process counts its places before it draws among them; see wire.GoroutineStall.
const surveyTime = second / 2

// stalls holds the stalls of a process, and the places that it has passed since the first one was ordered.
type stalls struct {
	armed   []*stall
	stalled []*sleeper
	// slowStart is nil unless one was ordered.
	slowStart *stall
	// surveyed is the end of the survey, and 0 while places are not counted.
	surveyed int64
	// places maps return addresses to their place, or to nil in the standard library. named holds each place once.
	places map[[2]uintptr]*place
	named  map[[2]string]*place
	// lines lists the values of named, so that a goroutine of the program can visit them without a random number.
	lines []*place
}

// place is a line at which a goroutine can stall.
type place struct {
	at, from string
	// hash decides which draws select the place. It is mostly the same in a run with fewer faults or operations; see
	// [Kernel.hashPlace].
	hash uint64
	// functions is a hash of the functions of the two lines, if the layout is hidden.
	functions uint64
	passes    int64
}

// stall is a stall that has not happened yet.
type stall struct {
	wire.GoroutineStall
	// before holds the passes of each place at the time of the order, for a drawn stall. passed counts the passes
	// since then, for one with a named place.
	before map[*place]int64
	passed int64
	// With IsNew, known holds the places that were passed since the order. Those that are first passed from newFrom to
	// newUntil are new, and passed counts them. selected is the one with the number Draw.
	known             map[*place]bool
	newFrom, newUntil int64
	selected          *place
}

// arm handles a Stall record.
func (k *Kernel) arm(r wire.Record) {
	s := &k.stalls
	k.beginSurvey()
	armed := &stall{GoroutineStall: wire.StallOf(r), before: map[*place]int64{}}
	for _, p := range s.named { // order: fills a map
		armed.before[p] = p.passes
	}
	if armed.Starting > 0 {
		s.slowStart = armed
		return
	}
	if armed.IsNew {
		armed.known = map[*place]bool{}
		armed.newFrom = k.now + armed.NewAfter
		armed.newUntil = armed.newFrom + armed.NewFor
	}
	s.armed = append(s.armed, armed)
}

// beginSurvey begins to count the passes of places, unless that has begun.
func (k *Kernel) beginSurvey() {
	if k.stalls.surveyed == 0 {
		k.stalls = stalls{surveyed: k.now + surveyTime, places: map[[2]uintptr]*place{}, named: map[[2]string]*place{}}
	}
}

// endStalls handles an EndStalls record.
func (k *Kernel) endStalls() {
	for _, s := range k.stalls.stalled {
		s.until = 0
	}
	k.stalls = stalls{}
}

// stallAtPoint may stall the calling goroutine at a scheduling point with the given return addresses.
func (k *Kernel) stallAtPoint(callers [2]uintptr) {
	if k.stalls.surveyed == 0 {
		return
	}
	p, seen := k.stalls.places[callers]
	if !seen {
		if placeOf(callers[0], callers[1]) != "" {
			p = k.placeIn(callers[0], callers[1])
		}
		k.stalls.places[callers] = p
	}
	if p == nil && k.tests.Locates {
		k.stallBeforeCall()
	}
	k.pass(p, nil)
}

// stallBeforeCall may stall the calling goroutine at the line of the program from which it has made a system call.
func (k *Kernel) stallBeforeCall() {
	if k.stalls.surveyed == 0 {
		return
	}
	var lines callingLines
	room := lines[:]
	if k.isSolo { // the case of a test names a line by itself and its caller
		room = lines[:2]
	}
	names, functions := k.findCallers(room)
	k.pass(k.placeNamed(names, functions), names)
}

// callingLines has room for the line of a system call and for the lines of its callers. A stall can name any of the
// callers, since many programs change all their files through a few layers of wrappers.
type callingLines [8]string

// findCallers fills lines with the innermost lines of the program on the stack, and returns the part that it has used.
// It also returns the functions of the first two lines.
func (k *Kernel) findCallers(lines []string) (_ []string, functions [2]string) {
	var callers [32]uintptr
	found := 0
	depth := runtime.Callers(0, callers[:])
	for i := 0; i < depth && found < len(lines); i++ {
		if line := k.lines.at(callers[i]); line.name != "" && fitsSchedule(line.name) {
			lines[found] = line.name
			if found < len(functions) {
				functions[found] = line.function
			}
			found++
		}
	}
	return lines[:found], functions
}

// fitsSchedule reports whether the text of a schedule can name a line.
func fitsSchedule(line string) bool { return !strings.ContainsAny(line, " {}|#") }

// placeIn returns the place of the innermost two frames of the program, or nil if there are none.
func (k *Kernel) placeIn(callers ...uintptr) *place {
	var names []string
	var functions [2]string
	for frames, more := runtime.CallersFrames(callers), true; more && len(names) < 2; {
		var f runtime.Frame
		f, more = frames.Next()
		if isProgram(f) && fitsSchedule(lineOf(f)) {
			functions[len(names)] = f.Function
			names = append(names, lineOf(f))
		}
	}
	return k.placeNamed(names, functions)
}

// placeNamed returns the place of the first two lines, or nil if there are none.
func (k *Kernel) placeNamed(names []string, functions [2]string) *place {
	if len(names) == 0 {
		return nil
	}
	s := &k.stalls
	var key [2]string
	copy(key[:], names)
	if s.named[key] == nil {
		p := &place{at: key[0], from: key[1]}
		k.hashPlace(p, functions)
		s.named[key] = p
		s.lines = append(s.lines, p)
	}
	return s.named[key]
}

// scramble is the output function of SplitMix64.
func scramble(x uint64) uint64 {
	x = (x ^ x>>30) * 0xbf58476d1ce4e5b9
	x = (x ^ x>>27) * 0x94d049bb133111eb
	return x ^ x>>31
}

// pass counts a pass of p, which may be nil, and carries out the first stall that is due. lines is empty, or holds the
// line of p and those of its callers.
func (k *Kernel) pass(p *place, lines []string) {
	if p == nil {
		return
	}
	p.passes++
	due := -1
	pass := int64(0)
	for i, s := range k.stalls.armed {
		if n := k.passesFor(s, p, lines); n >= max(1, s.Pass) && due < 0 {
			due, pass = i, n
		}
	}
	if due >= 0 {
		s := k.stalls.armed[due].GoroutineStall
		k.stalls.armed = slices.Delete(k.stalls.armed, due, due+1)
		s.At = p.at
		if s.From == "" {
			s.From = p.from
		}
		s.Draw = 0
		s.IsNew = false
		s.Pass = pass
		k.stall(s)
	} else if p.passes == 1 {
		k.startSlowly(p)
	}
}

// startSlowly stalls the first goroutine that passes p, if the process has a slow start that selects this place.
func (k *Kernel) startSlowly(p *place) {
	const million, halvings = 1_000_000, 4
	slow := k.stalls.slowStart
	if slow == nil || k.now >= k.started+slow.Starting {
		return
	}

	x := scramble(p.hash + uint64(slow.Draw))
	if int64(x%million) < slow.PPM {
		length := max(1, slow.For>>(x/million%(halvings+1)))
		k.stall(wire.GoroutineStall{ID: slow.ID, At: p.at, From: p.from, For: length, Starting: slow.Starting})
	}
}

// passesFor counts a pass of p for s. It returns the passes since s was ordered, or 0 if s does not select p.
func (k *Kernel) passesFor(s *stall, p *place, lines []string) int64 {
	if s.At != "" {
		isFromCaller := s.From == "" || s.From == p.from || len(lines) > 2 && slices.Contains(lines[2:], s.From)
		if s.At != p.at || !isFromCaller {
			return 0
		}
		s.passed++
		return s.passed
	}
	if s.IsNew {
		return k.passesForNew(s, p)
	}
	oneIn := uint64(s.OneIn)
	if oneIn == 0 && k.now >= k.stalls.surveyed {
		oneIn = uint64(len(k.stalls.named))
	}
	// A threshold, unlike a remainder, selects mostly the same places while oneIn grows.
	if oneIn == 0 || scramble(p.hash+uint64(s.Draw))>>32*oneIn >= 1<<32 {
		return 0
	}
	return p.passes - s.before[p]
}

// passesForNew is passesFor for a stall with IsNew.
func (k *Kernel) passesForNew(s *stall, p *place) int64 {
	if s.selected == nil && !s.known[p] {
		s.known[p] = true
		if s.newFrom <= k.now && k.now < s.newUntil {
			s.passed++
		}
		if s.passed >= max(1, s.Draw) {
			s.selected = p
		}
	}
	if p != s.selected {
		return 0
	}
	return p.passes - s.before[p]
}

// stall stops the calling goroutine.
func (k *Kernel) stall(s wire.GoroutineStall) {
	if !k.isSolo {
		s.Files = [2]string{fileOf(s.At), fileOf(s.From)}
	}
	k.out.Add(s.Record(wire.Stalled))
	d := max(s.For, 1)
	if k.isSolo { // in a world, a stall is a fault of the schedule, and no interruption
		d = k.beginDelay(atPoint, "at "+s.At, d)
	}
	// The code that has reached a new place cannot get to another while it is stalled. So the places of that time
	// belong to other work, and the search for new ones goes on afterwards.
	for _, other := range k.stalls.armed {
		if other.IsNew && other.newFrom <= k.now && k.now < other.newUntil {
			other.newFrom = k.now + d
			other.newUntil += d
		}
	}
	asleep := &sleeper{until: k.now + d}
	k.sleepers = append(k.sleepers, asleep)
	k.stalls.stalled = append(k.stalls.stalled, asleep)
	k.wait(&asleep.queue)
	if cancelled := asleep.until == 0; s.Crash && !cancelled {
		k.exit(wire.CrashedInStall, 0, s.At)
	}
	ended := wire.Record{Op: wire.Unstalled, A: s.ID}
	if s.Starting > 0 { // all stalls of a slow start have the same ID
		ended.S = s.At + " " + s.From
	}
	k.out.Add(ended)
}
