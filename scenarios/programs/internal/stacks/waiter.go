package stacks

import (
	"cmp"
	"path"
	"strings"

	"schism/scenarios/programs/internal/guest/wire"
)

// mainGoroutine is the number of the goroutine that runs the function main.
const mainGoroutine = 1

// waiter is a goroutine of a server at the end of a run.
type waiter struct {
	*Goroutine
	// wait is zero if the goroutine can run.
	wait wire.Waiter
	// calls holds the frames outside the standard library. callee is the function that the first of them has called.
	calls  []Frame
	callee string
	// parent is the goroutine that has started it, or nil if that has ended.
	parent *waiter
}

func newWaiter(g *Goroutine, isStandard func(file string) bool) *waiter {
	w := &waiter{Goroutine: g}
	for _, f := range g.Frames {
		isOwn := !isStandard(f.File)
		switch {
		case isOwn && (w.calls != nil || !wire.WrapsLock(f.Function)):
			w.calls = append(w.calls, f)
		case w.calls == nil && !strings.HasPrefix(f.Function, "runtime."):
			w.callee = path.Base(f.Function)
		}
	}
	return w
}

// isHandler reports whether w serves a request or a connection. A server without a library for that starts such a
// goroutine just after its call of Accept, to which the parent has since returned.
func (w *waiter) isHandler() bool {
	creator := w.Creator
	if strings.HasPrefix(creator.Function, "net/") || strings.HasPrefix(creator.Function, "google.golang.org/grpc.") {
		return true
	}
	if w.parent == nil || !w.parent.IsIn("(*netFD).accept") {
		return false
	}
	call, found := w.parent.callIn(creator.Function)
	return found && call.Line < creator.Line
}

// callIn returns the line of w in a function of the program, if w is in that function.
func (w *waiter) callIn(function string) (_ Frame, found bool) {
	for _, f := range w.calls {
		if f.Function == function {
			return f, true
		}
	}
	return Frame{}, false
}

// isBlocked reports whether w has long waited in a call of the program, and for no timer that is known.
func (w *waiter) isBlocked() bool {
	return w.wait.IsLong && !w.wait.HasTimer && w.calls != nil && !w.IsSuspended() && !w.IsDelayed()
}

// waits reports whether w waits for a reason of its own, and not because the simulation holds it up.
func (w *waiter) waits() bool { return w.wait.Goroutine != 0 && !w.IsSuspended() && !w.IsDelayed() }

func (w *waiter) isInKernel() bool { return strings.HasPrefix(w.State, "IO wait") }

func (w *waiter) sendsOnChannel() bool { return strings.HasPrefix(w.State, "chan send") }

func (w *waiter) sendsOnSocket() bool {
	return w.IsIn("(*pollDesc).waitWrite") && !w.IsIn("(*netFD).connect")
}

// String returns "a goroutine waits in sync.(*Mutex).Lock at log.go:34 from store.go:53". w must have calls.
func (w *waiter) String() string {
	subject := "a goroutine"
	if w.Number == mainGoroutine {
		subject = "the main goroutine"
	}

	verb := "waits in " + cmp.Or(w.callee, "a "+w.State)
	switch {
	case !w.waits():
		verb = "is running"
	case w.callee != "":
	case w.sendsOnChannel():
		verb = "waits to send"
	case strings.HasPrefix(w.State, "chan receive"):
		verb = "waits to receive"
	}
	return subject + " " + verb + " at " + placesOf(w.calls)
}

// placesOf returns the innermost places of a stack. Those in libraries count, since a hang may lie wholly in one.
func placesOf(calls []Frame) string {
	const maxCalls, inFirstLine = 8, 3
	text := calls[0].Place()
	for i := 1; i < min(len(calls), maxCalls); i++ {
		if i == inFirstLine {
			text += "\n   "
		}
		text += " from " + calls[i].Place()
	}
	return text
}
