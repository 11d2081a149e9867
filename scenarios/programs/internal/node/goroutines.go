package node

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"schism/scenarios/programs/internal/stacks"
	"schism/sim/printable"
)

// A report shows at most maxGroups groups of goroutines, each with at most maxGroupFrames frames.
const maxGroups, maxGroupFrames = 8, 5

// goroutineGroup stands for the goroutines that wait at one place.
type goroutineGroup struct {
	// state is the runtime's reason for the wait, such as "chan receive".
	state string
	stack stack
	count int
}

// goroutines describes all goroutines of a process.
type goroutines []goroutineGroup

// groupGoroutines returns the program's goroutines in a report of the Go runtime.
func groupGoroutines(report string) (all goroutines) {
	for _, g := range stacks.Parse(report) {
		s := withoutMachinery(g.Frames)
		if s == nil || s[len(s)-1].Function == "os/signal.loop" {
			continue
		}

		isAlike := func(other goroutineGroup) bool { return other.state == g.State && slices.Equal(other.stack, s) }
		if i := slices.IndexFunc(all, isAlike); i >= 0 {
			all[i].count++
		} else {
			all = append(all, goroutineGroup{state: g.State, stack: s, count: 1})
		}
	}
	return all
}

func (g goroutineGroup) isMain() bool { return g.stack[len(g.stack)-1].Function == "main.main" }

// waitingMain returns the stack of the main goroutine. It returns nil if that one merely serves or has parked itself
// for good, since the shutdown is then the job of another goroutine.
func (all goroutines) waitingMain() stack {
	i := slices.IndexFunc(all, goroutineGroup.isMain)
	if i < 0 || all[i].state == "IO wait" || all[i].state == "select (no cases)" {
		return nil
	}
	return all[i].stack
}

// rank orders groups by how likely they are to explain a hang, the likeliest first. An idle server has many goroutines
// that wait for input, but none that waits for a lock or for a receiver.
func (g goroutineGroup) rank(linesOf func(file string) []string) int {
	switch {
	case g.isMain():
		return 0
	case strings.HasPrefix(g.state, "sync.") || strings.HasPrefix(g.state, "chan send"):
		return 1
	case g.stack.ownFrame(linesOf) >= 0:
		return 2
	}
	return 3
}

// describe returns indented lines for the detail of a violation. linesOf returns the lines of a file, or nil.
func (all goroutines) describe(linesOf func(file string) []string) string {
	sorted := slices.SortedFunc(slices.Values(all), func(a, b goroutineGroup) int {
		return cmp.Or(cmp.Compare(a.rank(linesOf), b.rank(linesOf)),
			cmp.Compare(fmt.Sprint([]frame(a.stack), a.state), fmt.Sprint([]frame(b.stack), b.state)))
	})

	var b strings.Builder
	omitted := 0
	for i, g := range sorted {
		if i >= maxGroups {
			omitted += g.count
			continue
		}
		subject := printable.Count(g.count, "goroutine")
		if g.isMain() {
			subject = "the main goroutine"
		}
		// Of the frames in libraries, only the one that the program has called is shown.
		shown := g.stack[max(0, g.stack.ownFrame(linesOf)-1):]
		shown = shown[:min(len(shown), maxGroupFrames)]
		fmt.Fprintf(&b, "\n    %s [%s]%s", subject, g.state, strings.ReplaceAll(shown.String(), "\n", "\n  "))
	}
	if omitted > 0 {
		fmt.Fprintf(&b, "\n    and %d more, which the server's .stacks file shows", omitted)
	}
	return b.String()
}
