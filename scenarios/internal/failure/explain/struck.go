package explain

import (
	"cmp"
	"slices"
	"strings"

	"schism/scenarios/harness"
	"schism/scenarios/internal/observe/programio"
	"schism/sim"
)

// This file finds the places at which faults have struck a program: the calls that its disk has failed, the changes
// that a power loss has undone, and the lines at which it has crashed or stalled. Most such places are innocent, so a
// report says where a fault has struck, and never that this is the cause.

// maxFailedCalls is the number of failed calls that get a step. A run may have hundreds, but they have few callers.
const maxFailedCalls = 2

// failedCalls returns steps at which the servers that are wrong have survived a failed call, each with another caller.
// Those that handle the missed value come first, and then those around the turning point.
func (q *inquiry) failedCalls() []*event {
	if !q.programs.any {
		return nil
	}
	t := q.newTrail()
	servers := q.wrongServers()
	all := t.latest(len(t.Events), func(e *event) bool {
		return e.failedCaller() != "" && e.Exit == "" && (servers == nil || slices.Contains(servers, e.Node))
	})

	earlier, later := splitAt(all, t.turningPoint())
	all = slices.Concat(earlier, later)
	isUnrelated := func(e *event) bool { return !q.taskOf(e).receives(q.damage.missed) }
	handling := slices.DeleteFunc(slices.Clone(all), isUnrelated)
	steps, _ := firstOfEach(slices.Concat(handling, all), (*event).failedCaller)
	return steps[:min(len(steps), maxFailedCalls)]
}

// wrongServers returns the servers that the violation is about, or nil if it is about none in particular. The one that
// has answered always counts, since the damage may name only a server that has kept the value.
func (q *inquiry) wrongServers() []sim.NodeID {
	if a := harness.BrokenRuleOf(q.report); a != nil {
		return []sim.NodeID{q.Happening(a.Messages[len(a.Messages)-1].Sent.Seq).Node}
	}
	if q.blocked != nil {
		return []sim.NodeID{q.blocked.Server}
	}
	if q.damage.localRead != nil {
		return append([]sim.NodeID{q.damage.localRead.From}, q.damage.servers...)
	}
	if reads := q.localReads(); reads != nil {
		return []sim.NodeID{reads[0].From, reads[1].From}
	}
	if n := q.suspect(); n != 0 {
		return append([]sim.NodeID{n}, q.damage.servers...)
	}
	return nil
}

// hasStalled reports whether the violation is a lack of progress, and not the lack of a certain value.
func (q *inquiry) hasStalled() bool {
	return q.blocked != nil || isStall(q.violation.ID) && q.damage.localRead == nil
}

// turningPoint returns the event by which the run has gone wrong: the end of the operation that a later one
// contradicts, or the last progress before a stall. It is 0 if there has never been any progress.
func (t *trail) turningPoint() uint64 {
	if !t.hasStalled() {
		return t.contradicted()
	}
	at := t.lastProgressAt()
	if at == 0 {
		return 0
	}
	next, _ := slices.BinarySearchFunc(t.Events[1:], at+1, func(e event, at sim.Time) int {
		return cmp.Compare(e.At, at)
	})
	return uint64(next)
}

// splitAt divides steps, which are in reverse order, into those up to the event seq and the later ones. Both results
// begin with the step that is nearest to it.
func splitAt(steps []*event, seq uint64) (earlier, later []*event) {
	for _, e := range steps {
		if e.Seq <= seq {
			earlier = append(earlier, e)
		} else {
			later = append(later, e)
		}
	}
	slices.Reverse(later)
	return earlier, later
}

// firstOfEach divides steps into the first one with each key, and the others.
func firstOfEach(steps []*event, key func(*event) string) (first, others []*event) {
	seen := map[string]bool{}
	for _, e := range steps {
		if seen[key(e)] {
			others = append(others, e)
		} else {
			first = append(first, e)
		}
		seen[key(e)] = true
	}
	return first, others
}

// failedCaller returns the caller of the first failed call in the step e, or "".
func (e *event) failedCaller() string {
	if e.program == nil || len(e.program.condition.Failures) == 0 {
		return ""
	}
	return e.program.condition.Failures[0].Caller
}

