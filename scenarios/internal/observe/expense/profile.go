package expense

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"
	"time"

	"schism/sim"
)

// Usage holds the totals of a run so far.
type Usage struct {
	// CPU maps each node that runs a program to the CPU time of all its processes. Own is the CPU time of the thread
	// that simulates the world, or 0 if that is not measured.
	CPU map[sim.NodeID]time.Duration
	Own time.Duration
	// Reruns is the CPU time of the repetitions of the run. An [Account] leaves it 0.
	Reruns time.Duration
	// Events counts the events that the programs have handled.
	Events [eventKinds]int64
}

func (u *Usage) total() time.Duration {
	sum := u.Own + u.Reruns
	for _, used := range u.CPU {
		sum += used
	}
	return sum
}

// EventKind is the reason why a program takes a step.
type EventKind int

// The kinds of events.
const (
	Timer      EventKind = iota // a timer of the program, or more time for its goroutines that do not wait
	Message                     // data on a connection, a datagram, or a line of input
	Connection                  // the opening or the end of a connection, or its refusal
	Sync                        // the end of an fsync
	Start                       // the start of a process
	Other
	eventKinds
)

var eventNames = [eventKinds]string{"timers", "messages", "connections that open, close or fail",
	"disk syncs", "starts of processes", "others"}

// Profile holds the samples of all processes.
type Profile struct {
	// Program is the name of the first server's program.
	Program string
	// CPU has a sample for each 4 ms of CPU time or so. Timers has one for a random part of the timers that have woken
	// or started a goroutine. Goroutines has two for each process: its most common stack, which may be in the standard
	// library, and one without a stack for its other goroutines.
	CPU, Timers, Goroutines []Sample
	// Pollers has one for each loop in which goroutines have not waited for so long that the kernel has suspended them.
	// It counts their scheduling points.
	Pollers []Sample
	// FromFlags is set if the flags of "schism maelstrom" describe the test, which then has no code to change.
	FromFlags bool
	// HasOneServer is set if the server has no peers, and LimitsGoroutines if the test bounds its goroutines.
	HasOneServer, LimitsGoroutines bool
}

// Sample is a stack that was seen Count times.
type Sample struct {
	Node  sim.NodeID
	Count int64
	// Waited is the virtual time for which the goroutine has waited for its timer, or 0.
	Waited time.Duration
	// Stack holds the calls outside the standard library, the innermost first. It may be empty.
	Stack []Call
}

// Call is a line of a function. File begins with the path of its module.
type Call struct {
	Function, File string
	Line           int
}

// String returns "store.go:31 (kv.(*Store).Put)".
func (c Call) String() string {
	return fmt.Sprintf("%s:%d (%s)", path.Base(c.File), c.Line, path.Base(c.Function))
}

// isInLibrary reports whether the line is outside the user's own modules, which have no version.
func (c Call) isInLibrary() bool { return strings.Contains(c.File, "@") }

// hotShare is the percentage of the samples from which a line is worth a mention.
const hotShare = 8

// spot is a line with the samples that it accounts for.
type spot struct {
	// caller is the user's innermost line in all these samples if the line itself is in a library, or else zero.
	line, caller Call
	samples      []Sample
}

// own returns the line that the user can change, if there is one.
func (s spot) own() Call { return cmp.Or(s.caller, s.line) }

// String returns the line, and its caller.
func (s spot) String() string {
	if s.caller == (Call{}) {
		return s.line.String()
	}
	return s.line.String() + " below " + s.caller.String()
}

// spotsOf returns the lines that account for at least hotShare percent of the samples, the most frequent first.
//
// Each sample counts for one line: the innermost one of its stack that is itself in that many stacks. If a handler
// spends its time in many small functions, for example, its samples count for the line in the handler that calls them.
func spotsOf(samples []Sample) []spot {
	all := countOf(samples)
	isHot := func(count int64) bool { return 100*count >= hotShare*all }
	inStacks := map[Call]int64{}
	for _, s := range samples {
		for i, c := range s.Stack {
			if !slices.Contains(s.Stack[:i], c) {
				inStacks[c] += s.Count
			}
		}
	}
	byLine := map[Call][]Sample{}
	for _, s := range samples {
		if i := slices.IndexFunc(s.Stack, func(c Call) bool { return isHot(inStacks[c]) }); i >= 0 {
			byLine[s.Stack[i]] = append(byLine[s.Stack[i]], s)
		}
	}
	var spots []spot
	for line, its := range byLine {
		if isHot(countOf(its)) {
			spots = append(spots, spot{line: line, caller: commonCaller(line, its), samples: its})
		}
	}
	slices.SortFunc(spots, func(a, b spot) int {
		return cmp.Or(cmp.Compare(countOf(b.samples), countOf(a.samples)), cmp.Compare(a.String(), b.String()))
	})
	return spots
}

// commonCaller returns the value of spot.caller.
func commonCaller(line Call, samples []Sample) (caller Call) {
	if !line.isInLibrary() {
		return Call{}
	}
	for _, s := range samples {
		above := s.Stack[slices.Index(s.Stack, line):]
		i := slices.IndexFunc(above, func(c Call) bool { return !c.isInLibrary() })
		if i < 0 || caller != (Call{}) && caller != above[i] {
			return Call{}
		}
		caller = above[i]
	}
	return caller
}

func countOf(samples []Sample) (count int64) {
	for _, s := range samples {
		count += s.Count
	}
	return count
}

// medianWait returns the median of the waits in the samples of timers.
func medianWait(samples []Sample) time.Duration {
	byWait := slices.Clone(samples)
	slices.SortFunc(byWait, func(a, b Sample) int { return cmp.Compare(a.Waited, b.Waited) })
	return byWait[len(byWait)/2].Waited
}

// byNode groups samples by their nodes, of which the one with the highest count comes first.
func byNode(samples []Sample) [][]Sample {
	groups := map[sim.NodeID][]Sample{}
	for _, s := range samples {
		groups[s.Node] = append(groups[s.Node], s)
	}
	return slices.SortedFunc(maps.Values(groups), func(a, b []Sample) int {
		return cmp.Or(cmp.Compare(countOf(b), countOf(a)), cmp.Compare(a[0].Node, b[0].Node))
	})
}