// crashesAndStalls returns the steps that show the crashes of programs and the stalls of their goroutines, if the run
// has stalled. The first one after the last progress comes first, and then all earlier ones, the latest first. Without
// any progress, they are the first ones of the run. A place that repeats waits until all others have had their turn.
func (q *inquiry) crashesAndStalls() []*event {
	if !q.programs.any || !q.hasStalled() {
		return nil
	}
	t := q.newTrail()
	var all []*event
	for seq := min(t.end, uint64(len(t.Events)-1)); seq > 0; seq-- {
		e := &t.Events[seq]
		mayMatter := e.Node != 0 && !e.Node.IsClient() && (q.blocked == nil || e.Node == q.blocked.Server)
		if mayMatter && q.strikeAt(e) != "" {
			all = append(all, e)
		}
	}

	turn := t.turningPoint()
	earlier, later := splitAt(all, turn)
	if turn != 0 {
		later = later[:min(len(later), 1)]
	}
	first, others := firstOfEach(slices.Concat(later, earlier), q.strikeAt)
	steps := slices.Concat(first, others)
	steps = steps[:min(len(steps), maxSteps)]

	for i, e := range steps {
		steps[i] = q.showStrike(e)
	}
	return withoutNil(steps)
}

// strikeAt returns a key for the place at which the process has crashed after the step e, or at which a goroutine has
// stalled in it. It returns "" for other steps.
func (q *inquiry) strikeAt(e *event) string {
	if e.Kind == sim.Crashed {
		last := q.Happening(e.Before)
		if last == nil || last.program == nil {
			return aCrash
		}
		return aCrash + last.program.condition.EndedIn
	}
	if e.program == nil {
		return ""
	}
	return q.newStall(e).At
}

// newStall returns a stall that begins in the step e, or the zero value. Those of slow starts do not count, since there
// are hundreds. Nor does one that only selects the line of a crash.
func (q *inquiry) newStall(e *event) programio.Stall {
	for _, s := range e.program.condition.Stalls {
		before := q.Happening(e.Before)
		if before != nil && before.program != nil && slices.Contains(before.program.condition.Stalls, s) {
			continue
		}
		isPlain := func(other sim.Stalled) bool {
			return other.Fault == s.Fault && other.Node == e.Node && !other.IsOfSlowStart && !other.Crashed
		}
		if slices.ContainsFunc(q.report.Stalls, isPlain) {
			return s
		}
	}
	return programio.Stall{}
}

// showStrike returns the step that shows the crash or the stall at e, or nil. For a crash that is the restart, which
// says how and where the process has ended. A shrunk run shows its faults anyway, so a stall needs no second step.
func (q *inquiry) showStrike(e *event) *event {
	if e.Kind == sim.Crashed {
		start := q.lastStepOf(e.Node, func(next *event) bool { return next.Before == e.Seq })
		return cmp.Or(start, q.Happening(q.CrashBefore(e.Node, e.Seq+1)))
	}
	s := q.newStall(e)
	if q.isShrunk() {
		return q.Happening(q.report.Applied[s.Fault].Seq)
	}
	e.finally = append(e.finally, "a goroutine stalls at "+s.At)
	return e
}

// undoneWriters returns changes that the power loss before the start e has undone, each by another function. These are
// the first ones, which have lacked a sync for the longest time.
func (t *causalTrace) undoneWriters(e *event) (changes []*fileWrite) {
	i := slices.IndexFunc(t.starts, func(start *fileWrite) bool { return start.seq == e.Seq })
	if i < 0 {
		return nil
	}

	var functions []string
	for _, w := range t.undoneBefore(t.starts[i]) {
		function := w.function()
		if function != "" && len(changes) < maxWriters && !slices.Contains(functions, function) {
			functions = append(functions, function)
			changes = append(changes, w)
		}
	}
	return changes
}

// function returns the innermost function of an access of a program, or else "".
func (w *fileWrite) function() string {
	name, _, _ := strings.Cut(w.Caller, " ")
	return name
}

// in returns " in main.save (log.go:9) from main.put (main.go:31)" for an access of a program, or else "".
func (w *fileWrite) in() string { return inCaller(w.Caller) }

func inCaller(caller string) string {
	if caller == "" {
		return ""
	}
	return " in " + caller
}
